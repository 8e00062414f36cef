package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.ClusterLayout;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.FeatureBound;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LeaderLossDetector;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.PeerLoadSurvey;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.raft.plan.LeaderSelection;
import io.holdfast.store.Identity;
import io.holdfast.wire.Codec;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's view of its cluster, and its part in maintaining it: the node registry, failure detection, and adding,
 * removing and replacing nodes. See docs/internals/membership.md.
 */
public final class ClusterMembership {

    private static final String REMOVED =
            "was removed from the cluster; to rejoin it, stop it, delete its data directory and start it while the other nodes are running";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

    private final MembershipMaintenance.Node node;
    private final PeerDirectory peerDirectory;
    private final Supplier<List<LocalGroup>> groups;
    private final NodeRegistry nodeRegistry;
    private final UpgradeAgreement features;
    private final LeadershipTransfer leadershipTransfer;
    private final MembershipExecutor executor;
    private final FailureDetector failureDetector;
    private final MembershipMaintenance maintenance;
    private final NodeStatuses views;
    private final LeaderHints leaderHints;
    private final AcknowledgedPositions acknowledgedPositions;
    private final LeaderLossDetector leaderLossDetector;
    private final PeerLoadSurvey load;
    private final AdmissionRequests admissions;
    private final Registrar registrar;
    private final NodeRegistration registration;
    private final LeaderLoadMonitor leaderLoadMonitor;
    private final MetadataCopy metadataCopy;
    private final FounderGuard founderGuard;
    private final ClusterConflicts conflicts;
    private final GreetingExchange greetings;
    private final LinkSurvey links;
    private final int voters;
    private final int dataGroups;

    /**
     * The commit index seen at the last check, which this node must apply to be up to date; {@code Long.MAX_VALUE} if
     * that check found no leader.
     */
    private long committed = Long.MAX_VALUE;

    /** @param groups this node's replicas, the coordination group's first; empty until the node knows its cluster */
    public ClusterMembership(
            NodeSetup setup,
            Codec codec,
            PeerClients peerClients,
            ClusterBootstrap clusterBootstrap,
            MembershipMaintenance.Node node,
            Supplier<List<LocalGroup>> groups) {
        this.peerDirectory = setup.members();
        this.node = node;
        this.acknowledgedPositions = new AcknowledgedPositions(groups);
        this.leaderLossDetector =
                new LeaderLossDetector(groups, peerClients, setup.runtime().sockets());
        peerClients.onDisconnect(leaderLossDetector::disconnected);
        this.features = new UpgradeAgreement(
                peerDirectory,
                peerClients,
                Objects.requireNonNull(setup.node().dataDir()),
                name -> nodeRegistry().roleOf(name) == NodeRole.EDGE);
        this.groups = groups;
        this.voters = setup.cluster().voters();
        this.dataGroups = setup.groups().dataGroups();
        int dataReplicas = setup.groups().dataReplicas();
        this.nodeRegistry = new NodeRegistry(
                peerDirectory, this::coordination, setup.primitives().contains(NODES), dataReplicas);
        this.load = new PeerLoadSurvey(peerDirectory, peerClients, dataGroups, groups);
        this.leaderHints = new LeaderHints(peerDirectory);
        this.leadershipTransfer =
                new LeadershipTransfer(peerDirectory, peerClients, this::successors, () -> links().lacksThreads());
        this.failureDetector = new FailureDetector(peerDirectory, peerClients, leaderHints);
        this.admissions = new AdmissionRequests(peerDirectory, peerClients, nodeRegistry, failureDetector);
        this.metadataCopy = new MetadataCopy(setup, codec, peerClients, node.identity());
        this.conflicts = new ClusterConflicts(setup, node);
        this.links = new LinkSurvey(peerDirectory, failureDetector, groups, node.declinesLeadership());
        var claims = new NameClaims(peerDirectory, conflicts, this::leadsCoordination);
        this.greetings = new GreetingExchange(setup, peerClients, node, conflicts, links, claims);
        this.registrar = new Registrar(nodeRegistry, failureDetector, features, greetings);
        this.registration = new NodeRegistration(setup, node.identity(), nodeRegistry, registrar, admissions);
        this.founderGuard = new FounderGuard(setup, peerClients, nodeRegistry, node.identity(), conflicts);
        var registryReader = new RegistryReader(metadataCopy, groups);
        this.executor = new MembershipExecutor(
                new RatisMembershipOperations(
                        setup,
                        groups,
                        nodeRegistry,
                        registryReader,
                        failureDetector,
                        leaderHints,
                        links,
                        greetings,
                        leadershipTransfer),
                dataGroups,
                task -> Thread.ofVirtual().name("membership").start(task));
        this.views = new NodeStatuses(peerDirectory, nodeRegistry, failureDetector, greetings, links, voters);
        this.leaderLoadMonitor = new LeaderLoadMonitor(
                peerDirectory.self().node(), nodeRegistry, leaderHints, this::isAlive, features, load);
        this.maintenance = new MembershipMaintenance(
                node,
                new MembershipMaintenance.Dependencies(
                        peerDirectory, nodeRegistry, clusterBootstrap, peerClients, metadataCopy, greetings),
                groups);
    }

