package io.holdfast.cluster;

/** The order in which the parts of a node shut down, as phases of Spring's lifecycle: the highest phase stops first. */
public final class ShutdownPhases {

    /** Releases the leases of the node's cached entries, while it may still lead some of its groups. */
    public static final int LEASES = Integer.MAX_VALUE;

    /** Transfers the leadership of all groups. */
    public static final int LEAD = LEASES - 1;

    /** Tells clients to use other nodes; after that the web server accepts no more requests. */
    public static final int DRAIN = LEAD - 1;

    private ShutdownPhases() {}
}
