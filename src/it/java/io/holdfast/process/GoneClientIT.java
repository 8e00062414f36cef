package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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

    /** The extra delay allowed on a busy machine before a grant passes to the next waiter. */
    private static final Duration LATE_MAX = Duration.ofSeconds(10);

    private static final Duration THROUGH_MAX = Duration.ofSeconds(3);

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
        var asked = asks("worker", session(http), "5m");

        if (way == WaitKind.POLLING_A_FOLLOWER) {
            var ticket = http.post(lock + "/acquire?poll=0s", asked).string("ticket");
            goWhileWaiting(follower, "GET", "/api/v1/tickets/" + ticket + "?wait=30s", "", FORWARD);
        } else {
            goWhileWaiting(way == WaitKind.FORWARDED ? follower : leader, "POST", lock + "/acquire", asked, FORWARD);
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
    private static void goWhileWaiting(String node, String method, String path, String json, String... headers)
            throws IOException, InterruptedException {
        try (var client = new RawClient(port(node))) {
            client.send(method, path, json, headers);
            Thread.sleep(1_000);
        }
    }

    private static void awaitWaiter(Http http, String lock) {
        Await.until(
                Duration.ofSeconds(60),
                "the worker to wait",
                () -> http.get(lock).json().path("waiterCount").asInt(),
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
        var held = http.post(lock + "/acquire", asks("alice", session, "0s"), FORWARD);
        var waiting = new ArrayList<RawClient>();
        try {
            for (int i = 0; i < 12; i++) {
                var client = new RawClient(port(follower));
                waiting.add(client);
                client.send("POST", lock + "/acquire?poll=60s", asks("worker-" + i, session, "5m"), FORWARD);
            }
            cluster.kill(killed);
            cluster.awaitLeaderOtherThan(killed);

            long asked = System.nanoTime();
            release(http, lock, held);
            var through = Duration.ofNanos(System.nanoTime() - asked);
            System.out.printf("released past %d waiters in %d ms%n", waiting.size(), through.toMillis());
            assertThat(through).isLessThan(THROUGH_MAX);
            Await.until(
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

    private static String session(Http http) {
        return http.post("/api/v1/sessions", "{\"ttl\":\"10m\"}", FORWARD).string("session");
    }

    private static String asks(String owner, String session, String timeout) {
        return "{\"owner\":\"%s\",\"session\":\"%s\",\"wait\":\"%s\",\"claim\":\"%ds\"}"
                .formatted(owner, session, timeout, CLAIM.toSeconds());
    }

    private static Http.Answer acquire(Http http, String lock, String owner, String timeout) {
        return http.post(lock + "/acquire?poll=60s", asks(owner, session(http), timeout));
    }

    private static void release(Http http, String lock, Http.Answer held) {
        var answer = http.post(
                lock + "/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(held.string("session"), held.string("token")),
                FORWARD);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }
}
