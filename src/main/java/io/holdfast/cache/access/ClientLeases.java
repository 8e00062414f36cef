package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientView;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The port for the leases under which clients keep copies. A lease belongs to the node that opened it; other nodes
 * forward its requests there, so that clients can use a load balancer. Calls block.
 */
public interface ClientLeases {

    /** The id of a new lease of this node, and the outcome of opening it. */
    record Opening(String lease, ClientRenewal renewal) {}

    /** @throws io.holdfast.cluster.NoLeaderException if this node is stopping */
    Opening open(ClientIdentity client);

    /**
     * Confirms invalidations, waits for new ones for a third of the lease duration at most, and renews the lease. A
     * lease whose node cannot be reached counts as gone.
     *
     * @param confirmed the sequence of the last invalidation that the client has applied
     */
    ClientRenewal poll(String lease, ClientIdentity client, long confirmed);

    /** Ends a lease whose client has dropped its copies. If its node cannot be reached, the lease expires there. */
    void close(String lease, ClientIdentity client);

    /**
     * Registers the client as a holder of entries. It may keep the results of linearizable reads that begin after this
     * call.
     *
     * @return for each key, how long its copy may be read, counted from before this call; 0 if it must not be kept,
     *     {@link Long#MAX_VALUE} if it does not expire
     */
    List<Long> grant(String lease, ClientIdentity client, List<CacheKey> keys);

    /** The leases of these nodes. Nodes that do not answer within a short time are missing from the result. */
    Map<String, List<ClientView>> views(Collection<String> nodes);
}
