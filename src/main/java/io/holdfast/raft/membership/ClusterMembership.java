package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.FeatureBound;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LeaderLossDetector;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.PeerLoadSurvey;
import io.holdfast.raft.group.PeerNetwork;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.UpgradeAgreement;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * The stage of a node's assembly that creates its view of the cluster, and its part in maintaining it: the node
 * registry, failure detection, and adding, removing and replacing nodes. See docs/internals/membership.md.
 *
 * @param refresh updates the node registry and the agreed features, even while the node has no Raft server
 * @param periodicWork the other periodic tasks; each receives a monotonic time in milliseconds
 */
public record ClusterMembership(
        NodeRegistry nodeRegistry,
        UpgradeAgreement features,
        AcknowledgedPositions acknowledgedPositions,
        ActivityCounters activityCounters,
        LeaderLossDetector leaderLossDetector,
        PeerLoadSurvey load,
        LeaderHints leaderHints,
        FailureDetector failureDetector,
        LinkSurvey links,
        SuccessorSelection successors,
        LeadershipTransfer leadershipTransfer,
        AdmissionRequests admissions,
        MetadataCopy metadataCopy,
        ClusterConflicts conflicts,
        GreetingExchange greetings,
        Registrar registrar,
        NodeRegistration registration,
        FounderGuard founderGuard,
        MembershipChanges changes,
        DataGroupMemberships dataGroupMemberships,
        CoordinationStatus coordination,
        ClusterViews views,
        Runnable refresh,
        Map<PeriodicWork, LongConsumer> periodicWork) {

    /** @param declinesLeadership whether the node is stopping, impaired or on probation */
    public static ClusterMembership of(
            NodeSetup setup, LocalNode local, PeerNetwork peers, BooleanSupplier declinesLeadership, Executor threads) {
        var directory = setup.members();
        var clients = peers.clients();
        int voters = setup.cluster().voters();
        int dataGroups = setup.groups().dataGroups();
        Supplier<List<LocalGroup>> groups = local::groups;

        // Observing the cluster.
        var positions = new AcknowledgedPositions(groups);
        var leaderLoss = new LeaderLossDetector(groups, clients, setup.runtime().sockets());
        clients.onDisconnect(leaderLoss::disconnected);
        var registry = new NodeRegistry(
                directory,
                () -> local.group(LocalGroups.COORDINATION),
                setup.primitives().contains(NODES),
                setup.groups().dataReplicas());
        var features = new UpgradeAgreement(
                directory,
                clients,
                Objects.requireNonNull(setup.node().dataDir()),
                name -> registry.roleOf(name) == NodeRole.EDGE,
                peers.featureLevel());
        var load = new PeerLoadSurvey(directory, clients, dataGroups, groups);
        var hints = new LeaderHints(directory);
        var detector = new FailureDetector(directory, clients, hints);
        var links = new LinkSurvey(directory, detector, groups, declinesLeadership);
        var metadata = new MetadataCopy(setup, peers.codec(), clients, local::identity);
        var conflicts = new ClusterConflicts(setup, local);
        var claims = new NameClaims(
                directory,
                conflicts,
                () -> local.group(LocalGroups.COORDINATION) instanceof LocalGroup group && group.leads());
        var counters = new ActivityCounters(Objects.requireNonNull(setup.node().dataDir()), local::identity);
        var greetings = new GreetingExchange(setup, clients, local, conflicts, links, claims, counters);
        var founderGuard = new FounderGuard(setup, clients, registry, local::identity, conflicts);
        var registryRefresh = new RegistryRefresh(local, registry, metadata, features);

        // Changing it.
        var successors = new SuccessorSelection(registry, links, dataGroups);
        var transfer = new LeadershipTransfer(directory, clients, successors::successors, links::lacksThreads);
        var admissions = new AdmissionRequests(directory, clients, registry, detector);
        var registrar = new Registrar(registry, detector, features, greetings);
        var voterSelection = new VoterSelection(registry, detector::isAlive);
        var changes = new MembershipChanges(
                registry,
                transfer,
                features,
                registrar,
                voterSelection,
                founderGuard,
                () -> links.reachability().current(),
                voters);
        var operations = new RatisMembershipOperations(
                setup,
                groups,
                registry,
                new RegistryReader(metadata, groups),
                detector,
                hints,
                links,
                greetings,
                transfer);
        var executor = new MembershipExecutor(
                operations,
                dataGroups,
                task -> Thread.ofVirtual().name("membership").start(task));
        var leaderLoad = new LeaderLoadMonitor(directory.self().node(), registry, hints, detector::isAlive, load);
        var memberships = new DataGroupMemberships(threads);
        var statuses = new NodeStatuses(directory, registry, detector, greetings, links, voters);

        var work = new EnumMap<PeriodicWork, LongConsumer>(PeriodicWork.class);
        work.put(
                PeriodicWork.GREETINGS,
                inCluster(local, (all, _) -> greetings.tick(all.getFirst(), !detector.areAllAlive())));
        work.put(PeriodicWork.FOUNDER_NOTICE, inCluster(local, (all, _) -> founderGuard.tick(all.getFirst())));
        work.put(PeriodicWork.LINKS, inCluster(local, (_, now) -> links.tick(now)));
        work.put(PeriodicWork.MEMBERSHIP, inCluster(local, (all, _) -> {
            greetings.observeLeaders(all);
            executor.tick();
        }));
        work.put(PeriodicWork.LEADER_LOAD, inCluster(local, leaderLoad::tick));
        work.put(PeriodicWork.ADDRESSES, inCluster(local, (_, _) -> greetings.storeAddresses()));
        work.put(
                PeriodicWork.ACTIVITY,
                inCluster(local, (all, _) -> counters.tick(isActive(all, directory, features), registry::isRemoved)));
        Runnable refresh = () -> {
            positions.observe();
            load.tick();
            registryRefresh.tick();
        };
        return new ClusterMembership(
                registry,
                features,
                positions,
                counters,
                leaderLoss,
                load,
                hints,
                detector,
                links,
                successors,
                transfer,
                admissions,
                metadata,
                conflicts,
                greetings,
                registrar,
                new NodeRegistration(setup, local::identity, registry, registrar, admissions),
                founderGuard,
                changes,
                memberships,
                new CoordinationStatus(local, directory, registry, metadata, detector, voters),
                new ClusterViews(setup, local, registry, metadata, features, hints, memberships, statuses),
                refresh,
                work);
    }

    /** Whether this node could acknowledge entries, and other nodes can hear its counter. */
    private static boolean isActive(List<LocalGroup> groups, PeerDirectory directory, UpgradeAgreement features) {
        return features.agreed() >= FeatureBound.SAFE_DEFAULTS
                && !directory.others().isEmpty()
                && groups.stream()
                        .filter(group -> group.state().trust().permits(Duty.VOTE))
                        .map(group -> RaftGroupStatuses.of(group, directory))
                        .anyMatch(view -> view.leader() != null && !view.isCutOff());
    }

    /** Skips the task until this node knows its cluster. */
    private static LongConsumer inCluster(LocalNode local, ObjLongConsumer<List<LocalGroup>> task) {
        return nowMillis -> {
            var all = local.groups();
            if (!all.isEmpty()) {
                task.accept(all, nowMillis);
            }
        };
    }
}
