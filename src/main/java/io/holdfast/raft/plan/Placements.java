package io.holdfast.raft.plan;

import io.holdfast.nodes.Topology;
import io.holdfast.placement.FailureDomains;
import io.holdfast.placement.Placement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Memoizes the functions of {@link Placement}, which every leader calls each second, mostly with equal arguments. */
final class Placements {

    private static final int RESULTS_MAX = 256;

    private static final Map<Supplier<Placement>, Placement> RESULTS = new ConcurrentHashMap<>();

    private Placements() {}

    /** The preferred leaders of groups that are on all of these nodes. */
    static List<String> leaders(int groups, List<String> nodes) {
        return resultOf(new OnAllNodes(groups, List.copyOf(nodes))).leaders();
    }

    /** The preferred leaders of groups whose nodes are given. */
    static List<String> leaders(List<List<String>> nodes) {
        return resultOf(new OnGivenNodes(List.copyOf(nodes))).leaders();
    }

    static List<List<String>> moved(List<List<String>> before, List<String> nodes, int copies, Topology topology) {
        return resultOf(new Move(List.copyOf(before), List.copyOf(nodes), copies, topology))
                .nodes();
    }

    private static Placement resultOf(Supplier<Placement> call) {
        if (RESULTS.size() >= RESULTS_MAX) {
            RESULTS.clear();
        }
        return RESULTS.computeIfAbsent(call, Supplier::get);
    }

    static FailureDomains domains(Topology topology, Collection<String> nodes) {
        return new FailureDomains(
                nodes,
                node -> topology.locationOf(node).region(),
                node -> topology.locationOf(node).zone(),
                topology.leaderRegions());
    }

    private record OnAllNodes(int groups, List<String> nodes) implements Supplier<Placement> {
        @Override
        public Placement get() {
            return Placement.onAll(groups, nodes);
        }
    }

    private record OnGivenNodes(List<List<String>> nodes) implements Supplier<Placement> {
        @Override
        public Placement get() {
            return Placement.among(nodes);
        }
    }

    private record Move(List<List<String>> before, List<String> nodes, int copies, Topology topology)
            implements Supplier<Placement> {
        @Override
        public Placement get() {
            return Placement.moved(before, nodes, copies, domains(topology, nodes));
        }
    }
}
