package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.Reload;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cluster.DataGroup;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read.
 *
 * @param version the version of the entry; 0 if there is none
 * @param content null if there is no entry or it is negative
 * @param windows the lifetimes with which the entry was written
 * @param ageMillis time since the entry was written
 * @param remainingMillis remaining time for which it is fresh; zero or negative if it is stale, {@link #NEVER_EXPIRES}
 *     if it never expires
 * @param mayBeInStore if there is no entry: whether the backing store may have it
 * @param changed the last step that is known to have changed the key
 * @param source where the result comes from
 * @param copyState the state of this node's copy: M, E, S or I
 */
public record ReadResult(
        State state,
        long version,
        @Nullable EntryContent content,
        Freshness windows,
        List<String> tags,
        long ageMillis,
        long remainingMillis,
        boolean mayBeInStore,
        long changed,
        Source source,
        char copyState) {

    public static final long NEVER_EXPIRES = Long.MAX_VALUE;

    /** Whether the entry exists. */
    public enum State {
        /** Fresh, or stale within its stale window: {@code remainingMillis} tells which. */
        PRESENT,
        /** Past its stale window, but still kept for clients that accept stale content. */
        STALE_IF_ERROR,
        /** A negative entry: a client has recorded that the key does not exist. */
        NEGATIVE,
        /** There is no entry. */
        MISSING,
        /** This node has no valid copy, and the read was restricted to local copies. */
        UNKNOWN,
        /** The cluster does not have the entry, and its backing store, which may have it, cannot be reached. */
        UNREACHED
    }

    /** Where the result comes from. */
    public enum Source {
        /** A valid copy on this node. */
        LOCAL,
        /** The home of the entry. */
        HOME,
        /** Data on this node that may be outdated, because the home could not be reached. */
        SUSPECT
    }

    public ReadResult {
        tags = List.copyOf(tags);
    }

    /** The result if this node has no valid copy and must not ask the home. */
    public static ReadResult unknown() {
        return new ReadResult(
                State.UNKNOWN, 0, null, Freshness.NEVER_EXPIRES, List.of(), 0, 0, false, 0, Source.LOCAL, 'I');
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
        return of(entryLookup, Source.SUSPECT);
    }

    /** The result of a lookup of which this node keeps no copy. */
    static ReadResult of(EntryLookup entryLookup, Source source) {
        var state = switch (entryLookup.kind()) {
            case PRESENT -> State.PRESENT;
            // The log may be stalled, in which case the expiry will not be recorded soon.
            case STALE_IF_ERROR, DUE -> State.STALE_IF_ERROR;
            case NEGATIVE -> State.NEGATIVE;
            case MISSING, NO_CACHE -> State.MISSING;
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
                'I');
    }

    /** The same result with another state. */
    ReadResult as(State other) {
        return new ReadResult(
                other,
                version,
                content,
                windows,
                tags,
                ageMillis,
                remainingMillis,
                mayBeInStore,
                changed,
                source,
                copyState);
    }

    /** An entry that only the backing store has. */
    static ReadResult stored(Reload reload) {
        var newEntry = reload.draft();
        return new ReadResult(
                newEntry.content() == null ? State.NEGATIVE : State.PRESENT,
                reload.version(),
                newEntry.content(),
                newEntry.windows(),
                newEntry.tags(),
                0,
                reload.freshMillis(),
                false,
                reload.version(),
                Source.HOME,
                'I');
    }

    public boolean isStale() {
        return state == State.STALE_IF_ERROR || (state == State.PRESENT && remainingMillis <= 0);
    }

    /** The remaining lifetime of the entry. A stale entry stays stale, and its stale windows do not start again. */
    public Freshness remainingWindows() {
        if (remainingMillis == NEVER_EXPIRES) {
            return windows;
        }
        long stale = Math.max(0, -remainingMillis);
        return new Freshness(
                Math.max(1, remainingMillis),
                Math.max(0, windows.staleMillis() - stale),
                Math.max(0, windows.errorMillis() - stale));
    }
}
