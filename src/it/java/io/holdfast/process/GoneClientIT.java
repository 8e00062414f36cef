package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import io.holdfast.web.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests, through followers, clients that disconnect while waiting and clients that block other waiters. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GoneClientIT {

    private static final String[] FORWARD = {"Holdfast-Routing", "forward"};
    private static final Duration CLAIM = Duration.ofSeconds(2);

    /** For a client that stays connected, and must not lose its grant to a delay. */
    private static final Duration LONG_CLAIM = Duration.ofSeconds(60);

    /** The extra delay allowed on a busy machine before a grant passes to the next waiter. */
    private static final Duration LATE_MAX = Duration.ofSeconds(10);

    /** A release that was queued behind the waiters would take as long as their poll, which is a minute. */
    private static final Duration THROUGH_MAX = Duration.ofSeconds(15);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;

    /** How the disconnecting client waits. */
    enum WaitKind {
        AT_THE_LEADER,
        FORWARDED,
        POLLING_A_FOLLOWER
    }

    @BeforeAll
    static void open() {
        // On a busy machine, an election can outlast the default time that a request waits for a leader.
        var plan = ClusterPlan.of("gone-client", 3).with("holdfast.leader-wait", "20s");
        cluster = ARTIFACTS.of(ProcessCluster.open(plan));
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void grantForADisconnectedClientPassesToTheNextWaiter(WaitKind way) throws Exception {
        var leader = cluster.awaitLeader();
        var follower = cluster.namesWithout(leader).getFirst();
        var http = new Http(port(leader));
        var lock = "/api/v1/locks/gone-" + way;
        var holder = acquire(http, lock, "alice", "0s");
        var asked = asks("worker", session(http), "5m", CLAIM);

        if (way == WaitKind.POLLING_A_FOLLOWER) {
            var ticket = post(http, lock + "/acquire?poll=0s", asked).string("ticket");
            goWhileWaiting(follower, lock, "GET", "/api/v1/tickets/" + ticket + "?wait=30s", "");
        } else {
            goWhileWaiting(way == WaitKind.FORWARDED ? follower : leader, lock, "POST", lock + "/acquire", asked);
            awaitWaiter(http, lock);
        }
        release(http, lock, holder);
        long freed = System.nanoTime();
        var next = acquire(http, lock, "bob", "1m");

        assertThat(next.status()).as(next.text()).isEqualTo(200);
        var passedOn = Duration.ofNanos(System.nanoTime() - freed);
        System.out.printf("%s: passed on after %d ms, with a claim of %s%n", way, passedOn.toMillis(), CLAIM);
        assertThat(passedOn).isLessThan(CLAIM.plus(LATE_MAX));
    }

    /** Disconnects after the request has had time to arrive and start waiting. */
    private static void goWhileWaiting(String node, String lock, String method, String path, String json)
            throws IOException, InterruptedException {
        try (var client = new RawClient(port(node))) {
            client.send(method, path, json, FORWARD);
            awaitWaiter(new Http(port(node)), lock);
            Thread.sleep(1_000);
        }
    }

    private static void awaitWaiter(Http http, String lock) {
        Eventually.until(
                Duration.ofSeconds(60),
                "the worker to wait",
                () -> http.get(lock).json().path("waiterCount").asInt(0),
                count -> count == 1);
    }

    /** Runs last, because it leaves a node down. */
    @Test
    @Order(2)
    void requestThatUnblocksWaitersSucceedsAfterTheLeaderIsKilled() throws Exception {
        var killed = cluster.awaitLeader();
        var follower = cluster.namesWithout(killed).getFirst();
        var http = new Http(port(follower));
        var lock = "/api/v1/locks/awaited";
        var session = session(http);
        var held = post(http, lock + "/acquire", asks("alice", session, "0s", LONG_CLAIM));
        var waiting = new ArrayList<RawClient>();
        try {
            for (int i = 0; i < 12; i++) {
                var client = new RawClient(port(follower));
                waiting.add(client);
                client.send("POST", lock + "/acquire?poll=60s", asks("worker-" + i, session, "5m", CLAIM), FORWARD);
            }
            cluster.kill(killed);
            cluster.awaitLeaderOtherThan(killed);

            long asked = System.nanoTime();
            release(http, lock, held);
            var through = Duration.ofNanos(System.nanoTime() - asked);
            System.out.printf("released past %d waiters in %d ms%n", waiting.size(), through.toMillis());
            assertThat(through).isLessThan(THROUGH_MAX);
            Eventually.until(
                    Duration.ofSeconds(60),
                    "a waiter to get a response",
                    () -> http.get(lock).json().at("/holders/0"),
                    holder -> holder.path("owner").asString("").startsWith("worker")
                            && holder.path("claimed").asBoolean(true));
        } finally {
            for (var client : waiting) {
                client.close();
            }
        }
    }

    private static int port(String node) {
        return cluster.url(node).getPort();
    }

    /** Forwards and retries, because the leader may change at any time. */
    private static Http.Answer post(Http http, String path, String json) {
        var key = UUID.randomUUID().toString();
        return Eventually.until(
                Duration.ofSeconds(60),
                path + " to be answered",
                () -> http.post(path, json, "Holdfast-Routing", "forward", "Idempotency-Key", key),
                answer -> answer.status() != 503 && answer.status() != 504);
    }

    private static String session(Http http) {
        return post(http, "/api/v1/sessions", "{\"ttl\":\"10m\"}").string("session");
    }

    private static String asks(String owner, String session, String timeout, Duration claim) {
        return "{\"owner\":\"%s\",\"session\":\"%s\",\"wait\":\"%s\",\"claim\":\"%ds\"}"
                .formatted(owner, session, timeout, claim.toSeconds());
    }

    private static Http.Answer acquire(Http http, String lock, String owner, String timeout) {
        return post(http, lock + "/acquire?poll=60s", asks(owner, session(http), timeout, LONG_CLAIM));
    }

    private static void release(Http http, String lock, Http.Answer held) {
        var answer = post(
                http,
                lock + "/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(held.string("session"), held.string("token")));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }
}
