package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DEAD_LETTERS;
import static io.holdfast.diagnosis.FindingCode.MESSAGES_EXPIRING;
import static io.holdfast.diagnosis.FindingCode.MESSAGE_GROUP_DOMINANT;
import static io.holdfast.diagnosis.FindingCode.MESSAGE_GROUP_FULL;
import static io.holdfast.diagnosis.FindingCode.MESSAGE_GROUP_STUCK;
import static io.holdfast.diagnosis.FindingCode.QUEUE_ALMOST_FULL;
import static io.holdfast.diagnosis.FindingCode.QUEUE_BACKLOG_OLD;
import static io.holdfast.diagnosis.FindingCode.QUEUE_FULL;
import static io.holdfast.diagnosis.FindingCode.QUEUE_PAUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.util.Map;

/** Causes and repairs the findings about queues. Where a remedy says that consumers do not help, one is running. */
final class QueueScenarios {

    /** Would be split, expanded or taken for an option, if the command did not pass it as one value. */
    private static final String AWKWARD_GROUP = "-x 'a' \"b\" $(echo c) --group=d";

    private static final Map<String, ?> HOURLY = Map.of("count", 1, "per", "1h");

    private QueueScenarios() {}

    static void full(ScenarioQueue queue) {
        queue.define(Map.of("messagesMax", 10));
        queue.send(8);
        assertThat(queue.awaitFinding(QUEUE_ALMOST_FULL, "add consumers").summary())
                .contains("80 % full");
        queue.send(2);
        queue.awaitFinding(QUEUE_FULL, "raise messagesMax");
        queue.awaitGone(QUEUE_ALMOST_FULL);
        assertThat(queue.user().tryPost(queue.path() + "/messages", Map.of()).status())
                .isEqualTo(429);

        queue.set("{\"messagesMax\":12}");
        queue.awaitGone(QUEUE_FULL);
        queue.awaitFinding(QUEUE_ALMOST_FULL, "add consumers");
        queue.consumeUntilGone(QUEUE_ALMOST_FULL);
    }

    static void fullOfDeadLetters(ScenarioQueue queue) {
        queue.define(Map.of("messagesMax", 1));
        queue.send(1);
        queue.deadLetter(queue.receive());
        queue.awaitFinding(QUEUE_FULL, "dead letters, purge them");

        queue.user().run("queue", "purge", queue.name(), "dead");
        queue.awaitGone(QUEUE_FULL);
        queue.awaitGone(DEAD_LETTERS);
    }

    static void fullGroup(ScenarioQueue queue) {
        queue.define(Map.of("groupMessagesMax", 1));
        queue.send(1, "acme");
        queue.awaitFinding(MESSAGE_GROUP_FULL, "acme", "purge the group");
        queue.user().run("queue", "purge", queue.name(), "--group", "acme");
        queue.awaitGone(MESSAGE_GROUP_FULL);

        queue.send(1, "acme");
        queue.deadLetter(queue.receive());
        queue.user().runCommandOf(queue.awaitFinding(MESSAGE_GROUP_FULL, "acme", "redrive the dead letters"));
        queue.consumeUntilGone(MESSAGE_GROUP_FULL);
    }

    static void deadLetters(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.send(1);
        queue.deadLetter(queue.receive());

        queue.user().runCommandOf(queue.awaitFinding(DEAD_LETTERS, "redrive them"));
        queue.awaitGone(DEAD_LETTERS);
    }

    static void backlogWithoutConsumers(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.send(2);
        queue.awaitFinding(QUEUE_BACKLOG_OLD, "Start the consumers");
        queue.receive();
        queue.awaitFinding(QUEUE_BACKLOG_OLD, "too slow or hang: add consumers");

        queue.consumeUntilGone(QUEUE_BACKLOG_OLD);
    }

    static void expiryWithoutConsumers(ScenarioQueue queue) {
        queue.define(Map.of("ttl", "1s"));
        try (var _ = new Repeater(() -> queue.send(1))) {
            queue.awaitFinding(MESSAGES_EXPIRING, "Start or fix the consumers");
            queue.consumeUntilGone(MESSAGES_EXPIRING);
        }
    }

    static void backlogOfPausedQueue(ScenarioQueue queue) {
        queue.define(Map.of("shards", 3));
        queue.user().post(queue.path() + "/pause", Map.of("receive", true));
        queue.send(1);
        try (var _ = queue.consumer()) {
            queue.user().runCommandOf(queue.awaitFinding(QUEUE_BACKLOG_OLD, "resume the queue"));
            queue.awaitGone(QUEUE_BACKLOG_OLD);
        }
    }

