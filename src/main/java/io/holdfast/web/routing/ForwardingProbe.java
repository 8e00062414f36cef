package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.core.Access;
import io.holdfast.runtime.ConnectionErrors;
import io.holdfast.runtime.PeerNames;
import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.holdfast.web.PathPrefix;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

/**
 * Sends a signed request as the {@link Forwarder} does. It has a client of its own, because a busy connection pool would
 * hide that new connections fail.
 */
public final class ForwardingProbe implements NodeProbe, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Long enough for one retransmission. */
    private static final int CONNECT_MILLIS = 2_000;

    private static final Caller NO_CLIENT = new Caller("probe", "", Access.METRICS, "");

    private final HttpClient client;
    private final @Nullable ForwardSignature signature;
    private final boolean forwardsRequests;
    private final String contextPath;
    private final Supplier<Socket> sockets;

    public ForwardingProbe(
            EdgeProperties properties, Forwarder.Identity identity, String contextPath, Supplier<Socket> sockets) {
        // The client's own thread handles the small responses, which saves several wake-ups for each probe.
        this.client = Forwarder.newClient(properties, identity, Runnable::run);
        this.signature = identity.signature();
        this.forwardsRequests = signature != null || properties.routing() == EdgeProperties.Mode.FORWARD;
        this.contextPath = contextPath;
        this.sockets = sockets;
    }

    @Override
    public @Nullable Symptom send(ClusterNode node, boolean closesConnection) {
        var base = StringUtils.trimTrailingCharacter(
                PathPrefix.baseUrl(node.forward(), contextPath).toString(), '/');
        var request = HttpRequest.newBuilder(URI.create(base + ProbeValve.REQUEST.target()))
                .header(ProbeValve.HEADER, closesConnection ? ProbeValve.CLOSE : "keep-alive")
                .timeout(TIMEOUT);
        if (signature != null) {
            request.header(Api.CALLER, signature.sign(NO_CLIENT, ProbeValve.REQUEST));
        }
        try {
            Forwarder.renewAddress(node);
            // The timeout covers only the headers, so a body is not awaited. The expected response has none.
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            response.body().close();
            return judge(node, response);
        } catch (HttpTimeoutException _) {
            return dropsConnections(node.forward())
                    ? new Symptom(Cause.HTTP_ERROR, base + " does not respond to connection attempts")
                    : new Symptom(Cause.HTTP_TIMEOUT, base + " does not respond");
        } catch (IOException e) {
            var cause = NestedExceptionUtils.getMostSpecificCause(e);
            boolean isInvalid =
                    cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException;
            return new Symptom(
                    isInvalid ? Cause.CERTIFICATE : Cause.HTTP_ERROR,
                    "at " + base + ", " + ConnectionErrors.describe(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /** The kernels establish a connection however busy the processes are, so this tells a firewall from load. */
    private boolean dropsConnections(URI url) {
        int defaultPort = url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        try (var socket = sockets.get()) {
            socket.connect(new InetSocketAddress(PeerNames.of(url.getHost())[0], port), CONNECT_MILLIS);
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    private static @Nullable Symptom judge(ClusterNode node, HttpResponse<?> response) throws IOException {
        var responder = response.headers().firstValue(Api.NODE).orElse("another server");
        if (!responder.equals(node.node()) || response.statusCode() != HttpServletResponse.SC_NO_CONTENT) {
            throw new IOException(responder + " responds with " + response.statusCode());
        }
        return response.headers()
                .firstValue(ProbeValve.HEADER)
                .map(reason ->
                        new Symptom(reason.equals(ForwardSignature.FOREIGN) ? Cause.SECRET : Cause.CLOCK, reason))
                .orElse(null);
    }

    @Override
    public boolean forwardsRequests() {
        return forwardsRequests;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
