package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.linearizability.PermitAudit;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Acquires permits during a fault. Checks that the limit is never exceeded, tokens increase, and no permit leaks. */
public final class SemaphoreWorkload implements Workload {

    private static final int CLIENTS = 10;
    private static final int SIZE = 6;
    private static final int PERMITS_PER_REQUEST_MAX = 3;
    private static final int ROUNDS_MIN = Boolean.getBoolean("holdfast.soak") ? 20_000 : 240;
    private static final int GRANTS_MIN = ROUNDS_MIN / 10;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final int WAIT_MILLIS_MAX = 2_000;
    private static final int HOLD_MILLIS_MAX = 10;

    private final ProcessCluster cluster;

    private final PermitAudit audit = new PermitAudit(SIZE);
    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger passedOn = new AtomicInteger();
    private final AtomicInteger undecided = new AtomicInteger();
    private String path;

    public SemaphoreWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        var run = "permits-%s-%d".formatted(fault.name(), seed);
        path = "/api/v1/semaphores/" + run;
        try (var pool = new ClientPool(cluster, run, CLIENTS)) {
            define(pool.http(), run);
            pool.start(seed, this::visit);
            pool.live(cluster, cycle, ROUNDS_MIN, TRAFFIC_TIMEOUT);
            System.out.printf(
                    "semaphore %s: seed %d, %d rounds, %d grants, at most %d out, %d refused, %d passed on, %d undecided,"
                            + " %.1f s%n",
                    fault.name(),
                    seed,
                    pool.rounds(),
                    audit.grants(),
                    audit.most(),
                    refused.get(),
                    passedOn.get(),
                    undecided.get(),
                    (System.nanoTime() - begun) / 1e9);
            assertAllPermitsReturned(pool.http());
        }
        assertThat(unexpectedResponses).isEmpty();
        assertThat(audit.findings()).isEmpty();
        assertThat(audit.grants()).isGreaterThanOrEqualTo(GRANTS_MIN);
    }

    private void define(HttpApi http, String run) {
        var node = cluster.names().getFirst();
        Eventually.until(
                READ_TIMEOUT,
                path + " to exist",
                () -> http.put(node, path, Map.of("permits", SIZE), run),
                reply -> reply instanceof Answered answered && answered.status() == 201);
    }

    private void visit(SessionClient client, SplittableRandom random) {
        int permits = 1 + random.nextInt(PERMITS_PER_REQUEST_MAX);
        var wait = random.nextInt(4) == 0 ? 0 : random.nextInt(WAIT_MILLIS_MAX);
        var body = Map.of("session", client.session(), "owner", client.name(), "permits", permits, "wait", wait + "ms");
        long asked = System.nanoTime();
        var reply = client.post(path + "/acquire?poll=1s", body);
        long told = System.nanoTime();
        if (reply.isEmpty()) {
            undecided.incrementAndGet();
            return;
        }
        var answered = reply.get();
        switch (answered.status() == 200 ? "granted" : HttpApi.code(answered.body())) {
            case "granted" -> {
                long token = Long.parseLong(answered.body().path("token").asString());
                int got = answered.body().path("permits").asInt();
                if (got != permits) {
                    unexpectedResponses.add(client.name() + " asked for " + permits + ": " + answered);
                }
                use(client, got, token, audit.granted(client.name(), got, token, asked, told), random);
            }
            case "permits-exhausted", "wait-timeout" -> refused.incrementAndGet();
            case "grant-unclaimed" -> passedOn.incrementAndGet();
            default -> unexpectedResponses.add(client.name() + " asked for " + permits + ": " + answered);
        }
    }

    /** Half of the time, releases the permits in two steps. */
    private void use(SessionClient client, int permits, long token, PermitAudit.Grant grant, SplittableRandom random) {
        LockSupport.parkNanos(random.nextLong(HOLD_MILLIS_MAX * 1_000_000L));
        int first = random.nextBoolean() ? permits : 1;
        if (releaseHold(client, first, permits - first, token, grant) && first < permits) {
            releaseHold(client, permits - first, 0, token, grant);
        }
    }

    /** Returns whether the same session still holds the remaining permits. */
    private boolean releaseHold(SessionClient client, int permits, int left, long token, PermitAudit.Grant grant) {
        grant.givesBack(permits, System.nanoTime());
        var body = Map.of(
                "session", client.session(),
                "owner", client.name(),
                "token", Long.toString(token),
                "permits", permits);
        var reply = client.post(path + "/release", body, () -> grant.givesBack(left, System.nanoTime()));
        if (reply.isEmpty()) {
            undecided.incrementAndGet();
            return false;
        }
        var answered = reply.get();
        if (answered.status() != 200 || answered.body().path("permits").asInt() != left) {
            unexpectedResponses.add(client.name() + " gave " + permits + " back: " + answered);
        }
        return true;
    }

    private void assertAllPermitsReturned(HttpApi http) {
        for (var node : cluster.names()) {
            var seen = (Answered) Eventually.until(
                    READ_TIMEOUT,
                    node + " to report " + path,
                    () -> http.get(node, path),
                    reply -> reply instanceof Answered answered && answered.status() == 200);
            assertThat(seen.body().path("held").asInt()).as("held at %s", node).isZero();
            assertThat(seen.body().path("waiterCount").asInt())
                    .as("waiters at %s", node)
                    .isZero();
            assertThat(seen.body().path("available").asInt())
                    .as("available at %s", node)
                    .isEqualTo(SIZE);
        }
    }
}
