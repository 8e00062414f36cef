package io.holdfast.client;

import java.lang.System.Logger.Level;

/** The exclusive right to load a missing or stale cache entry. Other callers wait until it is used, released or expired. */
public final class FillLease {

    private static final System.Logger LOG = System.getLogger(FillLease.class.getName());

    private final CacheRequests cache;
    private final BackgroundTasks background;
    private final String key;
    private final String id;

    FillLease(CacheRequests cache, BackgroundTasks background, String key, String id) {
        this.cache = cache;
        this.background = background;
        this.key = key;
        this.id = id;
    }

    /**
     * Stores the loaded value. If this throws, the lease is released.
     *
     * @param value the value, or {@code null} to record for the cache's {@code negativeTtl} that there is none
     * @return {@code false} if nothing was stored because the lease has expired or the entry was changed meanwhile
     */
    public boolean fill(Content value, EntryOptions options) {
        try {
            var request = value == null
                    ? Request.put(cache.path(key) + "?absent=true", new byte[0], Content.JSON)
                    : cache.put(key, value, options);
            cache.send(key, request.header("Fill-Lease", id));
            return true;
        } catch (RuntimeException e) {
            if (e instanceof HoldfastException problem && problem.code().equals("fill-lease-void")) {
                return false;
            }
            release();
            throw e;
        }
    }

    /** Releases the lease in the background, so that the next caller can load the value without waiting for it to expire. */
    public void release() {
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
