package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leases, timeouts and histories do not depend on the wall clock of any node. */
@Timeout(600)
@Tag(Lane.NETWORK)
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
            var jumps = Fault.clockJumps(cluster);

            SharedFault.inject(jumps, List.of(new LockWorkload(cluster), new CacheWorkload(cluster)));

            assertThat(api.get("n2", "/locks/hourly/fence?token=" + token)
                            .path("valid")
                            .asBoolean())
                    .isTrue();
            assertThat(api.post("n2", "/queues/later/receive", Map.of()).path("messages"))
                    .isEmpty();
        }
    }
}
