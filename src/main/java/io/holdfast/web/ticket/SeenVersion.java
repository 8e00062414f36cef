package io.holdfast.web.ticket;

/**
 * The version after which a long poll waits for a change. A client may name one that this cluster has not reached, for
 * example from before a restore; it then waits for the next change after the version that is read first.
 */
public final class SeenVersion {

    private long version;

    public SeenVersion(long version) {
        this.version = version;
    }

    /** Lowers the version to the current one, and returns it. */
    public synchronized long atMost(long current) {
        version = Math.min(version, current);
        return version;
    }
}
