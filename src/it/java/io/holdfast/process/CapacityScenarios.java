package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.GROUP_SATURATED;
import static io.holdfast.diagnosis.FindingCode.KEY_EXPIRING;
import static io.holdfast.diagnosis.FindingCode.LIMIT_NEAR;
import static io.holdfast.diagnosis.FindingCode.LIMIT_REACHED;
import static io.holdfast.diagnosis.FindingCode.REQUESTS_FAILING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;

/** Causes and repairs the findings about limits, load and the lifetime of keys. */
final class CapacityScenarios {

    static final int SESSIONS_MAX = 10;
    static final int REQUESTS_MAX = 12;

    private CapacityScenarios() {}

    /** @param tenant has a key with rules, which do not cover the cluster */
    static void sessionLimit(ClusterUser admin, ClusterUser user, ClusterUser tenant) {
        var subject = "limit sessions";
        var sessions = new ArrayList<String>();
        while (sessions.size() < SESSIONS_MAX - 2) {
            sessions.add(LockScenarios.session(user));
        }
        var principal = user.get("/me").path("principal").asString();
        assertThat(user.awaitFinding(LIMIT_NEAR, subject, "ending sessions").summary())
                .contains("80 % used", "Largest consumer: principal " + principal);
        while (sessions.size() < SESSIONS_MAX) {
            sessions.add(LockScenarios.session(user));
        }
        user.awaitFinding(LIMIT_REACHED, subject, "ending sessions");
        assertThat(user.tryPost("/sessions", Map.of("ttl", "1h")).status()).isEqualTo(429);
        awaitCounted(admin, "session-limit");
        assertThat(user.probes().getFirst().report().status()).isEqualTo("critical");
        AccessScenario.assertStatusFollowsFromFindings(
                tenant.probes().getFirst().report().assertWithout(LIMIT_REACHED));

        LockScenarios.end(user, sessions.subList(0, 3));
        user.awaitGone(LIMIT_REACHED, subject);
        user.awaitGone(LIMIT_NEAR, subject);
        LockScenarios.end(user, sessions.subList(3, SESSIONS_MAX));
    }

    /** A controller returns {@code queue-full}, the advice {@code session-limit}, and a filter {@code wait-limit}. */
    static void failingRequests(ClusterUser admin, ClusterUser observer, ScenarioQueue queue) {
        var user = queue.user();
        queue.define(Map.of("messagesMax", 1));
        queue.send(1);
        assertThat(user.tryPost(queue.path() + "/messages", Map.of()).status()).isEqualTo(429);
        awaitCounted(admin, "queue-full");
        queue.acknowledge(queue.receive());

        var subject = "problem wait-limit";
        var pause = Duration.ofMillis(500);
        Runnable poll = () -> user.tryPost(queue.path() + "/receive", Map.of("wait", "2s"));
        try (var _ = new Repeater(REQUESTS_MAX / 2, pause, poll)) {
            try (var _ = new Repeater(REQUESTS_MAX, pause, poll)) {
                observer.awaitFinding(REQUESTS_FAILING, subject, "Follow the detail");
                var rejection = Eventually.until(
                        ClusterUser.TIMEOUT,
                        "a rejection",
                        () -> user.tryPost(queue.path() + "/receive", Map.of()),
                        answer -> answer.status() == 429);
                assertThat(rejection.body().path("detail").asString()).contains("close some of them");
            }
            observer.awaitGone(REQUESTS_FAILING, subject);
        }
        awaitCounted(admin, "wait-limit");
    }

    /** A response is counted after it has been sent. */
    private static void awaitCounted(ClusterUser admin, String problem) {
        Eventually.until(
                ClusterUser.TIMEOUT, problem + " to be counted", () -> admin.problems(problem), count -> count > 0);
    }

    /**
     * Only four large entries are in flight at once, so on slow links further writers wait, however fast the machine is.
     * They send duplicates, which pass through the log but are not stored.
     */
    static void saturatedGroup(ProcessCluster cluster, ClusterUser operator, ScenarioQueue queue) {
        queue.define(Map.of());
        var group = queue.user().get(queue.path() + "/stats").at("/shards/0/group");
        var subject = "raft-group " + group.asString();
        var message = Map.of("filling", "x".repeat(270_000));
        Runnable send = () -> queue.user().post(queue.path() + "/messages?deduplicationId=large", message);
        for (var from : cluster.names()) {
            cluster.namesWithout(from).forEach(to -> cluster.delay(from, to, Duration.ofMillis(100)));
        }
        try {
            try (var _ = new Repeater(REQUESTS_MAX - 2, Duration.ZERO, send)) {
                var finding = operator.awaitFinding(GROUP_SATURATED, subject, "Reduce the requests");
                // The report has no figures for a group that is changing its leader, as slow links can cause.
                Eventually.until(
                        ClusterUser.TIMEOUT,
                        "the report to name the queue",
                        () -> operator.runCommandOf(finding),
                        report -> report.contains(queue.name()));
            }
            try (var _ = new Repeater(send)) {
                operator.awaitGone(GROUP_SATURATED, subject);
            }
        } finally {
            cluster.healAll();
        }
    }

    /** A key is reported in the last fifth of its lifetime. If a busy machine misses that, a longer one is tried. */
    static void expiringKey(ClusterUser admin) {
        int seconds = 30;
        while (!isReplacedInTime(admin, "rotating-" + seconds, seconds)) {
            seconds *= 2;
            assertThat(seconds).as("the lifetime of the next key").isLessThanOrEqualTo(240);
        }
    }

    private static boolean isReplacedInTime(ClusterUser admin, String principal, int seconds) {
        var key = admin.post("/keys", Map.of("principal", principal, "role", "reader", "ttl", seconds + "s"))
                .path("key")
                .asString();
        var probe = admin.probes().getLast();
        var finding = Eventually.until(
                Duration.ofSeconds(seconds).plus(ClusterUser.TIMEOUT),
                "the key to be reported or to expire",
                () -> probe.report().find(KEY_EXPIRING, "keys"),
                found -> found.isPresent() || !exists(admin, key));
        if (finding.isEmpty()) {
            return false;
        }
        admin.post("/keys", Map.of("principal", principal, "role", "reader"));
        admin.awaitGone(KEY_EXPIRING, "keys");
        boolean isInTime = exists(admin, key);
        assertThat(finding.get().severity()).isEqualTo("warning");
        assertThat(admin.runCommandOf(finding.get())).contains(principal);
        return isInTime;
    }

    private static boolean exists(ClusterUser admin, String key) {
        return admin.get("/keys?limit=100").findValuesAsString("key").contains(key);
    }
}
