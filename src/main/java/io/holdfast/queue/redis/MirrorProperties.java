package io.holdfast.queue.redis;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the queue mirror in Redis. The connection to Redis is set in {@code spring.data.redis}.
 *
 * @param queues whether queues are mirrored
 * @param prefix prefix of all keys
 * @param interval pause between two checks for changes
 */
@ConfigurationProperties("holdfast.mirror")
record MirrorProperties(
        @DefaultValue("false") boolean queues,
        @DefaultValue("holdfast") String prefix,
        @DefaultValue("200ms") Duration interval) {

    MirrorProperties {
        if (prefix.isBlank()) {
            throw new IllegalArgumentException("holdfast.mirror.prefix must not be empty; use a name such as holdfast");
        }
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException("holdfast.mirror.interval is " + interval.toMillis()
                    + " ms; it must be a positive duration, for example 200ms");
        }
    }
}
