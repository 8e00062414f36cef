package io.holdfast.cache.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.service.ClientLeaseOperations;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON representations of clients that keep copies. */
final class CacheClientResponses {

    private CacheClientResponses() {}

    /** A lease under which a client keeps copies. */
    @Schema(name = "CacheLease")
    record ClientLeaseView(
            String lease,

            @Schema(description = "How long copies may be read, counted from when the client sent this request")
            long leaseMillis,

            @Schema(description = "The oldest unconfirmed invalidations: at most 1,000")
            List<InvalidationView> invalidations) {

        static ClientLeaseView of(String lease, ClientRenewal renewal) {
            var invalidations = renewal.invalidations().stream()
                    .map(one -> new InvalidationView(one.sequence(), one.cache().value(), one.key()))
                    .toList();
            return new ClientLeaseView(lease, renewal.leaseMillis(), invalidations);
        }
    }

    /** An order to drop a copy. */
    @Schema(name = "CacheInvalidation")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record InvalidationView(
            @Schema(description = "Counts the invalidations of the lease, from 1")
            long sequence,

            @Schema(description = "In Unicode NFC") String cache,

            @Schema(description = "Omitted if all copies of the cache must be dropped") @Nullable
            String key) {}

    /** The clients that keep copies. */
    @Schema(name = "CacheClients")
    record ClientsView(
            List<CacheClientView> clients,

            @Schema(description = "Nodes that did not answer; their clients are missing")
            List<String> unreachableNodes) {

        static ClientsView of(ClientLeaseOperations.Listing listing) {
            var clients = new ArrayList<CacheClientView>();
            listing.byNode()
                    .forEach((node, views) -> views.forEach(view -> clients.add(new CacheClientView(
                            view.client(),
                            view.principal(),
                            node,
                            view.leaseMillis(),
                            view.copies(),
                            view.unconfirmed()))));
            return new ClientsView(clients, listing.unreachable());
        }
    }

    /** A client that has a lease. */
    @Schema(name = "CacheClient")
    record CacheClientView(
            String client,

            @Schema(description = "Empty if authentication is off")
            String principal,

            @Schema(description = "The node that has opened the lease")
            String node,

            @Schema(description = "Remaining time of the lease")
            long leaseMillis,

            @Schema(description = "Copies that the client may have; it does not report those that it evicts")
            long copies,

            @Schema(description = "Invalidations that the client has not confirmed")
            long unconfirmed) {}
}
