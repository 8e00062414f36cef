package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import java.util.List;

/** A one-way message from a home to a node. Each may arrive late, twice or never. */
public sealed interface MessageToNode {

    /** The term of the home. */
    long term();

    /**
     * Orders the node to drop its copy and to acknowledge that.
     *
     * @param round identifies this round of invalidations of the entry
     */
    record Invalidate(CacheKey key, long term, long round) implements MessageToNode {}

    /**
     * Orders the node to drop all copies with one of the tags and to acknowledge that.
     *
     * @param tags if empty, all copies of the cache are dropped
     */
    record InvalidateTags(CacheName cache, List<String> tags, long term, long round) implements MessageToNode {

        public InvalidateTags {
            tags = List.copyOf(tags);
        }
    }

    /**
     * The copy under this grant or an earlier one is no longer the only one. The values that nodes return do not depend
     * on it.
     */
    record Downgrade(CacheKey key, long term, long grant) implements MessageToNode {

        private static final CacheKey ANY = new CacheKey(new CacheName("any"), "any");

        /** Returns a downgrade that only announces a term: no grant has the number 0, so its key is irrelevant. */
        static Downgrade ofEarlierTerms(long term) {
            return new Downgrade(ANY, term, 0);
        }
    }
}
