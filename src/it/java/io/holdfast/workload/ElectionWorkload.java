package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.linearizability.TermAudit;
import io.holdfast.linearizability.TermAudit.ObservedState;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;

/**
 * Changes election leaders by resignation, transfer and session end during a fault. Checks that each term has one
 * leader, that leaderships never overlap, and that observers see no stale state.
 */
public final class ElectionWorkload implements Workload {

    private static final int CANDIDATES = 8;
    private static final int ELECTIONS = 2;
    private static final int ROUNDS_MIN = Boolean.getBoolean("holdfast.soak") ? 10_000 : 200;
    private static final int TERMS_MIN = ROUNDS_MIN / 5;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final int WAIT_MILLIS_MAX = 2_000;
    private static final int HOLD_MILLIS_MAX = 10;

    private final ProcessCluster cluster;

    private final Map<String, TermAudit> audits = new LinkedHashMap<>();
    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger passedOn = new AtomicInteger();
    private final AtomicInteger transfers = new AtomicInteger();
    private final AtomicInteger undecided = new AtomicInteger();
    private final AtomicInteger looks = new AtomicInteger();

    public ElectionWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        var run = "office-%s-%d".formatted(fault.name(), seed);
        for (int i = 0; i < ELECTIONS; i++) {
            audits.put(run + "-" + i, new TermAudit());
        }
        try (var pool = new ClientPool(cluster, run, CANDIDATES)) {
            pool.start(seed, this::stand);
            audits.forEach((election, audit) -> {
                for (var node : cluster.names()) {
                    pool.repeat("observer of " + election + " at " + node, new Observer(pool.http(), node, election));
                }
            });
            pool.live(cluster, cycle, ROUNDS_MIN, TRAFFIC_TIMEOUT);
            System.out.printf(
                    "election %s: seed %d, %d rounds, %d terms, %d transfers, %d refused, %d passed on, %d undecided,"
                            + " %d looks, %.1f s%n",
                    fault.name(),
                    seed,
                    pool.rounds(),
                    terms(),
                    transfers.get(),
                    refused.get(),
                    passedOn.get(),
                    undecided.get(),
                    looks.get(),
                    (System.nanoTime() - begun) / 1e9);
            assertNobodyIsLeft(pool.http());
        }
        assertThat(unexpectedResponses).isEmpty();
        audits.forEach(
                (election, audit) -> assertThat(audit.findings()).as(election).isEmpty());
        assertThat(terms()).isGreaterThanOrEqualTo(TERMS_MIN);
        assertThat(transfers.get()).isPositive();
    }

    private int terms() {
        return audits.values().stream().mapToInt(TermAudit::terms).sum();
    }

    private static String path(String election) {
        return "/api/v1/elections/" + election;
    }

    private void stand(SessionClient client, SplittableRandom random) {
        var election = audits.keySet().stream()
                .skip(random.nextInt(ELECTIONS))
                .findFirst()
                .orElseThrow();
        var wait = random.nextInt(4) == 0 ? 0 : random.nextInt(WAIT_MILLIS_MAX);
        var body = Map.of(
                "session",
                client.session(),
                "candidate",
                client.name(),
                "value",
                "0",
                "priority",
                random.nextInt(3) - 1,
                "wait",
                wait + "ms");
        long asked = System.nanoTime();
        var reply = client.post(path(election) + "/campaign?poll=1s", body);
        long told = System.nanoTime();
        if (reply.isEmpty()) {
            undecided.incrementAndGet();
            return;
        }
        var answered = reply.get();
        switch (answered.status() == 200 ? "elected" : HttpApi.code(answered.body())) {
            case "elected" -> {
                long term = Long.parseLong(answered.body().path("term").asString());
                var office = audits.get(election).elected(client.name(), term, asked, told);
                lead(client, new Lead(election, term, office), random);
            }
            case "election-taken", "wait-timeout" -> refused.incrementAndGet();
            case "grant-unclaimed" -> passedOn.incrementAndGet();
            default -> unexpectedResponses.add(client.name() + " campaigned: " + answered);
        }
    }

    private record Lead(String election, long term, TermAudit.Leadership office) {

        Map<String, String> body(SessionClient client, String field, String value) {
            return Map.of("session", client.session(), "term", Long.toString(term), field, value);
        }

        void leave() {
            office.leaves(System.nanoTime());
        }
    }

    private void lead(SessionClient client, Lead lead, SplittableRandom random) {
        for (int said = 1; said <= random.nextInt(3); said++) {
            long asked = System.nanoTime();
            var body = lead.body(client, "value", Integer.toString(said));
            var reply = client.post(path(lead.election()) + "/proclaim", body, lead::leave);
            if (reply.isEmpty()) {
                undecided.incrementAndGet();
                return;
            }
            if (reply.get().status() == 200) {
                audits.get(lead.election()).proclaimed(lead.office(), said, asked, System.nanoTime());
            } else {
                unexpectedResponses.add(client.name() + " proclaimed: " + reply.get());
            }
        }
        LockSupport.parkNanos(random.nextLong(HOLD_MILLIS_MAX * 1_000_000L));
        lead.leave();
        int way = random.nextInt(10);
        if (way == 0) {
            client.startAnew();
        } else if (way > 4 || !handsOver(client, lead, random)) {
            resign(client, lead);
        }
    }

    /** Returns whether there was a candidate to transfer leadership to. */
    private boolean handsOver(SessionClient client, Lead lead, SplittableRandom random) {
        var successor = client.name().replaceFirst("[0-9]+$", Integer.toString(1 + random.nextInt(CANDIDATES)));
        var reply = client.post(path(lead.election()) + "/transfer", lead.body(client, "to", successor));
        if (reply.isEmpty()) {
            undecided.incrementAndGet();
            return true;
        }
        var answered = reply.get();
        if (answered.status() == 200
                && answered.body().path("candidate").asString().equals(successor)) {
            transfers.incrementAndGet();
            return true;
        }
        if (!HttpApi.code(answered.body()).equals("candidate-unknown")) {
            unexpectedResponses.add(client.name() + " handed over to " + successor + ": " + answered);
        }
        return false;
    }

    private void resign(SessionClient client, Lead lead) {
        var body = Map.of("session", client.session(), "term", Long.toString(lead.term()));
        client.post(path(lead.election()) + "/resign", body)
                .ifPresentOrElse(
                        answered -> {
                            if (answered.status() != 200) {
                                unexpectedResponses.add(client.name() + " resigned: " + answered);
                            }
                        },
                        undecided::incrementAndGet);
    }

    /** Polls one node for changes. */
    private final class Observer implements Runnable {

        private final HttpApi http;
        private final String node;
        private final String election;
        private long version;

        Observer(HttpApi http, String node, String election) {
            this.http = http;
            this.node = node;
            this.election = election;
        }

        @Override
        public void run() {
            long asked = System.nanoTime();
            var reply = http.get(node, path(election) + "?wait=500ms&after=" + version);
            if (reply instanceof Answered answered && answered.status() == 200) {
                var told = told(answered.body());
                audits.get(election).seen("observer at " + node, told, asked, System.nanoTime());
                version = told.version();
                looks.incrementAndGet();
            } else {
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            }
        }

        private static ObservedState told(JsonNode body) {
            var leader = body.path("leader");
            long seen = Long.parseLong(body.path("version").asString());
            return leader.isMissingNode()
                    ? new ObservedState(seen, 0, "", 0)
                    : new ObservedState(
                            seen,
                            Long.parseLong(leader.path("term").asString()),
                            leader.path("candidate").asString(),
                            Long.parseLong(leader.path("value").asString()));
        }
    }

    private void assertNobodyIsLeft(HttpApi http) {
        for (var node : cluster.names()) {
            for (var election : audits.keySet()) {
                var seen = (Answered) Eventually.until(
                        READ_TIMEOUT,
                        node + " to report " + election,
                        () -> http.get(node, path(election)),
                        reply -> reply instanceof Answered answered && answered.status() == 200);
                assertThat(seen.body().path("state").asString())
                        .as("%s at %s", election, node)
                        .isEqualTo("VACANT");
                assertThat(seen.body().path("candidateCount").asInt()).isZero();
            }
        }
    }
}
