package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates wait cycles during a fault. Checks that each deadlock is detected by the request that closes it, that
 * exactly one wait is aborted, that all nodes report the same result on every retry, and that the other owners proceed
 * once the victim releases its lock.
 */
public final class DeadlockWorkload implements Workload {

    private static final int CLIENTS = 6;
    private static final int OWNERS_MAX = 6;
    private static final int RINGS_MIN = Boolean.getBoolean("holdfast.soak") ? 5_000 : 40;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final ProcessCluster cluster;

    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rings = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private final AtomicInteger givenUp = new AtomicInteger();
    private final AtomicInteger closers = new AtomicInteger();
    private String run;

    public DeadlockWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        run = "rings-%s-%d".formatted(fault.name(), seed);
        try (var pool = new ClientPool(cluster, run, CLIENTS)) {
            long before = found(pool.http(), cluster.names().getFirst());
            pool.start(seed, this::close);
            pool.live(cluster, cycle, RINGS_MIN, TRAFFIC_TIMEOUT);
            System.out.printf(
                    "deadlocks %s: seed %d, %d rings, %d closed, of these %d by their victim, %d abandoned, %.1f s%n",
                    fault.name(),
                    seed,
                    rings.get(),
                    closed.get(),
                    closers.get(),
                    givenUp.get(),
                    (System.nanoTime() - begun) / 1e9);
            for (var node : cluster.names()) {
                assertThat(found(pool.http(), node) - before)
                        .as("deadlocks that %s counted", node)
                        .isBetween((long) closed.get(), (long) closed.get() + givenUp.get());
            }
        }
        assertThat(unexpectedResponses).isEmpty();
        assertThat(closed.get()).isGreaterThanOrEqualTo(RINGS_MIN / 2);
        assertThat(closers.get()).isBetween(1, closed.get() - 1);
    }

    /** A request's outcome is unknown, so the session was closed, which released all locks of the cycle. */
    private static final class Abandoned extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Abandoned() {
            super(null, null, false, false);
        }
    }

    private void close(SessionClient client, SplittableRandom random) {
        var ring = new Ring(
                client,
                "%s-%s-%d".formatted(run, client.name(), rings.getAndIncrement()),
                2 + random.nextInt(OWNERS_MAX - 1));
        try {
            ring.close(random.nextInt(ring.size), random.nextInt(ring.size));
        } catch (Abandoned _) {
            givenUp.incrementAndGet();
        }
    }

    /** A cycle of owners, each holding one lock and waiting for the next owner's. */
    private final class Ring {

        private final SessionClient client;
        private final String name;
        private final int size;
        private final List<String> tokens = new ArrayList<>();
        private final List<String> tickets = new ArrayList<>();

        Ring(SessionClient client, String name, int size) {
            this.client = client;
            this.name = name;
            this.size = size;
        }

        /**
         * @param last the owner that closes the cycle
         * @param victim the owner whose wait has the lowest priority
         */
        void close(int last, int victim) {
            for (int owner = 0; owner < size; owner++) {
                var held = known(client.post(path(owner) + "/acquire", body(owner, "0s", 0)));
                expect(held, 200, "");
                tokens.add(held.body().path("token").asString());
                tickets.add("");
            }
            for (int i = 1; i < size; i++) {
                int owner = (last + i) % size;
                expect(ask(owner, victim), 202, "");
            }
            var closing = ask(last, victim);
            closed.incrementAndGet();
            if (last == victim) {
                closers.incrementAndGet();
                expectVictim(closing, victim);
            } else {
                expect(closing, 202, "");
            }
            assertRepeatedAlike(closing);
            assertOneWaitIsAborted(victim);
            unwind(victim);
        }

        private Answered ask(int owner, int victim) {
            var body = body(owner, "1m", owner == victim ? -1 : 0);
            var answered = known(client.ask(path(owner + 1) + "/acquire?poll=0s", body));
            tickets.set(owner, answered.body().path("ticket").asString());
            return answered;
        }

        /** A retry returns the same response on every node. */
        private void assertRepeatedAlike(Answered closing) {
            for (var node : cluster.names()) {
                if (client.repeatAt(node) instanceof Answered again) {
                    boolean alike = again.status() == closing.status()
                            && again.body().path("ticket").equals(closing.body().path("ticket"))
                            && again.body()
                                    .path("deadlock")
                                    .equals(closing.body().path("deadlock"))
                            && again.body().path("cycle").equals(closing.body().path("cycle"));
                    if (!alike) {
                        unexpectedResponses.add(name + ": told " + closing + ", and again " + again);
                    }
                }
            }
        }

        private void assertOneWaitIsAborted(int victim) {
            for (int owner = 0; owner < size; owner++) {
                var seen = known(client.look(ticket(owner)));
                if (owner == victim) {
                    expectVictim(seen, victim);
                } else {
                    expect(seen, 202, "");
                }
            }
        }

        /** Going backwards from the victim, each owner is granted its second lock and releases both. */
        private void unwind(int victim) {
            release(victim, victim, tokens.get(victim));
            for (int i = 1; i < size; i++) {
                int owner = (victim - i + size) % size;
                var granted = known(client.follow(ticket(owner) + "?wait=1s"));
                expect(granted, 200, "");
                release(owner, owner + 1, granted.body().path("token").asString());
                release(owner, owner, tokens.get(owner));
            }
        }

        private Answered known(Optional<Answered> answered) {
            return answered.orElseThrow(Abandoned::new);
        }

        private String ticket(int owner) {
            return "/api/v1/tickets/" + tickets.get(owner);
        }

        private void release(int owner, int lock, String token) {
            var body = Map.of("session", client.session(), "owner", "o" + owner, "token", token);
            expect(known(client.post(path(lock) + "/release", body)), 200, "");
        }

        private void expectVictim(Answered answered, int victim) {
            expect(answered, 409, "deadlock");
            if (answered.body().path("cycle").size() != size
                    || !answered.body().at("/victim/owner").asString().equals("o" + victim)) {
                unexpectedResponses.add(
                        name + " of " + size + ": another cycle or victim than o" + victim + ": " + answered);
            }
        }

        private void expect(Answered answered, int status, String code) {
            if (answered.status() != status || !HttpApi.code(answered.body()).equals(code)) {
                unexpectedResponses.add(
                        "%s of %d: %d %s expected, not %s".formatted(name, size, status, code, answered));
                throw new AssertionError(unexpectedResponses.peek());
            }
        }

        private Map<String, ?> body(int owner, String wait, int priority) {
            return Map.of(
                    "session",
                    client.session(),
                    "owner",
                    "o" + owner,
                    "wait",
                    wait,
                    "claim",
                    "60s",
                    "deadlockPriority",
                    priority);
        }

        private String path(int lock) {
            return "/api/v1/locks/" + name + "-" + lock % size;
        }
    }

    private static long found(HttpApi http, String node) {
        var reply = (Answered) Eventually.until(
                READ_TIMEOUT,
                node + " to count deadlocks",
                () -> http.get(node, "/api/v1/deadlocks"),
                answer -> answer instanceof Answered answered && answered.status() == 200);
        return reply.body().path("found").asLong();
    }
}
