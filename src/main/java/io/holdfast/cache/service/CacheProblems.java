package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.catalog.CacheCatalogMachine;
import io.holdfast.cache.catalog.CacheCatalogResult;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;

/** The problems that cache operations return, with their remedies. */
public final class CacheProblems {

    static final ProblemType CACHE_UNKNOWN = new ProblemType("cache-unknown", 404, "There is no such cache");
    public static final ProblemType ENTRY_UNKNOWN = new ProblemType("entry-unknown", 404, "There is no such entry");
    public static final ProblemType ENTRY_ABSENT =
            new ProblemType("entry-absent", 404, "The entry is known not to exist");
    static final ProblemType BACKING_FIXED = new ProblemType("backing-fixed", 409, "The backing store cannot change");
    static final ProblemType EVICTION_FIXED =
            new ProblemType("eviction-fixed", 409, "Eviction cannot be switched on or off");
    static final ProblemType VIEW_TOO_LARGE = new ProblemType("view-too-large", 422, "The view is too large");
    static final ProblemType NOT_A_NUMBER = new ProblemType("not-a-number", 409, "The entry is not a number");
    static final ProblemType NOT_JSON = new ProblemType("not-json", 409, "The entry is not JSON");
    static final ProblemType NUMBER_OVERFLOW = new ProblemType("number-overflow", 409, "The number would overflow");
    static final ProblemType FILL_VOID = new ProblemType("fill-lease-void", 412, "The fill lease is void");
    static final ProblemType KEYS_APART = new ProblemType("keys-apart", 422, "The keys are in different data groups");
    static final ProblemType CACHE_LIMIT = new ProblemType("cache-limit", 429, "There are too many caches");
    static final ProblemType PURGE_LIMIT = new ProblemType("purge-limit", 429, "Too many tags were purged recently");
    static final ProblemType STORE_BEHIND = new ProblemType("store-behind", 429, "The backing store is behind");
    static final ProblemType WAITERS_EXHAUSTED =
            new ProblemType("cache-waiters-exhausted", 429, "Too many requests wait for entries on this node");
    static final ProblemType NOT_CACHED = new ProblemType("not-cached", 504, "This node has no copy of the entry");
    public static final ProblemType STORE_UNREACHABLE =
            new ProblemType("store-unreachable", 503, "The backing store cannot be reached");
    static final ProblemType NO_STORE = new ProblemType("no-backing-store", 422, "There is no such backing store");
    static final ProblemType CACHE_FULL = new ProblemType("cache-full", 507, "The cache is full");

    static final ProblemType COPIES_DISABLED =
            new ProblemType("client-copies-disabled", 409, "Clients may not keep copies of this cache");
    static final ProblemType LEASE_GONE = new ProblemType("cache-lease-gone", 410, "The lease for copies has ended");
    static final ProblemType LEASE_REFUSED =
            new ProblemType("cache-lease-refused", 429, "The client may not keep copies now");

    private CacheProblems() {}

    static Problem unknown(CacheName cache) {
        return Problem.of(CACHE_UNKNOWN, "there is no cache " + cache + "; create it with PUT and the body {}")
                .with("cache", cache.value());
    }

    public static Problem noGroups() {
        return Problem.of(
                ProblemType.NOT_SUPPORTED,
                "this cluster was formed without data groups, so it does not support caches");
    }

    public static Problem nothing(CacheKey key) {
        return Problem.of(
                        ENTRY_UNKNOWN,
                        "there is no entry " + key.key() + "; it was never written, was deleted, or has expired")
                .with("key", key.key());
    }

    public static Problem absent(CacheKey key) {
        return Problem.of(ENTRY_ABSENT, "a client has recorded that there is no entry " + key.key())
                .with("key", key.key());
    }

    public static Problem notCached(CacheKey key) {
        return Problem.of(
                        NOT_CACHED,
                        "this node has no copy of " + key.key() + ", and only-if-cached forbids asking the home")
                .with("key", key.key());
    }

    public static Problem unreached(CacheKey key) {
        return Problem.of(
                        STORE_UNREACHABLE,
                        "the cluster has no entry " + key.key()
                                + ", and Redis, which may have it, cannot be reached; try again, or write the entry")
                .with("key", key.key())
                .retryAfterSeconds(1);
    }

    static Problem noStore(CacheName cache) {
        return Problem.of(
                        NO_STORE,
                        "this cluster has no Redis for " + cache
                                + "; set holdfast.cache.redis.enabled on every node, or leave out backing")
                .with("cache", cache.value());
    }

    static Problem storeIsCluster(CacheName cache) {
        return Problem.of(
                        NO_STORE,
                        "Redis Cluster cannot back " + cache
                                + "; use a Redis with one primary, with or without Sentinel, or leave out backing")
                .with("cache", cache.value());
    }

    static Problem tooLarge(String what, long bytes) {
        return Problem.of(ProblemType.BODY_TOO_LARGE, what + " must have at most " + bytes + " bytes; reduce its size")
                .with("limitBytes", bytes);
    }

    static Problem neverFits(long size, long share) {
        return Problem.of(
                        ProblemType.BODY_TOO_LARGE,
                        "the entry needs " + size + " bytes, but each data group has only " + share
                                + " of the cache's maxBytes; reduce its size, or raise maxBytes")
                .with("limitBytes", share);
    }

    static Problem waitersExhausted(int most) {
        return Problem.of(
                        WAITERS_EXHAUSTED,
                        most + " requests are waiting on this node, which is the limit; read without waiting,"
                                + " or use another node")
                .with("limit", most)
                .retryAfterSeconds(1);
    }

    public static Problem notJson(CacheKey key) {
        return Problem.of(NOT_JSON, key.key() + " is not JSON, so it cannot be patched; replace it with PUT")
                .with("key", key.key());
    }

