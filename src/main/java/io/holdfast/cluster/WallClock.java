package io.holdfast.cluster;

/** The wall clock on which the cluster agrees, for schedules and backups. */
public interface WallClock {

    /**
     * Milliseconds since the epoch.
     *
     * @throws ClusterException if the time is unavailable
     */
    long millis();
}
