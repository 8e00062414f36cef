package io.holdfast.raft.group;

import static io.holdfast.nodes.NodePrimitive.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.replica.LogEntry;
import io.holdfast.testing.Replicas;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {

    private final AppliedState state = new AppliedState(List.of(NODES), Replicas.codec(List.of(NODES)));
    private final PeerDirectory peerDirectory = PeerDirectory.of(
            new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", List.of()), 8080);
    private final NodeRegistry nodeRegistry = new NodeRegistry(peerDirectory, () -> null, true, 3);

    private void enlist(long index, String node) {
        var command = new Enlist(node, node, "10.0.0.1:7080", "http://" + node, "http://" + node);
        state.apply(index, new LogEntry(index, List.of(new Request(null, 0, null, command))));
    }

    /** The calling thread also ends the process when a group's state cannot be read, so it must not fail here. */
    @Test
    void theLastRegistryIsKeptWhileTheStateCannotBeRead() {
        enlist(1, "n2");
        nodeRegistry.tick(state);

        state.release();
        nodeRegistry.tick(state);

        assertThat(nodeRegistry.rows()).extracting(NodeRecord::node).containsExactly("n2");

        state.replace(state.newReplica(null), 2, EventFeed.EventId.endOf(2));
        enlist(3, "n3");
        enlist(4, "n4");
        nodeRegistry.tick(state);
        assertThat(nodeRegistry.rows()).extracting(NodeRecord::node).containsExactly("n3", "n4");
    }
}
