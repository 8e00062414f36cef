package io.holdfast.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The assignment of groups to nodes, with a preferred leader for each group. Replicas are spread evenly with few moves
 * ({@link BalancedReplicas}).
 *
 * <p>Leaders are computed from the names of the nodes alone, so every node gets the same result. Each pair of a group and
 * a node has a score, and a group prefers the node where it scores highest: rendezvous hashing (D. Thaler, C.
 * Ravishankar, "Using name-based mappings to increase hit rates", IEEE/ACM Transactions on Networking 6(1), 1998).
 *
 * @param nodes the nodes of each group
 * @param leaders the preferred leader of each group; the number of groups that a node leads differs by at most one
 */
public record Placement(List<List<String>> nodes, List<String> leaders) {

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

    /** Places every group on all of these nodes. */
    public static Placement onAll(int groups, Collection<String> nodes) {
        return among(Collections.nCopies(groups, new TreeSet<>(nodes)));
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
        long seed = (long) HashSlots.hash(node, 1) << 32 | Integer.toUnsignedLong(HashSlots.hash(node, 2));
        return mix(seed ^ mix(group + 1));
    }

    /** The 64-bit finalizer of MurmurHash3: a bijection in which every input bit affects the whole output. */
    private static long mix(long value) {
        long mixed = value ^ value >>> 33;
        mixed *= 0xff51afd7ed558ccdL;
        mixed ^= mixed >>> 33;
        mixed *= 0xc4ceb9fe1a85ec53L;
        return mixed ^ mixed >>> 33;
    }
}
