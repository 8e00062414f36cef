package io.holdfast.cluster;

/** The result of comparing a replica with the other voters of its group. The order is part of the wire format. */
public enum ReplicaVerdict {
    /** A majority of the voters, counting this replica, has the same hash. */
    MATCHING,
    /** The comparison is in progress. */
    PENDING,
    /** Too few voters were available for the comparison. */
    UNVERIFIED,
    /** Another replica differs, and no hash has a majority.  */
    DISPUTED,
    /** A majority of the voters agrees on another hash. The replica answers no requests. */
    DIVERGED,
    /**
     * The leader's log conflicts with an entry that this replica has committed. The replica no longer participates in
     * its group.
     */
    CONFLICTING;

    /** Whether a majority of the voters agrees on a hash, so that further answers cannot change the verdict. */
    public boolean isDecisive() {
        return this == MATCHING || this == DIVERGED;
    }

    /** Whether the verdict is final, so that only a rebuild returns the replica to service. */
    public boolean needsRebuild() {
        return this == DIVERGED || this == CONFLICTING;
    }
}
