package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads entries from this node's memory if it has a valid copy, else from their home. Changes go to the data group. */
final class CoherentEntryAccess implements EntryAccess {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private final CoherentGroups groups;
    private final SuspendAwareClock clock;

    CoherentEntryAccess(CoherentGroups groups, SuspendAwareClock clock) {
        this.groups = groups;
        this.clock = clock;
    }

    @Override
    public ReadResult read(CacheKey key, ReadConsistency readConsistency) {
        var localCopies = groups.of(key).node();
        if (!readConsistency.noCache()) {
            var cachedCopy = localCopies.readable(key);
            if (cachedCopy != null) {
                return readResult(cachedCopy.value(), ReadResult.Source.LOCAL, cachedCopy.state());
            }
        }
        if (readConsistency.onlyIfCached()) {
            return ReadResult.unknown();
        }
        long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
        try {
            var seen = readConsistency.noCache()
                    ? localCopies.fetchFromHome(key, deadline)
                    : localCopies.fetch(key, deadline);
            return readResult(seen.held(), ReadResult.Source.HOME, seen.state());
        } catch (NoLeaderException e) {
            var left = fallback(localCopies, key, readConsistency);
            if (left == null) {
                throw e;
            }
            return left;
        }
    }

    /**
     * Returns possibly outdated local data when the home is unreachable, if the caller accepts it: a cached copy, or
     * else the entry in this node's replica.
     */
    private @Nullable ReadResult fallback(LocalCopies localCopies, CacheKey key, ReadConsistency readConsistency) {
        var cachedCopy = readConsistency.staleIfError().isZero() ? null : localCopies.suspect(key);
        if (cachedCopy == null || cachedCopy.value().lookup().content() == null) {
            return ReadResult.suspect(localCopies.group(), key, readConsistency.staleIfError());
        }
        var readResult = readResult(cachedCopy.value(), ReadResult.Source.SUSPECT, CopyState.INVALID);
        boolean isRecent =
                readResult.remainingMillis() > -readConsistency.staleIfError().toMillis();
        return readResult.content() != null && isRecent ? readResult : null;
    }

    private ReadResult readResult(CachedValue cachedValue, ReadResult.Source source, CopyState copyState) {
        var entryLookup = cachedValue.lookup();
        long since = source == ReadResult.Source.HOME ? 0 : clock.millis() - cachedValue.askedMillis();
        long fresh = entryLookup.freshMillis();
        return new ReadResult(
                stateOf(entryLookup.kind()),
                entryLookup.version(),
                entryLookup.content(),
                entryLookup.windows(),
                entryLookup.tags(),
                entryLookup.ageMillis() + since,
                fresh == CacheQueryResult.NEVER_EXPIRES ? ReadResult.NEVER_EXPIRES : fresh - since,
                entryLookup.mayBeInStore(),
                entryLookup.changed(),
                source,
                copyState.letter());
    }

    private static ReadResult.State stateOf(CacheQueryResult.Kind kind) {
        return switch (kind) {
            case PRESENT -> ReadResult.State.PRESENT;
            case STALE_IF_ERROR -> ReadResult.State.STALE_IF_ERROR;
            case NEGATIVE -> ReadResult.State.NEGATIVE;
            case MISSING, NO_CACHE -> ReadResult.State.MISSING;
            case DUE -> ReadResult.State.UNKNOWN;
        };
    }

    @Override
    public DataGroupReply change(int group, Request request) {
        var key = CommandInvalidations.only(request.command());
        // The writer of a single entry gets a copy, whose size is unrelated to that of a touch.
        return key == null || request.command() instanceof CacheCommand.Touch
                ? groups.group(group).submit(request)
                : groups.of(key).node().change(key, request);
    }
}
