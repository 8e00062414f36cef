package io.holdfast.raft.peer;

import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.core.Guard;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request between nodes, sent beside Ratis' own traffic over the same port. */
public sealed interface PeerRequest {

    /**
     * Asks a node for its identity and what it knows of the cluster; sent before the requesting node belongs to a
     * group.
     */
    record Introduce(String cluster, String node, String birth) implements PeerRequest {}

    /**
     * Asks for the member's current term. A majority of answers equal to the leader's term makes a read linearizable.
     */
    record TermOf(String group) implements PeerRequest {}

    /**
     * Asks the leader for the ReadIndex: the index that the requesting member must have applied to serve a read that
     * started before this request.
     */
    record ConfirmIndex(String group) implements PeerRequest {}

    /**
     * Like {@link ConfirmIndex}, but saves the leader a request for the member's term; requires feature level 5.
     *
     * @param asker the requesting member's term, read after its read began
     */
    record ConfirmIndexWithTerm(String group, TermConfirmation asker) implements PeerRequest {}

    /**
     * Asks the leader to add this peer to the group, in place of any older peer of the same node.
     *
     * @param newcomer the peer, its node and its address
     * @param part the state of the peer's replica
     * @param term the latest term that the peer has seen; it rejects the leader of an earlier one
     */
    record Admit(String group, Enlist newcomer, Part part, long term) implements PeerRequest {

        public boolean isReady() {
            return part == Part.OPEN;
        }
    }

    /** The state of a peer's replica of the group that it asks to join. The order is part of the wire format. */
    enum Part {
        /**
         * No replica: the request only removes the older peers of its node, so that a node that lost its state is
         * never asked for a vote under its previous peer id.
         */
        NOTHING,
        /** The peer has opened the group, and can receive entries and snapshots. */
        OPEN,
        /** The group has closed on the peer, and the peer only asks whether it is a member. */
        CLOSED,
        /** The peer is discarding its replica of a data group, and asks to be removed. */
        DISCARDED
    }

    /**
     * Asks the leader of the group to execute a client's request.
     *
     * @param request as it is encoded in the log
     * @param repeated whether it may have taken effect already, so that its result must come from the log
     * @param note for the group's gate; empty if there is none
     */
    record Propose(String group, Payload request, boolean repeated, Payload note) implements PeerRequest {}

    /** Asks the leader of the group to answer a query. */
    record Inquire(String group, RemoteQuery<?> inquiry) implements PeerRequest {}

    /**
     * Carries a message of another component over the same connection; its content is opaque here.
     *
     * @param node the recipient: the address may belong to another node by now
     */
    record ComponentMessage(String node, Payload payload) implements PeerRequest {}

    /** Asks whether the node is running, and which leaders it knows. */
    record Ping() implements PeerRequest {}

    /** Asks the leader of the coordination group to register this member in the node registry. */
    record Announce(Enlist member) implements PeerRequest {}

    /** Asks which feature level the node supports. */
    record Features() implements PeerRequest {}

    /** Asks for the statistics of the node's process. */
    record AskFigures() implements PeerRequest {}

    /** Asks which commit the node was built from. */
    record AskCommit() implements PeerRequest {}

    /** Asks for the node's request counts. */
    record AskLoad() implements PeerRequest {}

    /**
     * Asks the node to copy a snapshot of its replica of the group, for a backup. Everything that was acknowledged
     * before this request is in it.
     */
    record CopySnapshot(String group) implements PeerRequest {}

    /**
     * Asks for a part of a copied snapshot.
     *
     * @param copy the copy's id
     * @param from the position in the file
     */
    record ReadSnapshot(String copy, String file, long from) implements PeerRequest {}

    /** Tells the node to delete a copied snapshot; an idle copy is also deleted automatically. */
    record DropSnapshot(String copy) implements PeerRequest {}

    /**
     * Tells the node how much of each group's log this peer has acknowledged.
     */
    record ReportPositions(String peer, List<PeerResponse.Position> positions) implements PeerRequest {}

    /**
     * Requests the recorded positions of this peer, with their ages. This request and the next two require feature
     * level 3.
     */
    record AskAcknowledged(String peer) implements PeerRequest {}

    /** Asks for the running hash of the node's replica at this index, and for its last full check. */
    record AskHash(String group, long index) implements PeerRequest {}

    /** Sends the verdicts on the sender's replicas, and requests those on the recipient's. */
    record ExchangeVerdicts(ReplicaVerification.NodeReport own) implements PeerRequest {}

    /**
     * Asks whether the process of this peer, the leader of the group, has ended.
     */
    record AskLeaderLoss(String group, String leader) implements PeerRequest {}

    /** Asks whether the node is ready to lead the group. */
    record AskReadiness(String group) implements PeerRequest {}

    /** Asks the leader of the coordination group to register a node with its labels and role; requires feature level 5. */
    record Register(Enlist member, Locate location) implements PeerRequest {}

    /**
     * Asks a voter for the metadata that has changed, including everything acknowledged before this request. This
     * request and the next require feature level 5.
     *
     * @param peer the requesting peer, which must be registered
     * @param waitMillis how long to wait for a change if there is none
     */
    record FetchMetadata(String peer, List<HeldSection> held, long waitMillis) implements PeerRequest {}

    /** The first {@code length} bytes of a primitive's snapshot section, which the requesting node already has. */
    record HeldSection(int primitive, String digest, int length) {}

    /** Asks a voter whether a guard holds, according to the machine of the primitive with this number. */
    record CheckGuard(int primitive, Guard guard) implements PeerRequest {}

    /**
     * Notifies a sole founder that its cluster exists.
     *
     * @param node the recipient
     * @param address the recipient's registered address
     * @param sender the address of the sending voter
     */
    record ClusterNotice(
            String cluster, String clusterId, String node, String address, String sender, boolean isFromLeader)
            implements PeerRequest {}

    /** Asks a member of a data group for the group's time. */
    record AskTime(String group) implements PeerRequest {}

    /** Asks which activity counter the node last heard from this peer; requires feature level 11. */
    record AskCounter(String peer) implements PeerRequest {}

    /** Exchanges greetings, also with other clusters. */
    record Greet(GreetingMessage own) implements PeerRequest {}

    /**
     * The periodic message, which every node sends to every other once a second. It needs feature level 9.
     *
     * @param greeting null if the sender belongs to no cluster
     * @param positions null in most rounds
     */
    record Heartbeat(
            @Nullable GreetingMessage greeting,
            ReplicaVerification.NodeReport verdicts,
            @Nullable ReportPositions positions)
            implements PeerRequest {}
}
