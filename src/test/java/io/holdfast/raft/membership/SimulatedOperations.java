package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeCommand.Remove;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.membership.LeadershipTransfer.Outcome;
import io.holdfast.raft.membership.MembershipModel.Group;
import io.holdfast.raft.membership.MembershipModel.Host;
import io.holdfast.raft.plan.LeaderSelection;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipView;
import io.holdfast.raft.plan.MembershipView.KnownMembers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Gives one node's executor stale views and failing actions, and checks each action against the true state. */
final class SimulatedOperations implements MembershipOperations {

    private static final RuntimeException FAILURE = new IllegalStateException("simulated failure");

    private final MembershipModel model;
    private final Host self;
    private final PlantedMistake mistake;
    private MembershipView known;
    private int staleRounds;

    SimulatedOperations(MembershipModel model, Host self, PlantedMistake mistake, MembershipView initial) {
        this.model = model;
        this.self = self;
        this.mistake = mistake;
        this.known = initial;
    }

    /** Delivers the current registry, hints and pings, unless this node is cut off from them for some rounds. */
    void offer(MembershipView current) {
        if (--staleRounds < 0 || !model.hasFaults) {
            known = model.followsRegistry(self) ? current : current.with(known.registry());
            staleRounds = model.isDisturbed() ? model.random.nextInt(1, 7) : 0;
        }
    }

    @Override
    public MembershipView view() {
        var settings = mistake == PlantedMistake.REPLACEMENT_DOES_NOT_WAIT && model.settings.replaceAfterMillis() > 0
                ? new MembershipView.Settings(model.settings.voters(), 1)
                : model.settings;
        var members = new ArrayList<>(known.dataGroups());
        for (var group : model.dataGroups) {
            var heard = members.get(group.number);
            boolean isCutOff = group.leader != null && !model.links.reaches(self, group.leader);
            members.set(
                    group.number,
                    group.leader == self
                            ? new KnownMembers(group.peers(), group.peers(), self.name)
                            : new KnownMembers(
                                    group.members.contains(self) ? heard.local() : null,
                                    isCutOff ? null : heard.reported(),
                                    isCutOff ? null : heard.leader()));
        }
        return new MembershipView(settings, known.registry(), members, states(), known.links(), model.nowMillis);
    }

    /** A running node that this one cannot connect to does not answer its pings. */
    private Map<String, PeerState> states() {
        var states = new HashMap<>(known.states());
        for (var host : model.hosts) {
            if (host.isUp && !model.links.reaches(self, host)) {
                long silentMillis = model.nowMillis - model.links.lastResponseMillis(self, host);
                states.put(
                        host.name, silentMillis < FailureDetector.FAILED_MILLIS ? PeerState.SUSPECT : PeerState.FAILED);
            }
        }
        return states;
    }

    @Override
    public LedGroup led(int number) {
        var group = model.group(number);
        if (group.leader != self) {
            return null;
        }
        var actual = model.viewOf(group);
        var peers = new ArrayList<Peer>();
        for (var peer : actual.members()) {
            peers.add(new Peer(
                    peer.id(),
                    mistake == PlantedMistake.SILENCE_IS_IGNORED ? 0 : peer.silentMillis(),
                    matchIndex(peer, actual),
                    mistake == PlantedMistake.TRUST_IS_IGNORED ? TrustLevel.TRUSTED : peer.trust()));
        }
        return new LedGroup(number, self.name, actual.commitIndex(), peers, List.of());
    }

    private long matchIndex(Peer peer, LedGroup group) {
        return switch (mistake) {
            case LAG_IS_IGNORED -> peer.matchIndex() < 0 ? -1 : group.commitIndex();
            case SILENCE_IS_IGNORED, NEW_LEADER_ASSUMES_CONTACT -> Math.max(0, peer.matchIndex());
            default -> peer.matchIndex();
        };
    }

    @Override
    public RegistryView readRegistry() {
        if (!model.canReadRegistry(self)) {
            throw FAILURE;
        }
        return mistake == PlantedMistake.REGISTRY_READ_IS_STALE ? known.registry() : model.registry();
    }

    @Override
    public boolean confirmMajority(List<String> peers) {
        return mistake.skipsLinkConfirmation()
                || model.isConnectedWithMajority(self, model.hostsOf(peers), peers.size());
    }

