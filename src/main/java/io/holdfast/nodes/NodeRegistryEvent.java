package io.holdfast.nodes;

import io.holdfast.core.Event;
import io.holdfast.core.Topic;
import io.holdfast.nodes.NodeCommand.Cause;
import java.util.List;

/** The events of the node registry: changes to nodes and to the assignment of data groups. */
public sealed interface NodeRegistryEvent extends Event {

    @Override
    default Topic topic() {
        return new RegistryTopic();
    }

    /** The node was registered, or its peer id or addresses changed. */
    record Enlisted(String node, String peer, String address, String client) implements NodeRegistryEvent {}

    record Retiring(String node, String peer, Cause cause) implements NodeRegistryEvent {}

    record Removed(String node, String peer) implements NodeRegistryEvent {}

    /** The data group was assigned to exactly these nodes; its replicas are then migrated as needed. */
    record Allotted(int group, List<String> nodes) implements NodeRegistryEvent {}

    /** The node's labels or role changed. */
    record Located(String node, String zone, String region, NodeRole role) implements NodeRegistryEvent {}

    record RegionsPreferred(List<String> regions) implements NodeRegistryEvent {}

    /** Another node was chosen to lead the data group, to even out the load. */
    record LeaderPreferred(int group, String node) implements NodeRegistryEvent {}

    record Reported(NodeCommand.Report report) implements NodeRegistryEvent {}

    /** The topic of all changes to the node registry. */
    record RegistryTopic() implements Topic {}
}