    static void backlogAtInFlightLimit(ScenarioQueue queue) {
        queue.define(Map.of("inFlightMax", 1));
        queue.send(2);
        queue.receive();
        try (var _ = queue.consumer()) {
            queue.awaitFinding(QUEUE_BACKLOG_OLD, "raise inFlightMax");
            queue.set("{\"inFlightMax\":2}");
            queue.awaitGone(QUEUE_BACKLOG_OLD);
        }
    }

    static void backlogAtRate(ScenarioQueue queue) {
        queue.define(Map.of("rate", HOURLY));
        queue.send(2);
        try (var _ = queue.consumer()) {
            queue.awaitFinding(QUEUE_BACKLOG_OLD, "raise rate");
            queue.set("{\"rate\":{\"per\":\"1s\"}}");
            queue.awaitGone(QUEUE_BACKLOG_OLD);
        }
    }

    static void groupBehindMessageInFlight(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.send(2, "acme");
        var first = queue.receive();
        try (var _ = queue.consumer()) {
            queue.awaitFinding(MESSAGE_GROUP_STUCK, "acme", "is in flight: restart its consumer");
            queue.fail(first, "0s");
            queue.awaitGone(MESSAGE_GROUP_STUCK);
        }
    }

    /** The other group has waited longer, but for a delay that its sender has set. */
    static void groupBehindRetry(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.send(1, Map.of("body", 1, "group", "postponed", "delay", "1h"));
        queue.send(1, "postponed");
        Eventually.until(
                ClusterUser.TIMEOUT,
                "the postponed group to be older than the threshold",
                () -> queue.user().get(queue.path() + "/groups"),
                groups -> groups.at("/groups/0/oldestMillis").asLong(0) > 2_000);
        queue.send(2, "acme");
        var first = queue.receive();
        queue.fail(first, "1h");
        try (var _ = queue.consumer()) {
            queue.awaitFinding(MESSAGE_GROUP_STUCK, "acme", "cancel that message");
            queue.user().delete(queue.path() + "/messages/" + first.path("id").asString());
            queue.awaitGone(MESSAGE_GROUP_STUCK);
        }
    }

    static void groupAtConcurrency(ScenarioQueue queue) {
        queue.define(Map.of("groupConcurrency", 1));
        queue.send(2, "acme");
        queue.receive();
        try (var _ = queue.consumer()) {
            queue.awaitFinding(MESSAGE_GROUP_STUCK, "acme", "reached groupConcurrency");
            queue.set("{\"groupConcurrency\":2}");
            queue.awaitGone(MESSAGE_GROUP_STUCK);
        }
    }

    static void groupAtRate(ScenarioQueue queue) {
        queue.define(Map.of("groupRate", HOURLY));
        queue.send(2, "acme");
        try (var _ = queue.consumer()) {
            queue.awaitFinding(MESSAGE_GROUP_STUCK, "acme", "more than groupRate");
            queue.set("{\"groupRate\":{\"per\":\"1s\"}}");
            queue.awaitGone(MESSAGE_GROUP_STUCK);
        }
    }

    static void pausedGroup(ScenarioQueue queue) {
        var pause = Map.of("group", AWKWARD_GROUP, "receive", true);
        queue.define(Map.of());
        queue.user().post(queue.path() + "/pause", pause);
        queue.user().runCommandOf(queue.awaitFinding(QUEUE_PAUSED, AWKWARD_GROUP, "Resume it"));
        queue.awaitGone(QUEUE_PAUSED);

        queue.user().post(queue.path() + "/pause", pause);
        queue.send(1, AWKWARD_GROUP);
        try (var _ = queue.consumer()) {
            queue.user().runCommandOf(queue.awaitFinding(MESSAGE_GROUP_STUCK, AWKWARD_GROUP, "is paused: resume it"));
            queue.awaitGone(MESSAGE_GROUP_STUCK);
        }
    }

    static void pausedQueue(ScenarioQueue queue) {
        queue.define(Map.of("shards", 3));
        queue.user().post(queue.path() + "/pause", Map.of("send", true));
        var finding = queue.awaitFinding(QUEUE_PAUSED, "Resume it");
        assertThat(finding.summary()).endsWith("is paused for sending.");

        queue.user().runCommandOf(finding);
        queue.awaitGone(QUEUE_PAUSED);
    }

    static void dominantGroup(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.send(400, "small");
        queue.send(600, "acme");
        queue.awaitFinding(MESSAGE_GROUP_DOMINANT, "acme", "purge the group");

        queue.user().run("queue", "purge", queue.name(), "--group", "acme");
        queue.awaitGone(MESSAGE_GROUP_DOMINANT);
    }
}
