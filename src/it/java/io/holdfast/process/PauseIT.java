package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.ServiceGap;
import io.holdfast.harness.Stalls;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LocksApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Pausing a node, as a long garbage collection does, never makes a lease or session expire early. */
@Tag(Lane.SIGNALS)
@OnSharedCluster
@Timeout(300)
class PauseIT {

    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration WATCHED = Duration.ofSeconds(2);
    private static final Duration LONG_PAUSE = Duration.ofSeconds(65);

    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration LEASE = Duration.ofSeconds(10);

    /** How late a lease may expire: the pause, an election, one more full lease, and a margin for slow machines. */
    private static final Duration LATE_MAX = Duration.ofSeconds(30);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static ProcessCluster cluster;
    private static HttpApi http;

    @BeforeAll
    static void open(ProcessCluster shared) {
        cluster = shared;
        http = new HttpApi(cluster::url, Duration.ofSeconds(1));
    }

    @AfterAll
    static void close() {
        http.close();
    }

    /** The follower's election timeout expires during the pause. */
    @Test
    void pausedFollowerExpiresNothingEarlyAndDoesNotDeposeTheLeader() {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        var observed = new AtomicReference<Resumption>();

        assertNothingEndsEarly(follower, node -> observed.set(resumeAndWatch(node)));

        var resumption = observed.get();
        Stalls.assertOrSkip(
                resumption.worstStall(),
                () -> assertThat(resumption.leaderAfter()).isEqualTo(resumption.leaderBefore()));
    }

    @Test
    void pausedLeaderExpiresNothingEarly() {
        assertNothingEndsEarly(cluster.awaitLeader(), cluster::resume);
    }

    @Test
    @FindingScenario(DIAGNOSIS_INCOMPLETE)
    void diagnosisDoesNotWaitForAFrozenNode() {
        var leader = cluster.awaitLeader();
        var frozen = cluster.namesWithout(leader).getFirst();
        try (var patient = new HttpApi(cluster::url, Duration.ofSeconds(10))) {
            var diagnosis = new DiagnosisProbe(patient, leader);

            // On a busy machine, the node may count as down before the first report is complete.
            var first = Eventually.until(
                    TIMEOUT,
                    "a report before " + frozen + " counts as down",
                    () -> {
                        cluster.resume(frozen);
                        diagnosis.awaitGone(NODE_DOWN);
                        cluster.pause(frozen);
                        return diagnosis.timedReport("with a frozen peer");
                    },
                    report ->
                            report.find(DIAGNOSIS_INCOMPLETE, "node " + frozen).isPresent());

            assertThat(first.missing()).contains(frozen);
            assertThat(first.status()).isNotEqualTo("ok");
            assertThat(diagnosis
                            .awaitReportWith(NODE_DOWN, "node " + frozen)
                            .find(DIAGNOSIS_INCOMPLETE, "node " + frozen))
                    .isEmpty();
            cluster.resume(frozen);
            diagnosis.awaitGone(DIAGNOSIS_INCOMPLETE);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "holdfast.soak", matches = "true")
    void nodePausedForAMinuteContinues() {
        var node = cluster.awaitLeader();
        cluster.pause(node);
        LockSupport.parkNanos(LONG_PAUSE.toNanos());
        cluster.resume(node);

        cluster.awaitReady(node, TIMEOUT);
        var after = new HeldLocks(cluster, new LocksApi(http), "after-pause", List.of(node));
        after.take(3);
        after.assertAllReportedBy(node);
    }

    private record Resumption(String leaderBefore, String leaderAfter, Duration worstStall) {}

    private static Resumption resumeAndWatch(String follower) {
        try (var stalls = new Stalls()) {
            long begun = System.nanoTime();
            var leader = cluster.awaitLeader();
            cluster.resume(follower);
            LockSupport.parkNanos(WATCHED.toNanos());
            var later = cluster.awaitLeader();
            return new Resumption(leader, later, stalls.worst(new ServiceGap(begun, System.nanoTime())));
        }
    }

    private static void assertNothingEndsEarly(String paused, Consumer<String> resume) {
        var run = paused + "-" + System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                var living = new RenewedSession(open(run + "-living"))) {
            var token = acquire(run + "-kept", Map.of("session", living.session));
            var lapsing = threads.submit(() -> timeHeld(run + "-lapsing", () -> Map.of("session", open(run))));
            var lease = Map.of("session", living.session, "lease", LEASE.toSeconds() + "s");
            var leased = threads.submit(() -> timeHeld(run + "-leased", () -> lease));
            awaitHeld(run + "-lapsing");
            awaitHeld(run + "-leased");

            cluster.pause(paused);
            LockSupport.parkNanos(PAUSE.toNanos());
            resume.accept(paused);
            cluster.awaitReady(paused);

            assertThat(timeOf(lapsing)).as("a silent session's hold").isBetween(TTL, TTL.plus(LATE_MAX));
            assertThat(timeOf(leased)).as("a leased hold").isBetween(LEASE, LEASE.plus(LATE_MAX));
            assertThat(living.refusals).isEmpty();
            assertThat(living.renewals.get()).isGreaterThan(2);
            var kept = decided(_ -> http.get(paused, "/api/v1/locks/" + run + "-kept"));
            assertThat(kept.body().path("token").asString()).isEqualTo(token);
        }
    }

