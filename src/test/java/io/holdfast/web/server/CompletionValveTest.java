package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.testing.Eventually;
import io.holdfast.web.routing.DisconnectDetection;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Http2;
import org.springframework.boot.web.server.WebServer;
import org.springframework.web.servlet.HandlerMapping;
import tools.jackson.databind.json.JsonMapper;

/** Runs a real Tomcat, which changes the status of a cancelled response, and writes a response after the last valve. */
@ParameterizedClass
@EnumSource(HttpClient.Version.class)
class CompletionValveTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** More than the buffers of a connection hold. */
    private static final int DOWNLOAD_BYTES = 32 << 20;

    private final RequestOutcomes outcomes = new RequestOutcomes();
    private final CompletableFuture<Void> waiting = new CompletableFuture<>();

    @Parameter
    private HttpClient.Version version;

    private WebServer server;
    private HttpClient client;

    private final class Routes extends HttpServlet {

        private static final long serialVersionUID = 1L;

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            request.setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, request.getRequestURI());
            if (request.getRequestURI().equals("/poll")) {
                waiting.complete(null);
                Eventually.until(() -> !DisconnectDetection.isClientThere(request));
                response.setStatus(HttpServletResponse.SC_NO_CONTENT);
            } else if (request.getRequestURI().equals("/download")) {
                response.setBufferSize(DOWNLOAD_BYTES + 1);
                response.getOutputStream().write(new byte[DOWNLOAD_BYTES]);
            }
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        var http2 = new Http2();
        http2.setEnabled(true);
        var factory = new TomcatServletWebServerFactory(0);
        factory.setAddress(InetAddress.getLoopbackAddress());
        factory.setBaseDirectory(directory.toFile());
        factory.setHttp2(http2);
        new TomcatConfiguration()
                .problemReports(mock(), JsonMapper.shared(), outcomes)
                .customize(factory);
        server = factory.getWebServer(
                context -> context.addServlet("routes", new Routes()).addMapping("/*"));
        server.start();
        client = HttpClient.newBuilder().version(version).build();

        assertThat(client.send(get("/upgrade"), BodyHandlers.discarding()).version())
                .isEqualTo(version);
        awaitCompletion();
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.stop();
        server.destroy();
    }

    @Test
    void cancelledPollIsNoFailure() {
        var poll = client.sendAsync(get("/poll"), BodyHandlers.discarding());
        assertThat(waiting).succeedsWithin(TIMEOUT);

        poll.cancel(true);

        var round = awaitCompletion();
        assertThat(round.served()).containsAll(round.failed().keySet());
    }

    @Test
    void downloadThatIsNotReadIsNoFailure() throws Exception {
        try (var _ = client.send(get("/download"), BodyHandlers.ofInputStream()).body()) {
            var round = outcomes.take();

            assertThat(round.served()).containsAll(round.failed().keySet());
        }
    }

    /** Returns all outcomes up to the end of the current request. */
    private RequestOutcomes.Round awaitCompletion() {
        var all = new RequestOutcomes.Round(new ArrayList<>(), new HashMap<>());
        Eventually.until(() -> {
            boolean hasCompleted = !all.served().isEmpty();
            var round = outcomes.take();
            all.served().addAll(round.served());
            all.failed().putAll(round.failed());
            return hasCompleted;
        });
        return all;
    }

    private HttpRequest get(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort() + path))
                .build();
    }
}
