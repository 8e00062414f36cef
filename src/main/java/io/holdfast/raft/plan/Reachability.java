package io.holdfast.raft.plan;

import static java.util.stream.Collectors.toSet;

import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.plan.LinkMatrix.Link;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What one node has concluded from the reports of the running nodes, which it evaluates in a round every second. Rounds
 * are counted instead of time, so that a pause of this process proves nothing about a link.
 *
 * @param current the links that have been blocked for several rounds, and still are
 * @param declining the nodes that are the last choice of leader
 * @param impaired the nodes that would hand over the leadership again
 * @param suspected for how many rounds each other link has been reported as blocked
 * @param remembered for how many more rounds each link counts as recently blocked, and needs no new confirmation
 */
public record Reachability(
        LinkMatrix current,
        Set<String> declining,
        Set<String> impaired,
        Map<Link, Integer> suspected,
        Map<Link, Integer> remembered) {

    /** No link is known to be blocked. */
    public static final Reachability UNRESTRICTED =
            new Reachability(new LinkMatrix(Set.of(), Set.of()), Set.of(), Set.of(), Map.of(), Map.of());

    /** When a node stops or starts, the reports about it disagree for a few rounds, although no link is blocked. */
    static final int ROUNDS_TO_CONFIRM = 4;

    static final int ROUNDS_REMEMBERED = 30;

    /** @param reports the latest report of each running node, including this one */
    public Reachability next(Collection<LinkReport> reports) {
        var nodes = reports.stream().map(LinkReport::node).collect(toSet());
        var blocked = new HashSet<Link>();
        var suspects = new HashMap<Link, Integer>();
        for (var report : reports) {
            for (var unreached : report.unreached()) {
                var link = new Link(report.node(), unreached);
                if (remembered.containsKey(link) && nodes.contains(unreached)) {
                    blocked.add(link);
                } else if (nodes.contains(unreached)) {
                    suspects.put(link, suspected.getOrDefault(link, 0) + 1);
                }
            }
        }
        // Links that fail together are reported up to a round apart. A part of them could select the wrong leader.
        if (suspects.containsValue(ROUNDS_TO_CONFIRM)) {
            blocked.addAll(suspects.keySet());
            suspects.clear();
        }
        var memory = new HashMap<>(remembered);
        memory.replaceAll((_, rounds) -> rounds - 1);
        memory.values().removeIf(rounds -> rounds == 0);
        blocked.forEach(link -> memory.put(link, ROUNDS_REMEMBERED));
        var declines = reports.stream().filter(LinkReport::declinesLeadership).map(LinkReport::node);
        return new Reachability(
                new LinkMatrix(nodes, blocked),
                declines.collect(toSet()),
                impaired,
                Map.copyOf(suspects),
                Map.copyOf(memory));
    }

    public Reachability withImpaired(Set<String> nodes) {
        return new Reachability(current, declining, nodes, suspected, remembered);
    }

    /** Whether each recently blocked link, if any, ends at an impaired node other than this leader. */
    boolean affectsOnlyImpairedFollowers(String leader) {
        return remembered.keySet().stream()
                .allMatch(link ->
                        !impaired.contains(leader) && (impaired.contains(link.from()) || impaired.contains(link.to())));
    }

    /** Whether a link from or to the node awaits confirmation. Such a node may be less connected than the matrix says. */
    boolean hasSuspectedLink(String node) {
        return suspected.keySet().stream()
                .anyMatch(link -> link.from().equals(node) || link.to().equals(node));
    }

    /** The matrix in which the recently blocked links are still blocked. It does not change while a link flaps. */
    public LinkMatrix recent() {
        return new LinkMatrix(current.nodes(), remembered.keySet());
    }
}