    /** The time until a read finds the lock free. It includes building the request, which may start a session's TTL. */
    private static Duration timeHeld(String lock, Supplier<Map<String, String>> request) {
        long asked = System.nanoTime();
        acquire(lock, request.get());
        Eventually.until(
                LEASE.plus(LATE_MAX).plus(TIMEOUT),
                lock + " to be free",
                () -> inspect(lock).body().path("state").asString(),
                "FREE"::equals);
        return Duration.ofNanos(System.nanoTime() - asked);
    }

    private static void awaitHeld(String lock) {
        Eventually.until(
                TIMEOUT,
                lock + " to be held",
                () -> inspect(lock).body().path("state").asString(),
                "HELD"::equals);
    }

    private static String open(String name) {
        var body = Map.of("name", name, "ttl", TTL.toSeconds() + "s");
        return decided(node -> http.post(node, "/api/v1/sessions", body, name))
                .body()
                .path("session")
                .asString();
    }

    private static String acquire(String lock, Map<String, String> request) {
        var answered = decided(node -> http.post(node, "/api/v1/locks/" + lock + "/acquire", request, lock));
        assertThat(answered.status()).as("%s", answered).isEqualTo(200);
        return answered.body().path("token").asString();
    }

    private static Answered inspect(String lock) {
        return decided(node -> http.get(node, "/api/v1/locks/" + lock));
    }

    /** Tries each node in turn until one gives a definite response. */
    private static Answered decided(Function<String, Reply> attempt) {
        var turn = new AtomicInteger();
        var nodes = cluster.names();
        return (Answered) Eventually.until(
                TIMEOUT,
                "an answer",
                () -> attempt.apply(nodes.get(turn.getAndIncrement() % nodes.size())),
                Answered.class::isInstance);
    }

    private static Duration timeOf(Future<Duration> measured) {
        try {
            return measured.get();
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** A session that sends keepalives so often that one may be delayed for most of the TTL. */
    private static final class RenewedSession implements AutoCloseable {

        private final String session;
        private final Queue<Answered> refusals = new ConcurrentLinkedQueue<>();
        private final AtomicInteger renewals = new AtomicInteger();
        private final Thread thread;
        private volatile boolean stopping;

        RenewedSession(String session) {
            this.session = session;
            this.thread = Thread.ofVirtual().start(this::live);
        }

        private void live() {
            while (!stopping) {
                var path = "/api/v1/sessions/" + session + "/keepalive";
                var answered = decided(node -> http.post(node, path, Map.of(), session + renewals));
                if (answered.status() == 200) {
                    renewals.incrementAndGet();
                } else {
                    refusals.add(answered);
                }
                LockSupport.parkNanos(TTL.toNanos() / 12);
            }
        }

        @Override
        public void close() {
            stopping = true;
            LockSupport.unpark(thread);
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
