package io.holdfast.raft.plan;

import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse.Led;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which running nodes can connect to which, and what follows from that for leadership and readiness. See
 * docs/internals/reachability.md.
 *
 * <p>Raft needs connections from the leader, and requests need connections to it. A leader therefore serves a node only
 * if the two are <em>connected</em>: if neither direction is blocked.
 *
 * @param nodes the nodes that are known to be running
 * @param blocked the blocked links between them
 */
public record LinkMatrix(Set<String> nodes, Set<Link> blocked) {

    /** The connections that one node opens to another. */
    public record Link(String from, String to) {

        @Override
        public String toString() {
            return from + "->" + to;
        }
    }

    /** All nodes rank sets of nodes alike: the largest first, and then by name. */
    private static final Comparator<List<String>> RANK =
            Comparator.<List<String>>comparingInt(List::size).reversed().thenComparing(List::toString);

    public LinkMatrix {
        nodes = Set.copyOf(nodes);
        blocked = Set.copyOf(blocked);
    }

    public boolean reaches(String from, String to) {
        return !blocked.contains(new Link(from, to));
    }

    public boolean areConnected(String one, String other) {
        return nodes.contains(one) && nodes.contains(other) && reaches(one, other) && reaches(other, one);
    }

    /** Whether the node is connected with a majority of these members. Raft decides that if no link is blocked. */
    public boolean hasMajority(String node, Collection<String> members) {
        return blocked.isEmpty()
                || 2 * members.stream().filter(one -> areConnected(node, one)).count() > members.size();
    }

    /**
     * The candidates that may lead a group of these members: of those that are connected with a majority, the ones that
     * serve the most nodes. All of them serve the same nodes, because only a node that every leader serves is ready.
     */
    public List<String> bestLeaders(List<String> candidates, Collection<String> members) {
        if (blocked.isEmpty()) {
            return candidates;
        }
        var eligible =
                candidates.stream().filter(node -> hasMajority(node, members)).toList();
        var best = eligible.stream().map(this::served).min(RANK).orElse(List.of());
        return eligible.stream().filter(node -> served(node).equals(best)).toList();
    }

    private List<String> served(String leader) {
        return nodes.stream()
                .filter(node -> areConnected(leader, node))
                .sorted()
                .toList();
    }

    /**
     * The leader of each group, if it is connected with a majority. Any other is about to be replaced, and makes no node
     * unready.
     *
     * @param claims the groups that each node claims to lead; the latest term counts
     */
    public Map<String, String> workingLeaders(Map<String, List<Led>> claims) {
        var terms = new HashMap<String, Long>();
        claims.values().stream().flatMap(List::stream).forEach(led -> terms.merge(led.group(), led.term(), Math::max));
        var leaders = new TreeMap<String, String>();
        claims.forEach((node, groups) -> {
            for (var led : groups) {
                var members = led.peers().stream().map(PeerDirectory::nodeOf).toList();
                if (terms.getOrDefault(led.group(), 0L) == led.term() && hasMajority(node, members)) {
                    leaders.put(led.group(), node);
                }
            }
        });
        return leaders;
    }

    /** The groups whose leader does not serve the node, in the order of the given map. */
    public List<String> lostGroups(String node, Map<String, String> leaders) {
        return leaders.entrySet().stream()
                .filter(leader -> !areConnected(node, leader.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Whether the node is unready: it has lost the coordination group, or another node serves all groups that it serves,
     * and more. Of the nodes that a leader of the coordination group serves, at least one is therefore ready.
     */
    public boolean isIsolated(String node, Map<String, String> leaders) {
        var own = lostGroups(node, leaders);
        return own.contains(LocalGroups.COORDINATION)
                || nodes.stream()
                        .map(other -> lostGroups(other, leaders))
                        .anyMatch(theirs -> theirs.size() < own.size() && own.containsAll(theirs));
    }
}
