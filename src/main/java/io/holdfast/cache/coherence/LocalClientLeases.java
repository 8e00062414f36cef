package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.coherence.CoherenceMessage.ClientRequest;
import io.holdfast.cluster.ClusterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Answers the requests for the client leases of this node, whichever node the client has sent them to. */
final class LocalClientLeases {

    /** A copy that takes longer to fetch is not granted; the read itself then waits for the home. */
    static final Duration FETCH_TIMEOUT = Duration.ofMillis(250);

    private final ClientCopies clients;
    private final Function<CacheKey, LocalCopies> copiesOf;
    private final Executor threads;

    LocalClientLeases(ClientCopies clients, Function<CacheKey, LocalCopies> copiesOf, Executor threads) {
        this.clients = clients;
        this.copiesOf = copiesOf;
        this.threads = threads;
    }

    CoherenceMessage answer(ClientRequest request) {
        return switch (request) {
            case CoherenceMessage.PollLease poll ->
                new CoherenceMessage.LeaseRenewed(
                        shortened(clients.poll(poll.lease(), poll.client(), poll.confirmed())));
            case CoherenceMessage.CloseLease close -> {
                clients.close(close.lease(), close.client());
                yield new CoherenceMessage.Noted();
            }
            case CoherenceMessage.GrantCopies grant ->
                new CoherenceMessage.CopiesGranted(grant(grant).stream()
                        .map(CoherenceMessage.Lifetime::new)
                        .toList());
        };
    }

    /** Allows for drift between the clocks of the node and the client. */
    static ClientRenewal shortened(ClientRenewal renewal) {
        return new ClientRenewal(
                Math.max(0, CoherenceProperties.shortened(renewal.leaseMillis())),
                renewal.invalidations(),
                renewal.refusal(),
                renewal.retryMillis());
    }

    private List<Long> grant(CoherenceMessage.GrantCopies request) {
        if (!clients.admits(request.lease(), request.client())) {
            return Collections.nCopies(request.keys().size(), 0L);
        }
        fetchMissing(request.keys());
        return request.keys().stream()
                .map(key -> copiesOf.apply(key).grant(request.lease(), request.client(), key))
                .toList();
    }

    private void fetchMissing(List<CacheKey> keys) {
        long deadline = System.nanoTime() + FETCH_TIMEOUT.toNanos();
        var fetches = new ArrayList<CompletableFuture<Void>>();
        for (var key : keys) {
            var copies = copiesOf.apply(key);
            if (copies.readable(key) == null) {
                Runnable fetch = () -> fetch(copies, key, deadline);
                fetches.add(CompletableFuture.runAsync(fetch, keys.size() == 1 ? Runnable::run : threads));
            }
        }
        fetches.forEach(CompletableFuture::join);
    }

    private static void fetch(LocalCopies copies, CacheKey key, long deadlineNanos) {
        try {
            var unused = copies.fetch(key, deadlineNanos);
        } catch (ClusterException _) {
            // No copy is granted. The read that follows reports the failure if it persists.
        }
    }
}
