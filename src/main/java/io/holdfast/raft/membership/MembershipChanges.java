package io.holdfast.raft.membership;

import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.Reconfiguration;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerRequest.Part;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Stage;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.raft.plan.AdmissionRules;
import io.holdfast.raft.plan.LinkMatrix;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.PeerContacts;
import io.holdfast.raft.ratis.RatisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes the peers of a group, on its leader. When a node restarts with an empty disk, its old peer is
 * removed before its new one is added, and the new one catches up before it votes: a node that lost its state never
 * votes under its previous peer id. One peer is added or removed at a time, so that any two successive majorities have
 * a voter in common.
 *
 * <p>The coordination group decides which nodes are members, as the number of voters is limited; the data groups admit
 * any voter or data node that they are assigned to.
 *
 * <p>A data group may be assigned to the same peer again: the peer has kept
 * its term and vote ({@code FormerMembership}), and receives the index of the committed configuration that excludes
 * it, so that it does not vote before it has everything that was acknowledged until then. See
 * docs/internals/membership.md.
 */
public final class MembershipChanges implements Reconfiguration {

    /**
     * A node's previous peer is considered alive if it was in contact within this time. The new peer is then refused
     * as a duplicate of the node name.
     */
    private static final long ALIVE_MILLIS = 3_000;

    /** How long the requesting node waits for the answer. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanges.class);

    private final NodeRegistry nodeRegistry;
    private final LeadershipTransfer leadershipTransfer;
    private final UpgradeAgreement features;
    private final Registrar registrar;
    private final VoterSelection voterSelection;
    private final FounderGuard founderGuard;
    private final Supplier<LinkMatrix> links;
    private final int voters;

    /** @param voters how many voters the coordination group may have */
    MembershipChanges(
            NodeRegistry nodeRegistry,
            LeadershipTransfer leadershipTransfer,
            UpgradeAgreement features,
            Registrar registrar,
            VoterSelection voterSelection,
            FounderGuard founderGuard,
            Supplier<LinkMatrix> links,
            int voters) {
        this.nodeRegistry = nodeRegistry;
        this.leadershipTransfer = leadershipTransfer;
        this.features = features;
        this.registrar = registrar;
        this.voterSelection = voterSelection;
        this.founderGuard = founderGuard;
        this.links = links;
        this.voters = voters;
    }

