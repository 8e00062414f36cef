package io.holdfast.spring;

import java.io.IOException;
import org.springframework.util.ClassUtils;

/**
 * Converts cached values to and from bytes. Implementations must be thread-safe and must restrict the classes that they
 * instantiate, because any client with write access to the cache controls the bytes.
 *
 * @see CacheOptions#codec
 */
public interface CacheCodec {

    /**
     * Encodes a value. If this method throws an exception, the value is not cached.
     *
     * @param value the value, never null
     */
    byte[] encode(Object value) throws IOException;

    /** Decodes the result of {@link #encode}. If this method throws an exception, the entry is a miss. */
    Object decode(byte[] bytes) throws IOException;

    /**
     * Returns the name of the format, by default the name of the codec's class. Entries written with another name are
     * misses, so change the name when the format changes.
     */
    default String format() {
        return ClassUtils.getUserClass(this).getName();
    }
}
