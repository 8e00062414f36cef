package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Links;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.LoadPhases;
import io.holdfast.workload.LockAnswer;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Released;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LockAnswer.Unknown;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.LocksApi.AcquireRequest;
import io.holdfast.workload.LocksApi.ReleaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * A request that is retried with the same {@code Idempotency-Key} takes effect once, on any node and across leader
 * changes. A duplicate would show in the reentrant hold counts.
 */
@OnSharedCluster
@Timeout(600)
class IdempotencyIT {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int REQUESTS = SOAK ? 500 : 25;
    private static final int REQUESTS_OF_EACH_OTHER_KIND = SOAK ? 50 : 3;
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(25);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofMinutes(30);
    private static final String OWNER = "retrier";

    private ProcessCluster cluster;
    private HttpApi http;
    private LocksApi locks;
    private HttpApi hastyHttp;
    private LocksApi hastyLocks;
    private String session;

    private final LoadPhases phases = new LoadPhases(() -> {});
    private final AtomicBoolean overcome = new AtomicBoolean();
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger unheard = new AtomicInteger();

    @BeforeEach
    void open(ProcessCluster shared) {
        cluster = shared;
        http = new HttpApi(cluster::url, Duration.ofSeconds(3));
        locks = new LocksApi(http);
        hastyHttp = new HttpApi(cluster::url, SHORT_TIMEOUT);
        hastyLocks = new LocksApi(hastyHttp);
        session = RetryingClient.openSession(locks, cluster.names(), OWNER, TTL);
    }

    @AfterEach
    void close() {
        http.close();
        hastyHttp.close();
    }

    @Test
    @Tag(Lane.SIGNALS)
    void repeatedRequestsHaveOneEffectWhenTheLeaderIsKilled() {
        repeatWhile("kill", cluster::kill, cluster::start);
    }

    @Test
    @ProveOnly
    void repeatedRequestsHaveOneEffectWhenTheLeaderShutsDown() {
        repeatWhile("stop", cluster::stop, cluster::start);
    }

    @Test
    @Tag(Lane.SIGNALS)
    @ProveOnly
    void repeatedRequestsHaveOneEffectWhenTheLeaderIsPaused() {
        repeatWhile("pause", cluster::pause, cluster::resume);
    }

