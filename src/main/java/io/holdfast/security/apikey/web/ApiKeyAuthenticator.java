package io.holdfast.security.apikey.web;

import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.StateReader;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyLimits;
import io.holdfast.security.apikey.ApiKeyMachine;
import io.holdfast.security.apikey.ApiKeyView;
import io.holdfast.web.Caller;
import io.holdfast.web.TokenAuthenticator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Authenticates API keys with this node's copy of the state. Only if the copy lacks a key is it read linearizably,
 * because a node that has just started lags behind and would reject valid keys. Results are cached for 500 ms, so a
 * node accepts a revoked key until its copy has caught up, and for up to 500 ms more. A node that is cut off from the
 * cluster does not learn of the revocation, but cannot commit anything either.
 */
@Component
final class ApiKeyAuthenticator implements TokenAuthenticator {

    static final long CACHED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * A cached lookup. Unknown keys are cached too; the cache is cleared when it holds more entries than there can be
     * keys.
     */
    private record CachedKey(@Nullable ApiKeyView key, long atNanos) {}

    private final CoordinationGroup coordinationGroup;
    private final BootstrapKey bootstrapKey;
    private final Map<ApiKeyId, CachedKey> cache = new ConcurrentHashMap<>();

    ApiKeyAuthenticator(CoordinationGroup coordinationGroup, BootstrapKey bootstrapKey) {
        this.bootstrapKey = bootstrapKey;
        this.coordinationGroup = coordinationGroup;
    }

    @Override
    public @Nullable Caller of(String token, String address) {
        var presented = BearerKey.parse(token);
        if (presented == null) {
            return null;
        }
        var key = find(presented.key());
        if (key == null || !key.hash().matches(presented.hash())) {
            return null;
        }
        return new Caller(key.principal(), key.key().toString(), key.access(), address);
    }

    private @Nullable ApiKeyView find(ApiKeyId id) {
        long now = System.nanoTime();
        var known = cache.get(id);
        if (known != null && now - known.atNanos() < CACHED_NANOS) {
            return known.key();
        }
        StateReader<ApiKeyMachine, @Nullable ApiKeyView> lookup =
                (keys, clusterNow) -> alive(keys.find(id), clusterNow);
        var key = coordinationGroup.readLocal(KEYS, lookup);
        if (key == null) {
            key = coordinationGroup.read(KEYS, lookup);
        }
        if (key == null && bootstrapKey.awaitCreation(id)) {
            key = coordinationGroup.read(KEYS, lookup);
        }
        if (cache.size() > ApiKeyLimits.KEYS_MAX) {
            cache.clear();
        }
        cache.put(id, new CachedKey(key, now));
        return key;
    }

    /** Ignores expired keys, which a lagging replica may still contain. */
    private static @Nullable ApiKeyView alive(@Nullable ApiKeyView key, long nowMillis) {
        boolean over = key != null && key.expiresMillis() != 0 && key.expiresMillis() <= nowMillis;
        return over ? null : key;
    }
}
