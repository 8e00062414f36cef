package io.holdfast.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Caches the signing keys of one issuer. A token with a known key never waits for the issuer; all others share one
 * fetch, and its failure.
 *
 * <p>Nimbus' outage-tolerant source is not used, because it hides a failed fetch: a valid token with a new key would be
 * rejected as forged instead of being retried.
 */
final class SigningKeys implements JWKSource<SecurityContext> {

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

    /** How long a request waits for the issuer. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    /** A fetch that has failed, or has not finished, is repeated after this time. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private record Version(JWKSet keys, long fetchedNanos) {}

    private final String issuer;
    private final Supplier<JWKSet> endpoint;
    private final Duration refreshInterval;
    private final Duration ageMax;
    private final LongSupplier nanoTime;
    private final AtomicBoolean isOutageLogged = new AtomicBoolean();

    private volatile @Nullable Version current;
    private volatile @Nullable CompletableFuture<JWKSet> lastFetch;
    private long lastFetchNanos;

    /** @param issuer identifies the issuer in messages */
    SigningKeys(String issuer, Supplier<JWKSet> endpoint, SigningKeyProperties settings, LongSupplier nanoTime) {
        this.issuer = issuer;
        this.endpoint = endpoint;
        this.refreshInterval = settings.refreshInterval();
        this.ageMax = settings.refreshInterval().plus(settings.outageTolerance());
        this.nanoTime = nanoTime;
    }

    @Override
    public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context) throws KeySourceException {
        var known = current;
        List<JWK> found =
                known == null || hasElapsed(ageMax, known.fetchedNanos()) ? List.of() : selector.select(known.keys());
        if (!found.isEmpty()) {
            return found;
        }
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        var earlier = lastFetch;
        if (earlier != null && !earlier.isDone()) {
            found = selector.select(await(earlier, deadline));
        }
        // Only a fetch that began after the token arrived proves that its key does not exist.
        return found.isEmpty() ? selector.select(await(fetch(), deadline)) : found;
    }

    /** Starts a fetch if one is due, and does not wait for it. */
    synchronized void refresh() {
        var last = lastFetch;
        if (last == null
                || hasElapsed(refreshInterval, lastFetchNanos)
                || (last.isCompletedExceptionally() && hasElapsed(RETRY_INTERVAL, lastFetchNanos))) {
            var unused = fetch().whenComplete((_, failure) -> logOutage(failure));
        }
    }

    private synchronized CompletableFuture<JWKSet> fetch() {
        var fetch = lastFetch;
        if (fetch == null || fetch.isDone()) {
            lastFetchNanos = nanoTime.getAsLong();
            fetch = CompletableFuture.supplyAsync(endpoint, Thread.ofVirtual().name("signing-keys-fetch")::start)
                    .orTimeout(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(this::store);
            lastFetch = fetch;
        }
        return fetch;
    }

    private JWKSet store(JWKSet keys) {
        current = new Version(keys, nanoTime.getAsLong());
        if (isOutageLogged.getAndSet(false)) {
            LOG.info("the signing keys of {} are up to date again", issuer);
        }
        return keys;
    }

    private void logOutage(@Nullable Throwable failure) {
        if (failure != null && !isOutageLogged.getAndSet(true)) {
            LOG.warn(
                    "cannot fetch the signing keys of {} ({}); {}",
                    issuer,
                    NestedExceptionUtils.getMostSpecificCause(failure).toString(),
                    current == null
                            ? "its tokens cannot be verified yet"
                            : "the known keys remain in use for holdfast.security.signing-keys.outage-tolerance");
        }
    }

    private JWKSet await(CompletableFuture<JWKSet> fetch, long deadline) throws KeySourceException {
        try {
            return fetch.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new KeySourceException("cannot fetch the signing keys of " + issuer, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeySourceException("interrupted while waiting for the signing keys of " + issuer, e);
        }
    }

    private boolean hasElapsed(Duration duration, long sinceNanos) {
        return Duration.ofNanos(nanoTime.getAsLong() - sinceNanos).compareTo(duration) >= 0;
    }
}
