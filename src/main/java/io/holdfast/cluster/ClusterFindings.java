package io.holdfast.cluster;

import static io.holdfast.diagnosis.Phrases.duration;
import static io.holdfast.diagnosis.Phrases.listed;

import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import java.util.ArrayList;
import java.util.List;

/**
 * The findings about nodes, links, majorities and replicas. They follow from one node's view, which may contradict that
 * of a node behind a partition, so a report uses only the view of the responding node.
 */
public final class ClusterFindings {

    private final ClusterView view;
    private final List<NodeStatus> nodes;
    private final List<String> groupsWithoutMajority;
    private final List<Finding> findings = new ArrayList<>();

    private ClusterFindings(ClusterView view) {
        this.view = view;
        nodes = view.currentNodes();
        groupsWithoutMajority = view.groups().stream()
                .map(RaftGroupView::group)
                .filter(this::lacksMajority)
                .toList();
    }

    /** Returns nothing on a removed node, whose view is outdated. */
    public static List<Finding> of(ClusterView view, List<NodeReport> reports) {
        var rules = new ClusterFindings(view);
        if (rules.nodes.stream().noneMatch(rules::isSelf)) {
            return List.of();
        }
        rules.nodes.forEach(rules::checkContact);
        reports.forEach(rules::checkReplicas);
        // A spare, and a node that has not joined, know no members.
        if (!view.coordination().peers().isEmpty()) {
            rules.checkMajorities();
            view.groups().forEach(rules::checkLeader);
            rules.nodes.forEach(rules::checkMembership);
            rules.checkMoves();
            rules.checkTolerance();
        } else if (!view.clusterId().isEmpty()) {
            rules.checkLeaderOfOthers();
        }
        return rules.findings;
    }

    private void checkContact(NodeStatus node) {
        var name = node.member().node();
        if (node.state() != PeerState.ALIVE && !view.isBehindBlockedLink(name)) {
            findings.add(nodeDown(node));
        }
        var targets = nodes.stream()
                .map(NodeStatus::member)
                .filter(target -> node.blocked().contains(target.node()))
                .map(target -> target.node() + " at " + target.address())
                .toList();
        if (!targets.isEmpty()) {
            findings.add(new Finding(
                    FindingCode.LINK_BLOCKED,
                    FindingSubject.node(name),
                    "%s cannot connect to %s, although these nodes are running.".formatted(name, listed(targets)),
                    "Allow connections from %s to %s. If no firewall blocks them, check DNS, the certificates, the node's CPU, and the network: its MTU, packet loss and connection resets."
                            .formatted(name, targets.size() == 1 ? "that address" : "these addresses")));
        }
    }

    private Finding nodeDown(NodeStatus node) {
        var name = node.member().node();
        long millis = node.lastContactMillis();
        return new Finding(
                        FindingCode.NODE_DOWN,
                        FindingSubject.node(name),
                        "%s at %s has not responded to %s %s%s."
                                .formatted(
                                        name,
                                        node.member().address(),
                                        view.node(),
                                        millis < 0 ? "since the latter started" : "for " + duration(millis),
                                        node.connectionError() == null ? "" : " (" + node.connectionError() + ")"),
                        "Start %s, or repair its network or certificate; its log and exit code show why it stopped. "
                                        .formatted(name)
                                + (areAllGroupsLed()
                                        ? "If its disk is lost, start it with an empty data directory."
                                        : "Keep its data: it cannot rejoin with an empty disk without a majority."))
                .withWeight(millis);
    }

    /** Running nodes are no proof of a majority, because some of them may have lost their own disks. */
    private boolean areAllGroupsLed() {
        return groupsWithoutMajority.isEmpty()
                && !areAllOthersLeaderless()
                && view.groups().stream().allMatch(ClusterFindings::hasLeader);
    }

    private static boolean hasLeader(RaftGroupView group) {
        return group.leader() != null && !group.isCutOff();
    }

    /** Whether there are other nodes, and each has failed or reports that no leader of the voters reaches it. */
    private boolean areAllOthersLeaderless() {
        return nodes.size() > 1
                && !view.leads()
                && nodes.stream()
                        .filter(node -> !isSelf(node) && node.state() != PeerState.FAILED)
                        .allMatch(node -> node.leaderless().contains(CoordinationGroup.GROUP));
    }

