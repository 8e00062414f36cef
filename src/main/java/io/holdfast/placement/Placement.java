package io.holdfast.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The assignment of groups to nodes, with a preferred leader for each group. It is computed from the names of the nodes
 * alone, so every node gets the same result; their order does not matter, and nothing has to be stored.
 *
 * <p>Each pair of a group and a node has a score, and a group is placed on the nodes where it scores highest:
 * rendezvous hashing (D. Thaler, C. Ravishankar, "Using name-based mappings to increase hit rates", IEEE/ACM
 * Transactions on Networking 6(1), 1998). A new node takes the groups that score highest on it; when a node leaves,
 * only its own groups move. No node takes more than a quarter over its share: bounded loads (V. Mirrokni, M. Thorup, M.
 * Zadimoghaddam, "Consistent hashing with bounded loads", SODA 2018). There, a full node passes on what arrives last;
 * here, pairs are assigned from the highest score down, so that the result does not depend on an order of arrival, and
 * a full node loses the groups that score lowest on it.
 *
 * @param nodes the nodes of each group
 * @param leaders the preferred leader of each group; the number of groups that a node leads differs by at most one
 */
public record Placement(List<List<String>> nodes, List<String> leaders) {

    /** How far a node may be above its share, in percent. */
    static final int OVER_SHARE_PERCENT = 25;

    /** A group, a node that it could be placed on, and the score of this pair. */
    record Pair(int group, String node, long score) {}

    private static final Comparator<Pair> HIGHEST_FIRST = Comparator.comparingLong(Pair::score)
            .reversed()
            .thenComparing(Pair::node)
            .thenComparingInt(Pair::group);

    public Placement {
        nodes = nodes.stream().map(List::copyOf).toList();
        leaders = List.copyOf(leaders);
    }

    /**
     * Places groups on nodes.
     *
     * @param copies the number of replicas of each group; if there are no more nodes than that, each node has one
     */
    public static Placement of(int groups, Collection<String> nodes, int copies) {
        var names = new TreeSet<>(nodes);
        if (names.isEmpty() || copies < 1) {
            throw new IllegalArgumentException("a group requires at least one node");
        }
        var pairs = pairs(groups, names);
        var placed = seat(pairs, groups, names, Math.min(copies, names.size()));
        return new Placement(placed, new BalancedLeaders(pairs, placed, names).seat());
    }

    /**
     * Changes an existing placement to these nodes: the number of groups on each node then differs by at most one, and
     * as few replicas as possible move.
     *
     * @param before the current nodes of each group, whether they still exist or not
     * @param copies the number of replicas of each group; if there are no more nodes than that, each node has one
     */
    public static Placement moved(List<? extends Collection<String>> before, Collection<String> nodes, int copies) {
        return moved(before, nodes, copies, FailureDomains.NONE);
    }

    /** Changes an existing placement to these nodes; spreading each group takes precedence over equal loads. */
    public static Placement moved(
            List<? extends Collection<String>> before, Collection<String> nodes, int copies, FailureDomains domains) {
        if (nodes.isEmpty() || copies < 1) {
            throw new IllegalArgumentException("a group requires at least one node");
        }
        return among(BalancedReplicas.of(before, nodes, copies, domains));
    }

    /** Chooses the preferred leaders for groups whose nodes are given. */
    public static Placement among(List<? extends Collection<String>> nodes) {
        var names = new TreeSet<String>();
        nodes.forEach(names::addAll);
        if (nodes.stream().anyMatch(Collection::isEmpty)) {
            throw new IllegalArgumentException("a group requires at least one node");
        }
        var pairs = pairs(nodes.size(), names);
        List<List<String>> placed =
                nodes.stream().<List<String>>map(List::copyOf).toList();
        return new Placement(placed, names.isEmpty() ? List.of() : new BalancedLeaders(pairs, placed, names).seat());
    }

    private static List<Pair> pairs(int groups, Collection<String> names) {
        var pairs = new ArrayList<Pair>(groups * names.size());
        for (var node : names) {
            for (int group = 0; group < groups; group++) {
                pairs.add(new Pair(group, node, score(group, node)));
            }
        }
        pairs.sort(HIGHEST_FIRST);
        return pairs;
    }

    /** The score of a group on a node, a hash of both. */
    static long score(int group, String node) {
        long seed = (long) Murmur3.hash(node, 1) << 32 | Integer.toUnsignedLong(Murmur3.hash(node, 2));
        return Murmur3.mix(seed ^ Murmur3.mix(group + 1));
    }

    private static List<List<String>> seat(List<Pair> pairs, int groups, Collection<String> names, int copies) {
        int most = Math.ceilDiv(groups * copies * (100 + OVER_SHARE_PERCENT), 100 * names.size());
        var placed = new ArrayList<List<String>>(groups);
        for (int group = 0; group < groups; group++) {
            placed.add(new ArrayList<>(copies));
        }
        Map<String, Integer> loads = new LinkedHashMap<>();
        seatWithin(pairs, placed, loads, copies, most);
        // If every node below the load limit already has the group, ignore the limit.
        seatWithin(pairs, placed, loads, copies, Integer.MAX_VALUE);
        return placed;
    }

    private static void seatWithin(
            List<Pair> pairs, List<List<String>> placed, Map<String, Integer> loads, int copies, int most) {
        for (var pair : pairs) {
            var seats = placed.get(pair.group());
            int load = loads.getOrDefault(pair.node(), 0);
            if (seats.size() < copies && load < most && !seats.contains(pair.node())) {
                seats.add(pair.node());
                loads.put(pair.node(), load + 1);
            }
        }
    }
}
