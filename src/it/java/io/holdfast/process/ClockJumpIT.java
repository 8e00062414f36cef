package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Fault;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.WallClocks;
import io.holdfast.workload.CacheWorkload;
import io.holdfast.workload.LockWorkload;
import io.holdfast.workload.ScheduleAudit;
import io.holdfast.workload.SharedFault;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Leases, timeouts, schedules and histories do not depend on the wall clock of any node. */
@Timeout(600)
@Tag(Lane.FAULTS)
class ClockJumpIT {

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void nothingExpiresEarlyAndHistoriesAreLinearizable() {
        var cluster = ARTIFACTS.of(ProcessCluster.open(
                WallClocks.adjustable(ClusterPlan.of("clocks", 3).with("holdfast.data-groups", 1))));
        try (var api = new RetryingClient(cluster)) {
            var token = api.post("n1", "/locks/hourly/acquire", Map.of("owner", "alice", "ttl", "30m"))
                    .path("token")
                    .asString();
            api.put("n1", "/queues/later", Map.of());
            api.post(
                    "n1",
                    "/queues/later/messages/batch",
                    Map.of("messages", List.of(Map.of("body", "soon", "delay", "30m"))));
            var requests = new NodeRequests(api, "n1");
            var schedule = new ScheduleAudit(requests, "ticks");
            var jumps = Fault.clockJumps(cluster);

            SharedFault.inject(jumps, List.of(new LockWorkload(cluster), new CacheWorkload(cluster)));

            schedule.check(requests);
            assertThat(api.get("n2", "/locks/hourly/fence?token=" + token)
                            .path("valid")
                            .asBoolean())
                    .isTrue();
            assertThat(api.post("n2", "/queues/later/receive", Map.of()).path("messages"))
                    .isEmpty();
        }
    }

    private record NodeRequests(RetryingClient api, String node) implements ScheduleAudit.Requests {

        @Override
        public JsonNode get(String path) {
            return api.get(node, path);
        }

        @Override
        public JsonNode put(String path, Map<String, ?> body) {
            return api.put(node, path, body);
        }

        @Override
        public JsonNode post(String path, Map<String, ?> body) {
            return api.post(node, path, body);
        }
    }
}
