package io.holdfast.cache;

import io.holdfast.core.Event;
import io.holdfast.core.Topic;
import java.util.List;

/** Events about the entries of a cache. */
public sealed interface CacheEvent extends Event {

    CacheName cache();

    @Override
    default Topic topic() {
        return new CacheTopic(cache());
    }

    /** Events of a single entry. */
    sealed interface OfEntry extends CacheEvent {

        CacheKey key();

        @Override
        default CacheName cache() {
            return key().cache();
        }

        @Override
        default Topic topic() {
            return new EntryTopic(key());
        }
    }

    record PartMade(CacheName cache, long birth) implements CacheEvent {}

    record PartDropped(CacheName cache, long birth) implements CacheEvent {}

    /** @param size the size of the value in bytes; negative for a negative entry */
    record Written(CacheKey key, long version, int size) implements OfEntry {}

    record Deleted(CacheKey key, long version) implements OfEntry {}

    /** A client has returned its fill lease without filling the entry. */
    record FillReturned(CacheKey key) implements OfEntry {}

    /** @param version entries with one of the tags that were written before this version are invalid */
    record Purged(CacheName cache, List<String> tags, boolean soft, long version) implements CacheEvent {

        public Purged {
            tags = List.copyOf(tags);
        }
    }

    record Cleared(CacheName cache, long version) implements CacheEvent {}

    /** Entries have expired and are removed. */
    record Expired(CacheName cache, int entries) implements CacheEvent {}

    record Evicted(CacheName cache, int entries) implements CacheEvent {}

    /** These versions of the entries have been written to the backing store. */
    record Cleaned(CacheName cache, List<CacheCommand.Victim> entries) implements CacheEvent {

        public Cleaned {
            entries = List.copyOf(entries);
        }
    }

    /** The backing store has lost data. Everything in the cache is written to it again. */
    record StoreLost(CacheName cache, long epoch) implements CacheEvent {}

    /** The topic of events that concern a whole cache. */
    record CacheTopic(CacheName cache) implements Topic {}

    /** The topic of events about one entry. */
    record EntryTopic(CacheKey key) implements Topic {}
}
