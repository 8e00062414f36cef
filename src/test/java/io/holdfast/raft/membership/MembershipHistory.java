package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.membership.MembershipModel.Group;
import io.holdfast.raft.membership.MembershipModel.Host;
import io.holdfast.raft.plan.LeaderSelection;
import io.holdfast.raft.plan.MembershipView;
import io.holdfast.raft.plan.MembershipView.KnownMembers;
import io.holdfast.raft.plan.Reachability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * One seeded history of faults and operator commands. Afterwards, either all faults end, or those outside a majority
 * become permanent.
 */
final class MembershipHistory {

    private static final int FAULTY_ROUNDS = 16;
    private static final int RECOVERY_ROUNDS_MAX = 60;

    /** Longer than the balancer waits, so that rounds without an action show that it is content. */
    private static final long RECOVERY_ROUND_MILLIS = 10_000;

    private record Participant(SimulatedOperations operations, MembershipExecutor executor) {}

    private final MembershipModel model;
    private final PlantedMistake mistake;
    private final Map<Host, Participant> participants = new HashMap<>();
    private final List<Runnable> pending = new ArrayList<>();

    private MembershipHistory(long seed, PlantedMistake mistake) {
        this.model = new MembershipModel(seed);
        this.mistake = mistake;
    }

    /** Returns the final state, or throws an {@link AssertionError} that starts with the violated property. */
    static MembershipModel run(long seed, PlantedMistake mistake) {
        var history = new MembershipHistory(seed, mistake);
        history.disturb(FAULTY_ROUNDS);
        history.recover();
        history.loseNode();
        return history.model;
    }

    /** Like {@link #run}, but the nodes outside a random majority never return with their disks. */
    static MembershipModel runWithPermanentFaults(long seed) {
        var history = new MembershipHistory(seed, PlantedMistake.NONE);
        history.disturb(history.model.random.nextInt(1, FAULTY_ROUNDS + 1));
        var dead = history.keepOnlyMajority();
        history.finishRemoval();
        history.replace(dead);
        return history.model;
    }

    private void disturb(int rounds) {
        for (int round = 0; round < rounds; round++) {
            tick(model.random.nextInt(1_000, 5_000));
            injectEvent();
            runPending();
        }
    }

    private void injectEvent() {
        var group = model.pick(model.groups);
        var member = model.pick(group.members);
        switch (model.random.nextInt(12)) {
            case 0, 1 -> model.crash(model.pick(model.hosts));
            case 2, 3, 4 ->
                model.hosts.stream().filter(host -> !host.isUp).findFirst().ifPresent(this::restart);
            case 5 -> {
                var trust = model.pick(List.of(TrustLevel.DISPUTED, TrustLevel.DISTRUSTED));
                model.note(trust, member.peer, group.number);
                group.doubted.clear();
                group.doubted.put(member, trust);
            }
            case 6 -> {
                model.note("lag", member.peer, group.number);
                group.lagging.add(member);
                group.lagging.remove(group.leader);
            }
            case 7 -> group.leader = null;
            default -> operate();
        }
        model.elect(group);
    }

    private void restart(Host host) {
        model.note("restart", host.peer);
        host.isUp = true;
        participants.remove(host);
    }

    private void operate() {
        if (model.coordination.leader == null) {
            return;
        }
        if (model.hasLabels && model.oneIn(2)) {
            model.apply(new PreferRegions(List.of(model.pick(List.of("east", "west")))));
        } else if (model.oneIn(2) && model.coordination.members.size() > 1) {
            model.apply(new Retire(model.pick(model.hosts).name, Cause.REQUESTED));
        } else {
            model.addNode();
        }
    }

    private void recover() {
        model.note("faults end");
        model.hasFaults = false;
        model.hosts.stream().filter(host -> !host.isUp).forEach(this::restart);
        model.groups.forEach(group -> group.doubted.clear());
        converge();
    }

    /** A lost node must be replaced if every group survives it, and an equivalent node is available. */
    private void loseNode() {
        var registry = model.registry();
        long usable = model.hosts.stream()
                .filter(host -> model.isActive(host) && registry.roleOf(host.name) != NodeRole.EDGE)
                .count();
        boolean isReplaceable = model.settings.replaceAfterMillis() > 0
                && !model.hasLabels
                && model.replicas == 3
                && usable > model.settings.voters();
        if (isReplaceable && model.oneIn(2)) {
            model.crash(model.pick(model.pick(model.groups).members));
            converge();
        }
    }

    /** Ends the faults inside a random majority of every group, and returns the other nodes, which are dead. */
    private List<Host> keepOnlyMajority() {
        model.note("faults end in a majority");
        model.hasFaults = false;
        model.groups.forEach(group -> group.doubted.clear());
        var candidates = new ArrayList<>(model.hosts);
        Collections.shuffle(candidates, model.random);
        var dead = new ArrayList<Host>();
        for (var host : candidates) {
            dead.add(host);
            if ((host.isUp && model.oneIn(2)) || !model.groups.stream().allMatch(group -> isMinority(dead, group))) {
                dead.remove(host);
            }
        }
        candidates.stream().filter(host -> !host.isUp && !dead.contains(host)).forEach(this::restart);
        dead.forEach(model::crash);
        if (model.oneIn(2) && model.coordination.members.size() > 1) {
            model.apply(new Retire(model.pick(model.hosts).name, Cause.REQUESTED));
        }
        return dead;
    }

