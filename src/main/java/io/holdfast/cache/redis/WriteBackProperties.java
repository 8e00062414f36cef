package io.holdfast.cache.redis;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration of Redis as a backing store. The address of Redis is in {@code spring.data.redis}. The values must be
 * the same on all nodes.
 *
 * @param enabled whether caches can use Redis as a backing store
 * @param prefix the prefix of all keys
 * @param interval pause between two checks for changes to write back
 * @param tombstone how long Redis remembers deletions; correctness does not depend on it
 */
@ConfigurationProperties("holdfast.cache.redis")
record WriteBackProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("holdfast") String prefix,
        @DefaultValue("50ms") Duration interval,
        @DefaultValue("1h") Duration tombstone) {

    WriteBackProperties {
        if (prefix.isBlank()) {
            throw new IllegalArgumentException(
                    "holdfast.cache.redis.prefix must not be empty; use a name such as holdfast");
        }
        if (interval.toMillis() < 1) {
            throw new IllegalArgumentException("holdfast.cache.redis.interval must be at least 1ms, for example 50ms");
        }
        if (tombstone.compareTo(Duration.ofMinutes(1)) < 0) {
            throw new IllegalArgumentException("holdfast.cache.redis.tombstone must be at least 1m, for example 1h");
        }
    }
}
