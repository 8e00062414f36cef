package io.holdfast.raft.config;

import java.time.Duration;

/** The range from which a follower draws the time that it waits for its leader before it starts an election. */
public record ElectionTimeout(Duration min, Duration max) {

    /** The default, which suits a local network. */
    public static final ElectionTimeout LOCAL = new ElectionTimeout(Duration.ofMillis(500), Duration.ofSeconds(1));

    /** With TLS, a voter receives the new leader's first heartbeat four round trips after its vote. */
    private static final int ROUND_TRIPS_MIN = 6;

    private static final int ROUND_TRIPS_MAX = 10;

    public ElectionTimeout {
        if (min.toMillis() < 50 || max.compareTo(min) <= 0) {
            throw new ConfigurationRefusedException("holdfast.raft.election-timeout-min is " + min + " and -max is "
                    + max + "; use a minimum of at least 50ms and a greater maximum, for example 500ms and 1s");
        }
    }

    /** The timeout for members that are this far apart; never shorter than {@link #LOCAL}. */
    public static ElectionTimeout of(Duration roundTrip) {
        return new ElectionTimeout(
                Duration.ofMillis(Math.max(LOCAL.min.toMillis(), ROUND_TRIPS_MIN * roundTrip.toMillis())),
                Duration.ofMillis(Math.max(LOCAL.max.toMillis(), ROUND_TRIPS_MAX * roundTrip.toMillis())));
    }

    /** Whether elections may fail at this round trip. Tolerates a link that has become slightly slower. */
    public boolean isTooShortFor(Duration roundTrip) {
        return min.compareTo(roundTrip.multipliedBy(ROUND_TRIPS_MIN - 1)) < 0;
    }
}
