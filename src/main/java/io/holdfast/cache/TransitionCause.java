package io.holdfast.cache;

/** Why a node's copy of an entry has changed its state. The order of the constants is part of the peer protocol. */
public enum TransitionCause {
    /** A read missed, and the home granted a copy. */
    READ,
    /** The home sent the new value, because the invalidated copy had been in use. */
    REFRESH,
    /** The node dropped its copy to write the entry. */
    WRITE_STARTED,
    /** The node kept the value that it had written. */
    WRITE_COMMITTED,
    /** The home ordered the node to drop its copy. */
    INVALIDATION,
    /** A tag of the entry was purged, or its cache was cleared or deleted. */
    PURGE,
    /** Another node was granted a copy. */
    DOWNGRADE,
    /** The backing store has received the value. */
    WRITE_BACK,
    /** A new home does not know which copies are exclusive. */
    NEW_HOME,
    /** The node needed the memory. */
    EVICTION,
    /** The entry's freshness has ended. */
    EXPIRY,
    /** The node's lease has expired or ended. */
    LEASE_ENDED,
    /** An expired lease was renewed before the home had ended it. */
    LEASE_RENEWED
}
