package io.holdfast.raft.peer;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.load.NodeLoad;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.disk.StoreFile;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.storage.DiskSpace;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The response to a {@link PeerRequest}. */
public sealed interface PeerResponse {

    /**
     * A node's identity and its view of the cluster.
     *
     * @param clusterId the cluster id; empty until the node has joined
     * @param dataGroups the cluster's number of data groups; the configured number until the node has joined
     * @param founders the disk ids (births) of the founding nodes, by node name; empty until the cluster is formed
     * @param knownNodes the cluster nodes known to the responding node
     */
    record Introduction(
            String cluster,
            String node,
            String birth,
            String clusterId,
            int dataGroups,
            Map<String, String> founders,
            List<NodeRecord> knownNodes)
            implements PeerResponse {}

    /** The current term of a member. The peer id tells the requesting node whether the answer counts. */
    record Term(String peer, long term) implements PeerResponse {}

    record Confirmed(long index) implements PeerResponse {}

    /**
     * The stage that adding a peer has reached.
     *
     * @param term the term in which the responding leader was confirmed; 0 if it was not
     * @param index the index of the committed configuration that the answer refers to; -1 if it refers to none
     */
    record Admission(Stage stage, long term, long index) implements PeerResponse {

        public Admission(Stage stage) {
            this(stage, 0, -1);
        }
    }

    enum Stage {
        /** No older peer of the node is left: open the group and ask again. */
        REMOVED,
        /** The peer is a member. */
        ADDED,
        /** The cluster accepts no further voter: remain a spare node, and retry. */
        FULL,
        /** The group is assigned to other nodes, and the peer is not a member: close the group. */
        ELSEWHERE
    }

    /**
     * The answer to a ping.
     *
     * @param leader the leader of the coordination group as far as the node knows; empty if none is known
     * @param led the data groups that the node leads itself
     */
    record Pong(String node, String leader, List<Led> led) implements PeerResponse {}

    /**
     * A group that the responding node leads.
     *
     * @param peers its members
     */
    record Led(String group, long term, List<String> peers) {}

    /**
     * The capacity of the responding node.
     *
     * @param stateBytes the approximate size of its groups' state on the heap
     * @param stateBytesMax how much of the heap the state may take
     * @param disk the room on its disk
     */
    record Capacity(String node, long stateBytes, long stateBytesMax, DiskSpace.Room disk) implements PeerResponse {}

    /** The request was carried out. */
    record Noted() implements PeerResponse {}

    /**
     * The outcome of a client's request.
     *
     * @param sequence the log position at which it was applied
     * @param attachment the query result attached to the outcome; null if there is none
     * @param note from the group's gate; empty if there is none
     */
    record Executed(
            Result result,
            long sequence,
            boolean replayed,
            @Nullable RemoteQueryResult attachment,
            Payload note) implements PeerResponse {}

    record Answered(RemoteQueryResult answer) implements PeerResponse {}

    /** The response of the component that received the message. */
    record Carried(Payload answer) implements PeerResponse {}

    /**
     * The feature levels of a node, see {@link io.holdfast.core.FeatureBound}.
     *
     * @param level the highest level of records that the node can read
     * @param agreed the highest level that all nodes can read, as far as this one knows; 0 while undecided
     */
    record Features(String node, int level, int agreed) implements PeerResponse {}

    record Figures(String node, NodeFigures figures) implements PeerResponse {}

    /** The commit that the node was built from; null if unknown. */
    record Commit(String node, @Nullable String commit) implements PeerResponse {}

    record Load(NodeLoad load) implements PeerResponse {}

    /**
     * A snapshot was copied.
     *
     * @param copy the copy's id
     */
    record SnapshotCopied(String copy, List<StoreFile> files) implements PeerResponse {}

    /** A part of a copied snapshot; empty at the end of the file. */
    record SnapshotBytes(Payload bytes) implements PeerResponse {}

    /** The highest committed log index of a group that a peer has acknowledged. */
    record Position(String group, long index) {}

