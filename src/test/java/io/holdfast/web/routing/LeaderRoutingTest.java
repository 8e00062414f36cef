package io.holdfast.web.routing;

import static io.holdfast.web.InMemoryCoordinationGroup.N2;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.diagnosis.LatestProblems;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Ports;
import io.holdfast.web.Api;
import io.holdfast.web.FakeLeader;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.RandomIds;
import io.holdfast.web.load.LoadLimit;
import io.holdfast.web.routing.EdgeProperties.Mode;
import io.holdfast.web.server.ConnectionDraining;
import io.holdfast.web.server.EdgeFilter;
import io.holdfast.web.server.RequestMeters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.MockServletContext;
import org.springframework.util.unit.DataSize;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Routes mutations to the leader or handles them locally. The other node is a small fake server; the controllers are a filter
 * chain that answers 200 "here".
 */
@Concurrent
class LeaderRoutingTest {

    private static final String PATH = "/api/v1/locks/demo/acquire";

    /** The connect and request timeout, which no test is meant to reach. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final InMemoryCoordinationGroup consensus = new InMemoryCoordinationGroup();
    private final FakeLeader n2 = new FakeLeader("n2");
    private final FakeLeader n3 = new FakeLeader("n3");
    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();

    private EdgeProperties properties = properties(Mode.REDIRECT, Duration.ofMillis(300), TIMEOUT, 10);
    private final ConnectionDraining connectionDraining = new ConnectionDraining(Duration.ZERO);
    private Forwarder forwarder;

    @AfterEach
    void closeAll() {
        n2.close();
        n3.close();
        if (forwarder != null) {
            forwarder.close();
        }
    }

    @Test
    void leaderHandlesRequestsLocally() throws Exception {
        var answer = send(post());

        assertThat(answer.getContentAsString()).isEqualTo("here");
        assertThat(answer.getHeader(Api.NODE)).isEqualTo("n1");
        assertThat(answer.getHeader(Api.IDEMPOTENCY_KEY)).hasSize(23);
        assertThat(answer.getHeader(Api.LEADER)).isNull();
    }

    @Test
    void aFollowerRedirectsToTheLeadersClientAddress() throws Exception {
        consensus.follow(N2);
        var request = post();
        request.setRequestURI("/api/v1/locks/a%3Ab/acquire");
        request.setQueryString("poll=1s&x=%20");

        var answer = send(request);

        assertThat(answer.getStatus()).isEqualTo(307);
        assertThat(answer.getHeader("Location"))
                .isEqualTo("http://127.0.0.1:8082/api/v1/locks/a%3Ab/acquire?poll=1s&x=%20");
        assertThat(answer.getHeader(Api.NODE)).isEqualTo("n1");
        assertThat(answer.getHeader(Api.LEADER)).isEqualTo("n2");
        assertThat(answer.getContentType()).isEqualTo("application/problem+json");
        assertThat(json(answer).path("code").asString()).isEqualTo("not-leader");
        assertThat(json(answer).path("type").asString()).isEqualTo("urn:holdfast:problem:not-leader");
        assertThat(json(answer).path("leader").asString()).isEqualTo("n2");
    }

    @ParameterizedTest
    @CsvSource({
        "http://a:1, http://a:1",
        "http://a:1/hf, http://a:1",
        "http://a/n2/hf/, http://a/n2",
        "http://hf, http://hf"
    })
    void redirectHasTheContextPathOnce(URI member, String origin) throws Exception {
        consensus.follow(new ClusterNode(N2.node(), N2.peer(), N2.address(), member, member));
        var request = post();
        ((MockServletContext) request.getServletContext()).setContextPath("/hf");
        request.setContextPath("/hf");
        request.setRequestURI("/hf" + PATH);

        assertThat(send(request).getHeader("Location")).isEqualTo(origin + "/hf" + PATH);
    }

    @Test
    void clientsAreNotRedirectedToAnUnresponsiveLeader() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.followSilent(N2);
        Thread.startVirtualThread(() -> after(200, () -> consensus.follow(n3.clusterNode())));

        assertThat(send(post()).getHeader(Api.LEADER)).isEqualTo("n3");
    }

    @Test
    void readsAreServedByTheReceivingNode() throws Exception {
        consensus.follow(N2);
        var request = new MockHttpServletRequest("GET", "/api/v1/locks/demo");
        request.setServletPath("/api/v1/locks/demo");

        assertThat(send(request).getContentAsString()).isEqualTo("here");
    }

    @ParameterizedTest
    @CsvSource({
        "Holdfast-Routing, forward",
        "Authorization, Basic YTpi",
        "X-Api-Key, secret",
        "Cookie, session=1",
        "Origin, http://localhost:3000",
        "User-Agent, curl/8.14.1"
    })
    void followerForwardsForClientsThatCannotFollowRedirects(String header, String value) throws Exception {
        consensus.follow(n2.clusterNode());
        n2.then(200, "{\"state\":\"HELD\"}");
        var request = post();
        request.addHeader(header, value);

        var answer = send(request);

        assertThat(answer.getStatus()).isEqualTo(200);
        assertThat(answer.getContentAsString()).isEqualTo("{\"state\":\"HELD\"}");
        assertThat(answer.getHeader(Api.NODE)).isEqualTo("n1");
        assertThat(answer.getHeader(Api.LEADER)).isEqualTo("n2");
        assertThat(n2.asked().getFirst().header(header)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:8082, n1, , 200",
        "http://localhost:8082, 172.18.0.2, , 200",
        "http://[::1]:8082, 127.0.0.1.example, , 200",
        "http://127.0.0.1:8082, n1, redirect, 307",
        "http://127.0.0.1:8082, LOCALHOST, , 307",
        "http://127.0.0.1:8082, 127.0.0.2, , 307",
        "http://127.0.0.1:8082, [::1], , 307",
        "http://n2:8080, n1, , 307"
    })
    void callerOnAnotherHostIsNotRedirectedToLoopback(URI client, String host, String routing, int status)
            throws Exception {
        var leader = n2.clusterNode();
        consensus.follow(new ClusterNode(leader.node(), leader.peer(), leader.address(), client, leader.forward()));
        n2.then(200, "{}");
        var request = post();
        request.addHeader("Host", host + ":8080");
        if (routing != null) {
            request.addHeader(Api.ROUTING, routing);
        }

        assertThat(send(request).getStatus()).isEqualTo(status);
    }

    @Test
    void forwardedRequestArrivesIntact() throws Exception {
        consensus.follow(n2.clusterNode());
        var request = post();
        request.setQueryString("poll=1s");
        request.addHeader(Api.ROUTING, "forward");
        request.addHeader("X-Trace", "one");
        request.addHeader("X-Trace", "two");
        // UTF-8 bytes as the container decodes them
        request.addHeader(Api.IF_FENCE, "lock=M\u00c3\u00bcller;token=4");
        request.addHeader("Connection", "close, X-Private");
        request.addHeader("X-Private", "of this hop");

        var answer = send(request);

        var asked = n2.asked().getFirst();
        assertThat(asked.method()).isEqualTo("POST");
        assertThat(asked.uri().toString()).isEqualTo(PATH + "?poll=1s");
        assertThat(asked.body()).isEqualTo("{\"owner\":\"alice\"}");
        assertThat(asked.header("Content-Type")).isEqualTo("application/json");
        assertThat(asked.header("X-Trace")).isEqualTo("one,two");
        assertThat(asked.header("X-Private")).isNull();
        assertThat(asked.header(Api.IF_FENCE)).isEqualTo("lock=M%C3%BCller;token=4");
        assertThat(asked.header("Holdfast-Forwarded")).isEqualTo("n1");
        assertThat(asked.header("Idempotency-Key")).isEqualTo(answer.getHeader(Api.IDEMPOTENCY_KEY));
    }

    @Test
    void leaderErrorsAreRelayedToTheClient() throws Exception {
        consensus.follow(n2.clusterNode());
        n2.then(exchange -> {
            exchange.getResponseHeaders().set("X-Extra", "kept");
            exchange.getResponseHeaders().set("Idempotency-Replayed", "true");
            n2.send(exchange, 409, "{\"code\":\"lock-held\"}");
        });

        var answer = send(forwarding());

        assertThat(answer.getStatus()).isEqualTo(409);
        assertThat(answer.getHeader("X-Extra")).isEqualTo("kept");
        assertThat(answer.getHeader(Api.REPLAYED)).isEqualTo("true");
        assertThat(answer.getHeaders(Api.NODE)).containsExactly("n1");
        assertThat(n2.asked()).hasSize(1);
    }

    @Test
    void propertySetsDefaultRoutingAndTheHeaderOverridesIt() throws Exception {
        properties = properties(Mode.FORWARD, Duration.ofMillis(300), TIMEOUT, 10);
        consensus.follow(n2.clusterNode());
        var redirecting = post();
        redirecting.addHeader(Api.ROUTING, "redirect");

        assertThat(send(post()).getHeader(Api.LEADER)).isEqualTo("n2");
        assertThat(send(redirecting).getStatus()).isEqualTo(307);
        assertThat(n2.asked()).hasSize(1);
    }

    @Test
    void nothingIsForwardedTwice() throws Exception {
        consensus.follow(n2.clusterNode());
        var request = forwarding();
        request.addHeader(Api.FORWARDED, "n3");

        var answer = send(request);

        assertThat(answer.getStatus()).isEqualTo(503);
        assertThat(answer.getHeader("Retry-After")).isEqualTo("1");
        assertThat(json(answer).path("code").asString()).isEqualTo("no-leader");
        assertThat(json(answer).path("leader").asString()).isEqualTo("n2");
        assertThat(n2.asked()).isEmpty();
    }

    @Test
    void withoutALeaderTheClientIsAskedToRetry() throws Exception {
        consensus.follow(null);

        var answer = send(post());

        assertThat(answer.getStatus()).isEqualTo(503);
        assertThat(answer.getHeader("Retry-After")).isEqualTo("1");
        assertThat(json(answer).path("code").asString()).isEqualTo("no-leader");
    }

    @Test
    void electionIsTransparentToTheClient() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.follow(null);
        Thread.startVirtualThread(() -> after(100, consensus::lead));

        assertThat(send(post()).getContentAsString()).isEqualTo("here");
    }

    @Test
    void unknownOutcomeIsRetriedOnTheNextLeader() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.follow(n2.clusterNode());
        n2.then(exchange -> {
            consensus.follow(n3.clusterNode());
            n2.send(exchange, 504, "{\"code\":\"outcome-unknown\"}");
        });

        var answer = send(forwarding());

        assertThat(answer.getStatus()).isEqualTo(200);
        assertThat(answer.getHeader(Api.LEADER)).isEqualTo("n3");
        assertThat(n3.asked().getFirst().header("Idempotency-Key"))
                .isEqualTo(n2.asked().getFirst().header("Idempotency-Key"));
    }

    @Test
    void requestToAnUnreachableLeaderIsRetriedOnTheNext() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.follow(InMemoryCoordinationGroup.clusterNode("n2", Ports.free()));
        Thread.startVirtualThread(() -> after(200, () -> consensus.follow(n3.clusterNode())));

        assertThat(send(forwarding()).getHeader(Api.LEADER)).isEqualTo("n3");
    }

    @Test
    void hungLeaderIsAbandonedWhenAnotherIsElected() throws Exception {
        consensus.follow(n2.clusterNode());
        var released = new CountDownLatch(1);
        n2.then(exchange -> {
            consensus.follow(n3.clusterNode());
            released.await(20, TimeUnit.SECONDS);
            n2.send(exchange, 200, "{}");
        });

        var answer = send(forwarding());
        released.countDown();

        assertThat(answer.getHeader(Api.LEADER)).isEqualTo("n3");
    }

    @Test
    void forwarderThatBecomesLeaderHandlesTheRequestLocally() throws Exception {
        consensus.follow(n2.clusterNode());
        n2.then(exchange -> {
            consensus.lead();
            n2.send(exchange, 503, "{\"code\":\"no-leader\"}");
        });

        assertThat(send(forwarding()).getContentAsString()).isEqualTo("here");
    }

    @Test
    void requestOnABrokenConnectionIsRetriedOnceImmediately() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.follow(n2.clusterNode());
        n2.then(HttpExchange::close).then(200, "{\"state\":\"HELD\"}");

        assertThat(send(forwarding()).getContentAsString()).isEqualTo("{\"state\":\"HELD\"}");
        assertThat(n2.asked()).hasSize(2);
    }

    @Test
    void possiblyAppliedRequestHasAnUnknownOutcome() throws Exception {
        consensus.follow(n2.clusterNode());
        for (int i = 0; i < 20; i++) {
            n2.then(504, "{\"code\":\"outcome-unknown\"}");
        }

        var answer = send(forwarding());

        assertThat(answer.getStatus()).isEqualTo(504);
        assertThat(json(answer).path("code").asString()).isEqualTo("outcome-unknown");
        assertThat(json(answer).path("idempotencyKey").asString()).isEqualTo(answer.getHeader(Api.IDEMPOTENCY_KEY));
        assertThat(n2.asked()).hasSizeBetween(2, 5);
    }

    @Test
    void requestIsRetriedIfTheNewLeaderIsNotReady() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ofSeconds(20), TIMEOUT, 10);
        consensus.follow(n2.clusterNode());
        for (int i = 0; i < 5; i++) {
            n2.then(503, "{\"code\":\"no-leader\"}");
        }

        assertThat(send(forwarding()).getStatus()).isEqualTo(200);
        assertThat(n2.asked()).hasSize(6);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"detail":"data-1 has no leader; nothing was changed, try again shortly"} | n2 returned 503: data-1 has no leader
            {}     | n2 returned 503
            <html> | n2 returned 503
            """)
    void lastingUnavailabilityIsReportedWithTheLeadersReason(String body, String reason) throws Exception {
        consensus.follow(n2.clusterNode());
        for (int i = 0; i < 100; i++) {
            n2.then(503, body);
        }

        assertThat(json(send(forwarding())).path("detail").asString())
                .isEqualTo(reason + "; nothing was changed, try again shortly");
    }

    /** Waiting requests must not block the request that would end their wait. */
    @Test
    void waitingRequestsBlockNoOthers() throws Exception {
        properties = properties(Mode.FORWARD, Duration.ofMillis(300), Duration.ofSeconds(20), 20);
        consensus.follow(n2.clusterNode());
        var filter = filter();
        send(filter, post());
        var breaker = breakers.circuitBreaker("forward-n2");
        breaker.transitionToOpenState();
        breaker.transitionToHalfOpenState();
        var parked = new CountDownLatch(20);
        var released = new CountDownLatch(1);
        for (int i = 0; i < 20; i++) {
            n2.then(exchange -> {
                parked.countDown();
                released.await(20, TimeUnit.SECONDS);
                n2.send(exchange, 202, "{}");
            });
        }
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < 20; i++) {
            threads.add(Thread.startVirtualThread(() -> quietly(() -> send(filter, waiting()))));
        }
        assertThat(parked.await(20, TimeUnit.SECONDS)).isTrue();

