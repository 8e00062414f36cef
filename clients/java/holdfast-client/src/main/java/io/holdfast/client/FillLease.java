package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** The exclusive right to load a missing or stale cache entry. Other callers wait until it is used, released or expired. */
public final class FillLease {

    private static final System.Logger LOG = System.getLogger(FillLease.class.getName());
    private static final Pattern TTL = Pattern.compile("ttl=(\\d{1,9})");

    private final CacheRequests cache;
    private final BackgroundTasks background;
    private final String key;
    private final String id;
    private final Duration ttl;
    private Renewal renewal;
    private boolean hasEnded;

    FillLease(CacheRequests cache, BackgroundTasks background, String key, String header) {
        this.cache = cache;
        this.background = background;
        this.key = key;
        id = header.split(";")[0];
        var seconds = TTL.matcher(header);
        ttl = Duration.ofSeconds(seconds.find() ? Math.max(1, Long.parseLong(seconds.group(1))) : 1);
    }

    /**
     * Renews the lease in the background until {@link #fill} or {@link #release} is called, so that no other caller
     * starts the same load. The server ends renewals after five minutes.
     */
    public synchronized void keepAlive() {
        if (renewal == null && !hasEnded) {
            renewal = new Renewal(background, ttl, this::renew).start();
        }
    }

    /** Bypasses the circuit breaker, because a failed renewal costs at most a second load. */
    private void renew(UnaryOperator<Request> attempt) {
        var request = Request.post(cache.path(key) + "/fill-lease", Map.of()).header("Fill-Lease", id);
        try {
            cache.breaker().cluster.send(attempt.apply(request.inBulkhead("fill-leases")));
        } catch (HoldfastException e) {
            if (e.isTemporary()) {
                throw e;
            }
            stopRenewal(); // the lease is void
        }
    }

    private synchronized void stopRenewal() {
        hasEnded = true;
        if (renewal != null) {
            renewal.stop();
        }
    }

    /**
     * Stores the loaded value. If this throws, the lease is released.
     *
     * @param value the value, or {@code null} to record that there is none. That record has the tags of the options,
     *     and lasts for the cache's {@code negativeTtl}, but no longer than a value would
     * @return {@code false} if nothing was stored because the entry or its leader has changed meanwhile
     */
    public boolean fill(Content value, EntryOptions options) {
        try {
            var request = value == null
                    ? options.tag(Request.put(cache.path(key) + "?absent=true", new byte[0], Content.JSON))
                    : cache.put(key, value, options);
            cache.send(key, request.header("Fill-Lease", value == null ? id + options.leaseParameter() : id));
            return true;
        } catch (RuntimeException e) {
            if (e instanceof HoldfastException problem && problem.code().equals("fill-lease-void")) {
                return false;
            }
            release();
            throw e;
        } finally {
            stopRenewal();
        }
    }

    /** Releases the lease in the background, so that the next caller can load the value without waiting for it to expire. */
    public void release() {
        stopRenewal();
        background.execute(() -> {
            try {
                cache.send(key, Request.delete(cache.path(key) + "/fill-lease").header("Fill-Lease", id));
            } catch (HoldfastException e) {
                LOG.log(
                        Level.DEBUG,
                        "could not release the fill lease of {0}, which will expire: {1}",
                        key,
                        e.getMessage());
            }
        });
    }
}
