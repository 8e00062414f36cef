package io.holdfast.cluster;

/** The result of comparing a replica with the other voters of its group. The order is part of the wire format. */
public enum ReplicaVerdict {
    /** A majority of the voters, counting this replica, has the same hash. */
    MATCHING,
    /** The comparison is in progress. */
    PENDING,
    /** Too few voters were available for the comparison. */
    UNVERIFIED,
    /** Another replica differs, and no hash has a majority. No action is taken. */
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

    /** Whether the replica has been taken out of service. */
    public boolean isContained() {
        return this == DIVERGED || this == CONFLICTING;
    }
}