    private @Nullable LocalGroup coordination() {
        var all = groups.get();
        return all.isEmpty() ? null : all.getFirst();
    }

    private boolean leadsCoordination() {
        var group = coordination();
        return group != null && group.leads();
    }

    public NodeRegistry nodeRegistry() {
        return nodeRegistry;
    }

    public UpgradeAgreement features() {
        return features;
    }

    public AcknowledgedPositions acknowledgedPositions() {
        return acknowledgedPositions;
    }

    public LeaderLossDetector leaderLossDetector() {
        return leaderLossDetector;
    }

    public LeadershipTransfer leadershipTransfer() {
        return leadershipTransfer;
    }

    public LeaderSelection leaderSelection() {
        return new LeaderSelection(
                nodeRegistry.view(), dataGroups, links.reachability().current());
    }

    /** The peers that may take over the group, best first; empty unless this node leads it. */
    public List<String> successors(LocalGroup group) {
        var led = LedGroups.of(group);
        return led == null
                ? List.of()
                : leaderSelection().successors(led, links.reachability().declining());
    }

    /** See {@link LeaderSelection#hasElectableSuccessor}. */
    public boolean hasElectableSuccessor(LocalGroup group) {
        var led = LedGroups.of(group);
        return led != null && leaderSelection().hasElectableSuccessor(led);
    }

    public boolean hasWillingSuccessor(LocalGroup group) {
        return !successors(group).stream()
                .map(PeerDirectory::nodeOf)
                .allMatch(links.reachability().declining()::contains);
    }

    public PeerLoadSurvey load() {
        return load;
    }

    public LeaderHints leaderHints() {
        return leaderHints;
    }

    public AdmissionRequests admissions() {
        return admissions;
    }

    public FounderGuard founderGuard() {
        return founderGuard;
    }

    public ClusterConflicts conflicts() {
        return conflicts;
    }

    public GreetingExchange greetings() {
        return greetings;
    }

    public LinkSurvey links() {
        return links;
    }

    public Registrar registrar() {
        return registrar;
    }

    public NodeRegistration registration() {
        return registration;
    }

    public ClusterLayout layout() {
        return new PlacementPlan(nodeRegistry, voters, dataGroups);
    }

    public MetadataCopy metadataCopy() {
        return metadataCopy;
    }

    /** Whether this node is a voter or a registered data node. */
    public boolean mayHoldData() {
        var group = coordination();
        return metadataCopy.isInUse()
                ? nodeRegistry.dataPeers().contains(node.identity().get().peer())
                : group != null && group.isMember();
    }

    /** Whether this node's replica of the coordination group, or its copy of the metadata, is up to date. */
    public boolean isCoordinated() {
        var group = coordination();
        return metadataCopy.isInUse()
                ? metadataCopy.recent() != null
                : group != null && RaftGroupStatuses.of(group, peerDirectory).ready();
    }

    /** Whether a recent copy of the metadata shows that the cluster has enough voters that stay. */
    public boolean hasNoVacancy() {
        var recent = metadataCopy.recent();
        return recent != null
                && recent.response().voters().stream()
                                .filter(peer -> !nodeRegistry.isLeaving(PeerDirectory.nodeOf(peer)))
                                .count()
                        >= voters;
    }

    /** The leaders that this node reports to others. */
    public PeerResponse.Pong pong() {
        var group = coordination();
        var leader = group == null ? null : group.leader();
        return new PeerResponse.Pong(
                peerDirectory.self().node(),
                leader == null ? "" : leader.node(),
                LeaderHints.own(groups.get().stream().skip(1).toList()));
    }

    public FailureDetector failureDetector() {
        return failureDetector;
    }

    /**
     * Completes the status of a group, whether this node has a replica of it or not. The coordination group is not
     * ready while it is undecided which features the cluster may use: until then, names may be refused that were
     * accepted before.
     */
    public RaftGroupView placed(RaftGroupView seen) {
        if (LocalGroups.numberOf(seen.group()) < 0 && metadataCopy.isInUse()) {
            return RemoteGroupViews.coordination(metadataCopy, peerDirectory)
                    .readyIf(features.agreed() >= FeatureBound.TOPOLOGY);
        }
        return LocalGroups.numberOf(seen.group()) < 0
                ? seen.readyIf(!features.isUndecided())
                : RemoteGroupViews.of(seen, peerDirectory, nodeRegistry, leaderHints);
    }

