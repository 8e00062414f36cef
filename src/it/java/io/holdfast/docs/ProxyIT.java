package io.holdfast.docs;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests each proxy configuration in docs/operate/proxies.md, both at the root path and under a path prefix. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class ProxyIT {

    private static final List<String> PROGRAMS = List.of("nginx", "haproxy");
    private static final int NODES = 3;
    private static final List<ReverseProxy> PROXIES = new ArrayList<>();

    /** Maximum-length polls, one per node and proxy, which run concurrently with the tests. */
    private static final List<CompletableFuture<Http.Answer>> POLLS = new ArrayList<>();

    @TempDir
    private static Path directory;

    private record ProxyRoute(ReverseProxy proxy, String prefix) {
        Http http() {
            return new Http(proxy.port());
        }

        String api(String path) {
            return prefix + "/api/v1" + path;
        }

        String origin() {
            return "http://127.0.0.1:" + proxy.port() + prefix;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        PROGRAMS.forEach(program -> new Tool(program).isNeeded());
        for (var program : PROGRAMS) {
            var proxy = new ReverseProxy(program, SharedCluster.launcher()::httpPort, directory);
            PROXIES.add(proxy);
            for (int i = 0; i < NODES; i++) {
                POLLS.add(CompletableFuture.supplyAsync(
                        () -> new Http(proxy.port()).get("/api/v1/elections/proxy.none?after=999999999&wait=60s"),
                        Thread::startVirtualThread));
            }
        }
    }

    @AfterAll
    static void theLongestPollsEndBeforeTheProxiesGiveUp() {
        try {
            assertThat(POLLS)
                    .allSatisfy(poll -> assertThat(poll.join().status()).isEqualTo(200));
        } finally {
            PROXIES.forEach(ReverseProxy::close);
        }
    }

    static Stream<ProxyRoute> proxyRoutes() {
        return PROXIES.stream()
                .flatMap(proxy -> Stream.of(new ProxyRoute(proxy, ""), new ProxyRoute(proxy, "/holdfast")));
    }

    private static String session(ProxyRoute at) {
        var opened = at.http().post(at.api("/sessions"), "{\"name\":\"proxy\",\"ttl\":\"2m\"}");
        assertThat(opened.header("Location"))
                .as(opened.text())
                .isEqualTo(at.api("/sessions/" + opened.string("session")));
        return opened.string("session");
    }

    @ParameterizedTest
    @MethodSource("proxyRoutes")
    void everyNodeGrantsALockWithASlashInItsName(ProxyRoute at) {
        var http = at.http();
        var session = session(at);
        for (int i = 0; i < NODES; i++) {
            var held = http.post(
                    at.api("/locks/proxy%2F" + session + i + "/acquire"), "{\"session\":\"" + session + "\"}");

            assertThat(held.string("lock")).as(held.text()).isEqualTo("proxy/" + session + i);
        }
        assertThat(http.delete(at.api("/sessions/" + session)).status()).isEqualTo(200);
        assertThat(http.get(at.prefix() + "/").json().at("/links/locks").asString())
                .isEqualTo(at.api("/locks"));
    }

    @ParameterizedTest
    @MethodSource("proxyRoutes")
    void disconnectedClientIsNotGrantedTheLock(ProxyRoute at) throws IOException {
        var http = at.http();
        var holder = session(at);
        var waiter = session(at);
        var lock = at.api("/locks/proxy." + holder);
        http.post(lock + "/acquire", "{\"session\":\"" + holder + "\"}");
        var body = "{\"session\":\"" + waiter + "\",\"wait\":\"1m\",\"claim\":\"1s\"}";
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), at.proxy().port())) {
            socket.getOutputStream()
                    .write("POST %s/acquire HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(lock, body.length(), body)
                            .getBytes(StandardCharsets.US_ASCII));
            Eventually.until(() -> http.get(lock).json().path("waiterCount").asInt() == 1);
        }

        http.delete(at.api("/sessions/" + holder));

        Eventually.until(() -> http.get(lock).string("state").equals("FREE"));
        http.delete(at.api("/sessions/" + waiter));
    }

    @ParameterizedTest
    @MethodSource("proxyRoutes")
    void aCompressedEntryCanBeWrittenConditionallyAndLongHeadersPass(ProxyRoute at) {
        var http = at.http();
        var cache = at.api("/caches/proxy." + UUID.randomUUID());
        http.put(cache, "{}");
        var tags = IntStream.range(10, 42)
                .mapToObj(i -> "\"" + "\u00fc".repeat(124) + i + "\"")
                .collect(Collectors.joining(","));
        http.post(
                cache + "/entries/batch-put",
                "{\"items\":[{\"key\":\"k\",\"value\":[\"" + "x".repeat(500) + "\"],\"tags\":[" + tags + "]}]}");

        var read = http.get(cache + "/entries/k", "Accept-Encoding", "gzip");

        assertThat(read.header("Content-Encoding")).as("%s", read).isEqualTo("gzip");
        assertThat(read.header("ETag")).startsWith("W/");
        assertThat(http.put(cache + "/entries/k", "2", "If-Match", read.header("ETag"))
                        .status())
                .isEqualTo(204);
        assertThat(http.put(cache + "/entries/k", "3", "If-Match", read.header("ETag"))
                        .status())
                .isEqualTo(412);
        http.delete(cache);
    }

    @ParameterizedTest
    @MethodSource("proxyRoutes")
    void streamsAndLongPollsAreNotBuffered(ProxyRoute at) throws Exception {
        var http = at.http();
        var name = "proxy." + UUID.randomUUID();
        var queue = at.api("/queues/" + name);
        var stream = http.request(
                        at.api("/events?prefix=" + name), "Accept", "text/event-stream", "Accept-Encoding", "gzip")
                .build();
        try (var client = HttpClient.newHttpClient();
                var lines = client.send(stream, BodyHandlers.ofLines()).body()) {
            http.put(queue, "{}");

            assertThat(CompletableFuture.supplyAsync(
                                    () -> lines.anyMatch("event: queue.created"::equals), Thread::startVirtualThread)
                            .get(20, TimeUnit.SECONDS))
                    .isTrue();
            client.shutdownNow();
        }

        var received = CompletableFuture.supplyAsync(
                () -> http.post(queue + "/receive?wait=20s", ""), Thread::startVirtualThread);
        http.post(queue + "/messages", "1", "Holdfast-Attribute-trace_id", "7");

        assertThat(received.get().json().at("/messages/0/attributes/trace_id").asString())
                .isEqualTo("7");
        http.delete(queue);
    }

    @Test
    @InBrowser
    void theConsoleAndSwaggerUiStayUnderThePrefix(Page page) {
        // Generating the document takes seconds of CPU time, for which a waiting page would compete.
        for (int node = 1; node <= NODES; node++) {
            var http = new Http(SharedCluster.launcher().httpPort(node));
            assertThat(http.get("/v3/api-docs").status()).isEqualTo(200);
        }
        var requested = new ArrayList<String>();
        page.onRequest(request -> requested.add(request.url()));
        for (var at : proxyRoutes()
                .filter(proxyRoute -> !proxyRoute.prefix().isEmpty())
                .toList()) {
            requested.clear();
            new ConsolePage(page, at.origin()).open("cluster", " leads");
            page.navigate(at.origin() + "/swagger-ui.html");

            page.locator(".opblock-tag[data-tag=Cluster]").click();
            page.locator("#operations-Cluster-getCluster button").first().click();
            page.locator(".try-out__btn").click();
            page.locator(".execute").click();

            assertThat(page.locator(".live-responses-table")).containsText("clusterId");
            assertThat(page.locator(".request-url")).containsText(at.origin() + "/api/v1/cluster");
            assertThat(requested)
                    .filteredOn(url -> url.startsWith("http"))
                    .isNotEmpty()
                    .allMatch(url -> url.startsWith(at.origin() + '/'));
        }
    }
}
