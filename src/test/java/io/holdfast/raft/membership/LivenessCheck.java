package io.holdfast.raft.membership;

import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.membership.MembershipModel.Group;
import io.holdfast.raft.membership.MembershipModel.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The end of a {@link MembershipHistory} in liveness mode. The faults end inside a random majority of every group. The
 * other nodes never return with their disks, or keep running with blocked links. The cluster must still make progress.
 */
final class LivenessCheck {

    private final MembershipHistory history;
    private final MembershipModel model;
    private final boolean blocksLinks;
    private final List<Host> outside = new ArrayList<>();

    LivenessCheck(MembershipHistory history, MembershipModel model, boolean blocksLinks) {
        this.history = history;
        this.model = model;
        this.blocksLinks = blocksLinks;
    }

    void run() {
        keepOnlyMajority();
        if (model.oneIn(2) && model.coordination.members.size() > 1) {
            model.apply(new Retire(model.pick(model.hosts).name, Cause.REQUESTED));
        }
        finishRemoval();
        replaceOutsideNodes();
        model.addNode();
        history.converge();
    }

    private void keepOnlyMajority() {
        model.note("faults end in a majority");
        model.hasFaults = false;
        model.groups.forEach(group -> group.doubted.clear());
        var candidates = new ArrayList<>(model.hosts);
        Collections.shuffle(candidates, model.random);
        for (var host : candidates) {
            outside.add(host);
            if ((host.isUp && model.oneIn(2)) || !model.groups.stream().allMatch(this::hasMajorityInside)) {
                outside.remove(host);
            }
        }
        var inside = candidates.stream().filter(host -> !outside.contains(host)).toList();
        inside.stream().filter(host -> !host.isUp).forEach(history::restart);
        model.links.heal(link -> inside.contains(link.from()) && inside.contains(link.to()));
        for (var host : outside) {
            if (blocksLinks && host.isUp && !model.oneIn(4)) {
                blockLinks(host);
            } else {
                model.crash(host);
            }
        }
    }

    private boolean hasMajorityInside(Group group) {
        return 2 * group.members.stream().filter(outside::contains).count() < group.members.size();
    }

    /** Blocks some links to or from the majority, and all to the other outside nodes, lest they form a second one. */
    private void blockLinks(Host host) {
        int rarity = model.random.nextInt(2, 6);
        for (var other : model.hosts) {
            if (outside.contains(other) || model.oneIn(rarity)) {
                model.block(host, other);
            }
            if (model.oneIn(rarity)) {
                model.block(other, host);
            }
        }
    }

    /**
     * A removal needs no operator, unless it would cost a group its majority and no other node can join that group. A
     * spare cannot stand in for a data node.
     */
    private void finishRemoval() {
        history.await("a removal does not finish", () -> !model.isRemoving() || lacksNode());
        history.await("a leader is not permitted", () -> model.groups.stream().allMatch(this::hasPermittedLeader));
    }

    /** The leader is connected with a majority, and no member that stays is connected with more nodes. */
    private boolean hasPermittedLeader(Group group) {
        var assigned = model.registry().assignedNodes(group.number);
        long served = group.leader == null ? 0 : served(group, group.leader);
        return served > 0
                && group.members.stream()
                        .filter(host -> model.isActive(host) && (assigned == null || assigned.contains(host.name)))
                        .allMatch(host -> served(group, host) <= served);
    }

    private long served(Group group, Host leader) {
        var partners = model.hosts.stream()
                .filter(host -> model.links.areConnected(leader, host))
                .toList();
        return 2 * group.members.stream().filter(partners::contains).count() > group.members.size()
                ? partners.size()
                : 0;
    }

    private boolean lacksNode() {
        var usable = model.hosts.stream()
                .filter(host -> !outside.contains(host) && host.location.role() != NodeRole.EDGE)
                .filter(host -> model.isActive(host) || !model.isRegistered(host))
                .filter(host -> !isSpare(host) || !hasDataNodes() || dependsOnLeavingMember(model.coordination))
                .toList();
        return model.groups.stream()
                .anyMatch(group -> group.members.containsAll(usable) && dependsOnLeavingMember(group));
    }

    private boolean isSpare(Host host) {
        return host.location.role() == NodeRole.AUTO && !model.coordination.members.contains(host);
    }

    private boolean hasDataNodes() {
        return model.hosts.stream().anyMatch(host -> host.location.role() == NodeRole.DATA);
    }

    private boolean dependsOnLeavingMember(Group group) {
        var registry = model.registry();
        var staying = group.members.stream()
                .filter(host -> !registry.isLeaving(host.name))
                .toList();
        return staying.size() < group.members.size()
                && 2 * staying.stream().filter(outside::contains).count() >= staying.size();
    }

    /** Each node is removed, or replaced by a new node. A dead one may instead rejoin with an empty disk. */
    private void replaceOutsideNodes() {
        var unwanted = new ArrayList<Host>();
        for (var host : outside) {
            int remedy = model.random.nextInt(3);
            if (remedy == 0 && !host.isUp) {
                model.replaceDisk(host);
            } else {
                unwanted.add(host);
            }
            if (remedy == 1) {
                model.addNode(model.pick(List.of(NodeRole.AUTO, NodeRole.DATA)));
            }
            if (model.oneIn(2)) {
                finishRemoval();
            }
        }
        completeRemoval();
        unwanted.forEach(this::remove);
    }

    private void completeRemoval() {
        finishRemoval();
        if (model.isRemoving()) {
            model.addNode(hasDataNodes() ? NodeRole.DATA : NodeRole.AUTO);
        }
        history.await("a removal does not finish with a new node", () -> !model.isRemoving());
    }

    private void remove(Host host) {
        if (!model.isRegistered(host)) {
            model.crash(host);
        }
        if (model.isActive(host) && !isReplacedUnattended(host)) {
            model.apply(new Retire(host.name, Cause.REQUESTED));
        }
        if (host.isUp) {
            completeRemoval();
        }
        history.await("a node outside the majority stays", () -> !model.isActive(host) && !model.isRemoving());
        model.crash(host);
    }

    private boolean isReplacedUnattended(Host node) {
        var voters = model.coordination.members;
        return model.settings.replaceAfterMillis() > 0
                && !model.hasLabels
                && !node.isUp
                && voters.contains(node)
                && model.hosts.stream()
                        .anyMatch(host -> !outside.contains(host)
                                && model.isActive(host)
                                && host.location.role() != NodeRole.EDGE
                                && !voters.contains(host));
    }
}
