package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheEvent.EntryTopic;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult.FillGranted;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.core.Result;
import io.holdfast.web.Caller;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries for HTTP clients, and coordinates who fills missing ones. Of the clients that miss an entry and can
 * load it, one gets a fill lease. The others wait until the entry is written or they time out; when the lease expires,
 * one of them gets the next.
 */
public final class EntryReader {

    /** Maximum number of keys for which this node tracks a refresh in progress. */
    private static final int REFRESHES_MAX = 10_000;

    /** How long lease requests for an entry are suppressed after its home was unreachable. */
    private static final long RETRY_MILLIS = 1_000;

    /**
     * The result of a read.
     *
     * @param isHit whether the client accepts what was found: an entry or a negative entry
     * @param lease permits the client to fill or refresh the entry
     * @param pendingMillis how long another client may still take to fill the entry; 0 if none does
     */
    public record Read(
            ReadResult found, boolean isHit, @Nullable FillGranted lease, long pendingMillis, boolean waited) {}

    /** How often to check whether a waiting client is still connected. */
    private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Suppresses refreshes of this version until a deadline, because one is in progress or no lease can be granted. */
    private record Refresh(long version, long changed, long untilNanos) {

        private boolean isOf(ReadResult readResult) {
            return readResult.version() == version && readResult.changed() == changed && System.nanoTime() < untilNanos;
        }
    }

    private final String node;
    private final CacheRouter cacheRouter;
    private final EntryAccess entryAccess;
    private final CacheProperties properties;
    private final Map<CacheKey, Refresh> refreshes = new ConcurrentHashMap<>();
    private final WaiterLimit waiters;

    /** @param node this node's name */
    public EntryReader(
            String node,
            CacheRouter cacheRouter,
            EntryAccess entryAccess,
            CacheProperties properties,
            WaiterLimit waiters) {
        this.waiters = waiters;
        this.node = node;
        this.cacheRouter = cacheRouter;
        this.entryAccess = entryAccess;
        this.properties = properties;
    }

    /** This node's copy of the entry; never asks the home. */
    public ReadResult copy(CacheKey key) {
        return entryAccess.read(key, ReadConsistency.LOCAL_COPY);
    }

    /** This node's name. */
    public String node() {
        return node;
    }

    public Read read(CacheDefinition cache, CacheKey key, ReadOptions options) {
        if (options.freshness().onlyIfCached() && !cacheRouter.hasPartition(cache, cacheRouter.homeOf(key))) {
            return new Read(ReadResult.unknown(), false, null, 0, false);
        }
        begin(cache, key, options);
        var read = readOnce(key, options);
        if (read.pendingMillis() == 0 || read.isHit() || options.timeout().isZero()) {
            return read;
        }
        return waiters.admit(() -> await(key, options, read));
    }

    private void begin(CacheDefinition cache, CacheKey key, ReadOptions options) {
        try {
            cacheRouter.ensurePartition(cache, cacheRouter.homeOf(key));
        } catch (ClusterException e) {
            // Clients that accept outdated entries also accept the risk of reading a deleted cache.
            if (options.freshness().staleIfError().isZero()) {
                throw e;
            }
        }
    }

    private Read await(CacheKey key, ReadOptions options, Read first) throws InterruptedException {
        var group = cacheRouter.group(cacheRouter.homeOf(key));
        long end = System.nanoTime() + options.timeout().toNanos();
        var read = first;
        // A lease that is granted to a disconnected client would keep all others waiting.
        while (options.client().getAsBoolean()) {
            try (var parked = group.park(new EntryTopic(key))) {
                read = readOnce(key, options);
                long left = end - System.nanoTime();
                if (read.isHit() || read.pendingMillis() == 0 || left <= 0) {
                    break;
                }
                long pending = read.pendingMillis() * 1_000_000 + 1_000_000;
                sleep(parked, group.isHere(), options, Math.min(left, pending));
            }
        }
        return new Read(read.found(), read.isHit(), read.lease(), read.pendingMillis(), true);
    }

