package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.linearizability.GrantAudit;
import io.holdfast.linearizability.GrantAudit.Part;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Acquires and releases overlapping pairs of locks atomically during a fault. Checks that there are no partial grants,
 * conflicting holders, deadlocks or leaked locks.
 */
public final class MultiLockWorkload implements Workload {

    private static final int CLIENTS = 10;
    private static final int LOCKS = 5;
    private static final int ROUNDS_MIN = Boolean.getBoolean("holdfast.soak") ? 20_000 : 240;
    private static final int GRANTS_MIN = ROUNDS_MIN / 10;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int WAIT_MILLIS_MAX = 2_000;
    private static final int HOLD_MILLIS_MAX = 10;

    private final ProcessCluster cluster;

    private final GrantAudit audit = new GrantAudit();
    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger passedOn = new AtomicInteger();
    private final AtomicInteger undecided = new AtomicInteger();
    private final AtomicInteger looks = new AtomicInteger();
    private List<String> locks;

    public MultiLockWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        var run = "pairs-%s-%d".formatted(fault.name(), seed);
        locks = IntStream.range(0, LOCKS).mapToObj(i -> run + "-" + i).toList();
        try (var pool = new ClientPool(cluster, run, CLIENTS)) {
            pool.start(seed, (client, random) -> visit(client, random));
            pool.repeat("observer", () -> inspectAll(pool));
            pool.live(cluster, cycle, ROUNDS_MIN, TRAFFIC_TIMEOUT);
            inspectRemaining(pool.http());
            assertThat(deadlocked(pool.http())).isEmpty();
            System.out.printf(
                    "multi-lock %s: seed %d, %d rounds, %d grants, %d refused, %d passed on, %d undecided, %d looks, %.1f s%n",
                    fault.name(),
                    seed,
                    pool.rounds(),
                    audit.grants(),
                    refused.get(),
                    passedOn.get(),
                    undecided.get(),
                    looks.get(),
                    (System.nanoTime() - begun) / 1e9);
        }
        assertThat(unexpectedResponses).isEmpty();
        assertThat(audit.findings()).isEmpty();
        assertThat(audit.grants()).isGreaterThanOrEqualTo(GRANTS_MIN);
    }

    private void visit(SessionClient client, SplittableRandom random) {
        var asked = pair(random);
        var wait = random.nextInt(4) == 0 ? 0 : random.nextInt(WAIT_MILLIS_MAX);
        var body = Map.of(
                "session", client.session(),
                "owner", client.name(),
                "locks",
                        asked.entrySet().stream()
                                .map(want -> Map.of(
                                        "name",
                                        want.getKey(),
                                        "mode",
                                        want.getValue().name()))
                                .toList(),
                "wait", wait + "ms");
        client.post("/api/v1/locks/acquire-all?poll=1s", body)
                .ifPresentOrElse(answered -> answered(client, asked, answered, random), undecided::incrementAndGet);
    }

    private void answered(
            SessionClient client, Map<String, HoldMode> asked, Answered answered, SplittableRandom random) {
        switch (answered.status() == 200 ? "granted" : HttpApi.code(answered.body())) {
            case "granted" -> stay(client, asked, told(answered), random);
            case "lock-held", "wait-timeout" -> refused.incrementAndGet();
            case "grant-unclaimed" -> passedOn.incrementAndGet();
            default -> unexpectedResponses.add(client.name() + " asked for " + asked + ": " + answered);
        }
    }

    private void stay(
            SessionClient client, Map<String, HoldMode> asked, Map<String, Part> told, SplittableRandom random) {
        try (var stay = audit.granted(client.name(), asked, told)) {
            stay.write();
            LockSupport.parkNanos(random.nextLong(HOLD_MILLIS_MAX * 1_000_000L));
            stay.write();
        }
        var body = Map.of(
                "session", client.session(),
                "owner", client.name(),
                "locks",
                        told.entrySet().stream()
                                .map(grant -> Map.of(
                                        "name",
                                        grant.getKey(),
                                        "token",
                                        Long.toString(grant.getValue().token())))
                                .toList());
        client.post("/api/v1/locks/release-all", body)
                .ifPresentOrElse(
                        answered -> {
                            if (answered.status() != 200) {
                                unexpectedResponses.add(client.name() + " gave back " + told + ": " + answered);
                            }
                        },
                        undecided::incrementAndGet);
    }

    private Map<String, HoldMode> pair(SplittableRandom random) {
        var names = new ArrayList<>(locks);
        var asked = new LinkedHashMap<String, HoldMode>();
        for (int i = 0; i < 2; i++) {
            var mode = switch (random.nextInt(4)) {
                case 0 -> HoldMode.S;
                case 1 -> HoldMode.U;
                default -> HoldMode.X;
            };
            asked.put(names.remove(random.nextInt(names.size())), mode);
        }
        return asked;
    }

    private static Map<String, Part> told(Answered answered) {
        var told = new LinkedHashMap<String, Part>();
        for (var grant : answered.body().path("locks")) {
            told.put(
                    grant.path("lock").asString(),
                    new Part(
                            HoldMode.valueOf(grant.path("mode").asString()),
                            Long.parseLong(grant.path("token").asString())));
        }
        return told;
    }

    private void inspectAll(ClientPool pool) {
        for (var client : pool.clients()) {
            var node = cluster.names().get(looks.get() % cluster.names().size());
            var reply = pool.http().get(node, "/api/v1/sessions/" + client.session());
            if (reply instanceof Answered answered && answered.status() == 200) {
                audit.looked(client.name(), 2, answered.body().path("holds").size());
            }
            looks.incrementAndGet();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private void inspectRemaining(HttpApi http) {
        for (var node : cluster.names()) {
            for (var lock : locks) {
                var seen = read(http, node, "/api/v1/locks/" + lock).body();
                audit.left(
                        lock + " at " + node,
                        seen.path("state").asString().equals("FREE")
                                && seen.path("waiterCount").asInt() == 0);
            }
        }
    }

    /** The locks of this workload that were part of a deadlock. Deadlocks of other workloads are allowed. */
    private List<String> deadlocked(HttpApi http) {
        var found = new ArrayList<String>();
        for (var deadlock : read(http, cluster.names().getFirst(), "/api/v1/deadlocks")
                .body()
                .path("deadlocks")) {
            for (var link : deadlock.path("cycle")) {
                found.add(link.path("waitsFor").asString());
            }
        }
        found.retainAll(locks);
        return found;
    }

    private static Answered read(HttpApi http, String node, String path) {
        return (Answered) Eventually.until(
                READ_TIMEOUT,
                node + " to tell " + path,
                () -> http.get(node, path),
                reply -> reply instanceof Answered answered && answered.status() == 200);
    }
}
