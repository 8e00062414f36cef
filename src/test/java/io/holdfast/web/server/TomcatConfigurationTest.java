package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.web.ProxyHeaders;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.ForwardedRequestHeaders;
import tools.jackson.databind.json.JsonMapper;

class TomcatConfigurationTest {

    private static final class CallerReport extends HttpServlet {

        private static final long serialVersionUID = 1L;

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            response.getWriter().print(request.getRemoteAddr() + " proxied=" + ProxyHeaders.isProxied(request));
        }
    }

    /** Otherwise a follower would redirect the caller to an address behind the proxy. */
    @Test
    void requestCountsAsProxiedAlthoughTomcatConsumesItsHeader(@TempDir Path directory) throws Exception {
        var factory = new TomcatServletWebServerFactory(0);
        factory.setAddress(InetAddress.getByName("127.0.0.1"));
        factory.setBaseDirectory(directory.toFile());
        factory.setForwardedRequestHeaders(ForwardedRequestHeaders.X_FORWARDED_WITHOUT_PREFIX);
        new TomcatConfiguration()
                .problemReports(mock(), JsonMapper.shared(), new RequestOutcomes())
                .customize(factory);
        var server = factory.getWebServer(
                context -> context.addServlet("caller", new CallerReport()).addMapping("/*"));
        server.start();
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort()));
            var direct = request.build();
            var proxied = request.header("X-Forwarded-For", "192.0.2.7").build();

            assertThat(client.send(proxied, BodyHandlers.ofString()).body()).isEqualTo("192.0.2.7 proxied=true");
            assertThat(client.send(direct, BodyHandlers.ofString()).body()).isEqualTo("127.0.0.1 proxied=false");
        } finally {
            server.stop();
            server.destroy();
        }
    }
}
