package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DEAD_LETTERS;
import static io.holdfast.diagnosis.FindingCode.LIMIT_NEAR;
import static io.holdfast.diagnosis.FindingCode.QUEUE_FULL;
import static io.holdfast.diagnosis.FindingCode.QUEUE_PAUSED;
import static io.holdfast.diagnosis.FindingCode.SCHEDULE_SKIPPING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.DiagnosisReport.Item;
import io.holdfast.queue.QueueLimits;
import io.holdfast.testing.Eventually;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Two tenants have findings. Every name of the one with more and larger findings contains {@code rival}. */
final class AccessScenario {

    private static final int RIVAL_QUEUES = 7;

    private final ClusterUser admin;

    AccessScenario(ClusterUser admin) {
        this.admin = admin;
    }

    void causeFindings() {
        for (int i = 0; i < RIVAL_QUEUES; i++) {
            expireMessages(new ScenarioQueue(admin, "rival.jobs" + i), 3, 24);
        }
        expireMessages(new ScenarioQueue(admin, "own.jobs"), 1, 1);
        fillCache("rival.cache", 3_500);
        fillCache("own.cache", 3_100);

        var subscription = new ScenarioQueue(admin, "own.subscription");
        subscription.define(Map.of("topic", "rival.topic", "messagesMax", 1));
        admin.post("/topics/rival.topic/messages", Map.of());
        IntStream.range(0, QueueLimits.SUBSCRIPTIONS_MAX * 4 / 5)
                .forEach(i -> admin.put("/queues/rival.subscription" + i, Map.of("topic", "rival.topic")));

        admin.put("/queues/rival.reports", Map.of());
        admin.put(
                "/queues/rival.reports/schedules/rival-schedule", Map.of("every", "1s", "message", Map.of("body", 1)));
        admin.post("/queues/rival.reports/pause", Map.of("group", "rival-group"));
        try (var rival = admin.createUser("rival-principal", "writer")) {
            IntStream.range(0, CapacityScenarios.SESSIONS_MAX - 1).forEach(_ -> LockScenarios.session(rival));
        }

        admin.awaitFinding(QUEUE_FULL, "queue own.subscription", "");
        admin.awaitFinding(QUEUE_PAUSED, "queue rival.reports", "");
        admin.awaitFinding(SCHEDULE_SKIPPING, "queue rival.reports", "");
        admin.awaitFinding(LIMIT_NEAR, "cache rival.cache", "");
        admin.awaitFinding(LIMIT_NEAR, "topic rival.topic", "");
        assertThat(admin.awaitFinding(LIMIT_NEAR, "limit sessions", "").summary())
                .contains("rival-principal");
    }

    private void expireMessages(ScenarioQueue queue, int shards, int count) {
        queue.define(Map.of("shards", shards, "ttl", "1s", "onExpiry", "bury"));
        var messages = IntStream.range(0, count)
                .mapToObj(group -> Map.of("body", 1, "group", "group" + group))
                .toList();
        admin.post(queue.path() + "/messages/batch", Map.of("messages", messages));
    }

    /** Each of the three data groups has room for 4,000 bytes. A larger value would be compressed. */
    private void fillCache(String cache, int bytes) {
        admin.put("/caches/" + cache, Map.of("maxBytes", 12_000, "eviction", "none"));
        admin.put("/caches/" + cache + "/entries/key", Map.of("filling", "x".repeat(bytes)));
    }

    void assertBoundedWithExactCount() {
        for (int i = 0; i < RIVAL_QUEUES; i++) {
            var path = "/queues/rival.jobs" + i + "/stats";
            Eventually.until(
                    ClusterUser.TIMEOUT,
                    "dead letters in every shard",
                    () -> admin.get(path).path("shards").findValues("dead"),
                    shards -> shards.size() == 3 && shards.stream().allMatch(dead -> dead.asInt() > 1));
        }
        for (var probe : admin.probes()) {
            var report = probe.await(
                    "three omitted queues",
                    seen -> seen.json().at("/omitted/dead-letters").asInt(0) == RIVAL_QUEUES + 1 - 5);
            assertThat(report.findings(DEAD_LETTERS))
                    .extracting(Item::subject)
                    .hasSize(5)
                    .doesNotHaveDuplicates()
                    .allMatch(subject -> subject.startsWith("queue rival.jobs"));
        }
    }

    void assertTenantSeesOnlyItsOwnFindings() {
        try (var tenant = admin.createUser("tenant", "operator", "*:own.")) {
            tenant.awaitFinding(DEAD_LETTERS, "queue own.jobs", "");
            tenant.awaitFinding(QUEUE_FULL, "queue own.subscription", "");
            tenant.awaitFinding(LIMIT_NEAR, "cache own.cache", "deleting entries");
            tenant.probes().forEach(AccessScenario::assertNothingForeign);
        }
    }

    void assertOutsiderSeesNoFindingOfOthers() {
        try (var outsider = admin.createUser("outsider", "reader", "queue:unused.")) {
            for (var probe : outsider.probes()) {
                assertThat(assertNothingForeign(probe).findings())
                        .extracting(item -> item.json().at("/subject/kind").asString())
                        .isSubsetOf("cluster", "node", "raft-group", "redis");
            }
        }
    }

    void assertClusterRuleRevealsNoConsumer() {
        try (var monitor = admin.createUser("monitor", "operator", "cluster:")) {
            monitor.awaitFinding(LIMIT_NEAR, "limit sessions", "");
            monitor.probes().forEach(AccessScenario::assertNothingForeign);
        }
    }

    private static DiagnosisReport assertNothingForeign(DiagnosisProbe probe) {
        var report = probe.await("a complete report", seen -> seen.missing().isEmpty());
        assertThat(report.json().toString()).doesNotContain("rival");
        assertThat(report.json().path("omitted")).isEmpty();
        assertStatusFollowsFromFindings(report);
        return report;
    }

    static void assertStatusFollowsFromFindings(DiagnosisReport report) {
        var severities = report.findings().stream().map(Item::severity).toList();
        var highest = Stream.of("critical", "warning").filter(severities::contains);
        assertThat(report.status())
                .as("%s", report)
                .isEqualTo(highest.findFirst().orElse("ok"));
    }

    void assertPublishedByActuator(String node) {
        var health = Eventually.until(
                ClusterUser.TIMEOUT,
                "the finding in the health of " + node,
                () -> admin.actuator(node, "/health"),
                answer -> answer.body()
                        .at("/components/diagnosis/details/codes")
                        .valueStream()
                        .map(JsonNode::asString)
                        .anyMatch("dead-letters"::equals));
        var diagnosis = health.body().at("/components/diagnosis");
        assertThat(diagnosis.at("/details/status").asString()).isIn("warning", "critical");
        assertThat(diagnosis.path("status").asString()).isEqualTo("UP");
        assertThat(health.body().path("status").asString()).isEqualTo("UP");
        Eventually.until(
                ClusterUser.TIMEOUT,
                "the gauge of " + node + " to count the omitted findings too",
                () -> admin.metric(node, "holdfast.findings?tag=code:dead-letters&tag=severity:warning"),
                count -> count == RIVAL_QUEUES + 1);
    }
}
