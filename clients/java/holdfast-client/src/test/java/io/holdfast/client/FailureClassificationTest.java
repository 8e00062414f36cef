package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.InterferingProxy.Interference;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class FailureClassificationTest extends FakeNodeFixture {

    private static final Content VALUE = Content.text("v");

    @Test
    void dotSegmentIsRejectedWithoutARequest() {
        var cache = holdfast.cache("users");
        for (var call : List.<Executable>of(
                () -> cache.put("..", VALUE, EntryOptions.defaults().ttl(Duration.ofMinutes(1))),
                () -> cache.delete(".."),
                () -> cache.get("."),
                () -> holdfast.queue("..").send(VALUE))) {
            assertEquals(400, assertThrows(HoldfastException.class, call).status());
        }
        assertEquals(List.of(), node.calls);
        cache.delete("...");
    }

    @Test
    void statusOfAnIntermediaryIsNeitherAResultNorAnOutage() {
        var cache = holdfast.cache("users");
        node.on("/entries/a", Answer.problem(412, "version-differs").foreign());
        assertEquals(
                "http-412",
                assertThrows(ClusterUnavailableException.class, () -> cache.delete("a", 7))
                        .code());
        assertTrue(cache.delete("a", 7));
    }

    @Test
    void internalErrorForOneKeyIsNoOutage() {
        var nodes = new Nodes(List.of(URI.create(node.address())));
        try (var cluster = new ClusterClient(nodes, KeySource.NONE, () -> null, Duration.ofMinutes(1));
                var background = new BackgroundTasks()) {
            var defect = Answer.problem(500, "internal");
            node.on("/entries/a", call -> defect);
            var breaker = new CacheCircuitBreaker(cluster, background, cluster.limit);
            var requests = new CacheRequests(breaker, "users");
            var problem = requests.send("a", requests.get("a").accepting(500)).problem();
            breaker.onTimeout("users", "a", new OutcomeUnknownException("timed out", problem));
            assertEquals(200, requests.send("b", requests.get("b")).status());
        }
    }

    @Test
    void status503OfAnIntermediaryLeavesTheOutcomeUnknown() {
        node.on(
                "/messages",
                Answer.json(503, Map.of()).foreign(),
                Answer.json(404, Map.of()).foreign());
        assertThrows(OutcomeUnknownException.class, () -> holdfast.queue("jobs").send(VALUE));
    }

    @Test
    void responseWithoutTheResultFails() {
        node.on("/messages", Answer.json(201, Map.of()));
        for (var call : List.<Executable>of(
                () -> holdfast.queue("jobs").send(VALUE),
                () -> holdfast.queue("jobs").sendAll(List.of(Message.of(VALUE))),
                () -> holdfast.cache("users").put("a", VALUE),
                () -> holdfast.cache("users").increment("a", 1))) {
            assertEquals(
                    "incomplete-response",
                    assertThrows(HoldfastException.class, call).code());
        }
    }

    @Test
    void singleAddressIsReconnectedAfterItsNodeReportsNoLeader() throws IOException {
        try (var proxy = new InterferingProxy(node.address(), Interference.PATH_PREFIX)) {
            connect(node.client().nodes(proxy.address()));
            node.on("/messages", Answer.problem(503, "no-leader"));
            holdfast.queue("jobs").send(VALUE);
            assertEquals(2, proxy.connections());
        }
    }

    @Test
    void lockSurvivesTheFailoverOfALoadBalancer() throws Exception {
        try (var proxy = new InterferingProxy(node.address(), Interference.DEAD_CONNECTIONS)) {
            connect(Holdfast.builder().nodes(proxy.address()));
            proxy.fillPool(holdfast, 16);
            assertTrue(lock.tryLock());
            proxy.interfere(false);
            Waits.eventually(() -> node.distinctKeys("/keepalive") >= 2 || !lock.isHeld());
            assertTrue(lock.isHeld());
            lock.unlock();
            holdfast.close();
        }
    }
}
