package io.holdfast.cache;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link CacheQuery}. */
public sealed interface CacheQueryResult extends RemoteQueryResult {

    /** The remaining time of an entry that never expires. */
    long NEVER_EXPIRES = Long.MAX_VALUE;

    /** The state of a key. */
    enum Kind {
        /** This data group has no partition of the cache. */
        NO_CACHE,
        /**
         * The entry has expired according to the clock, but the log has not recorded that yet. It must be neither
         * returned nor reported as missing: retry the read.
         */
        DUE,
        /** Fresh, or stale within its stale window: may be returned. */
        PRESENT,
        /** Past its stale window, but still kept for clients that accept stale content. */
        STALE_IF_ERROR,
        /** A negative entry: a client has recorded that the key does not exist. */
        NEGATIVE,
        /** There is no entry. */
        MISSING
    }

    /**
     * An entry and its state.
     *
     * @param version 0 if there is no entry
     * @param ageMillis time since the entry was written
     * @param freshMillis remaining time for which it is fresh; negative if it is stale, {@link #NEVER_EXPIRES} if it
     *     never expires
     * @param shownMillis remaining time until its {@code kind} changes without a command; {@link #NEVER_EXPIRES} if it
     *     does not
     * @param mayBeInStore whether only the backing store can tell if the entry exists
     * @param changed the sequence of the last explicit change to the key, as far as it is remembered
     * @param basis the sequence of the last step that changed this partition; later writes get higher versions. A
     *     {@link FillLease} granted now has this basis
     */
    record EntryLookup(
            Kind kind,
            long version,
            @Nullable EntryContent content,
            Freshness windows,
            List<String> tags,
            long ageMillis,
            long freshMillis,
            long shownMillis,
            boolean dirty,
            boolean mayBeInStore,
            long changed,
            long basis)
            implements CacheQueryResult {

        public static final EntryLookup NO_CACHE = withoutEntry(Kind.NO_CACHE, false, 0, 0);

        public EntryLookup {
            tags = List.copyOf(tags);
        }

        public static EntryLookup missing(boolean mayBeInStore, long changed, long basis) {
            return withoutEntry(Kind.MISSING, mayBeInStore, changed, basis);
        }

        private static EntryLookup withoutEntry(Kind kind, boolean mayBeInStore, long changed, long basis) {
            return new EntryLookup(
                    kind,
                    0,
                    null,
                    Freshness.NEVER_EXPIRES,
                    List.of(),
                    0,
                    0,
                    NEVER_EXPIRES,
                    false,
                    mayBeInStore,
                    changed,
                    basis);
        }
    }

    /**
     * The state of a cache's partition. Counts may include entries that have expired or were purged and are not removed
     * yet.
     *
     * @param known false if this data group has no partition of the cache; the other values are zero then
     * @param absent number of negative entries
     * @param kept number of entries that are kept only for clients that accept stale content
     * @param tombstones number of deleted keys that are remembered for a while
     * @param floors number of tag purges that are remembered
     * @param oldestDirtyMillis how long the oldest change has waited to be written back
     * @param sweeping whether purged or cleared entries are still being removed
     * @param store the state of the backing store; null if the cache has none
     */
    record PartView(
            boolean known,
            long birth,
            long version,
            long present,
            long absent,
            long kept,
            long tombstones,
            long bytes,
            long bytesMax,
            long dirty,
            long dirtyBytes,
            long oldestDirtyMillis,
            int floors,
            boolean sweeping,
            Tally tally,
            @Nullable BackingStoreWatermark store)
            implements CacheQueryResult {

        /** The view of a partition that the data group does not have. */
        public static final PartView MISSING =
                new PartView(false, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false, Tally.ZERO, null);
    }

    /** Counters of a partition since it was created. */
    record Tally(
            long written,
            long deleted,
            long expired,
            long swept,
            long evicted,
            long evictedBytes,
            long purges,
            long clears,
            long fills,
            long fillsVoid,
            long refused,
            long writtenBack,
            long reloaded,
            @Since(FeatureBound.RECLAMATION) long presumedPurged) {

        public static final Tally ZERO = new Tally(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    record Victims(List<CacheCommand.Victim> victims) implements CacheQueryResult {

        public Victims {
            victims = List.copyOf(victims);
        }
    }

    /**
     * The entries to evict, unless they were used in copies.
     *
     * @param candidates the keys of the victims and of the entries that are next in line; empty if use is irrelevant
     */
    record Selection(List<CacheCommand.Victim> victims, List<String> candidates) implements CacheQueryResult {

        public Selection {
            victims = List.copyOf(victims);
            candidates = List.copyOf(candidates);
        }
    }

    /**
     * An entry that is waiting to be written to the backing store.
     *
     * @param content null for a negative entry and for a deletion
     * @param gone whether the entry has ended, so that the store should remove it
     * @param remainingMillis remaining time until the entry is discarded entirely; {@link #NEVER_EXPIRES} if it never is
     */
    record DirtyRow(
            String key,
            long version,
            @Nullable EntryContent content,
            boolean gone,
            Freshness windows,
            List<String> tags,
            long remainingMillis) {

        public DirtyRow {
            tags = List.copyOf(tags);
        }
    }

    /** @param basis the last step that changed the partition: the rows show the state after it */
    record DirtyRows(List<DirtyRow> rows, long basis) implements CacheQueryResult {

        public DirtyRows {
            rows = List.copyOf(rows);
        }
    }

    /** @param stale false unless the query asks for it */
    record KeyMark(
            String key,
            long version,
            Kind kind,
            int size,
            @Since(FeatureBound.SAFE_DEFAULTS) boolean stale) {}

    /** @param next the next page starts after this key; null on the last page */
    record KeyPage(List<KeyMark> keys, @Nullable String next) implements CacheQueryResult {

        public KeyPage {
            keys = List.copyOf(keys);
        }
    }

    record PartMark(CacheName cache, long birth, long version) {}

    /** @param next the next page starts with this name; null on the last page */
    record PartitionPage(List<PartMark> parts, @Nullable CacheName next) implements CacheQueryResult {

        public PartitionPage {
            parts = List.copyOf(parts);
        }
    }

    record NodeLease(String node, long incarnation, long renewal, long leaseMillis) {}

    record NodeLeases(List<NodeLease> nodes) implements CacheQueryResult {

        public NodeLeases {
            nodes = List.copyOf(nodes);
        }
    }

    record PrefixEntry(String key, long version, EntryContent content, boolean stale) {}

    /**
     * The fresh and stale entries of a prefix, ordered by key.
     *
     * @param birth identifies the cache; 0 if this data group has no partition of it
     * @param tooLarge whether the entries exceed the limits of a view, and are omitted
     * @param validMillis the time until the first entry expires; if not positive, it is {@link Kind#DUE}
     */
    record PrefixEntries(long birth, List<PrefixEntry> entries, boolean tooLarge, long validMillis)
            implements CacheQueryResult {

        public PrefixEntries {
            entries = List.copyOf(entries);
        }
    }

    /**
     * The rows of a partition that may be removed to free memory.
     *
     * @param rowBytes the average heap size of a row
     */
    record DisposableRows(CacheName cache, int entries, int tombstones, long rowBytes) {

        public long bytes() {
            return rowBytes * entries + rowBytes * tombstones;
        }
    }

    record Disposable(List<DisposableRows> partitions) implements CacheQueryResult {

        public Disposable {
            partitions = List.copyOf(partitions);
        }
    }
}
