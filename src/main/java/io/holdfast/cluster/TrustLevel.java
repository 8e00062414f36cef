package io.holdfast.cluster;

/** How far a replica is trusted. {@link #permits} alone decides what it may do, on its own node and on the others. */
public enum TrustLevel {
    /** Nothing contradicts the replica. */
    TRUSTED,
    /** The replica was read from disk, and has not been compared yet. */
    UNCOMPARED,
    /** The replica was already serving when another contradicted it, and no majority has decided. */
    DISPUTED,
    /** The replica has diverged, or was contradicted before it began to serve. */
    DISTRUSTED,
    /** The replica's log conflicts with the leader's, or may be an older copy. */
    EXCLUDED;

    /** A task that depends on the trust level. */
    public enum Duty {
        /** Answer clients, and provide backups. */
        SERVE,
        /** Stand for election, and accept or keep leadership. */
        LEAD,
        /** Vote, and accept entries. */
        VOTE,
        /** Count as an intact copy, for fault tolerance and the placement of replicas and leaders. */
        COUNT,
        /** Send a snapshot. The recipient cannot check it, and would then side with the sender in every comparison. */
        SEND_SNAPSHOT,
        /** Send entries that have no checksum, with the same risk. An election cannot complete without entries. */
        SEND_UNCHECKED_ENTRY
    }

    /** The trust level of a replica with this verdict. Its own node may know of a reason for a lower one. */
    public static TrustLevel of(ReplicaVerdict verdict) {
        return switch (verdict) {
            case MATCHING, UNVERIFIED -> TRUSTED;
            case PENDING -> UNCOMPARED;
            case DISPUTED -> DISPUTED;
            case DIVERGED -> DISTRUSTED;
            case CONFLICTING -> EXCLUDED;
        };
    }

    public boolean permits(Duty duty) {
        return switch (this) {
            case TRUSTED -> true;
            case UNCOMPARED -> duty != Duty.SERVE && duty != Duty.SEND_SNAPSHOT;
            case DISPUTED -> duty == Duty.SERVE || duty == Duty.LEAD || duty == Duty.VOTE;
            case DISTRUSTED -> duty == Duty.VOTE;
            case EXCLUDED -> false;
        };
    }

    /** Whether the replica serves or is about to, so that requests should wait for it rather than go elsewhere. */
    public boolean isInService() {
        return this == UNCOMPARED || permits(Duty.SERVE);
    }
}
