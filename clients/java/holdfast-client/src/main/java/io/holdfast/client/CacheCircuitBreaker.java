package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the requests of caches. After one has timed out, further requests to that cache fail immediately until a
 * background probe gets a response, so that callers can fall back to their data source without delay.
 */
final class CacheCircuitBreaker {

    private static final System.Logger LOG = System.getLogger(CacheCircuitBreaker.class.getName());

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(6);

    final ClusterClient cluster;
    final Duration limit;
    private final BackgroundTasks background;
    private final Map<String, HoldfastException> outages = new ConcurrentHashMap<>();

    CacheCircuitBreaker(ClusterClient cluster, BackgroundTasks background, Duration limit) {
        this.cluster = cluster;
        this.background = background;
        this.limit = limit;
    }

    /** @param key the entry to probe if the request times out */
    Reply send(String cache, String key, Request request, Wait wait) throws InterruptedException {
        requireAvailable(cache);
        try {
            return cluster.send(request.limit == null ? request.within(limit) : request, wait);
        } catch (ClusterUnavailableException | OutcomeUnknownException e) {
            onTimeout(cache, key, e);
            throw e;
        }
    }

    void requireAvailable(String cache) {
        cluster.requireOpen();
        var outage = outages.get(cache);
        if (outage != null) {
            throw new ClusterUnavailableException(
                    "the cache " + cache + " is unavailable, so the request was not sent; see the cause", outage);
        }
    }

    void onTimeout(String cache, String key, HoldfastException failure) {
        if (isOutage(failure) && outages.putIfAbsent(cache, failure) == null) {
            background.schedule(() -> probe(cache, key), 0);
            LOG.log(
                    Level.WARNING,
                    "requests to the cache {0} fail fast until it responds: {1}",
                    cache,
                    failure.getMessage());
        }
    }

    /**
     * A cache that throttles requests, cannot reach its backing store or fails on one request still serves hits. A
     * misconfigured address fails without delay anyway.
     */
    private static boolean isOutage(HoldfastException failure) {
        return !failure.isMisconfiguration
                && !(failure.getCause() instanceof HoldfastException response
                        && (response.status() == 429
                                || response.code().equals("store-unreachable")
                                || response.code().equals("internal")));
    }

    private void probe(String cache, String key) throws InterruptedException {
        // With no-cache the node consults the entry's leader instead of its own copy.
        var request = Request.get(Request.path("caches", cache, "entries", key))
                .header("Cache-Control", "no-cache")
                .within(PROBE_LIMIT);
        try {
            while (!responds(request)) {
                LOG.log(Level.DEBUG, "the cache {0} is still unavailable", cache);
            }
        } finally {
            outages.remove(cache);
        }
        LOG.log(Level.INFO, "the cache {0} is available again", cache);
    }

    private boolean responds(Request request) throws InterruptedException {
        try {
            cluster.sendInterruptibly(request);
            return true;
        } catch (HoldfastException e) {
            return !(e instanceof ClusterUnavailableException && isOutage(e));
        }
    }
}
