package io.holdfast.raft;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.ProposalGates;
import io.holdfast.core.Primitive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The nodes of one cluster in this JVM, with one data group, for tests that use only the ports. */
public final class LocalDataGroups implements AutoCloseable {

    /** Receives the ports of each node before it is started. */
    public interface Tenant {
        void moveIn(String node, DataGroups groups, NodeMessenger nodeMessenger, ProposalGates gates);
    }

    private final LocalCluster cluster;

    public LocalDataGroups(Path root, int nodes, List<Primitive<?, ?>> primitives, Tenant tenant) throws IOException {
        cluster = new LocalCluster(root, nodes, primitives)
                // Tests read the leader's in-memory state, which an election after a short stall would reset.
                .electingAfter(Duration.ofSeconds(1), Duration.ofSeconds(2))
                .prepare((node, raftNode) -> tenant.moveIn(
                        node, raftNode.ports(), raftNode.parts().peers.messenger(), raftNode.gates()));
    }

    public LocalDataGroups startAll() {
        cluster.startAll();
        return this;
    }

    public void start(String node) {
        cluster.start(node);
    }

    public void stop(String node) {
        cluster.stop(node);
    }

    public DataGroup group(String node) {
        return cluster.group(node, 0);
    }

    /** The node that leads the data group; waits until one does. */
    public String leader() {
        return cluster.awaitLeader(0);
    }

    /** Transfers leadership to a node, and returns once it leads. */
    public void handOver(String to) {
        cluster.transferLeadership(0, to);
    }

    /** The number of entries in the data group's log, according to this node. */
    public long logLength(String node) {
        return cluster.node(node).view().groups().getLast().commitIndex();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
