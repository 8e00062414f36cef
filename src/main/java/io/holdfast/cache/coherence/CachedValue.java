package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.protocol.CacheAgent;

/**
 * An entry in this node's memory.
 *
 * @param askedMillis when it was requested, by this node's clock
 */
record CachedValue(EntryLookup lookup, long askedMillis) {

    /** Approximate memory for the key and its place in the table. */
    private static final int OVERHEAD_BYTES = 256;

    /**
     * How long a node may cache the home's reply: until the entry's next timed state change. Zero or negative if it
     * must not be cached.
     */
    static long lives(EntryLookup entryLookup) {
        if (entryLookup.kind() == Kind.NO_CACHE || entryLookup.kind() == Kind.STALE_IF_ERROR) {
            return 0;
        }
        boolean ages = entryLookup.kind() == Kind.PRESENT || entryLookup.kind() == Kind.NEGATIVE;
        return ages
                ? CoherenceProperties.shortened(Math.min(entryLookup.freshMillis(), entryLookup.shownMillis()))
                : Long.MAX_VALUE;
    }

    /** This value with the grant and lifetime that the home has returned. */
    CacheAgent.Answer<CachedValue> under(CoherenceMessage.ReadReply shown) {
        return new CacheAgent.Answer<>(shown.grant(), this, lookup.dirty(), shown.livesMillis());
    }

    int weight() {
        var content = lookup.content();
        int tags = 0;
        for (var tag : lookup.tags()) {
            tags += 48 + tag.length();
        }
        return OVERHEAD_BYTES
                + tags
                + (content == null ? 0 : content.size() + content.type().length());
    }
}
