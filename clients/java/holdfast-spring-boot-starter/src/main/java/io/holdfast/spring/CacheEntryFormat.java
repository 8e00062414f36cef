package io.holdfast.spring;

import io.holdfast.client.Content;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.NullValue;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;

/**
 * Converts between the values and the entries of one cache. An entry consists of {@code #}, a fingerprint of the key and the
 * codec's format, and, unless the value is null, a line feed and the codec's bytes.
 *
 * <p>An entry of any other form, such as plain JSON, is a miss, because it has no fingerprint.
 */
final class CacheEntryFormat {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastCache.class);
    private static final String MEDIA_TYPE = "application/vnd.holdfast.spring-cache";
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_WARNINGS = 100;

    /** An entry that is a miss for every key. */
    static final Content PLACEHOLDER = new Content(MEDIA_TYPE, new byte[] {'#'});

    private final String cacheName;
    private final CacheCodec codec;
    private final boolean cacheNullValues;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    CacheEntryFormat(String cacheName, CacheCodec codec, boolean cacheNullValues) {
        this.cacheName = cacheName;
        this.codec = codec;
        this.cacheNullValues = cacheNullValues;
    }

    static boolean isPlaceholder(Content entry) {
        return entry != null && Arrays.equals(entry.bytes(), PLACEHOLDER.bytes());
    }

    /** Returns the entry for a value, or null if the value cannot be cached. */
    Content encode(CacheKey key, Object value) {
        var header = header(key);
        if (value == null || value instanceof NullValue) {
            return cacheNullValues ? new Content(MEDIA_TYPE, header) : null;
        }
        try {
            var payload = codec.encode(value);
            int size = header.length + 1 + payload.length;
            checkSize(size);
            verify(value, codec.decode(payload));
            return new Content(
                    MEDIA_TYPE,
                    ByteBuffer.allocate(size)
                            .put(header)
                            .put((byte) '\n')
                            .put(payload)
                            .array());
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            warnOnce("cannot store a value of type " + value.getClass().getTypeName(), key, e);
            return null;
        }
    }

    static void checkSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException("the encoded value exceeds 1 MiB; cache smaller values");
        }
    }

    /** The default codec checks each object itself, which also works for objects without an {@code equals} method. */
    private void verify(Object value, Object copy) {
        if (!(codec instanceof DefaultCacheCodec) && supportsEquals(value) && !Objects.deepEquals(value, copy)) {
            throw new IllegalArgumentException("the codec " + codec.format() + " does not restore an equal value");
        }
    }

    private static boolean supportsEquals(Object value) {
        if (value instanceof Object[] array) {
            return supportsEquals(Arrays.asList(array));
        }
        if (value instanceof Map<?, ?> map) {
            return supportsEquals(map.values());
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().allMatch(CacheEntryFormat::supportsEquals);
        }
        return value == null || ApplicationValueTypes.overridesEquals(value.getClass());
    }

    /** Returns the value of an entry, or null if the entry is null or is not a hit for this key and type. */
    ValueWrapper decode(CacheKey key, Content entry, ResolvableType expected) {
        if (entry == null) {
            return null;
        }
        var header = header(key);
        var bytes = entry.bytes();
        int end = header.length;
        boolean isNull = bytes.length == end;
        if (bytes.length < end || !Arrays.equals(header, 0, end, bytes, 0, end) || (isNull && !cacheNullValues)) {
            return null;
        }
        try {
            var value = isNull ? null : codec.decode(Arrays.copyOfRange(bytes, end + 1, bytes.length));
            if (!CachedReturnTypes.isInstance(expected, value)) {
                throw new IllegalArgumentException("the value does not have the method's return type " + expected);
            }
            return new SimpleValueWrapper(value);
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            warnOnce("treats an unreadable entry as a miss", key, e);
            return null;
        }
    }

    private byte[] header(CacheKey key) {
        return ("#" + key.fingerprint(codec.format())).getBytes(StandardCharsets.US_ASCII);
    }

    /** Logs the first occurrence of a problem as a warning, and later ones at debug level. */
    void warnOnce(String problem, CacheKey key, Throwable cause) {
        boolean isFirst = warnings.size() < MAX_WARNINGS && warnings.add(problem);
        var event = isFirst ? LOG.atWarn() : LOG.atDebug();
        event.log("Cache {} {} (key {}): {}", cacheName, problem, key.slot(), cause.toString());
    }
}
