package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DEADLOCKS;
import static io.holdfast.diagnosis.FindingCode.DEADLOCK_SEARCH_TRUNCATED;
import static io.holdfast.diagnosis.FindingCode.LOCK_HELD_LONG;
import static io.holdfast.diagnosis.FindingCode.LOCK_WAITERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockLimits;
import io.holdfast.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Causes and repairs the findings about locks. */
final class LockScenarios {

    private static final String CLUSTER = "cluster";
    private static final int BATCH_MAX = 256;

    private LockScenarios() {}

    static void waiters(ClusterUser user) {
        var holder = session(user);
        var waiters = session(user);
        submit(user, List.of(acquire("busy", holder, "hanging", "X")));
        submit(
                user,
                IntStream.rangeClosed(0, 1_000)
                        .mapToObj(owner -> acquire("busy", waiters, "reader-" + owner, "S"))
                        .toList());
        assertThat(user.runCommandOf(user.awaitFinding(LOCK_WAITERS, CLUSTER, "force-release the lock")))
                .contains("busy");

        user.run("unlock", "busy", "--force", "--reason", "it hangs");
        user.awaitGone(LOCK_WAITERS, CLUSTER);
        end(user, List.of(holder, waiters));
    }

    static void hungHolder(ClusterUser user, ClusterUser outsider) {
        var sessions = List.of(session(user), session(user));
        submit(user, List.of(acquire("hung", sessions.getFirst(), "hanging", "X")));
        submit(user, List.of(acquire("hung", sessions.getLast(), "next", "X")));

        user.awaitFinding(LOCK_HELD_LONG, "lock hung", "force-release the lock");
        outsider.awaitGone(LOCK_HELD_LONG, "lock hung");
        user.run("unlock", "hung", "--force", "--reason", "it hangs");
        user.awaitGone(LOCK_HELD_LONG, "lock hung");
        end(user, sessions);
    }

    static void deadlocks(ClusterUser user) {
        try (var _ = new Repeater(() -> contend(user, "right", "left"))) {
            assertThat(user.runCommandOf(user.awaitFinding(DEADLOCKS, CLUSTER, "in a consistent order")))
                    .contains("left", "right");
        }
        try (var _ = new Repeater(() -> contend(user, "left", "right"))) {
            user.awaitGone(DEADLOCKS, CLUSTER);
        }
    }

    /** Two owners acquire two locks: one from left to right, and the other in the given order. */
    private static void contend(ClusterUser user, String first, String second) {
        var session = session(user);
        var operations = new ArrayList<Map<String, ?>>();
        for (int pair = 0; pair < 6; pair++) {
            operations.add(acquire("left-" + pair, session, "one-" + pair, "X"));
            operations.add(acquire(first + "-" + pair, session, "other-" + pair, "X"));
            operations.add(acquire("right-" + pair, session, "one-" + pair, "X"));
            operations.add(acquire(second + "-" + pair, session, "other-" + pair, "X"));
        }
        submit(user, operations);
        end(user, List.of(session));
    }

    /** A request waits for more readers than a search visits. It searches only if its own owner is waited for. */
    static void truncatedSearch(ClusterUser user) {
        var sessions = List.of(session(user), session(user), session(user));
        int locks = 50;
        submit(
                user,
                IntStream.rangeClosed(0, LockLimits.SEARCH_OWNERS_MAX)
                        .mapToObj(i -> acquire("shared-" + i % locks, sessions.get(i % 2), "reader-" + i, "S"))
                        .toList());
        var writer = sessions.getLast();
        submit(user, List.of(acquire("held", writer, "writer", "X"), acquire("held", writer, "next", "X")));
        var all = IntStream.range(0, locks)
                .mapToObj(lock -> Map.of("name", "shared-" + lock))
                .toList();
        var request = Map.of("locks", all, "session", writer, "owner", "writer", "wait", "1s");

        try (var _ = new Repeater(() -> user.tryPost("/locks/acquire-all", request))) {
            user.awaitFinding(DEADLOCK_SEARCH_TRUNCATED, CLUSTER, "Reduce the number of owners");
            end(user, sessions.subList(0, 1));
            user.awaitGone(DEADLOCK_SEARCH_TRUNCATED, CLUSTER);
        }
        end(user, sessions.subList(1, 3));
    }

    static String session(ClusterUser user) {
        return user.post("/sessions", Map.of("ttl", "1h")).path("session").asString();
    }

    static void end(ClusterUser user, List<String> sessions) {
        sessions.forEach(session -> user.delete("/sessions/" + session));
    }

    static Map<String, ?> acquire(String lock, String session, String owner, String mode) {
        return Map.of("lock", lock, "acquire", Map.of("session", session, "owner", owner, "mode", mode, "wait", "10m"));
    }

    /** A batch reports overload for each operation, and is then repeated with the same key for each. */
    private static void submit(ClusterUser user, List<? extends Map<String, ?>> operations) {
        operations.stream()
                .map(operation -> Map.of(
                        "key", UUID.randomUUID().toString(),
                        "lock", operation.get("lock"),
                        "acquire", operation.get("acquire")))
                .gather(Gatherers.windowFixed(BATCH_MAX))
                .forEach(batch -> Eventually.until(
                        ClusterUser.TIMEOUT,
                        "a batch of locks to be applied",
                        () -> user.post("/locks/batch", Map.of("operations", batch)),
                        results -> results.findValues("status").stream().allMatch(status -> status.asInt(0) < 429)));
    }
}
