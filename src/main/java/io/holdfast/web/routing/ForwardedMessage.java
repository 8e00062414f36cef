package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.Caller;
import io.holdfast.web.HeaderText;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestTrace;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Copies a request to the leader and its answer back to the client, with all headers but the hop-by-hop ones. */
final class ForwardedMessage {

    /** Hop-by-hop headers (RFC 9110, 7.6.1), and those that are set again for the next connection. */
    private static final Set<String> HOP_BY_HOP = Set.of(
            "connection",
            "content-length",
            "expect",
            "host",
            "http2-settings",
            "keep-alive",
            "proxy-authenticate",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** Headers that nodes send each other about a grant that must be claimed. */
    private static final Set<String> CLAIM_HEADERS =
            Set.of(Api.CLAIMS.toLowerCase(Locale.ROOT), RequestOrigin.UNCLAIMED.toLowerCase(Locale.ROOT));

    private ForwardedMessage() {}

    /** Credentials of the client. They are checked on this node and not sent on. */
    private static final Set<String> CREDENTIALS =
            Set.of("authorization", "cookie", "x-api-key", Api.CALLER.toLowerCase(Locale.ROOT));

    /** @param forwardSignature signs the caller; null if authentication is off */
    static HttpRequest request(
            BufferedRequest bufferedRequest, URI leader, String node, @Nullable ForwardSignature forwardSignature) {
        var body = bufferedRequest.body();
        var request = HttpRequest.newBuilder(uri(bufferedRequest, leader))
                .method(
                        bufferedRequest.getMethod(),
                        body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        var dropped = named(bufferedRequest);
        for (var name : Collections.list(bufferedRequest.getHeaderNames())) {
            var lower = name.toLowerCase(Locale.ROOT);
            boolean checked = forwardSignature != null && CREDENTIALS.contains(lower);
            if (!isOfThisHop(lower) && !dropped.contains(lower) && !checked) {
                bufferedRequest
                        .getHeaders(name)
                        .asIterator()
                        .forEachRemaining(value -> request.header(name, HeaderText.ascii(value)));
            }
        }
        request.setHeader(Api.IDEMPOTENCY_KEY, bufferedRequest.key().key());
        request.setHeader(Api.FORWARDED, node);
        RequestTrace.of(bufferedRequest).propagate(request::setHeader);
        if (!bufferedRequest.getMethod().equals("GET")) {
            request.setHeader(Api.CLAIMS, node);
        }
        if (forwardSignature != null) {
            var signed = new ForwardSignature.Sealed(
                    bufferedRequest.getMethod(),
                    bufferedRequest.target(),
                    bufferedRequest.key().key(),
                    body);
            request.setHeader(Api.CALLER, forwardSignature.sign(Caller.of(bufferedRequest), signed));
        }
        return request.build();
    }

    private static boolean isOfThisHop(String header) {
        return HOP_BY_HOP.contains(header) || CLAIM_HEADERS.contains(header);
    }

    private static URI uri(BufferedRequest bufferedRequest, URI leader) {
        return RequestInput.valid(() -> URI.create(PathPrefix.urlAt(leader, bufferedRequest)));
    }

    /** Headers that the client's {@code Connection} header names as hop-by-hop. */
    private static Set<String> named(BufferedRequest bufferedRequest) {
        var names = new TreeSet<String>();
        var connection = bufferedRequest.getHeaders(HttpHeaders.CONNECTION);
        while (connection.hasMoreElements()) {
            for (var name : connection.nextElement().split(",")) {
                names.add(name.strip().toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }

    static void answer(ClusterNode leader, HttpResponse<byte[]> from, HttpServletResponse to) throws IOException {
        to.setStatus(from.statusCode());
        from.headers().map().forEach((name, values) -> {
            var lower = name.toLowerCase(Locale.ROOT);
            if (!isOfThisHop(lower) && !lower.equals("date") && !name.equalsIgnoreCase(Api.NODE)) {
                to.setHeader(name, values.getFirst());
                values.subList(1, values.size()).forEach(value -> to.addHeader(name, value));
            }
        });
        to.setHeader(Api.LEADER, leader.node());
        to.setContentLength(from.body().length);
        to.getOutputStream().write(from.body());
    }
}
