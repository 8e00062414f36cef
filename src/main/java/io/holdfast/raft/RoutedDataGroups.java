package io.holdfast.raft;

import io.holdfast.cluster.DataGroups;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.membership.LeaderHints;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.LeaderLinks;
import io.holdfast.wire.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Provides access to all data groups by number. */
record RoutedDataGroups(List<RoutedDataGroup> groups) implements DataGroups {

    RoutedDataGroups {
        groups = List.copyOf(groups);
    }

    /** @param groups this node's replicas */
    static RoutedDataGroups of(
            NodeSetup setup,
            LocalGroups groups,
            LeaderHints leaderHints,
            LeaderLinks links,
            LeaderCalls leaderCalls,
            Codec codec,
            ToLongFunction<String> divergences) {
        var made = new ArrayList<RoutedDataGroup>();
        for (int number = 0; number < setup.groups().dataGroups(); number++) {
            var name = LocalGroups.dataGroup(number);
            var context = new LeaderRequest.Dependencies(
                    name,
                    () -> groups.named(name),
                    setup.members(),
                    () -> leaderHints.leader(name),
                    links,
                    leaderCalls,
                    setup.groups());
            made.add(new RoutedDataGroup(
                    context, codec, setup.tuning().readTimeout(), () -> divergences.applyAsLong(name)));
        }
        return new RoutedDataGroups(made);
    }

    @Override
    public int count() {
        return groups.size();
    }

    @Override
    public RoutedDataGroup group(int number) {
        return groups.get(number);
    }
}
