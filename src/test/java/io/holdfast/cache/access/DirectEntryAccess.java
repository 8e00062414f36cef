package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import java.time.Duration;

/** Reads and changes entries directly in their data group; no node keeps copies. */
public final class DirectEntryAccess implements EntryAccess {

    /** How often to check whether the log has recorded that an entry expired. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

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
            return ReadResult.of(ask(key), ReadResult.Source.HOME);
        } catch (ClusterException e) {
            var suspect =
                    ReadResult.suspect(entryRouter.group(entryRouter.of(key)), key, readConsistency.staleIfError());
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

    @Override
    public DataGroupReply change(int group, Request request) {
        return entryRouter.group(group).submit(request);
    }
}
