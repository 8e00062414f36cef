package io.holdfast.cache;

import io.holdfast.core.Text;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one entry: the cache and the key in it.
 *
 * @param key any text without unpaired surrogates, at most {@link CacheLimits#KEY_BYTES_MAX} bytes of UTF-8
 */
public record CacheKey(CacheName cache, String key) implements Comparable<CacheKey> {

    public CacheKey {
        Text.check("a key", key);
        int bytes = Text.bytesOf(key);
        if (bytes < 1 || bytes > CacheLimits.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a key must be 1 to " + CacheLimits.KEY_BYTES_MAX + " bytes of valid UTF-8, not " + bytes);
        }
    }

    /**
     * The text whose hash selects the data group of the entry: the key, or only the part between its first
     * <code>{</code> and the next <code>}</code> if that is not empty (a hash tag), so that related keys can be kept in
     * one group.
     */
    public String rooted() {
        var tag = hashTag();
        return cache.value() + '/' + (tag == null ? key : tag);
    }

    /** The hash tag; null if the key has none. All keys that begin with a tagged key have the same tag. */
    public @Nullable String hashTag() {
        int from = key.indexOf('{');
        int to = key.indexOf('}', from + 1);
        return from < 0 || to <= from + 1 ? null : key.substring(from + 1, to);
    }

    /**
     * Implemented by hand because every read looks up keys, and the record's generated method is several times slower.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CacheKey that
                && key.equals(that.key)
                && cache.value().equals(that.cache.value());
    }

    @Override
    public int hashCode() {
        return 31 * cache.value().hashCode() + key.hashCode();
    }

    @Override
    public int compareTo(CacheKey other) {
        int byCache = cache.compareTo(other.cache);
        return byCache != 0 ? byCache : key.compareTo(other.key);
    }

    @Override
    public String toString() {
        return cache + "/" + key;
    }

    /**
     * Returns the entries of a batch, sorted by key.
     *
     * @throws IllegalArgumentException if a key is not valid or occurs twice, because the order of its two changes
     *     would be undefined
     */
    public static Set<CacheKey> distinct(CacheName cache, List<String> keys) {
        var entries = new TreeSet<CacheKey>();
        for (var key : keys) {
            if (!entries.add(new CacheKey(cache, key))) {
                throw new IllegalArgumentException("keys in a batch must be unique, but " + key + " occurs twice");
            }
        }
        return entries;
    }
}
