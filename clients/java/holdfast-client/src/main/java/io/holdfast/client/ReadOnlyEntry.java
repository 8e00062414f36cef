package io.holdfast.client;

import java.nio.ByteBuffer;

/**
 * An entry of a cache whose value cannot be modified; see {@link SharedCache#getReadOnly}.
 *
 * @param type the media type of the value
 * @param value a read-only buffer with its own position; later writes of the key do not change its content
 * @param version see {@link CacheEntry#version()}
 * @param isStale see {@link CacheEntry#isStale()}
 */
public record ReadOnlyEntry(String type, ByteBuffer value, long version, boolean isStale) {

    static ReadOnlyEntry of(CacheEntry entry) {
        var value = ByteBuffer.wrap(entry.value().bytes()).asReadOnlyBuffer();
        return new ReadOnlyEntry(entry.value().type(), value, entry.version(), entry.isStale());
    }
}
