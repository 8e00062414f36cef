package io.holdfast.cache;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Result;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The result of a {@link CacheCommand}. */
public sealed interface CacheResult extends Result {

    record Configured(long birth, long version) implements CacheResult {}

    record Dropped() implements CacheResult {}

    /**
     * @param created whether there was no entry before
     * @param crowded whether the cache exceeds its size limit, so that the caller should evict entries
     */
    record Written(long version, boolean created, boolean crowded) implements CacheResult {}

    /** @param existed whether there was an entry; there is none now in either case */
    record Deleted(long version, boolean existed) implements CacheResult {}

    /** @param value the new value of the number */
    record Counted(long version, long value, boolean created) implements CacheResult {}

    /**
     * The result for one entry of a batch.
     *
     * @param version the new version; if the entry was refused, the version it has
     * @param changed whether the entry was created, or existed before it was deleted
     * @param refused why the entry was not changed; null if it was
     */
    record ItemResult(
            long version, boolean changed, @Nullable Reason refused) {}

    /**
     * The result of a batch, in the order of the request. An atomic batch either succeeds for every entry, or changes
     * nothing and marks the entries whose condition failed as refused.
     *
     * @param crowded as in {@link Written}
     */
    record Batched(List<ItemResult> items, boolean done, boolean crowded) implements CacheResult {

        public Batched {
            items = List.copyOf(items);
        }

        @Override
        public int parts() {
            return items.size();
        }

        @Override
        public boolean isTemporary() {
            var reasons = items.stream()
                    .map(ItemResult::refused)
                    .filter(Objects::nonNull)
                    .toList();
            boolean isUnchanged = !done || reasons.size() == items.size();
            return isUnchanged
                    && reasons.stream().anyMatch(reason -> reason.isLackOfRoom() || reason == Reason.ELSEWHERE);
        }
    }

    /** @param version everything in the scope of the command that was written before this version is invalid */
    record Purged(long version) implements CacheResult {}

    record Evicted(int entries) implements CacheResult {}

    /** @param cleaned how many entries were dirty and have not changed since they were written back */
    record Cleaned(int cleaned) implements CacheResult {}

    /** The partition's current view of its backing store. */
    record StoreAttached(BackingStoreWatermark store) implements CacheResult {}

    /**
     * The current lease of a node.
     *
     * @param done whether the requested state holds now
     * @param incarnation the incarnation of the current lease; 0 if there is none
     */
    record NodeKnown(boolean done, long incarnation, long renewal) implements CacheResult {}

    /** @param millis how long no other client is granted a lease for the entry */
    record FillGranted(FillLease lease, long millis) implements CacheResult {}

    /** @param millis how long another client may still take to fill the entry */
    record FillPending(long millis) implements CacheResult {}

    /** The fill lease has ended. */
    record FillReturned(CacheKey key) implements CacheResult, FeatureBound {

        @Override
        public int featureLevel() {
            return FeatureBound.NAMES;
        }
    }

    /**
     * The caller may look the entry up in the backing store.
     *
     * @param millis how long no other node is granted a lookup
     * @param birth identifies the cache
     * @param store selects the data in the store, and specifies the watermark that it must have reached
     */
    record LookupGranted(FillLease lookup, long millis, long birth, BackingStoreWatermark store)
            implements CacheResult {}

    /** The backing store does not have the entry either. */
    record NotStored() implements CacheResult {}

    /** @param version the version that the entry has; 0 if there is none */
    record Refused(Reason reason, long version) implements CacheResult {

        @Override
        public boolean isTemporary() {
            return reason.isLackOfRoom();
        }
    }

    /** Why a command was refused. */
    enum Reason {
        /** This data group has no partition of the cache. */
        NO_CACHE,
        /** The group still has a partition of an earlier cache of this name, which has to be dropped first. */
        EARLIER_CACHE,
        VERSION_DIFFERS,
        /** The key has changed since the fill lease was granted. */
        FILL_VOID,
        NOT_A_NUMBER,
        /** The result does not fit into 64 bits. */
        OVERFLOW,
        /** The cache is far above its size limit; entries have to be evicted first. */
        FULL,
        /** Too much data is waiting to be written to the backing store. */
        BACKLOG,
        /** Too many tags have been purged recently. */
        PURGES_MAX,
        /** The maximum number of nodes already has leases. */
        NODES_MAX,
        /** Only the backing store can tell whether the entry exists, and it has to be asked first. */
        ELSEWHERE,
        /** The fill lease belongs to another principal. */
        FILL_FOREIGN,
        /** The cache never evicts, and would exceed its size limit. */
        SIZE_LIMIT;

        private boolean isLackOfRoom() {
            return this == FULL || this == BACKLOG || this == PURGES_MAX || this == SIZE_LIMIT;
        }
    }
}
