package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipView;
import io.holdfast.raft.plan.MembershipView.KnownMembers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link MembershipExecutor} to this node's Raft groups.
 *
 * @param groups all groups in order, the coordination group first
 */
record RatisMembershipOperations(
        NodeSetup setup,
        Supplier<List<LocalGroup>> groups,
        NodeRegistry nodeRegistry,
        RegistryReader registryReader,
        FailureDetector failureDetector,
        LeaderHints leaderHints,
        LinkSurvey links,
        GreetingExchange greetings,
        LeadershipTransfer leadershipTransfer)
        implements MembershipOperations {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    @Override
    public MembershipView view() {
        var states = new HashMap<String, PeerState>();
        setup.members().others().forEach(other -> states.put(other.node(), failureDetector.state(other.node())));
        states.put(setup.node().id(), PeerState.ALIVE);
        return new MembershipView(
                new MembershipView.Settings(
                        setup.cluster().voters(), setup.cluster().replaceAfter().toMillis()),
                nodeRegistry.view(),
                groups.get().stream().skip(1).map(this::members).toList(),
                Map.copyOf(states),
                links.reachability(),
                System.nanoTime() / 1_000_000);
    }

    private KnownMembers members(LocalGroup group) {
        var here = group.division();
        var local = here != null && group.isMember() ? NodeRegistry.requiredPeers(here) : null;
        if (group.leads()) {
            return new KnownMembers(local, local, setup.node().id());
        }
        var hint = leaderHints.of(group.name());
        var leader = leaderHints.leader(group.name());
        return new KnownMembers(local, hint == null ? null : hint.peers(), leader == null ? null : leader.node());
    }

    @Override
    public @Nullable LedGroup led(int group) {
        var replica = replica(group);
        return replica.leads() ? LedGroups.of(replica) : null;
    }

    @Override
    public RegistryView readRegistry() {
        int replicas = setup.groups().dataReplicas();
        var read = registryReader.read(machine -> RegistryView.of(machine, List.of(), replicas));
        // Ratis provides the voters, and is not called while the state is locked.
        return new RegistryView(
                read.rows(), read.assignments(), read.topology(), nodeRegistry.currentVoters(), replicas);
    }

    @Override
    public boolean confirmMajority(List<String> peers) {
        boolean isConfirmed = greetings.confirmMajority(peers);
        if (!isConfirmed) {
            LOG.info("a removal waits until this node is connected in both directions with a majority of {}", peers);
        }
        return isConfirmed;
    }

    @Override
    public void remove(int group, RemovePeer removal, BooleanSupplier isStillDue) {
        var replica = replica(group);
        var name = replica.name();
        var peer = removal.peer();
        if (removal.leavesCluster()) {
            LOG.info("membership group={} removing={} node={}", name, peer, PeerDirectory.nodeOf(peer));
        } else {
            LOG.info("membership group={} moving away from={} to={}", name, peer, nodeRegistry.assignedNodes(name));
        }
        replica.removePeers(peer::equals, isStillDue);
    }

    @Override
    public LeadershipTransfer.Outcome transfer(int group, Transfer transfer) {
        return leadershipTransfer
                .start(replica(group), transfer.reason(), transfer::accepts)
                .join();
    }

    @Override
    public void submit(NodeCommand command) {
        if (command instanceof Allot(int group, var nodes)) {
            LOG.info("group={} is assigned to {}", LocalGroups.dataGroup(group), nodes);
        } else if (command instanceof Retire retire) {
            LOG.warn(
                    "node={} has been unreachable for at least {} ms and is being replaced",
                    retire.node(),
                    setup.cluster().replaceAfter().toMillis());
        }
        nodeRegistry.submit(command);
    }

    private LocalGroup replica(int group) {
        return groups.get().get(1 + group);
    }
}
