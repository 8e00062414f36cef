package io.holdfast.security.apikey.web;

import io.holdfast.security.apikey.ApiKeyView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Finds the keys whose expiry is about to lock their principal out. */
final class KeyExpiry {

    private static final long NOTICE_MILLIS = Duration.ofDays(14).toMillis();

    /** A short-lived key counts only during the last fifth of its lifetime. */
    private static final int LIFETIME_PARTS = 5;

    private KeyExpiry() {}

    /** Counts the keys that expire soon, unless their principal has a longer-lived key with the same access. */
    static long countExpiring(List<ApiKeyView> keys, long nowMillis) {
        return keys.stream()
                .collect(Collectors.toMap(
                        key -> Map.entry(key.principal(), key.access()),
                        key -> key,
                        BinaryOperator.maxBy(Comparator.comparingLong(KeyExpiry::endMillis))))
                .values()
                .stream()
                .filter(key -> endMillis(key) - nowMillis
                        <= Math.min(NOTICE_MILLIS, (endMillis(key) - key.createdMillis()) / LIFETIME_PARTS))
                .count();
    }

    private static long endMillis(ApiKeyView key) {
        return key.expiresMillis() == 0 ? Long.MAX_VALUE : key.expiresMillis();
    }
}
