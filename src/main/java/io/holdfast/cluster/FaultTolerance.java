package io.holdfast.cluster;

import io.holdfast.cluster.ClusterLayout.Labels;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.TrustLevel.Duty;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How many further failures leave every group with a majority, in the worst case. It is computed from the groups'
 * actual members; those that have failed, that no leader reaches, that are behind a blocked link, or whose replica is
 * contradicted, count as lost.
 *
 * @param limitedBy the group that tolerates the least
 * @param reason why that group tolerates no more
 * @param warnings where the cluster falls short of what its labels suggest, each with the remedy
 */
public record FaultTolerance(
        int nodes, int zones, int regions, String limitedBy, String reason, List<String> warnings) {

    /** With fewer zones or regions, one of them always has at least half of a group's members. */
    private static final int DOMAINS_MIN = 3;

    /** Returns null if this node does not know the members of all groups. */
    public static @Nullable FaultTolerance of(ClusterView view, List<NodeReport> reports) {
        if (view.members().values().stream().anyMatch(List::isEmpty)) {
            return null;
        }
        var failed = view.failedNodes();
        var groups = new ArrayList<Quorum>();
        var warnings = blockedLinks(view);
        view.members().forEach((group, members) -> {
            var lost = new ArrayList<>(failed);
            for (var report : reports) {
                if (members.contains(report.node()) && !report.trustIn(group).permits(Duty.COUNT)) {
                    lost.add(report.node());
                    warnings.add("the replica of %s on %s is %s and does not count; see the log of that node"
                            .formatted(group, report.node(), report.verdictIn(group)));
                }
            }
            lost.addAll(disconnected(
                    view, members.stream().filter(node -> !lost.contains(node)).toList()));
            for (var node : nodes(view, status -> status.leaderless().contains(group))) {
                if (members.contains(node) && !lost.contains(node)) {
                    lost.add(node);
                    warnings.add(
                            "no leader of %s reaches %s, so it does not count; check the log and the peer address of that node"
                                    .formatted(group, node));
                }
            }
            groups.add(new Quorum(group, members, lost, view.layout()));
        });
        warnings.addAll(placementWarnings(view));
        var weakest = Collections.min(
                groups,
                Comparator.comparingInt(Quorum::regions)
                        .thenComparingInt(Quorum::zones)
                        .thenComparingInt(Quorum::margin));
        return new FaultTolerance(
                Math.max(0, groups.stream().mapToInt(Quorum::margin).min().orElseThrow()),
                groups.stream().mapToInt(Quorum::zones).min().orElseThrow(),
                weakest.regions(),
                weakest.name(),
                weakest.describe(),
                List.copyOf(warnings));
    }

    /** The warnings that do not depend on failures. The members of all groups must be known. */
    static List<String> placementWarnings(ClusterView view) {
        var groups = view.members().entrySet().stream()
                .map(group -> new Quorum(group.getKey(), group.getValue(), List.of(), view.layout()))
                .toList();
        var warnings = warnings(groups, view.layout());
        misplacedVote(groups.getFirst(), view).ifPresent(warnings::add);
        return warnings;
    }

    private static List<String> blockedLinks(ClusterView view) {
        var warnings = new ArrayList<String>();
        for (var from : view.nodes()) {
            for (var to : view.nodes()) {
                if (from.blocked().contains(to.member().node())) {
                    warnings.add(
                            "%s cannot connect to %s at %s, although both are running; if this lasts more than a minute, allow these connections"
                                    .formatted(
                                            from.member().node(),
                                            to.member().node(),
                                            to.member().address()));
                }
            }
        }
        return warnings;
    }

    /** The members that do not count, those with the most blocked links first, until all others are connected. */
    static List<String> disconnected(ClusterView view, List<String> members) {
        var links = new ArrayList<List<String>>();
        view.nodes()
                .forEach(from -> from.blocked()
                        .forEach(to -> links.add(List.of(from.member().node(), to))));
        links.removeIf(link -> !members.containsAll(link));
        var excluded = new ArrayList<String>();
        while (!links.isEmpty()) {
            var worst = Collections.max(
                    members,
                    Comparator.comparingLong(node ->
                            links.stream().filter(link -> link.contains(node)).count()));
            excluded.add(worst);
            links.removeIf(link -> link.contains(worst));
        }
        return excluded;
    }

    private static List<String> nodes(ClusterView view, Predicate<NodeStatus> condition) {
        return view.nodes().stream()
                .filter(condition)
                .map(node -> node.member().node())
                .toList();
    }

    /** A warning if the coordination group would tolerate more with a running node in place of one of its voters. */
    private static Optional<String> misplacedVote(Quorum coordination, ClusterView view) {
        var candidates = nodes(
                view,
                node -> node.state() == PeerState.ALIVE
                        && (node.standing() == MembershipState.SPARE || node.standing() == MembershipState.DATA));
        for (var domain : Domain.values()) {
            for (var candidate : candidates) {
                for (var voter : coordination.members().reversed()) {
                    if (coordination.replacing(voter, candidate).tolerated(domain) > coordination.tolerated(domain)) {
                        return Optional.of(
                                "%s would survive the loss of more %ss if %s had the vote of %s; if this persists, remove %4$s and add it again"
                                        .formatted(coordination.name(), domain.word(), candidate, voter));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** The greatest tolerated loss in words, such as "any one zone". */
    public String summary() {
        if (regions > 0) {
            return any(regions, "region");
        }
        if (zones > 0) {
            return any(zones, "zone");
        }
        return nodes > 0 ? any(nodes, "node") : "no node";
    }

    private static String any(int count, String kind) {
        return count == 1 ? "any one " + kind : "any " + count + " " + kind + "s";
    }

    private static List<String> warnings(List<Quorum> groups, ClusterLayout layout) {
        var nodes = groups.stream()
                .flatMap(group -> group.members().stream())
                .distinct()
                .sorted()
                .toList();
        var warnings = new ArrayList<String>();
        for (var domain : Domain.values()) {
            var unlabelled = domain.unlabelled(nodes, layout);
            if (unlabelled.isEmpty() && domain.partition(nodes, layout).size() >= DOMAINS_MIN) {
                groups.stream()
                        .filter(group -> group.tolerated(domain) == 0)
                        .findFirst()
                        .ifPresent(group -> warnings.add(group.name() + " does not survive the loss of a "
                                + domain.word() + "; " + remedy(group, domain)));
            } else if (!unlabelled.isEmpty() && unlabelled.size() < nodes.size()) {
                warnings.add("only some nodes have a %1$s; set holdfast.node.%1$s on %2$s"
                        .formatted(domain.word(), String.join(", ", unlabelled)));
            }
        }
        var regions = Domain.REGION.partition(nodes, layout).keySet();
        layout.leaderRegions().stream()
                .filter(region -> !regions.contains(region))
                .forEach(region -> warnings.add("the leader region " + region
                        + " has no member of any group; add a node there or change leaderRegions"));
        return warnings;
    }

    private static String remedy(Quorum group, Domain domain) {
        return group.name().equals(CoordinationGroup.GROUP)
                ? "add or replace voters until each " + domain.word() + " has fewer than half of them"
                : "wait for rebalancing, or add nodes or replicas until each " + domain.word()
                        + " has fewer than half of its members";
    }

    private enum Domain {
        ZONE,
        REGION;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        String label(Labels labels) {
            return this == ZONE ? labels.zone() : labels.region();
        }

        List<String> unlabelled(List<String> nodes, ClusterLayout layout) {
            return nodes.stream()
                    .filter(node -> label(layout.labelsOf(node)).isEmpty())
                    .toList();
        }

        /** Counts the nodes in each domain. Zones of the same name differ only if all regions are known. */
        Map<String, Integer> partition(List<String> nodes, ClusterLayout layout) {
            boolean isQualified =
                    this == ZONE && REGION.unlabelled(nodes, layout).isEmpty();
            var sizes = new TreeMap<String, Integer>();
            for (var node : nodes) {
                var labels = layout.labelsOf(node);
                sizes.merge((isQualified ? labels.region() + "/" : "") + label(labels), 1, Integer::sum);
            }
            return sizes;
        }
    }

    private record Quorum(String name, List<String> members, List<String> failed, ClusterLayout layout) {

        Quorum replacing(String member, String other) {
            return new Quorum(
                    name,
                    members.stream()
                            .map(node -> node.equals(member) ? other : node)
                            .toList(),
                    failed,
                    layout);
        }

        List<String> reachable() {
            return members.stream().filter(node -> !failed.contains(node)).toList();
        }

        int majority() {
            return members.size() / 2 + 1;
        }

        /** How many more members may fail; negative if the majority is lost. */
        int margin() {
            return reachable().size() - majority();
        }

        /** A zone lies within one region, so regions give a lower bound even without zone labels. */
        int zones() {
            return Math.max(tolerated(Domain.ZONE), regions());
        }

        int regions() {
            return tolerated(Domain.REGION);
        }

        /** Removes the largest domains first. A member without a label may be in any, so it is lost with the first. */
        int tolerated(Domain domain) {
            var unlabelled = domain.unlabelled(reachable(), layout);
            var labelled = reachable().stream()
                    .filter(node -> !unlabelled.contains(node))
                    .toList();
            int left = margin() - unlabelled.size();
            int count = 0;
            for (int size : domain.partition(labelled, layout).values().stream()
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                left -= size;
                count += left >= 0 ? 1 : 0;
            }
            return count;
        }

        String describe() {
            var text = name + " needs " + majority() + " of " + members.size() + " members and has "
                    + reachable().size();
            for (var domain : Domain.values()) {
                if (margin() > 0 && domain.unlabelled(members, layout).isEmpty() && tolerated(domain) == 0) {
                    var largest = Collections.max(
                            domain.partition(reachable(), layout).entrySet(), Map.Entry.comparingByValue());
                    return text + ", " + largest.getValue() + " of them in " + domain.word() + " " + largest.getKey();
                }
            }
            return text;
        }
    }
}
