package io.holdfast.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.micrometer.metrics.test.autoconfigure.AutoConfigureMetrics;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalManagementPort;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;

/** Sends what a browser sends for a page of another site, to both ports of a node without authentication. */
@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "management.server.port=0",
            "management.endpoints.web.cors.allowed-origins=https://monitor.example",
            "server.request.header.forwarded.strategy=web-server",
            "holdfast.security.allowed-hosts=locks.example",
            "holdfast.security.allowed-origins=" + CrossSiteTest.APP
        })
@AutoConfigureMetrics
@DirtiesContext
class CrossSiteTest {

    static final String APP = "https://app.example";

    private static final String[] LINK = {"Sec-Fetch-Site", "cross-site"};

    private final int port;
    private final int managementPort;
    private final Http http;
    private final Http management;

    CrossSiteTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @LocalServerPort int port,
            @LocalManagementPort int managementPort) {
        consensus.lead();
        this.port = port;
        this.managementPort = managementPort;
        http = new Http(port);
        management = new Http(managementPort);
    }

    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
        "Origin, https://other.example",
        "Origin, null",
        "Origin, http://127.0.0.1:1"
    })
    void pageOfAnotherOriginNeitherChangesNorReadsAnything(String header, String value) {
        var queue = "/api/v1/queues/orders-" + value.length();
        http.put(queue, "{}");
        http.post(queue + "/messages", "{}");

        assertThat(List.of(
                        send("POST", queue + "/purge", header, value),
                        http.post(queue + "/messages", "{}", header, value),
                        http.delete(queue, header, value),
                        send("OPTIONS", queue, header, value, "Access-Control-Request-Method", "DELETE"),
                        http.get("/api/v1/backup", header, value),
                        http.get("/api/v1/events", header, value, "Accept", "text/event-stream"),
                        http.get("/console/../api/v1/cluster", header, value),
                        management.get("/actuator/prometheus", header, value)))
                .allSatisfy(answer -> {
                    assertThat(answer.code()).isEqualTo("forbidden");
                    assertThat(answer.header("Access-Control-Allow-Origin")).isNull();
                });
        assertThat(http.get(queue + "/stats").json().path("ready").asInt()).isOne();
        http.delete(queue);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/console/", "/swagger-ui.html", "/swagger-ui/index.html", "/livez"})
    void linkFromAnotherSiteOpensAPage(String path) {
        assertThat(http.get(path, LINK).status()).isLessThan(400);
    }

    @ParameterizedTest
    @CsvSource({
        "locks.example:8000, Origin: http://locks.example:8000",
        "locks.example, Origin: https://locks.example",
        "[::1]:8000, Origin: http://[::1]:8000",
        "upstream, Sec-Fetch-Site: same-origin",
        "localhost, Sec-Fetch-Site: none"
    })
    void pageOfTheNodeItselfIsServed(String host, String header) throws IOException {
        assertThat(get(port, "/api/v1/cluster", host, header)).startsWith("HTTP/1.1 200");
    }

    /** It has the origin of the follower's console. */
    @Test
    void forwardedRequestIsNotCheckedAgain() {
        assertThat(http.post("/api/v1/sessions", "{}", "Origin", "http://n2:8080", "Holdfast-Forwarded", "n2")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void configuredOriginIsServedWithCors() {
        var preflight = send(
                "OPTIONS",
                "/api/v1/sessions",
                "Origin",
                APP,
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                "authorization");
        var opened = http.post("/api/v1/sessions", "{}", "Origin", APP, "Sec-Fetch-Site", "cross-site");

        assertThat(preflight.status()).isEqualTo(200);
        assertThat(preflight.header("Access-Control-Allow-Headers")).isEqualTo("authorization");
        assertThat(opened.status()).isEqualTo(201);
        assertThat(opened.header("Access-Control-Allow-Origin")).isEqualTo(APP);
    }

    @Test
    void originThatActuatorAdmitsReachesOnlyActuator() {
        var origin = "https://monitor.example";

        assertThat(management.get("/actuator/info", "Origin", origin).header("Access-Control-Allow-Origin"))
                .isEqualTo(origin);
        assertThat(http.get("/api/v1/cluster", "Origin", origin).detail()).contains(BrowserProperties.ORIGINS);
    }

    @Test
    void foreignHostIsRefusedOnBothPorts() throws IOException {
        var disguise = "X-Forwarded-Host: localhost";

        assertThat(List.of(
                        get(port, "/api/v1/backup", "other.example", disguise),
                        get(port, "/api/v1/events", "other.example", "Holdfast-Forwarded: n2"),
                        get(port, "/livez/../api/v1/cluster", "other.example", disguise),
                        get(managementPort, "/actuator/prometheus", "other.example", disguise)))
                .allSatisfy(response -> assertThat(response)
                        .startsWith("HTTP/1.1 403")
                        .contains("Holdfast-Node: n1", "other.example", BrowserProperties.HOSTS));
    }

    @Test
    void probeWithAForeignHostGetsTheStatusButNoDetails() throws IOException {
        var accept = "Accept: application/json";

        assertThat(get(port, "/livez", "other.example", accept)).startsWith("HTTP/1.1 200");
        assertThat(get(port, "/ping", "other.example", "Holdfast-Probe: keep")).startsWith("HTTP/1.1 204");
        assertThat(get(managementPort, "/actuator/health", "other.example", accept))
                .contains("\"status\"")
                .doesNotContain("components");
        assertThat(get(managementPort, "/actuator/health", "localhost", accept)).contains("components");
    }

    private Http.Answer send(String method, String path, String... headers) {
        return http.send(http.request(path, headers).method(method, BodyPublishers.noBody()));
    }

    /** The HTTP client of the JDK does not send another {@code Host}. */
    static String get(int port, String path, String host, String header) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            var request =
                    "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n%s\r\n\r\n".formatted(path, host, header);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