    private static boolean isMinority(List<Host> hosts, Group group) {
        return 2 * group.members.stream().filter(hosts::contains).count() < group.members.size();
    }

    /**
     * A removal needs no operator, unless it would cost a group its majority and no other node can join that group. A
     * spare cannot stand in for a data node.
     */
    private void finishRemoval() {
        await("a removal does not finish", () -> !model.isRemoving() || lacksNode());
    }

    private boolean lacksNode() {
        var usable = model.hosts.stream()
                .filter(host -> host.isUp && host.location.role() != NodeRole.EDGE)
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
        return group.members.stream()
                .anyMatch(host -> registry.isLeaving(host.name) && !group.hasMajorityWithout(host));
    }

    /** Each dead node is removed, is replaced by a new node, or rejoins with an empty disk. */
    private void replace(List<Host> dead) {
        var unwanted = new ArrayList<Host>();
        for (var host : dead) {
            switch (model.random.nextInt(3)) {
                case 0 -> model.replaceDisk(host);
                case 1 -> {
                    model.addNode(model.pick(List.of(NodeRole.AUTO, NodeRole.DATA)));
                    unwanted.add(host);
                }
                default -> unwanted.add(host);
            }
            if (model.oneIn(2)) {
                finishRemoval();
            }
        }
        finishRemoval();
        if (model.isRemoving()) {
            model.addNode(hasDataNodes() ? NodeRole.DATA : NodeRole.AUTO);
        }
        await("a removal does not finish", () -> !model.isRemoving());
        for (var host : unwanted) {
            if (model.isActive(host) && !isReplacedUnattended(host)) {
                model.apply(new Retire(host.name, Cause.REQUESTED));
            }
            await("a dead node stays", () -> !model.isActive(host) && !model.isRemoving());
        }
        model.addNode();
        converge();
    }

    private boolean isReplacedUnattended(Host dead) {
        var voters = model.coordination.members;
        return model.settings.replaceAfterMillis() > 0
                && !model.hasLabels
                && voters.contains(dead)
                && model.hosts.stream()
                        .anyMatch(host -> host.isUp
                                && model.isActive(host)
                                && host.location.role() != NodeRole.EDGE
                                && !voters.contains(host));
    }

    private void converge() {
        await("no convergence", this::isConverged);
    }

    /** Runs until the goal is reached and actions have ceased. */
    private void await(String violation, BooleanSupplier goal) {
        int quietRounds = 0;
        for (int round = 0; quietRounds < 2 || !goal.getAsBoolean(); round++) {
            model.require(round < RECOVERY_ROUNDS_MAX, violation);
            int before = model.actions;
            tick(RECOVERY_ROUND_MILLIS);
            runPending();
            quietRounds = model.actions == before ? quietRounds + 1 : 0;
        }
    }

    private boolean isConverged() {
        var registry = model.registry();
        return !model.isRemoving()
                && model.hosts.stream().allMatch(host -> !host.isUp || model.isRegistered(host))
                && model.groups.stream().allMatch(group -> isConverged(group, registry));
    }

    private boolean isConverged(Group group, RegistryView registry) {
        if (group.leader == null || !group.members.stream().allMatch(host -> host.isUp && model.isActive(host))) {
            return false;
        }
        var nodes = group.members.stream().map(host -> host.name).sorted().toList();
        if (group == model.coordination) {
            return registry.topology().inLeaderRegion(nodes).contains(group.leader.name);
        }
        var assigned = registry.assignedNodes(group.number);
        var preferred = new LeaderSelection(registry, model.dataGroups.size(), Reachability.UNRESTRICTED.current())
                .preferred(group.number, nodes);
        return nodes.size() == registry.copies()
                && (assigned == null || assigned.equals(nodes))
                && group.leader.name.equals(preferred);
    }

    private void tick(long millis) {
        model.advance(millis);
        var current = currentView();
        for (var host : model.hosts) {
            if (host.isUp) {
                var participant = participants.computeIfAbsent(host, _ -> start(host, current));
                participant.operations().offer(current);
                participant.executor().tick();
            }
        }
    }

    private Participant start(Host host, MembershipView current) {
        var operations = new SimulatedOperations(model, host, mistake, current);
        return new Participant(operations, new MembershipExecutor(operations, model.dataGroups.size(), pending::add));
    }

    private MembershipView currentView() {
        var states = new HashMap<String, PeerState>();
        for (var host : model.hosts) {
            boolean hasFailed = model.nowMillis - host.downSinceMillis >= FailureDetector.FAILED_MILLIS;
            var whileDown = hasFailed ? PeerState.FAILED : PeerState.SUSPECT;
            states.put(host.name, host.isUp ? PeerState.ALIVE : whileDown);
        }
        var members = new ArrayList<KnownMembers>();
        for (var group : model.dataGroups) {
            var peers = group.peers();
            members.add(new KnownMembers(peers, group.leader == null ? null : peers));
        }
        return new MembershipView(
                model.settings, model.registry(), members, states, Reachability.UNRESTRICTED, model.nowMillis);
    }

    /** Runs the executors' tasks in a random order, and delays some of them until a later round. */
    private void runPending() {
        Collections.shuffle(pending, model.random);
        for (var tasks = pending.iterator(); tasks.hasNext(); ) {
            var task = tasks.next();
            if (!model.isDisturbed()) {
                tasks.remove();
                task.run();
            }
        }
    }
}
