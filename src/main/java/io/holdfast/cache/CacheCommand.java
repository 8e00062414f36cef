package io.holdfast.cache;

import static io.holdfast.cache.CommandChecks.checkCondition;
import static io.holdfast.cache.CommandChecks.checkNode;
import static io.holdfast.cache.CommandChecks.checkedTags;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.Since;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands of {@code CacheMachine}: changes to the cache partitions and node leases of one data group. */
public sealed interface CacheCommand extends Command {

    /** The target cache; null for node lease commands. */
    default @Nullable CacheName cache() {
        return null;
    }

    /**
     * Calls the consumer for every key that the command may change, other than through {@link #touchesWholeCache} or
     * {@link #tags}.
     */
    default void keys(Consumer<CacheKey> each) {}

    /** Whether the command may change every entry of the cache. */
    default boolean touchesWholeCache() {
        return false;
    }

    /** The tags whose entries the command may change. */
    default List<String> tags() {
        return List.of();
    }

    @Override
    default boolean needsRoom() {
        return this instanceof Write || this instanceof Increment || this instanceof WriteAll || this instanceof Reload;
    }

    @Override
    default void countResources(ResourceCounter counter) {
        var kind = ResourceCounter.Kind.WRITTEN_KEY;
        switch (this) {
            case EntryChange change ->
                counter.count(kind, change.cache(), change.key().key());
            case WriteAll all -> all.items().forEach(item -> counter.count(kind, all.cache(), item.key()));
            case DeleteAll all -> all.items().forEach(item -> counter.count(kind, all.cache(), item.key()));
            default -> {
                // No client has named a key.
            }
        }
    }

    /** A command about a single entry. */
    sealed interface OfEntry extends CacheCommand {

        CacheKey key();

        @Override
        default CacheName cache() {
            return key().cache();
        }
    }

    /** A command that may change a single entry. */
    sealed interface EntryChange extends OfEntry {

        @Override
        default void keys(Consumer<CacheKey> each) {
            each.accept(key());
        }
    }

    /**
     * Creates or configures the partition of a cache in this data group. A partition of an earlier cache of the same
     * name has to be dropped first. Settings replace only those of a lower version.
     *
     * @param birth identifies the cache: the first version it had in the catalog
     * @param version the version of the settings
     * @param bytesMax this partition's share of the cache's size limit
     * @param revised whether a new partition refuses fill leases that were granted before it existed
     */
    record Configure(
            CacheName cache,
            long birth,
            long version,
            CacheSettings settings,
            long bytesMax,
            @Since(FeatureBound.REVISED_RULES) boolean revised)
            implements CacheCommand {

        public Configure(CacheName cache, long birth, long version, CacheSettings settings, long bytesMax) {
            this(cache, birth, version, settings, bytesMax, false);
        }

        public Configure {
            Bounds.check("bytesMax", bytesMax, 1, CacheLimits.BYTES_MAX);
        }
    }

    /** Drops the partition of a cache, unless the cache was created after {@code birth}. */
    record Drop(CacheName cache, long birth) implements CacheCommand {

        @Override
        public boolean touchesWholeCache() {
            return true;
        }
    }

    /**
     * The new state of an entry; without content, it is a negative entry, which records that the key does not exist.
     */
    record NewEntry(@Nullable EntryContent content, Freshness windows, List<String> tags) {

        public NewEntry {
            tags = checkedTags(tags);
        }
    }

    /**
     * Writes an entry.
     *
     * @param ifVersion the version that the entry must have, or one of the conditions above
     * @param fill the write fails if the key has changed since this lease was granted; null for an ordinary write
     */
    record Write(
            CacheKey key,
            NewEntry draft,
            long ifVersion,
            @Nullable FillLease fill) implements EntryChange {

        public Write {
            checkCondition(ifVersion);
        }
    }

    /**
     * Requests a fill lease, so that only one client loads a missing entry. Leases are soft state of the group's
     * leader, which answers this command itself: it is never in the log.
     *
     * @param holder the principal that will own the lease; empty while authentication is off
     * @param seen the version that the caller has read, 0 for none; if there is another by now, it has to read again.
     *     It is negative in a {@link #renewal}
     * @param millis how long no other client is granted a lease
     */
    record GrantFill(CacheKey key, String holder, long seen, long millis) implements OfEntry {

        public GrantFill {
            Bounds.checkMillis("the duration of a fill lease", millis, 1, CacheLimits.FILL_MILLIS_MAX);
        }

        /**
         * Returns a request to grant a lease again. Its number is sent as a version that no entry has, so a leader
         * without renewals responds with {@code FillPending}, and no feature level is needed.
         */
        public static GrantFill renewal(CacheKey key, String holder, FillLease lease, long millis) {
            return new GrantFill(key, holder, Long.MIN_VALUE | lease.number(), millis);
        }

