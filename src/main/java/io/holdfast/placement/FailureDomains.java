package io.holdfast.placement;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The regions and zones of nodes, which rate how well a group is spread. A node without a label shares that domain
 * with no other node, so without labels all placements are equally good.
 */
public final class FailureDomains {

    public static final FailureDomains NONE = new FailureDomains(List.of(), _ -> "", _ -> "", List.of());

    /** The factor between the criteria of {@link #cost}; greater than the size of any group. */
    private static final int WEIGHT = 1_000;

    private record Site(String region, String zone, boolean isLeaderRegion) {}

    private final Map<String, Site> sites = new TreeMap<>();

    /**
     * @param regionOf returns a node's region, or an empty string
     * @param zoneOf returns a node's zone, or an empty string; equal names in different regions are different zones
     * @param leaderRegions in order of preference
     */
    public FailureDomains(
            Collection<String> nodes,
            UnaryOperator<String> regionOf,
            UnaryOperator<String> zoneOf,
            List<String> leaderRegions) {
        var regions = nodes.stream()
                .map(regionOf)
                .filter(region -> !region.isEmpty())
                .distinct()
                .toList();
        var leaderRegion =
                leaderRegions.stream().filter(regions::contains).findFirst().orElse(null);
        for (var node : nodes) {
            // A single region is ignored, or a node that lacks the label would receive a replica of every group.
            var region = regions.size() > 1 ? regionOf.apply(node) : "";
            sites.put(node, new Site(region, zoneOf.apply(node), region.equals(leaderRegion)));
        }
    }

    /**
     * Rates a node as a member of a group; lower is better. The number of other members in its region counts first,
     * then the number in its zone. Between equals, the leader region wins, so that a majority is near the leader.
     */
    public int cost(String node, Collection<String> members) {
        var site = sites.get(node);
        return colocation(node, members) * WEIGHT - (site != null && site.isLeaderRegion() ? 1 : 0);
    }

    /** The part of the {@link #cost} that affects fault tolerance. */
    public int colocation(String node, Collection<String> members) {
        var site = sites.get(node);
        if (site == null) {
            return 0;
        }
        int inRegion = 0;
        int inZone = 0;
        for (var member : members) {
            var other = sites.get(member);
            if (other != null && !member.equals(node) && other.region().equals(site.region())) {
                boolean sharesZone = !site.zone().isEmpty() && other.zone().equals(site.zone());
                inRegion += sharesZone || !site.region().isEmpty() ? 1 : 0;
                inZone += sharesZone ? 1 : 0;
            }
        }
        return inRegion * WEIGHT + inZone;
    }
}
