package io.holdfast.cache.service;

import io.holdfast.cache.CacheLimits;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits for cache requests on this node.
 *
 * @param fillLease duration of a fill lease, during which no other client is granted one for the entry
 * @param waitersMax how many requests may wait for an entry or a view on this node
 */
@ConfigurationProperties("holdfast.cache")
public record CacheProperties(
        @DefaultValue("10s") Duration fillLease,
        @DefaultValue("4096") int waitersMax) {

    public CacheProperties {
        if (fillLease.toMillis() < 1 || fillLease.toMillis() > CacheLimits.FILL_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "holdfast.cache.fill-lease must be between 1ms and 60s, such as 10s, not " + fillLease);
        }
        if (waitersMax < 1) {
            throw new IllegalArgumentException("holdfast.cache.waiters-max must be at least 1, not " + waitersMax);
        }
    }
}