    /**
     * Waits for an event or until the client disconnects. If this node has no replica of the group, it receives no
     * events, so it only waits for a short time.
     */
    private static void sleep(DataGroup.Parked parked, boolean hears, ReadOptions options, long nanos)
            throws InterruptedException {
        long end = System.nanoTime() + nanos;
        long left = nanos;
        while (left > 0 && options.client().getAsBoolean()) {
            if (parked.await(Duration.ofNanos(Math.min(left, PROBE_NANOS))) || !hears) {
                return;
            }
            left = end - System.nanoTime();
        }
    }

    private Read readOnce(CacheKey key, ReadOptions options) {
        var readResult = entryAccess.read(key, options.freshness());
        boolean isHit = isHit(readResult, options);
        if (!options.fills() || (isHit && !isDueForRefresh(readResult, options))) {
            return new Read(readResult, isHit, null, 0, false);
        }
        if (readResult.source() == ReadResult.Source.SUSPECT || readResult.state() == ReadResult.State.UNKNOWN) {
            return new Read(readResult, isHit, null, 0, false);
        }
        return isHit ? refreshed(readResult, key) : missed(readResult, key);
    }

    private Read missed(ReadResult readResult, CacheKey key) {
        return switch (grant(key, readResult)) {
            case FillGranted granted -> new Read(readResult, false, granted, 0, false);
            case FillPending(long millis) -> new Read(readResult, false, null, Math.max(1, millis), false);
            default -> new Read(readResult, false, null, 0, false);
        };
    }

    /**
     * Requests a lease to refresh the entry, unless another client is refreshing it already: the home is not asked on
     * every read.
     */
    private Read refreshed(ReadResult readResult, CacheKey key) {
        var last = refreshes.get(key);
        if (last != null && last.isOf(readResult)) {
            return new Read(readResult, true, null, 0, false);
        }
        try {
            var answer = grant(key, readResult);
            pauseRefresh(
                    key,
                    readResult,
                    answer instanceof FillPending(long pending)
                            ? pending
                            : properties.fillLease().toMillis());
            return new Read(readResult, true, answer instanceof FillGranted granted ? granted : null, 0, false);
        } catch (ClusterException _) {
            // The entry can be returned without a lease. Spare the next reader the wait for an unreachable home.
            pauseRefresh(key, readResult, RETRY_MILLIS);
            return new Read(readResult, true, null, 0, false);
        }
    }

    private void pauseRefresh(CacheKey key, ReadResult readResult, long millis) {
        if (refreshes.size() >= REFRESHES_MAX) {
            refreshes.clear();
        }
        refreshes.put(
                key, new Refresh(readResult.version(), readResult.changed(), System.nanoTime() + millis * 1_000_000));
    }

    /** Returns the command that renews the caller's fill lease. */
    public GrantFill renewal(CacheKey key, FillLease lease) {
        return GrantFill.renewal(
                key, Caller.current().principal(), lease, properties.fillLease().toMillis());
    }

    private Result grant(CacheKey key, ReadResult readResult) {
        var holder = Caller.current().principal();
        var command = new GrantFill(
                key, holder, readResult.version(), properties.fillLease().toMillis());
        return cacheRouter.propose(cacheRouter.homeOf(key), command).result();
    }

    /** Whether the client accepts the result as an answer: an entry or a negative entry. */
    private static boolean isHit(ReadResult readResult, ReadOptions options) {
        return switch (readResult.state()) {
            case PRESENT, NEGATIVE -> true;
            case STALE_IF_ERROR ->
                -readResult.remainingMillis() <= options.freshness().maxStale().toMillis()
                        || readResult.source() == ReadResult.Source.SUSPECT;
            case MISSING, UNKNOWN, UNREACHED -> false;
        };
    }

    private static boolean isDueForRefresh(ReadResult readResult, ReadOptions options) {
        if (readResult.remainingMillis() == ReadResult.NEVER_EXPIRES) {
            return false;
        }
        long life = readResult.ageMillis() + Math.max(0, readResult.remainingMillis());
        return readResult.remainingMillis() <= 0
                || (options.ahead() < 1 && readResult.ageMillis() >= life * options.ahead());
    }
}
