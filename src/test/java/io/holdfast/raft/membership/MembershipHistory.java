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
    private final boolean blocksLinks;
    private final Map<Host, Participant> participants = new HashMap<>();
    private final List<Runnable> pending = new ArrayList<>();

    private MembershipHistory(long seed, PlantedMistake mistake, boolean blocksLinks) {
        this.blocksLinks = blocksLinks;
        this.model = new MembershipModel(seed);
        this.mistake = mistake;
    }

    /** Returns the final state, or throws an {@link AssertionError} that starts with the violated property. */
    static MembershipModel run(long seed, PlantedMistake mistake) {
        var history = new MembershipHistory(seed, mistake, mistake == PlantedMistake.LINKS_ARE_NOT_CONFIRMED);
        history.disturb(FAULTY_ROUNDS);
        history.recover();
        history.loseNode();
        return history.model;
    }

    /** Like {@link #run}, but the faults outside a random majority become permanent. */
    static MembershipModel runWithPermanentFaults(long seed, boolean blocksLinks) {
        var history = new MembershipHistory(seed, PlantedMistake.NONE, blocksLinks);
        history.disturb(history.model.random.nextInt(1, FAULTY_ROUNDS + 1));
        new LivenessCheck(history, history.model, blocksLinks).run();
        return history.model;
    }

    private void disturb(int rounds) {
        for (int round = 0; round < rounds; round++) {
            tick(model.random.nextInt(1_000, 5_000));
            if (blocksLinks && model.oneIn(3)) {
                changeLink();
            } else {
                injectEvent();
            }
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

    private void changeLink() {
        var host = model.pick(model.hosts);
        if (model.oneIn(3)) {
            model.note("heal", host.peer);
            model.links.heal(link -> link.from() == host || link.to() == host);
        } else {
            model.block(host, model.pick(model.hosts));
        }
    }

    void restart(Host host) {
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

    void converge() {
        await("no convergence", this::isConverged);
    }

    /** Runs until the goal is reached and actions have ceased. */
    void await(String violation, BooleanSupplier goal) {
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
            members.add(
                    group.leader == null
                            ? new KnownMembers(peers, null, null)
                            : new KnownMembers(peers, peers, group.leader.name));
        }
        return new MembershipView(
                model.settings, model.registry(), members, states, model.links.reachability(), model.nowMillis);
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