    /** The position history that the node has recorded for another node, oldest first within each group. */
    record Acknowledged(List<Acknowledgement> acknowledgements) implements PeerResponse {}

    /**
     * A committed entry that a peer has acknowledged.
     *
     * @param term a term that the peer has reached with it; 0 if unknown
     * @param ageMillis how long ago the responding node learned of it
     */
    record Acknowledgement(String group, long index, long term, long ageMillis) {}

    /**
     * The hashes of a replica.
     *
     * @param version only hashes of the same version are compared
     * @param origin the index after which the running hash began
     * @param running the running hash at the requested index; empty if that index has not been applied yet or is no
     *     longer retained
     * @param checkIndex the index of the last full check; -1 if there is none
     * @param check its hash; empty while it is pending
     */
    record Hash(String peer, int version, long origin, String running, long checkIndex, String check)
            implements PeerResponse {}

    record Verdicts(ReplicaVerification.NodeReport own) implements PeerResponse {}

    /**
     * Whether a group's leader is gone.
     *
     * @param peer the responding peer; empty if it does not consider the leader dead
     * @param term the term of the last entry in its log
     * @param index the index of this entry
     */
    record LeaderLoss(String peer, boolean isLost, long term, long index) implements PeerResponse {}

    /** The node is ready to lead the group. */
    record ReadyToLead() implements PeerResponse {}

    /**
     * The request failed because of the state of the cluster.
     *
     * @param leader the leader as far as this node knows; empty if none is known, or it does not matter
     */
    record Failed(Condition condition, String reason, String leader) implements PeerResponse {}

    /** The kind of a failure, and what it says about the request. */
    enum Condition {
        /** Nothing was changed: another node leads. */
        NOT_LEADER,
        /** Nothing was changed: there is no leader. */
        NO_LEADER,
        /** Nothing was changed: too many requests are in flight. */
        OVERLOADED,
        /** The request may or may not take effect. */
        OUTCOME_UNKNOWN,
        /** Nothing was changed: a node has no memory for more state. */
        NO_MEMORY,
        /** Nothing was changed: a node has no disk space for more state. */
        NO_DISK
    }

    /** A refusal and its reason: the node does not lead, does not have the group, or refuses the change for now. */
    record Declined(String reason) implements PeerResponse {}

    /**
     * The metadata that the requesting node lacks.
     *
     * @param index the log index of the coordination group at which it was read
     * @param nowMillis cluster time
     * @param leader the node that leads the coordination group; empty if none is known
     * @param voters the peers of the coordination group
     */
    record Metadata(
            long index, long nowMillis, long term, String leader, List<String> voters, List<SectionChunk> chunks)
            implements PeerResponse {}

    /**
     * A part of a primitive's snapshot section.
     *
     * @param version the snapshot version of the primitive
     * @param digest identifies the content of the whole section
     * @param offset the position of the bytes in the section
     */
    record SectionChunk(int primitive, int version, String digest, int offset, Payload bytes, boolean isLast) {}

    record GuardChecked(boolean holds) implements PeerResponse {}

    /**
     * A data group's time.
     *
     * @param isMeasured whether it was counted since a leader's reading, rather than estimated by the wall clock
     */
    record Time(long millis, boolean isMeasured) implements PeerResponse {}

    /**
     * The activity counter that the responding node last heard from a peer.
     *
     * @param value 0 if it has heard none
     */
    record Counter(String node, long value) implements PeerResponse {}

    record Greeted(GreetingMessage own) implements PeerResponse {}

    /**
     * The response to a greeting from the second of two processes with one name.
     *
     * @param address where the first one answers
     * @param isFromLeader whether the responding node leads the coordination group
     */
    record NameTaken(String address, boolean isFromLeader) implements PeerResponse {}

    /**
     * The response to a heartbeat.
     *
     * @param greeting null if the heartbeat's greeting was not accepted, and must be sent on its own
     */
    record Status(
            Pong pong, @Nullable GreetingMessage greeting, Capacity capacity, ReplicaVerification.NodeReport verdicts)
            implements PeerResponse {}
}