    public MembershipChanges membershipChanges() {
        return new MembershipChanges(
                nodeRegistry,
                leadershipTransfer,
                features,
                registrar,
                new VoterSelection(nodeRegistry, this::isAlive),
                () -> links.reachability().current(),
                voters);
    }

    /** Refreshes the node registry and the agreed features; called several times a second. */
    public void tick() {
        acknowledgedPositions.observe();
        load.tick();
        var metadata = metadataCopy.recent();
        if (!metadataCopy.isInUse()) {
            nodeRegistry.tick();
        } else if (metadata != null) {
            nodeRegistry.follow(metadata.machine(NODES), metadata.response().voters());
        }
        features.tick(knowsAllNodes()
                && (!nodeRegistry.hasRegistry() || !nodeRegistry.rows().isEmpty()));
    }

    /**
     * Whether this node has applied what was committed at its last check. Until then its node registry may lack a
     * node.
     */
    private boolean knowsAllNodes() {
        var group = coordination();
        var here = group == null ? null : group.division();
        if (group == null || here == null || group.leader() == null) {
            committed = Long.MAX_VALUE;
            return false;
        }
        boolean isUpToDate = group.state().index() >= committed;
        committed = RaftGroupStatuses.committedAnywhere(here);
        return isUpToDate;
    }

    /** The other periodic tasks of membership. Each receives a monotonic time in milliseconds. */
    public Map<PeriodicWork, LongConsumer> periodicWork() {
        var work = new EnumMap<PeriodicWork, LongConsumer>(PeriodicWork.class);
        work.put(PeriodicWork.GREETINGS, inCluster((all, _) -> greetings.tick(all.getFirst(), !areAllAlive())));
        work.put(PeriodicWork.FOUNDER_NOTICE, inCluster((all, _) -> founderGuard.tick(all.getFirst())));
        work.put(PeriodicWork.LINKS, inCluster((_, now) -> links.tick(now)));
        work.put(PeriodicWork.MEMBERSHIP, inCluster((all, _) -> {
            greetings.observeLeaders(all);
            executor.tick();
        }));
        work.put(PeriodicWork.LEADER_LOAD, inCluster(leaderLoadMonitor::tick));
        work.put(PeriodicWork.REGISTRATION, inCluster(this::register));
        work.put(PeriodicWork.ADDRESSES, inCluster((_, _) -> greetings.storeAddresses()));
        return work;
    }

    /** Skips the task until this node knows its cluster. */
    private LongConsumer inCluster(ObjLongConsumer<List<LocalGroup>> task) {
        return nowMillis -> {
            var all = groups.get();
            if (!all.isEmpty()) {
                task.accept(all, nowMillis);
            }
        };
    }

    private boolean areAllAlive() {
        return peerDirectory.others().stream().map(ClusterNode::peer).allMatch(this::isAlive);
    }

    private void register(List<LocalGroup> all, long nowMillis) {
        maintenance.tick(all.getFirst(), nowMillis);
        if (features.agreed() >= FeatureBound.TOPOLOGY) {
            registration.tick(all.getFirst());
        }
    }

    /** Whether the peer is the current one of its node, and the node is alive. */
    public boolean isAlive(String peer) {
        var other = peerDirectory.node(PeerDirectory.nodeOf(peer));
        return other != null
                && other.peer().equals(peer)
                && !other.node().equals(peerDirectory.self().node())
                && failureDetector.state(other.node()) == PeerState.ALIVE;
    }

    /**
     * The leader of the coordination group according to other nodes; null if none named one, or this node was removed.
     */
    public @Nullable ClusterNode hintedLeader() {
        return node.identity().get().removed() ? null : failureDetector.leader();
    }

    /** @param group the coordination group; null if this node has no replica of it */
    public List<NodeStatus> nodes(@Nullable LocalGroup group) {
        return views.of(group, metadataCopy.isInUse());
    }

    /** Why this node has no replica of the coordination group. */
    public String absence() {
        if (node.identity().get().removed()) {
            return "this node " + REMOVED;
        }
        return nodeRegistry.rows().isEmpty()
                ? "this node has not joined the cluster yet"
                : "this node is a spare and has no replica of the cluster state";
    }

    public void logRemoved(Identity identity) {
        boolean mayFound = identity.founders().keySet().equals(Set.of(identity.node())) && !peerDirectory.joins();
        LOG.warn(
                "node={} peer={} {}{}",
                identity.node(),
                identity.peer(),
                REMOVED,
                mayFound ? ", with " + conflicts.joinSetting(List.of("PEER_ADDRESS_OF_A_MEMBER")) : "");
    }

    /**
     * Whether this node is being removed or has been removed; queries other nodes if it has no local record of that.
     */
    public boolean isBeingRemoved() {
        return node.identity().get().removed()
                || nodeRegistry.isLeaving(node.identity().get().node())
                || maintenance.askOtherNodes();
    }
}
