package io.holdfast.raft.peer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The round trip to each peer address: the shortest of the recent pings, so that load and pauses do not inflate it.
 * Round trips select timeouts and pacing; safety never depends on them. Thread-safe. See docs/internals/long-links.md.
 */
public final class RoundTrips {

    /** A link with a shorter round trip is treated as part of a local network. */
    public static final Duration LONG_LINK_MIN = Duration.ofMillis(10);

    /** The first pings include connecting and class loading, so fewer than this are not a measurement. */
    public static final int SAMPLES_MIN = 10;

    static final int SAMPLES_KEPT = 30;

    private static final int ROUND_TRIPS_PER_TIMEOUT = 4;

    private final Map<String, ArrayDeque<Duration>> samples = new HashMap<>();
    private final Map<String, Duration> shortest = new ConcurrentHashMap<>();
    private volatile boolean hasLongLinks;

    public synchronized void record(String address, Duration sample) {
        var recent = samples.computeIfAbsent(address, _ -> new ArrayDeque<>());
        recent.addLast(sample);
        if (recent.size() > SAMPLES_KEPT) {
            recent.removeFirst();
        }
        if (recent.size() >= SAMPLES_MIN) {
            shortest.put(address, Collections.min(recent));
            hasLongLinks = shortest.keySet().stream().anyMatch(this::isLong);
        }
    }

    /** Forgets all other addresses. */
    public synchronized void retain(Set<String> addresses) {
        samples.keySet().retainAll(addresses);
        shortest.keySet().retainAll(addresses);
        hasLongLinks = shortest.keySet().stream().anyMatch(this::isLong);
    }

    /** The round trip; zero until it has been measured. */
    public Duration to(String address) {
        return shortest.getOrDefault(address, Duration.ZERO);
    }

    public boolean isLong(String address) {
        return to(address).compareTo(LONG_LINK_MIN) >= 0;
    }

    public boolean hasLongLinks() {
        return hasLongLinks;
    }

    /** Extends a timeout that suits a local network to four round trips, if the link is long. */
    public long timeoutMillis(String address, long localMillis) {
        return hasLongLinks && isLong(address)
                ? Math.max(localMillis, ROUND_TRIPS_PER_TIMEOUT * to(address).toMillis())
                : localMillis;
    }

    /**
     * The round trip in which this node reaches a majority of a group; zero if that takes no long link.
     *
     * @param others the addresses of the other members that respond
     * @param members the size of the group, including this node
     */
    public Duration toMajority(List<String> others, int members) {
        return others.stream()
                .map(this::to)
                .sorted()
                .limit(members / 2)
                .max(Comparator.naturalOrder())
                .filter(roundTrip -> roundTrip.compareTo(LONG_LINK_MIN) >= 0)
                .orElse(Duration.ZERO);
    }
}
