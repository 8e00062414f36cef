package io.holdfast.cache.coherence;

import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CachedCopy;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cluster.NoLeaderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A read request to the home, which other callers may join.
 *
 * @param number a sequence number, higher than the arrival number of every caller that arrived before the request was
 *     sent
 */
record RemoteRead(CacheAgent.Read read, long number, CompletableFuture<@Nullable Outcome> outcome) {

    /** @param isKept whether the result may be returned to callers that joined later */
    record Outcome(LocalCopies.LocalRead seen, boolean isKept) {

        /** @param kept the copy that is kept of the value; null if there is none */
        static Outcome of(CachedValue cachedValue, @Nullable CachedCopy<CachedValue> kept) {
            return new Outcome(
                    new LocalCopies.LocalRead(cachedValue, kept == null ? CopyState.INVALID : kept.state()),
                    kept != null);
        }
    }

    RemoteRead(CacheAgent.Read read, long number) {
        this(read, number, new CompletableFuture<>());
    }

    /** Waits for the result; null if there is none. */
    @Nullable
    Outcome await(long nanos) throws TimeoutException {
        return await(outcome, nanos);
    }

    static @Nullable Outcome await(CompletableFuture<@Nullable Outcome> outcome, long nanos) throws TimeoutException {
        try {
            return outcome.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("interrupted");
        }
    }

    /** A thread that waits for a future counts as its dependent. */
    boolean isAwaited() {
        return outcome.getNumberOfDependents() > 0;
    }
}
