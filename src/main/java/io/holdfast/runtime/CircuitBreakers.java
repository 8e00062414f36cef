package io.holdfast.runtime;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;

/** The settings that all circuit breakers of a node share. */
public final class CircuitBreakers {

    /** With the library's wall clock, an open breaker stays open for as long as that clock is set back. */
    private static final InstantSource MONOTONIC = () -> Instant.EPOCH.plusNanos(System.nanoTime());

    private CircuitBreakers() {}

    public static CircuitBreakerConfig.Builder config() {
        return CircuitBreakerConfig.custom().clock(MONOTONIC.withZone(ZoneOffset.UTC));
    }
}