    @Override
    public void remove(int number, RemovePeer removal, BooleanSupplier isStillDue) {
        var group = model.group(number);
        if (model.isDisturbed()) {
            model.crash(model.pick(group.members));
        }
        if (group.leader == self && (mistake == PlantedMistake.NO_RECHECK_AFTER_WAITING || isStillDue.getAsBoolean())) {
            attempt(() -> {
                model.note(removal, number);
                var host = group.member(removal.peer());
                group.members.remove(host);
                checkRemoval(group, host);
            });
        }
    }

    private void checkRemoval(Group group, Host host) {
        model.require(host != self, "removal of the leader");
        model.require(model.reachesMajority(self, group.members), "removal without a majority");
        model.require(
                model.isConnectedWithMajority(self, group.members, group.members.size()),
                "removal without a connected majority");
        if (model.isActive(host)) {
            var assigned = model.registry().assignedNodes(group.number);
            model.require(assigned != null && !assigned.contains(host.name), "removal of a member that should stay");
            var intact = group.members.stream()
                    .filter(member -> model.links.reaches(self, member)
                            && !group.lagging.contains(member)
                            && !group.doubted.containsKey(member))
                    .map(member -> member.name)
                    .toList();
            model.require(intact.containsAll(assigned), "migration before the assigned replicas are intact");
        }
    }

    @Override
    public Outcome transfer(int number, Transfer transfer) {
        var led = led(number);
        if (led == null || (mistake == PlantedMistake.LEAVING_LEADER_STAYS && !model.isActive(self))) {
            return Outcome.NO_SUCCESSOR;
        }
        var group = model.group(number);
        var eligible = new LeaderSelection(
                        known.registry(), model.dataGroups.size(), known.links().current())
                .successors(led, known.links().declining());
        boolean mayDetour = !known.links().current().blocked().isEmpty();
        for (var peer : eligible) {
            var host = group.member(peer);
            model.require(
                    group.mayLead(host) && model.links.reaches(self, host), "distrusted or unreachable successor");
            model.require(mayDetour || !known.registry().isLeaving(host.name), "leaving successor");
        }
        var successor = eligible.stream().filter(transfer::accepts).findFirst();
        if (successor.isEmpty()) {
            return Outcome.NO_SUCCESSOR;
        }
        if (model.isDisturbed()) {
            return model.oneIn(2) ? Outcome.DECLINED : Outcome.FAILED;
        }
        model.actions++;
        model.note(transfer);
        if (!model.canLead(group, group.member(successor.get()))) {
            return Outcome.FAILED;
        }
        model.lead(group, group.member(successor.get()));
        return Outcome.TRANSFERRED;
    }

    @Override
    public void submit(NodeCommand command) {
        var registry = model.registry();
        switch (command) {
            case Retire retire -> checkReplacement(retire.node(), registry);
            case Remove remove -> model.require(!registry.voters().contains(remove.peer()), "a removed node votes");
            case Allot allot -> model.require(allot.nodes().size() >= registry.copies(), "too few replicas assigned");
            default -> throw new AssertionError(command);
        }
        attempt(() -> model.apply(command));
    }

    /** A leader observes its voters directly, whereas stale pings may miss a restart of another node. */
    private void checkReplacement(String node, RegistryView registry) {
        var host = Stream.concat(model.coordination.members.stream(), model.hosts.stream())
                .filter(each -> each.name.equals(node))
                .findFirst()
                .orElseThrow();
        long grace = model.settings.replaceAfterMillis();
        boolean isOverdue = model.coordination.members.contains(host)
                ? !model.links.reaches(self, host)
                        && model.links.lastResponseMillis(self, host) <= model.nowMillis - grace
                : host.firstDownMillis <= model.nowMillis - grace;
        model.require(grace > 0 && isOverdue && registry.roleOf(node) != NodeRole.EDGE, "premature replacement");
    }

    /** An action can fail before or after it takes effect. */
    private void attempt(Runnable effect) {
        boolean fails = model.isDisturbed();
        if (!fails || model.oneIn(2)) {
            model.actions++;
            effect.run();
        }
        if (fails) {
            throw FAILURE;
        }
    }
}
