package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.nodes.NodeMachine;
import io.holdfast.raft.group.LocalGroup;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads the node registry linearizably, on a voter or on a node without a vote. */
record RegistryReader(MetadataCopy copy, Supplier<List<LocalGroup>> groups) {

    <A> A read(Function<NodeMachine, A> query) {
        if (copy.isInUse()) {
            return copy.read(NODES, (registry, _) -> query.apply(registry));
        }
        var coordination = groups.get().getFirst();
        coordination.awaitFresh();
        return coordination.state().read(replica -> query.apply(replica.machine(NODES)));
    }
}
