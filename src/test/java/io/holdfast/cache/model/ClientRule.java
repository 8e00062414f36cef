package io.holdfast.cache.model;

/** The rules that keep the copies of clients coherent. A run can disable one to show that it is necessary. */
public enum ClientRule {
    /** A node acknowledges an invalidation only when its clients have confirmed it or their leases have ended. */
    ACKNOWLEDGEMENT_WAITS,
    /** So does the acknowledgement of an invalidation that the home has resent. */
    REPEATED_ACKNOWLEDGEMENT_WAITS,
    /** So does the acknowledgement of a purge. */
    PURGE_WAITS,
    /** A node grants a copy only while it has a readable one, so that the home knows it as a holder. */
    GRANT_NEEDS_NODE_COPY,
    /** A node registers the client before it reads the value. */
    GRANT_PRECEDES_READ,
    /** A node does not report the eviction of an entry that a client has. */
    NO_EVICTION_HINT_WHILE_HELD,
    /** A node that writes an entry does not report its copy as dropped while a client has one. */
    NO_WRITER_DROP_WHILE_HELD,
    /** A client's lease does not outlast the node's. */
    LEASE_WITHIN_NODE_LEASE,
    /** A node replaces or releases its lease only when no client has copies under it. */
    NODE_LEASE_OUTLASTS_COPIES,
    /** For one client lease after its start, a node neither acknowledges an invalidation nor opens a lease. */
    RESTART_WAITS,
    /** A client counts its lease from when it sent the request. */
    LEASE_COUNTS_FROM_REQUEST,
    /** A client does not keep the result of a read that an invalidation has overtaken. */
    INVALIDATION_DISCARDS_READ,
    /** A client keeps no copy from an earlier lease. */
    NEW_LEASE_STARTS_EMPTY,
    /** A client stops reading its copies before it closes its lease. */
    DROP_PRECEDES_CLOSE,
    /** A client's copy expires no later than the entry. */
    COPY_EXPIRES_WITH_ENTRY
}
