package io.holdfast.nodes;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.List;

/** Registers the node registry with the replica, and its commands and results with the wire format. */
public final class NodePrimitive extends Primitive<NodeCommand, NodeMachine> {

    public static final NodePrimitive NODES = new NodePrimitive();

    private NodePrimitive() {
        super(11, "roster", NodeCommand.class);
    }

    @Override
    public NodeMachine newMachine(KeyValueStore keyValueStore) {
        return new NodeMachine();
    }

    @Override
    public List<TypeTag<NodeCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, NodeCommand.Enlist.class),
                new TypeTag<>(2, 1, NodeCommand.Retire.class),
                new TypeTag<>(3, 1, NodeCommand.Remove.class),
                new TypeTag<>(4, 1, NodeCommand.Allot.class),
                new TypeTag<>(5, 1, NodeCommand.Locate.class),
                new TypeTag<>(6, 1, NodeCommand.PreferRegions.class),
                new TypeTag<>(7, 1, NodeCommand.PreferLeader.class),
                new TypeTag<>(8, 1, NodeCommand.Report.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, NodeResult.Enlisted.class),
                new TypeTag<>(2, 1, NodeResult.Retiring.class),
                new TypeTag<>(3, 1, NodeResult.Removed.class),
                new TypeTag<>(4, 1, NodeResult.Refused.class),
                new TypeTag<>(5, 1, NodeResult.Allotted.class),
                new TypeTag<>(6, 1, NodeResult.Recorded.class));
    }

    @Override
    public int snapshotVersion() {
        return 2;
    }
}