        public boolean isRenewal() {
            return seen < 0;
        }

        public boolean renews(FillLease lease) {
            return seen == (Long.MIN_VALUE | lease.number());
        }
    }

    /**
     * Releases a fill lease before it expires. The leader ends the lease, and the log wakes the clients on all nodes
     * that wait for the entry. Nodes of feature level 1 do not support this command.
     */
    record ReturnFill(CacheKey key, FillLease fill) implements OfEntry, FeatureBound {

        @Override
        public int featureLevel() {
            return FeatureBound.NAMES;
        }
    }

    /** Deletes an entry. Fill leases for the key become invalid, even if there was no entry. */
    record Delete(CacheKey key, long ifVersion) implements EntryChange {

        public Delete {
            checkCondition(ifVersion);
        }
    }

    /**
     * Adds to a number in decimal text. A missing entry counts as zero; an existing entry keeps its lifetimes and
     * tags.
     *
     * @param windows the lifetimes of the entry if this command creates it
     * @param restartsStale whether a stale entry counts as missing
     * @param newTags the tags of the entry if this command creates it
     */
    record Increment(
            CacheKey key,
            long by,
            Freshness windows,
            long ifVersion,
            @Since(FeatureBound.REVISED_RULES) boolean restartsStale,
            @Since(FeatureBound.REVISED_RULES) List<String> newTags)
            implements EntryChange {

        public Increment {
            checkCondition(ifVersion);
            newTags = checkedTags(newTags);
        }

        public Increment(CacheKey key, long by, Freshness windows, long ifVersion) {
            this(key, by, windows, ifVersion, false, List.of());
        }
    }

    /** Gives a fresh entry new lifetimes, and keeps its value and tags. Without one, the condition fails. */
    record Touch(CacheKey key, Freshness windows, long ifVersion) implements EntryChange, FeatureBound {

        public Touch {
            checkCondition(ifVersion);
        }

        @Override
        public int featureLevel() {
            return FeatureBound.TOUCH;
        }
    }

    /** One write of a {@link WriteAll}. */
    record Item(String key, NewEntry draft, long ifVersion) {

        public Item {
            checkCondition(ifVersion);
        }

        long size() {
            return key.length()
                    + (draft.content() == null ? 0L : draft.content().size());
        }
    }

    /** One delete of a {@link DeleteAll}. */
    record Removal(String key, long ifVersion) {

        public Removal {
            checkCondition(ifVersion);
        }
    }

    /**
     * Writes several entries in one step.
     *
     * @param atomic whether nothing is written if the condition of any entry fails
     */
    record WriteAll(CacheName cache, List<Item> items, boolean atomic) implements CacheCommand {

        public WriteAll {
            items = List.copyOf(items);
            Bounds.check("the size of a batch", items.size(), 1, CacheLimits.BATCH_MAX);
            var unused = CacheKey.distinct(cache, items.stream().map(Item::key).toList());
            long bytes = items.stream().mapToLong(Item::size).sum();
            Bounds.check("the size of a batch in bytes", bytes, 0, CacheLimits.BATCH_BYTES_MAX);
        }

        @Override
        public void keys(Consumer<CacheKey> each) {
            items.forEach(item -> each.accept(new CacheKey(cache, item.key())));
        }
    }

    /** Deletes several entries in one step; see {@link WriteAll}. */
    record DeleteAll(CacheName cache, List<Removal> items, boolean atomic) implements CacheCommand {

        public DeleteAll {
            items = List.copyOf(items);
            Bounds.check("the size of a batch", items.size(), 1, CacheLimits.BATCH_MAX);
            var unused =
                    CacheKey.distinct(cache, items.stream().map(Removal::key).toList());
        }

        @Override
        public void keys(Consumer<CacheKey> each) {
            items.forEach(item -> each.accept(new CacheKey(cache, item.key())));
        }
    }

    /**
     * Invalidates all entries that carry one of these tags and were written before this command.
     *
     * @param soft whether the entries only become stale: their stale windows begin now
     * @param summarizes whether purge records that this one displaces are summarized, if there is a backing store
     */
    record Purge(
            CacheName cache,
            List<String> tags,
            boolean soft,
            @Since(FeatureBound.RECLAMATION) boolean summarizes) implements CacheCommand {

        public Purge(CacheName cache, List<String> tags, boolean soft) {
            this(cache, tags, soft, false);
        }

        public Purge {
            tags = checkedTags(tags);
            Bounds.check("the number of tags", tags.size(), 1, CacheLimits.TAGS_MAX);
        }
    }

    /** Invalidates all entries that were written before this command. */
    record Clear(CacheName cache) implements CacheCommand {