    private boolean lacksMajority(String group) {
        var members = view.membersOrAssigned(group);
        var running = new ArrayList<>(members);
        running.removeAll(view.failedNodes());
        int connected =
                running.size() - FaultTolerance.disconnected(view, running).size();
        return !members.isEmpty() && connected <= members.size() / 2;
    }

    private void checkMajorities() {
        if (groupsWithoutMajority.isEmpty()) {
            return;
        }
        boolean isAlone = nodes.stream().allMatch(node -> isSelf(node) || node.state() == PeerState.FAILED);
        findings.add(new Finding(
                FindingCode.MAJORITY_LOST,
                FindingSubject.CLUSTER,
                "%s sees no connected majority of %s, so requests to %s fail with 503.%s"
                        .formatted(
                                view.node(),
                                listed(groupsWithoutMajority),
                                groupsWithoutMajority.size() == 1 ? "it" : "them",
                                isAlone ? " It reaches no other node: they are down, or it is cut off." : ""),
                "Start the nodes that are down, with their data, and repair the network. If they are lost for good,"
                        + " recover from the surviving disks."));
    }

    private void checkLeader(RaftGroupView group) {
        // Behind a blocked link, this node may just not hear the leader that the others follow.
        boolean hasBlockedLink = view.isBehindBlockedLink(view.node())
                || nodes.stream()
                        .anyMatch(node -> isSelf(node) && !node.blocked().isEmpty());
        if (!hasLeader(group) && !hasBlockedLink && !groupsWithoutMajority.contains(group.group())) {
            findings.add(new Finding(
                    FindingCode.NO_LEADER,
                    FindingSubject.raftGroup(group.group()),
                    "%s knows no leader of %s, although a majority of its members is running."
                            .formatted(view.node(), group.group()),
                    "An election takes a few seconds. If this lasts, start the members that are down, and read the logs"
                            + " of the others: look for a replica that is out of service, a stalled disk, or elections"
                            + " that time out."));
        }
    }

    private void checkLeaderOfOthers() {
        if (areAllOthersLeaderless()) {
            findings.add(new Finding(
                    FindingCode.NO_LEADER,
                    FindingSubject.raftGroup(CoordinationGroup.GROUP),
                    "%s reaches no node that knows a leader of %s.".formatted(view.node(), CoordinationGroup.GROUP),
                    "Start the nodes that are down, with their data, and repair the network. The diagnosis of a voter"
                            + " has more details."));
        }
    }

    private void checkReplicas(NodeReport report) {
        var node = FindingSubject.node(report.node());
        for (var replica : report.replicas()) {
            var group = replica.group();
            if (replica.verdict().needsRebuild()) {
                findings.add(new Finding(
                        FindingCode.REPLICA_DIVERGED,
                        node.withAspect(group),
                        "The replica of %s on %s is %s, and out of service."
                                .formatted(group, report.node(), replica.verdict()),
                        "The node rebuilds it. If its holdfast.verify.on-divergence is report, restart it with rebuild."
                                + " Otherwise its log has the obstacle after \"postponing the rebuild\"."));
            } else if (replica.verdict() == ReplicaVerdict.DISPUTED) {
                findings.add(new Finding(
                                FindingCode.REPLICA_DISPUTED,
                                FindingSubject.raftGroup(group),
                                "The replicas of %s are DISPUTED: they differ, and none has a majority."
                                        .formatted(group),
                                "Start all nodes, and compare again. If the dispute remains, create the file diverged-"
                                        + group + " in the data directory of the wrong node and restart it, then"
                                        + " restart the correct one.")
                        .withCommand("verify"));
            }
        }
        for (var data : report.quarantined()) {
            findings.add(new Finding(
                    FindingCode.DATA_QUARANTINED,
                    node.withAspect(data.name()),
                    "%s was rebuilt because a replica was %s.".formatted(report.node(), data.cause()),
                    (data.cause() == ReplicaVerdict.CONFLICTING
                                    ? "Its old data has writes that the cluster has lost. Save them"
                                    : "Check its memory and disk, and keep a copy for a bug report")
                            + ", then delete quarantine/" + data.name() + " in its data directory."));
        }
    }