    static Problem copiesDisabled(CacheName cache) {
        return Problem.of(
                        COPIES_DISABLED,
                        "clients may not keep copies of " + cache
                                + "; set clientCopies in its settings, or read without a lease")
                .with("cache", cache.value());
    }

    static Problem refused(ClientRenewal.Refusal refusal, long retryMillis) {
        int seconds = (int) Math.ceilDiv(retryMillis, 1_000);
        return switch (refusal) {
            case GONE ->
                Problem.of(
                        LEASE_GONE,
                        "the lease has ended, or its node cannot be reached; drop all copies, close the lease and open another");
            case SLOW ->
                Problem.of(
                                LEASE_REFUSED,
                                "this client, or several with its principal, confirmed invalidations too late and delayed changes;"
                                        + " drop all copies, close the lease, and read without one for " + seconds
                                        + " s")
                        .retryAfterSeconds(seconds);
            case FULL ->
                Problem.of(
                                LEASE_REFUSED,
                                "this node has the maximum number of leases; read without one, or use another node")
                        .retryAfterSeconds(seconds);
            case UNKNOWN_SEQUENCE ->
                Problem.of(
                        ProblemType.BAD_REQUEST,
                        "\"confirmed\" is beyond the last invalidation of this lease; each lease counts from 0");
        };
    }

    static Problem viewTooLarge(String prefix) {
        return Problem.of(
                VIEW_TOO_LARGE,
                "the prefix %s matches more than %d entries or %d bytes; use a longer prefix, or list the keys in pages"
                        .formatted(
                                RequestInput.quoted(prefix), CacheLimits.VIEW_ENTRIES_MAX, CacheLimits.VIEW_BYTES_MAX));
    }

    static Problem apart() {
        return Problem.of(
                KEYS_APART,
                "an atomic batch must be in one data group: give the keys a common part in braces, such as"
                        + " {alice}/name and {alice}/mail");
    }

    /** @param what the key or cache that was to be changed */
    public static Problem refused(String what, Reason reason, long version) {
        var problem = switch (reason) {
            case VERSION_DIFFERS ->
                Problem.of(
                        ProblemType.VERSION_DIFFERS,
                        what
                                + " does not have the required version; read it again, and retry with its current version");
            case FILL_VOID ->
                Problem.of(
                        FILL_VOID,
                        what + " has changed since the fill lease was granted, or the lease is no longer known;"
                                + " read it again");
            case FILL_FOREIGN ->
                Problem.of(
                        ProblemType.FORBIDDEN,
                        "the fill lease for " + what
                                + " belongs to another principal; read the entry again to get your own lease");
            case NOT_A_NUMBER ->
                Problem.of(NOT_A_NUMBER, what + " is not a decimal 64-bit number; replace it with PUT");
            case OVERFLOW -> Problem.of(NUMBER_OVERFLOW, what + " would exceed 64 bits; nothing was added");
            case FULL ->
                Problem.of(CACHE_FULL, "the cache has no room for " + what + "; delete entries, or raise maxBytes")
                        .retryAfterSeconds(1);
            case SIZE_LIMIT ->
                Problem.of(
                        CACHE_FULL,
                        "the cache never evicts, and its share of maxBytes in this data group has no room for " + what
                                + "; delete entries, or raise maxBytes");
            case BACKLOG ->
                Problem.of(
                                STORE_BEHIND,
                                "too much data is waiting to be written to the backing store; try again shortly")
                        .retryAfterSeconds(1);
            case PURGES_MAX ->
                Problem.of(
                                PURGE_LIMIT,
                                CacheLimits.FLOORS_MAX
                                        + " tag purges are still tracked, which is the limit; clear the cache, or try again shortly")
                        .retryAfterSeconds(1);
            case ELSEWHERE ->
                Problem.of(
                                STORE_UNREACHABLE,
                                "only Redis can tell whether " + what + " exists, and it cannot be reached; try again")
                        .retryAfterSeconds(1);
            case NO_CACHE, EARLIER_CACHE, NODES_MAX ->
                throw new IllegalStateException("unexpected internal refusal: " + reason);
        };
        return problem.with("version", version == 0 ? null : Long.toString(version));
    }

    /** The problem of declaring an evicting cache as one without eviction. */
    public static Problem evicts(CacheName cache) {
        return Problem.of(
                EVICTION_FIXED, cache + " exists and evicts entries; that cannot change, so use another cache");
    }

    public static Problem refused(CacheName cache, CacheCatalogResult.Reason reason) {
        return switch (reason) {
            case NO_CACHE -> unknown(cache);
            case VERSION_DIFFERS ->
                Problem.of(
                        ProblemType.VERSION_DIFFERS,
                        cache
                                + " does not have the required version; read it again, and retry with its current version");
            case BACKING_FIXED ->
                Problem.of(BACKING_FIXED, cache + " cannot change its backing store; create another cache");
            case EVICTION_FIXED ->
                Problem.of(
                        EVICTION_FIXED,
                        cache + " cannot change its eviction to or from none, and eviction defaults to \"use\";"
                                + " repeat its current eviction, or create another cache");
            case QUOTA -> CatalogQuotas.exhausted(CACHE_LIMIT, "cache");
            case CACHES_MAX ->
                Problem.of(
                                CACHE_LIMIT,
                                "there are " + CacheCatalogMachine.CACHES_MAX
                                        + " caches, which is the limit; delete some")
                        .with("limit", CacheCatalogMachine.CACHES_MAX);
        };
    }

    public static Problem notRenewed() {
        return Problem.of(
                FILL_VOID,
                "the fill lease has ended or is five minutes old, or the entry's home runs an earlier version;"
                        + " stop renewing it, and write the entry when it is loaded");
    }
}