        @Override
        public boolean touchesWholeCache() {
            return true;
        }
    }

    /** Removes the oldest tombstones to free memory. Fill leases that are older than these become invalid. */
    record DropTombstones(CacheName cache, int count) implements CacheCommand, FeatureBound {

        public DropTombstones {
            Bounds.check("count", count, 1, CacheLimits.STEP_MAX);
        }

        @Override
        public int featureLevel() {
            return FeatureBound.RECLAMATION;
        }
    }

    /** An entry and the version it had when it was selected. */
    record Victim(String key, long version) {}

    /** Evicts these entries to make room, unless they have changed since they were selected. */
    record Evict(CacheName cache, List<Victim> victims) implements CacheCommand {

        public Evict {
            victims = List.copyOf(victims);
            Bounds.check("the number of victims", victims.size(), 1, CacheLimits.EVICTION_MAX);
        }

        @Override
        public void keys(Consumer<CacheKey> each) {
            victims.forEach(victim -> each.accept(new CacheKey(cache, victim.key())));
        }
    }

    /**
     * Marks entries, or their deletion, as written to the backing store at these versions. All others stay dirty.
     *
     * @param life the connection generation used for the write; the command has no effect if it is outdated
     * @param mark the watermark that the store returned for the write
     */
    record Clean(CacheName cache, long life, long mark, List<Victim> rows) implements CacheCommand {

        public Clean {
            rows = List.copyOf(rows);
            Bounds.check("life", life, 1, Long.MAX_VALUE);
            Bounds.check("the number of rows", rows.size(), 1, CacheLimits.BATCH_MAX);
        }
    }

    /**
     * Reports that the backing store was replaced, has restarted, or has lost data. If its watermark is too low,
     * everything in the cache is written to it again, and entries that only the store had are discarded.
     *
     * @param life the {@link BackingStoreWatermark#life} that was current when this was noticed
     * @param run the store's run id
     * @param found the watermark reported by the store
     */
    record AttachStore(CacheName cache, long birth, long life, String run, long found) implements CacheCommand {

        public AttachStore {
            Bounds.check("the length of a run id", run.length(), 1, BackingStoreWatermark.RUN_LENGTH_MAX);
        }
    }

    /**
     * Requests a lookup lease, so that only one node looks a missing entry up in the backing store. Refused if the
     * store cannot have the entry. Like {@link GrantFill}, it is never in the log.
     *
     * @param changed the latest change that the caller knows; a leader that lacks this change may have been deposed
     *     and must not answer
     * @param millis how long no other node is granted a lookup
     */
    record GrantLookup(CacheKey key, long changed, long millis) implements OfEntry {

        public GrantLookup {
            Bounds.checkMillis("the duration of a lookup", millis, 1, CacheLimits.FILL_MILLIS_MAX);
        }
    }

    /**
     * Ends a lookup that found nothing to load into the cache. Like {@link GrantLookup}, it is never in the log.
     *
     * @param found false if the store does not have the entry; true if that is not known
     */
    record EndLookup(CacheKey key, FillLease lookup, boolean found) implements OfEntry {}

    /** Records that the backing store does not have the entry either, unless the key has changed since the lookup. */
    record NoteMissing(CacheKey key, FillLease lookup) implements OfEntry {}

    /**
     * Loads an entry from the backing store into the cache, unless the key has changed since the lookup.
     *
     * @param epoch the {@link BackingStoreWatermark#epoch} in which the entry was written to the store
     * @param version the version it has in the store
     * @param freshMillis remaining fresh time; negative if stale, {@link CacheQueryResult#NEVER_EXPIRES} if the entry
     *     never expires
     */
    record Reload(CacheKey key, long epoch, long version, NewEntry draft, long freshMillis, FillLease lookup)
            implements EntryChange {}

    /**
     * Grants a node a lease under which it may keep copies of entries.
     *
     * @param incarnation higher than any that the node has used before; it has no copies from earlier ones
     * @param leaseMillis how long the node treats the lease as valid, measured from when it sent the open or renewal
     *     request
     */
    record OpenNode(String node, long incarnation, long leaseMillis) implements CacheCommand {

        public OpenNode {
            checkNode(node);
            Bounds.checkMillis("leaseMillis", leaseMillis, 1, CacheLimits.LEASE_MILLIS_MAX);
        }
    }

    /** Renews a node's lease, unless it has been ended. */
    record RenewNode(String node, long incarnation, long renewal) implements CacheCommand {

        public RenewNode {
            checkNode(node);
        }
    }

    /** Ends a node's lease, unless it has been renewed since. */
    record ExpireNode(String node, long incarnation, long renewal) implements CacheCommand {

        public ExpireNode {
            checkNode(node);
        }
    }
}
