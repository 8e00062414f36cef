package io.holdfast.memory;

import static io.holdfast.memory.SmallNode.OVERLOADED;
import static io.holdfast.memory.SmallNode.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.memory.RawConnection.Response;
import io.holdfast.testing.ProveOnly;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Small requests for large data end neither the node that receives them, nor the leader from which it fetches the data. */
@Timeout(600)
@Tag(Lane.MEMORY)
@ProveOnly
class RemoteDataMemoryIT {

    private static final int READERS = 300;
    private static final int BATCHES = 70;
    private static final int OUTCOME_UNKNOWN = 504;
    private static final String FORWARD = "Holdfast-Routing: forward";

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void hundredsOfLargeReadsThroughEachNodeAreServedOrRefused() {
        var cluster = ARTIFACTS.of(ProcessCluster.open(SmallNode.plan("remote-memory", 2)
                .with("holdfast.data-groups", 1)
                .with("holdfast.cluster.voters", 2)));
        var nodes = cluster.names().stream()
                .map(name -> new SmallNode(cluster, name))
                .toList();

        for (var node : nodes) {
            // The readers of the previous node may have received all messages.
            LargestRequests.storeValuesAndMessages(nodes.getFirst());
            node.succeed(LargestRequests.missesThenValues());
            for (IntFunction<RawRequest> requests :
                    List.<IntFunction<RawRequest>>of(LargestRequests::value, _ -> LargestRequests.receive())) {
                assertThat(node.sendAtOnce(READERS, requests))
                        .extracting(Response::status)
                        .contains(200)
                        .isSubsetOf(200, 204, OVERLOADED, UNAVAILABLE);
            }
        }

        // A spare that forwards a request buffers the leader's response.
        cluster.join("n3");
        cluster.awaitReady("n3");
        var spare = new SmallNode(cluster, "n3");
        assertThat(spare.sendAtOnce(BATCHES, _ -> LargestRequests.fourValues().with(FORWARD)))
                .extracting(Response::status)
                .contains(200)
                .isSubsetOf(200, OVERLOADED, UNAVAILABLE, OUTCOME_UNKNOWN);
        spare.succeed(LargestRequests.value(0).with(FORWARD));
        nodes.forEach(node -> node.succeed(LargestRequests.value(0)));
    }
}