        assertThat(send(filter, post()).getStatus()).isEqualTo(200);
        released.countDown();
        for (var thread : threads) {
            thread.join();
        }
        assertThat(breaker.getMetrics().getNumberOfBufferedCalls()).isEqualTo(1);
    }

    private static MockHttpServletRequest waiting() {
        var request = post();
        request.setContent("{\"owner\":\"bob\",\"wait\":\"5m\"}".getBytes(StandardCharsets.UTF_8));
        return request;
    }

    @Test
    void undeliveredRequestIsReportedAsNotApplied() throws Exception {
        consensus.follow(InMemoryCoordinationGroup.clusterNode("n2", Ports.free()));

        var answer = send(forwarding());

        assertThat(answer.getStatus()).isEqualTo(503);
        assertThat(json(answer).path("detail").asString()).contains("n2 cannot be reached", "nothing was changed");
    }

    @Test
    void repeatedFailuresOpenTheCircuitBreaker() throws Exception {
        properties = properties(Mode.REDIRECT, Duration.ZERO, TIMEOUT, 10);
        consensus.follow(InMemoryCoordinationGroup.clusterNode("n2", Ports.free()));
        for (int i = 0; i < 5; i++) {
            send(forwarding());
        }

        assertThat(json(send(forwarding())).path("detail").asString()).contains("n2 keeps failing");
        assertThat(breakers.circuitBreaker("forward-n2").getState().name()).isEqualTo("OPEN");
    }

    @Test
    void forwardsBeyondTheInFlightLimitAreRefused() throws Exception {
        properties = properties(Mode.FORWARD, Duration.ofMillis(300), Duration.ofSeconds(20), 1);
        consensus.follow(n2.clusterNode());
        var arrived = new CountDownLatch(1);
        var released = new CountDownLatch(1);
        n2.then(exchange -> {
            arrived.countDown();
            released.await(20, TimeUnit.SECONDS);
            n2.send(exchange, 200, "{}");
        });
        var filter = filter();
        var first = Thread.startVirtualThread(() -> quietly(() -> send(filter, post())));
        arrived.await(20, TimeUnit.SECONDS);

        var answer = send(filter, post());
        released.countDown();
        first.join();

        assertThat(answer.getStatus()).isEqualTo(429);
        assertThat(json(answer).path("code").asString()).isEqualTo("overloaded");
    }

    private MockHttpServletResponse send(MockHttpServletRequest request) throws Exception {
        return send(filter(), request);
    }

    private static MockHttpServletResponse send(Filter filter, MockHttpServletRequest request) throws Exception {
        var response = new MockHttpServletResponse();
        filter.doFilter(request, response, (_, to) -> to.getWriter().write("here"));
        return response;
    }

    private Filter filter() {
        var watch = new LeaderWatch(consensus);
        var problems = new ProblemWriter(JsonMapper.shared());
        var loadLimit = new LoadLimit(() -> 1 << 30, 100);
        forwarder = new Forwarder(
                properties,
                "n1",
                watch,
                new Forwarder.Guards(breakers, BulkheadRegistry.ofDefaults()),
                new Forwarder.Identity(null, null));
        var routing = new LeaderRouting(properties, watch, forwarder, problems);
        var edge = new EdgeFilter(
                "n1",
                problems,
                new RequestMeters(new SimpleMeterRegistry(), new LatestProblems()),
                loadLimit,
                connectionDraining,
                _ -> false);
        var behind =
                new RoutingFilter(new BufferedRequestReader(65_536, new RandomIds(), List.of()), routing, loadLimit);
        return (request, response, chain) ->
                edge.doFilter(request, response, (one, other) -> behind.doFilter(one, other, chain));
    }

    @Test
    void connectionsAreClosedOnlyWhileDraining() throws Exception {
        assertThat(send(post()).getHeader("Connection")).isNull();

        connectionDraining.stop();

        assertThat(send(post()).getHeader("Connection")).isEqualTo("close");
    }

    private static MockHttpServletRequest post() {
        var request = new MockHttpServletRequest("POST", PATH);
        request.setServletPath(PATH);
        request.setContentType("application/json");
        request.setContent("{\"owner\":\"alice\"}".getBytes(StandardCharsets.UTF_8));
        return request;
    }

    private static MockHttpServletRequest forwarding() {
        var request = post();
        request.addHeader(Api.ROUTING, "forward");
        return request;
    }

    private static EdgeProperties properties(
            Mode routing, Duration leaderWait, Duration requestTimeout, int concurrent) {
        return new EdgeProperties(
                routing,
                leaderWait,
                requestTimeout,
                Duration.ZERO,
                new EdgeProperties.Http(DataSize.ofKilobytes(64), 0),
                new EdgeProperties.Forward(TIMEOUT, concurrent, Duration.ofSeconds(30)));
    }

    private static JsonNode json(MockHttpServletResponse answer) throws IOException {
        return JsonMapper.shared().readTree(answer.getContentAsString());
    }

    private static void after(long millis, Runnable action) {
        quietly(() -> {
            Thread.sleep(millis);
            action.run();
            return action;
        });
    }

    private static void quietly(Callable<?> action) {
        try {
            action.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
