package io.holdfast.queue.service;

/** The wall clock that schedules follow. */
public interface ScheduleClock {

    /**
     * Milliseconds since the epoch.
     *
     * @throws io.holdfast.cluster.ClusterException if the time is unavailable
     */
    long millis();
}
