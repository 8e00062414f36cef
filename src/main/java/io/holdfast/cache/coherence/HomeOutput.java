package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.DataGroup;
import java.util.function.Supplier;

/** Receives the outgoing messages and commands of a home. Calls do not block. */
interface HomeOutput {

    void order(String node, String group, MessageToNode order);

    /**
     * Answers a node's refresh request.
     *
     * @param offer is evaluated when the message is sent
     */
    void offer(String node, String group, Supplier<CoherenceMessage.Offer> offer);

    /** The log has recorded that entries of a cache were written to the backing store. */
    void cleaned(DataGroup group, CacheEvent.Cleaned event);

    /** Proposes the end of a node's lease to the log. */
    void expire(DataGroup group, CacheCommand.ExpireNode command);

    /** The home may have a new lease to watch, and needs regular ticks. */
    void resumeTicks();
}