    @Test
    void repeatedRequestsHaveOneEffectWhenTheLeaderIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        repeatWhile("isolate", cluster::isolate, _ -> cluster.healAll());
    }

    private void repeatWhile(String what, Consumer<String> inject, Consumer<String> heal) {
        List<Callable<Void>> requests = new ArrayList<>();
        for (int number = 0; number < REQUESTS; number++) {
            var lock = what + "-" + number;
            boolean gives = number % 2 == 1;
            long token = gives ? enqueuedTwice(lock) : 0;
            requests.add(() -> {
                if (gives) {
                    give(lock, token);
                } else {
                    take(lock);
                }
                return null;
            });
        }
        for (int number = 0; number < REQUESTS_OF_EACH_OTHER_KIND; number++) {
            requests.addAll(others(what + "-other-" + number));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = requests.stream().map(threads::submit).toList();
            try {
                phases.await(requests.size(), List.of(), TIMEOUT);
                var leader = cluster.awaitLeader();
                inject.accept(leader);
                cluster.awaitLeaderOtherThan(leader);
                phases.await(requests.size(), List.of(), TIMEOUT);
                heal.accept(leader);
                Eventually.until(
                        TIMEOUT, "attempts whose answer did not arrive", unheard::get, count -> count > REQUESTS);
            } finally {
                overcome.set(true);
            }
            running.forEach(IdempotencyIT::await);
        }
        for (int number = 0; number < REQUESTS_OF_EACH_OTHER_KIND; number++) {
            assertPermitsAreHeldOnce(what + "-other-" + number);
        }
        cluster.awaitReady();
        System.out.printf("%s: %d requests, %d attempts, %d unheard%n", what, REQUESTS, attempts.get(), unheard.get());
    }

    private long enqueuedTwice(String lock) {
        long token = 0;
        for (int count = 1; count <= 2; count++) {
            var key = lock + "-before-" + count;
            var answer = RetryingClient.decided(cluster.names(), TIMEOUT, node -> acquire(locks, node, lock, key));
            assertThat(answer).isInstanceOf(Granted.class);
            assertThat(((Granted) answer).holdCount()).isEqualTo(count);
            token = ((Granted) answer).token();
        }
        return token;
    }

    private void take(String lock) {
        var answer = repeated(lock, api -> node -> acquire(api, node, lock, lock));

        assertThat(answer).isInstanceOf(Granted.class);
        assertThat(((Granted) answer).holdCount()).isEqualTo(1);
        assertHeldOnce(lock, ((Granted) answer).token());
    }

    private void give(String lock, long token) {
        var request = new ReleaseRequest(lock, session, OWNER, token, false);
        var answer = repeated(lock, api -> node -> api.release(node, request, lock));

        assertThat(answer).isEqualTo(new Released(1));
        assertHeldOnce(lock, token);
    }

    /** Requests for the other primitives, which are retried like the lock requests. */
    private List<Callable<Void>> others(String name) {
        var permits = "/api/v1/semaphores/" + name;
        decided(name + "-defined", (api, node) -> api.put(node, permits, Map.of("permits", 5), name + "-defined"));
        var mine = Map.of("session", session, "owner", OWNER, "permits", 2);
        var held = decided(name + "-held", (api, node) -> api.post(node, permits + "/acquire", mine, name + "-held"));
        var back = Map.of(
                "session",
                session,
                "owner",
                OWNER,
                "token",
                held.body().path("token").asString(),
                "permits",
                1);
        return List.of(
                () -> {
                    repeated(name + "-take", (api, node) -> api.post(node, permits + "/acquire", mine, name + "-take"));
                    return null;
                },
                () -> {
                    var answer = repeated(
                            name + "-give", (api, node) -> api.post(node, permits + "/release", back, name + "-give"));
                    assertThat(answer.body().path("permits").asInt()).isEqualTo(1);
                    return null;
                },
                () -> {
                    campaign("/api/v1/elections/" + name, name + "-lead");
                    return null;
                },
                () -> {
                    join("/api/v1/groups/" + name, name + "-join");
                    return null;
                });
    }

    /** Each attempt generates a new session id, but all responses must return the session that was opened. */
    private void campaign(String path, String key) {
        var body = Map.of("candidate", OWNER, "ttl", "30m");
        var won = repeated(key, (api, node) -> api.post(node, path + "/campaign", body, key))
                .body();

        for (var node : cluster.names()) {
            var seen = told(node, path);
            assertThat(seen.at("/leader/session")).isEqualTo(won.path("session"));
            assertThat(seen.at("/leader/term")).isEqualTo(won.path("term"));
            assertThat(seen.path("version")).as("elected once").isEqualTo(won.path("term"));
        }
    }

    private void join(String path, String key) {
        var body = Map.of("session", session, "value", "here");
        var joined = repeated(key, (api, node) -> api.put(node, path + "/members/" + OWNER, body, key))
                .body();

        for (var node : cluster.names()) {
            var seen = told(node, path);
            assertThat(seen.at("/members/0/joined")).isEqualTo(joined.path("joined"));
            assertThat(seen.path("version")).as("joined once").isEqualTo(joined.path("version"));
        }
    }

    /** The retried acquire and release each took effect once: two plus two were acquired, and one was released. */
    private void assertPermitsAreHeldOnce(String name) {
        for (var node : cluster.names()) {
            assertThat(told(node, "/api/v1/semaphores/" + name).path("held").asInt())
                    .as("permits of %s at %s", name, node)
                    .isEqualTo(3);
        }
    }

    private JsonNode told(String node, String path) {
        var reply = Eventually.until(
                TIMEOUT,
                node + " to report " + path,
                () -> http.get(node, path),
                answer -> answer instanceof Answered answered && answered.status() == 200);
        return ((Answered) reply).body();
    }

    private Answered repeated(String key, BiFunction<HttpApi, String, Reply> attempt) {
        List<String> nodes = new ArrayList<>(cluster.names());
        Collections.rotate(nodes, key.hashCode());
        for (int turn = 0; !overcome.get(); turn++) {
            var phase = phases.current();
            var reply = attempt.apply(hastyHttp, nodes.get(turn % nodes.size()));
            phase.countOperation();
            attempts.incrementAndGet();
            if (reply instanceof Reply.Unknown) {
                unheard.incrementAndGet();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        var decided = decided(key, attempt);
        assertThat(decided.status()).as(key).isBetween(200, 201);
        for (var node : nodes) {
            var again = new RetryingClient.Failover(List.of(node), 0)
                    .decided(TIMEOUT, one -> attempt.apply(http, one))
                    .orElseThrow();
            assertThat(again.status()).as("%s repeated at %s", key, node).isEqualTo(decided.status());
            assertThat(again.body()).as("%s repeated at %s", key, node).isEqualTo(decided.body());
        }
        return decided;
    }

    private Answered decided(String key, BiFunction<HttpApi, String, Reply> attempt) {
        return new RetryingClient.Failover(cluster.names(), key.length())
                .decided(TIMEOUT, node -> attempt.apply(http, node))
                .orElseThrow(() -> new AssertionError("undecided: " + key));
    }

    /**
     * Sends the request repeatedly while the leader fails, then until it is answered, and then once more to every
     * node.
     */
    private LockAnswer repeated(String key, Function<LocksApi, Function<String, LockAnswer>> attempt) {
        List<String> nodes = new ArrayList<>(cluster.names());
        Collections.rotate(nodes, key.hashCode());
        for (int turn = 0; !overcome.get(); turn++) {
            var phase = phases.current();
            var answer = attempt.apply(hastyLocks).apply(nodes.get(turn % nodes.size()));
            phase.countOperation();
            attempts.incrementAndGet();
            if (answer instanceof Unknown) {
                unheard.incrementAndGet();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        var decided = RetryingClient.decided(nodes, TIMEOUT, attempt.apply(locks));
        for (var node : nodes) {
            assertThat(RetryingClient.decided(List.of(node), TIMEOUT, attempt.apply(locks)))
                    .as("%s repeated at %s", key, node)
                    .isEqualTo(decided);
        }
        return decided;
    }

    private LockAnswer acquire(LocksApi api, String node, String lock, String key) {
        var request = new AcquireRequest(lock, session, OWNER, HoldMode.X, Duration.ZERO, TTL);
        return api.acquire(node, request, key);
    }

    private void assertHeldOnce(String lock, long token) {
        for (var node : cluster.names()) {
            var told = Eventually.until(
                    TIMEOUT, node + " to report " + lock, () -> locks.inspect(node, lock), Seen.class::isInstance);
            assertThat(told).isEqualTo(new Seen(LockOutput.Seen.held(HoldMode.X, token, Map.of(OWNER, 1))));
        }
    }

    private static void await(Future<Void> request) {
        try {
            request.get();
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