    /** Makes one change at a time; the caller repeats the request until the stage that it needs is reached. */
    @Override
    public PeerResponse admit(RatisServer ratisServer, LocalGroup group, PeerRequest.Admit asked) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        synchronized (this) {
            // The requesting node has timed out and asked again since: it may be a member by now, although this
            // request says that it has no data.
            return System.nanoTime() - deadline > 0
                    ? new PeerResponse.Declined("timed out waiting for other membership changes")
                    : admitInTurn(ratisServer, group, asked);
        }
    }

    private PeerResponse admitInTurn(RatisServer ratisServer, LocalGroup group, PeerRequest.Admit asked) {
        var newcomer = asked.newcomer();
        var here = group.division();
        if (here == null || !group.leads()) {
            return new PeerResponse.Declined(AdmissionRequests.NOT_LEADER);
        }
        if (!PeerDirectory.nodeOf(newcomer.peer()).equals(newcomer.node())) {
            return new PeerResponse.Declined(newcomer.peer() + " is not a peer of " + newcomer.node());
        }
        if (!LocalGroups.isCoordination(group) && nodeRegistry.currentVoters().isEmpty()) {
            return new PeerResponse.Declined("this node has not received the node registry yet");
        }
        var current = List.copyOf(here.getRaftConf().getCurrentPeers());
        boolean isIn = current.stream().anyMatch(peer -> peer.getId().toString().equals(newcomer.peer()));
        if (!isIn && !features.mayJoin(newcomer.address())) {
            return new PeerResponse.Declined(
                    newcomer.node() + " has not confirmed the cluster's feature level; it must be reachable at "
                            + newcomer.address()
                            + " (with TLS, its certificate must name that host), and run the same version as on the other nodes");
        }
        var older = current.stream()
                .map(peer -> peer.getId().toString())
                .filter(peer -> PeerDirectory.nodeOf(peer).equals(newcomer.node()) && !peer.equals(newcomer.peer()))
                .toList();
        if (!older.isEmpty()) {
            return replace(ratisServer, group, here, older);
        }
        if (isIn && asked.part() == Part.DISCARDED) {
            LOG.info("membership group={} removing={} reason=rebuild", group.name(), newcomer.peer());
            remove(ratisServer, group, here, newcomer.peer()::equals);
            return outside(Stage.REMOVED, group, here, newcomer);
        }
        if (isIn) {
            // A peer that left a data group and has none of its data joins as a new member, even if the group still
            // lists it.
            return asked.part() != Part.NOTHING || nodeRegistry.assignedNodes(group.name()) == null
                    ? new PeerResponse.Admission(Stage.ADDED)
                    : replace(ratisServer, group, here, List.of(newcomer.peer()));
        }
        return LocalGroups.isCoordination(group)
                ? admitToPlace(ratisServer, group, current, asked)
                : admitToData(ratisServer, group, here, asked);
    }

    private PeerResponse admitToPlace(
            RatisServer ratisServer, LocalGroup group, List<RaftPeer> current, PeerRequest.Admit asked) {
        if (nodeRegistry.hasRegistry()) {
            var refusal = registrar.enlist(asked.newcomer());
            if (refusal != null) {
                return refusal;
            }
        }
        var led = LedGroups.of(group);
        if (led == null) {
            return new PeerResponse.Declined("the members of " + group.name() + " are about to change");
        }
        if (!AdmissionRules.hasVacancy(nodeRegistry.view(), led, links.get(), voters)
                || !founderGuard.admitsVoter(asked.newcomer().address())
                || voterSelection.mustYield(asked.newcomer().node(), System.nanoTime() / 1_000_000)) {
            return new PeerResponse.Admission(Stage.FULL);
        }
        return asked.isReady()
                ? add(ratisServer, group, current, asked.newcomer())
                : new PeerResponse.Admission(Stage.REMOVED);
    }

    private PeerResponse admitToData(
            RatisServer ratisServer, LocalGroup group, RaftServer.Division here, PeerRequest.Admit asked) {
        var newcomer = asked.newcomer();
        var refusal = AdmissionRules.replicaRefusal(nodeRegistry.view(), newcomer.peer());
        if (refusal != null) {
            return new PeerResponse.Declined(refusal);
        }
        if (!nodeRegistry.isAssigned(group.name(), newcomer.node())) {
            return nodeRegistry.assignedNodes(group.name()) == null
                    ? new PeerResponse.Declined("no nodes are assigned yet to " + group.name())
                    : outside(Stage.ELSEWHERE, group, here, newcomer);
        }
        if (!asked.isReady()) {
            return outside(Stage.REMOVED, group, here, newcomer);
        }
        if (asked.term() > here.getInfo().getCurrentTerm()) {
            return startNewTerm(group, asked);
        }
        return add(ratisServer, group, List.copyOf(here.getRaftConf().getCurrentPeers()), newcomer);
    }

    /**
     * Confirms that the peer is not in the group, if that is certain: this node leads, and the configuration that says
     * so is committed.
     */
    private static PeerResponse outside(Stage stage, LocalGroup group, RaftServer.Division here, Enlist newcomer) {
        var configuration = here.getRaftConf();
        boolean isIn = configuration.getAllPeers().stream()
                .anyMatch(peer -> peer.getId().toString().equals(newcomer.peer()));
        long index = configuration.getLogEntryIndex();
        if (isIn || index > here.getRaftLog().getLastCommittedIndex()) {
            return new PeerResponse.Declined("the members of " + group.name() + " are about to change");
        }
        // Confirm leadership after the check, to ensure that the configuration was committed in this term or an
        // earlier one.
        return new PeerResponse.Admission(stage, group.confirmTerm(null), index);
    }

    /** The peer has seen a later term and would reject this leader: transfers leadership so that a new term begins. */
    private PeerResponse startNewTerm(LocalGroup group, PeerRequest.Admit asked) {
        leadershipTransfer.start(group, TransferReason.LATER_TERM).join();
        return new PeerResponse.Declined(asked.newcomer().peer() + " has seen the later term " + asked.term());
    }

    private static PeerResponse replace(
            RatisServer ratisServer, LocalGroup group, RaftServer.Division here, List<String> older) {
        // A removal is irreversible, so it waits for silence. The leader's own peer is never silent.
        var contacts = new ArrayList<>(PeerContacts.of(here));
        contacts.add(new PeerContacts.Contact(here.getId().toString(), 0, -1));
        for (var contact : contacts) {
            if (older.contains(contact.peer()) && contact.millis() < ALIVE_MILLIS) {
                return new PeerResponse.Declined(contact.peer() + " was in contact " + contact.millis()
                        + " ms ago; a second node with the same name is refused while the first is alive");
            }
        }
        LOG.info("membership group={} removing={} reason=lost-its-disk", group.name(), older);
        remove(ratisServer, group, here, older::contains);
        return new PeerResponse.Admission(Stage.REMOVED);
    }

    private static PeerResponse add(
            RatisServer ratisServer, LocalGroup group, List<RaftPeer> current, Enlist newcomer) {
        var peers = new ArrayList<>(current);
        peers.add(PeerDirectory.peer(newcomer.peer(), newcomer.address()));
        LOG.info("membership group={} adding={} node={}", group.name(), newcomer.peer(), newcomer.node());
        ratisServer.reconfigure(group.id(), peers);
        LOG.info("membership group={} added={} voters={}", group.name(), newcomer.peer(), peers.size());
        return new PeerResponse.Admission(Stage.ADDED);
    }

    /**
     * Removes peers of another node, on the leader. The leader's own peer is never removed: it transfers leadership
     * first.
     */
    @Override
    public synchronized void removePeers(
            RatisServer ratisServer, LocalGroup group, Predicate<String> peers, BooleanSupplier isStillDue) {
        var here = group.division();
        if (here != null && group.leads() && isStillDue.getAsBoolean()) {
            remove(ratisServer, group, here, peers);
        }
    }

    private static void remove(
            RatisServer ratisServer, LocalGroup group, RaftServer.Division here, Predicate<String> peers) {
        var remaining = here.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peers.test(peer.getId().toString()))
                .toList();
        ratisServer.reconfigure(group.id(), remaining);
        LOG.info("membership group={} voters={}", group.name(), remaining.size());
    }
}
