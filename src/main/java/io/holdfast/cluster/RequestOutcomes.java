package io.holdfast.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records which kinds of requests this node serves, so that it can compare itself with the other nodes. A kind is a service
 * that requests depend on, never a route: nodes do not get the same requests. Its name must be short, and equal
 * on all nodes. Thread-safe.
 */
public final class RequestOutcomes {

    /** Further kinds of a round are ignored, because clients can make up any number of signing keys. */
    private static final int KINDS_MAX = 200;

    /** @param failed a description of the failure, by kind */
    public record Round(List<String> served, Map<String, String> failed) {}

    private final Set<String> served = ConcurrentHashMap.newKeySet();
    private final Map<String, String> failed = new ConcurrentHashMap<>();

    public void served(String kind) {
        if (served.size() < KINDS_MAX) {
            served.add(kind);
        }
    }

    /**
     * Records a failure that neither the caller nor the load has caused.
     *
     * @param detail is shown to everyone who can read the diagnosis, so it must name no resource
     */
    public void failed(String kind, String detail) {
        if (failed.size() < KINDS_MAX) {
            failed.putIfAbsent(kind, detail);
        }
    }

    /** Removes and returns the outcomes since the previous call. */
    public Round take() {
        var round = new Round(List.copyOf(served), new HashMap<>(failed));
        round.served().forEach(served::remove);
        round.failed().forEach(failed::remove);
        return round;
    }
}