    private void checkMembership(NodeStatus node) {
        var name = node.member().node();
        boolean isAlive = node.state() == PeerState.ALIVE;
        boolean isJoining =
                node.standing() == MembershipState.JOINING || node.standing() == MembershipState.CATCHING_UP;
        var groups = node.leaderless().stream()
                .filter(group -> view.membersOrAssigned(group).contains(name) && !groupsWithoutMajority.contains(group))
                .toList();
        if (node.standing() == MembershipState.DRAINING) {
            findings.add(new Finding(
                    FindingCode.MEMBERSHIP_STALLED,
                    FindingSubject.node(name),
                    "The removal of %s has not finished.".formatted(name),
                    "It waits until every group has a majority without that node. Start the nodes that are down, if"
                            + " necessary with an empty disk, or add a node; and repair blocked links."));
        } else if (isAlive && isJoining) {
            findings.add(new Finding(
                    FindingCode.MEMBERSHIP_STALLED,
                    FindingSubject.node(name),
                    "%s has not finished joining.".formatted(name),
                    "Copying much data takes time. Otherwise its log has the reason after \"waiting to join\"; correct"
                            + " that, or remove the node."));
        } else if (isAlive && !groups.isEmpty()) {
            findings.add(new Finding(
                    FindingCode.NODE_NOT_FOLLOWING,
                    FindingSubject.node(name),
                    "No leader of %s reaches %s, so it does not count towards a majority."
                            .formatted(listed(groups), name),
                    "Read the log of %s, and check that %s is its peer address. Otherwise restart it."
                            .formatted(name, node.member().address())));
        }
    }

    private void checkMoves() {
        var moves = view.plannedMoves();
        if (!moves.isEmpty()) {
            findings.add(new Finding(
                    FindingCode.REBALANCING,
                    FindingSubject.CLUSTER,
                    "Data groups that have yet to move to other nodes: %d of %d."
                            .formatted(moves.size(), view.groups().size() - 1),
                    "Wait until they have moved before you add, remove or stop a node."));
        }
        view.assignments().forEach((group, assigned) -> {
            var awaited = assigned.stream()
                    .filter(node -> !view.membersOrAssigned(group).contains(node))
                    .toList();
            if (!awaited.isEmpty()) {
                findings.add(new Finding(
                        FindingCode.MEMBERSHIP_STALLED,
                        FindingSubject.raftGroup(group),
                        "%s has not finished moving to %s.".formatted(group, listed(awaited)),
                        "Copying much data takes time. Otherwise start that node, correct what its log reports after"
                                + " \"waiting to join\", or remove it."));
            }
        });
    }

    /** Judges the layout with all members running: the finding about a lost member already has the remedy. */
    private void checkTolerance() {
        if (view.members().values().stream().anyMatch(List::isEmpty)) {
            return;
        }
        for (var warning : FaultTolerance.placementWarnings(view)) {
            findings.add(Finding.ofMessage(
                    FindingCode.PLACEMENT_AT_RISK, FindingSubject.CLUSTER, "The placement needs attention: ", warning));
        }
        if (nodes.size() == 1) {
            findings.add(new Finding(
                    FindingCode.SINGLE_NODE,
                    FindingSubject.CLUSTER,
                    "The cluster cannot survive the loss of a node, because it has only one.",
                    "Add two nodes before you use it in production."));
            return;
        }
        view.members().entrySet().stream()
                .filter(group -> group.getValue().size() < 3)
                .findFirst()
                .ifPresent(group -> findings.add(new Finding(
                        FindingCode.NO_FAULT_TOLERANCE,
                        FindingSubject.CLUSTER,
                        "The cluster cannot survive the loss of a node: %s is only on %s."
                                .formatted(group.getKey(), listed(group.getValue())),
                        "Add nodes until every group has three members. Neither holdfast.cluster.voters nor"
                                + " holdfast.data-replicas may be below 3.")));
    }

    private boolean isSelf(NodeStatus node) {
        return node.member().node().equals(view.node());
    }
}
