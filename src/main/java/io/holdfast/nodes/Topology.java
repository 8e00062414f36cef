package io.holdfast.nodes;

import io.holdfast.core.FeatureBound;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeCommand.PreferLeader;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The labels and roles of the nodes, and the preferences for leaders.
 *
 * @param locations ordered by node; only nodes with a label or a role are listed
 * @param leaderRegions in order of preference
 * @param leaders the leaders that were chosen by load, ordered by group
 */
public record Topology(List<Locate> locations, List<String> leaderRegions, List<PreferLeader> leaders)
        implements FeatureBound {

    public static final Topology EMPTY = new Topology(List.of(), List.of(), List.of());

    public Topology {
        locations = List.copyOf(locations);
        leaderRegions = List.copyOf(leaderRegions);
        leaders = List.copyOf(leaders);
    }

    /** Returns the node's labels and role; {@link Locate#unset} for an unknown node. */
    public Locate locationOf(String node) {
        for (var location : locations) {
            if (location.node().equals(node)) {
                return location;
            }
        }
        return Locate.unset(node);
    }

    /** Returns the leader that was chosen for the data group by load; null if none was. */
    public @Nullable String leaderOf(int group) {
        return leaders.stream()
                .filter(leader -> leader.group() == group)
                .map(PreferLeader::node)
                .findFirst()
                .orElse(null);
    }

    /** Returns the nodes in the first leader region that has any of them; all of them if no such region exists. */
    public List<String> inLeaderRegion(List<String> nodes) {
        return leaderRegions.stream()
                .map(region -> nodes.stream()
                        .filter(node -> locationOf(node).region().equals(region))
                        .toList())
                .filter(inRegion -> !inRegion.isEmpty())
                .findFirst()
                .orElse(nodes);
    }

    Topology withLocation(Locate location) {
        var others = locations.stream().filter(other -> !other.node().equals(location.node()));
        var all = Stream.concat(others, Stream.of(location))
                .filter(each -> !each.equals(Locate.unset(each.node())))
                .sorted(Comparator.comparing(Locate::node));
        return new Topology(all.toList(), leaderRegions, leaders);
    }

    Topology withLeaderRegions(List<String> regions) {
        return new Topology(locations, regions, leaders);
    }

    Topology withLeader(PreferLeader leader) {
        var others = leaders.stream().filter(other -> other.group() != leader.group());
        var all = Stream.concat(others, Stream.of(leader)).sorted(Comparator.comparingInt(PreferLeader::group));
        return new Topology(locations, leaderRegions, all.toList());
    }

    Topology withoutLeaders() {
        return new Topology(locations, leaderRegions, List.of());
    }

    @Override
    public int featureLevel() {
        return TOPOLOGY;
    }
}
