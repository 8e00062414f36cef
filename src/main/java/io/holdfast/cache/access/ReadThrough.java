package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.EndLookup;
import io.holdfast.cache.CacheCommand.GrantLookup;
import io.holdfast.cache.CacheCommand.NoteMissing;
import io.holdfast.cache.CacheCommand.Reload;
import io.holdfast.cache.CacheEvent.EntryTopic;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.CacheResult.LookupGranted;
import io.holdfast.cache.CacheResult.NotStored;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.access.BackingStore.Location;
import io.holdfast.cache.access.BackingStore.Stored;
import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds read-through from the backing store: an entry that is missing in its cache, but may be in the store, is looked
 * up there when it is read. One reader in the whole cluster does that and loads the entry into the cache, unless the
 * key has changed since.
 */
public final class ReadThrough implements EntryAccess, EntryTable {

    /** How long a granted lookup keeps other nodes from asking the store. */
    private static final long LOOKUP_MILLIS = 3_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(25);
    /** Maximum number of backing store misses that this node caches. */
    private static final int MISSING_MAX = 100_000;

    private final EntryAccess entryAccess;
    private final EntryRouter entryRouter;
    private final BackingStore store;
    /** Lookups in flight: for each key, only one reader of this node asks the home. */
    private final Map<CacheKey, CompletableFuture<@Nullable ReadResult>> lookups = new ConcurrentHashMap<>();
    /**
     * Cached backing store misses, each with the log sequence at which it was confirmed. Valid until the key changes.
     */
    private final Map<CacheKey, Long> missing = new ConcurrentHashMap<>();

    public ReadThrough(EntryAccess entryAccess, EntryRouter entryRouter, BackingStore store) {
        this.entryAccess = entryAccess;
        this.entryRouter = entryRouter;
        this.store = store;
    }

    @Override
    public DataGroupReply change(int group, Request request) {
        return entryAccess.change(group, request);
    }

    @Override
    public ReadResult read(CacheKey key, ReadConsistency readConsistency) {
        var readResult = entryAccess.read(key, readConsistency);
        if (isCertain(key, readResult)) {
            return readResult;
        }
        if (readConsistency.onlyIfCached()) {
            return readResult.as(ReadResult.State.UNKNOWN);
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!isCertain(key, readResult)) {
            if (System.nanoTime() > end) {
                return readResult.as(ReadResult.State.UNREACHED);
            }
            var found = lookUpOnce(key, readResult, end);
            if (found != null) {
                return found;
            }
            readResult = entryAccess.read(key, readConsistency);
        }
        return readResult;
    }

    @Override
    public boolean settle(CacheKey key) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < end) {
            var readResult = read(key, ReadConsistency.FROM_HOME);
            if (readResult.state() == ReadResult.State.UNREACHED) {
                return false;
            }
            var upTo = missing.get(key);
            if (readResult.state() != ReadResult.State.MISSING || !readResult.mayBeInStore() || upTo == null) {
                return true;
            }
            if (submit(entryRouter.of(key), new NoteMissing(key, new FillLease(0, 0, upTo))) instanceof NotStored) {
                return true;
            }
            missing.remove(key);
        }
        return false;
    }

    /** Whether the result is final without asking the store. */
    private boolean isCertain(CacheKey key, ReadResult readResult) {
        if (readResult.state() != ReadResult.State.MISSING || !readResult.mayBeInStore()) {
            return true;
        }
        var upTo = missing.get(key);
        return upTo != null && readResult.changed() <= upTo;
    }

    /** Looks the entry up, or waits for a lookup in flight. Null means that the entry should be read again. */
    private @Nullable ReadResult lookUpOnce(CacheKey key, ReadResult readResult, long end) {
        var mine = new CompletableFuture<@Nullable ReadResult>();
        var other = lookups.putIfAbsent(key, mine);
        if (other != null) {
            return await(other, end);
        }
        ReadResult found = null;
        try {
            found = lookUp(key, readResult);
            return found;
        } finally {
            lookups.remove(key);
            // The result may predate the reads that joined the lookup, so those are retried. Only "store unreachable"
            // is shared.
            mine.complete(found != null && found.state() == ReadResult.State.UNREACHED ? found : null);
        }
    }

    private static @Nullable ReadResult await(CompletableFuture<@Nullable ReadResult> other, long end) {
        try {
            return other.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return null;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("this node is stopping");
        }
    }

    private @Nullable ReadResult lookUp(CacheKey key, ReadResult readResult) {
        int home = entryRouter.of(key);
        return switch (submit(home, new GrantLookup(key, readResult.changed(), LOOKUP_MILLIS))) {
            case LookupGranted granted -> lookUp(key, readResult, granted);
            case NotStored _ -> {
                noteMissing(key, readResult.changed());
                yield readResult;
            }
            case FillPending(long millis) -> {
                pause(home, key, millis);
                yield null;
            }
            case Refused(var reason, long _) when reason == Reason.NO_CACHE -> readResult;
            case Result other -> throw new IllegalStateException("unexpected result of a lookup: " + other);
        };
    }

    private @Nullable ReadResult lookUp(CacheKey key, ReadResult readResult, LookupGranted granted) {
        int home = entryRouter.of(key);
        var location = new Location(entryRouter.group(home).name(), granted.birth(), granted.store());
        Stored stored;
        try {
            stored = store.read(location, key);
        } catch (Unreachable _) {
            end(home, new EndLookup(key, granted.lookup(), true));
            return readResult.as(ReadResult.State.UNREACHED);
        }
        if (stored == null) {
            noteMissing(key, granted.lookup().basis());
            end(home, new EndLookup(key, granted.lookup(), false));
            return readResult;
        }
        return load(new Reload(
                key,
                granted.store().epoch(),
                stored.version(),
                stored.draft(),
                stored.freshMillis(),
                granted.lookup()));
    }

    /**
     * Loads an entry from the store into the cache. If the cache is full, the entry is still returned: it was the
     * newest value when the cache refused it.
     */
    private @Nullable ReadResult load(Reload reload) {
        var key = reload.key();
        int home = entryRouter.of(key);
        boolean isFull;
        try {
            var result = entryAccess.change(home, Request.unkeyed(reload)).result();
            if (!(result instanceof Refused refused)) {
                return null;
            }
            isFull = refused.reason() == Reason.FULL;
        } catch (NoRoomException _) {
            isFull = true;
        }
        end(home, new EndLookup(key, reload.lookup(), true));
        return isFull && reload.freshMillis() > 0 ? ReadResult.stored(reload) : null;
    }

    /** Best effort: the lookup lease expires by itself. */
    private void end(int home, EndLookup command) {
        try {
            submit(home, command);
        } catch (ClusterException _) {
            // Ignored: other readers only have to wait until the lookup lease expires.
        }
    }

    private Result submit(int home, CacheCommand command) {
        return entryAccess.change(home, Request.unkeyed(command)).result();
    }

    @Override
    public void retain(Predicate<CacheName> exists) {
        EntryTable.retain(missing.keySet(), exists);
    }

    private void noteMissing(CacheKey key, long upTo) {
        if (missing.size() >= MISSING_MAX) {
            missing.clear();
        }
        missing.merge(key, upTo, Math::max);
    }

    private void pause(int home, CacheKey key, long millis) {
        try (var parked = entryRouter.group(home).park(new EntryTopic(key))) {
            var unused = parked.await(Duration.ofMillis(Math.min(millis, RETRY_INTERVAL.toMillis())));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("this node is stopping");
        }
    }
}
