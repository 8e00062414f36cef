package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads and changes entries directly in their data group; no node keeps copies. */
public final class DirectEntryAccess implements EntryAccess {

    /** How often to check whether the log has recorded that an entry expired. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final char NO_COPY = 'I';

    private final EntryRouter entryRouter;

    public DirectEntryAccess(EntryRouter entryRouter) {
        this.entryRouter = entryRouter;
    }

    @Override
    public ReadResult read(CacheKey key, ReadConsistency readConsistency) {
        if (readConsistency.onlyIfCached()) {
            return ReadResult.unknown();
        }
        try {
            return readResult(ask(key), ReadResult.Source.HOME);
        } catch (ClusterException e) {
            var suspect = suspect(entryRouter.group(entryRouter.of(key)), key, readConsistency.staleIfError());
            if (suspect == null) {
                throw e;
            }
            return suspect;
        }
    }

    /** Reads the entry. If it has expired according to the clock, waits until the log has recorded the expiry. */
    private EntryLookup ask(CacheKey key) {
        var group = entryRouter.group(entryRouter.of(key));
        long end = System.nanoTime() + TIMEOUT.toNanos();
        var entryLookup = group.ask(new OfEntry(key));
        while (entryLookup.kind() == Kind.DUE) {
            if (System.nanoTime() > end) {
                throw new NoLeaderException("the log has not recorded yet whether " + key + " has expired");
            }
            try {
                Thread.sleep(RETRY_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NoLeaderException("this node is stopping");
            }
            entryLookup = group.ask(new OfEntry(key));
        }
        return entryLookup;
    }

    /**
     * Returns an entry from this node's replica of the group, which may be outdated; null if the caller does not accept
     * that.
     *
     * @param staleIfError how long the entry may have been stale; with zero, nothing is returned, not even a fresh
     *     entry
     */
    public static @Nullable ReadResult suspect(DataGroup group, CacheKey key, Duration staleIfError) {
        if (staleIfError.isZero()) {
            return null;
        }
        var entryLookup = group.askLocal(new OfEntry(key, true));
        if (entryLookup == null
                || entryLookup.content() == null
                || -entryLookup.freshMillis() > staleIfError.toMillis()) {
            return null;
        }
        return readResult(entryLookup, ReadResult.Source.SUSPECT);
    }

    private static ReadResult readResult(EntryLookup entryLookup, ReadResult.Source source) {
        var state = switch (entryLookup.kind()) {
            case PRESENT -> ReadResult.State.PRESENT;
            // The log may be stalled, in which case the expiry will not be recorded soon.
            case STALE_IF_ERROR, DUE -> ReadResult.State.STALE_IF_ERROR;
            case NEGATIVE -> ReadResult.State.NEGATIVE;
            case MISSING, NO_CACHE -> ReadResult.State.MISSING;
        };
        return new ReadResult(
                state,
                entryLookup.version(),
                entryLookup.content(),
                entryLookup.windows(),
                entryLookup.tags(),
                entryLookup.ageMillis(),
                entryLookup.freshMillis(),
                entryLookup.mayBeInStore(),
                entryLookup.changed(),
                source,
                NO_COPY);
    }

    @Override
    public DataGroupReply change(int group, Request request) {
        return entryRouter.group(group).submit(request);
    }
}
