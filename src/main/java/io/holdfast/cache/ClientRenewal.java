package io.holdfast.cache;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's response to a client that opens or renews its lease.
 *
 * @param leaseMillis how long the lease lasts, counted from the arrival of the request
 * @param invalidations the oldest invalidations that the client has not confirmed
 * @param refusal null if the client has the lease
 * @param retryMillis after a refusal, how long further requests for a lease are refused
 */
public record ClientRenewal(
        long leaseMillis,
        List<ClientInvalidation> invalidations,
        @Nullable Refusal refusal,
        long retryMillis) {

    /** Why a client has no lease. */
    public enum Refusal {
        /** The lease has ended, or belongs to another client. */
        GONE,
        /** The client, or several clients of its principal, have delayed changes. */
        SLOW,
        /** The node has the maximum number of leases. */
        FULL,
        /** The client has confirmed an invalidation that does not exist. The lease is unchanged. */
        UNKNOWN_SEQUENCE
    }

    public ClientRenewal {
        invalidations = List.copyOf(invalidations);
    }

    public static ClientRenewal refused(Refusal refusal, long retryMillis) {
        return new ClientRenewal(0, List.of(), refusal, retryMillis);
    }
}
