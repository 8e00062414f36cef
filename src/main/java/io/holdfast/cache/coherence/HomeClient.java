package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends reads and changes to the home of a data group's entries, local or remote. Calls block. */
interface HomeClient {

    /**
     * The outcome of a change.
     *
     * @param shown the new value for this node to keep; null if it must not keep it
     */
    record Changed(DataGroupReply reply, CoherenceMessage.@Nullable ReadReply shown) {}

    /** Extends a wait for the home that suits a local network, if the link to the home is long. */
    default Duration timeout(Duration local) {
        return local;
    }

    /** Reads an entry. */
    CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos);

    /**
     * Changes an entry; this node wants to keep the new value.
     *
     * @param dropped the copies that this node has dropped for the change
     */
    Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped);
}
