package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cluster.DataGroup;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends new values to nodes that have requested a refresh of their copy. A value is looked up when its message is sent,
 * not on the thread that applies changes, because writers wait for that. A slow node delays only its own refreshes.
 */
final class CopyRefresh {

    /** Larger entries are not pushed: a full batch, with all tags, must fit into one message between nodes. */
    static final int WEIGHT_MAX = 8 * 1_024 + 256;

    private final DataGroup group;
    private final CopyPolicy copyPolicy;
    private final BiConsumer<String, Supplier<CoherenceMessage.Offer>> offers;
    private final BiConsumer<String, MessageToHome.Evicted> withheld;

    /**
     * @param offers enqueues the answer for a node without blocking
     * @param withheld receives the grants that were not sent
     */
    CopyRefresh(
            DataGroup group,
            CopyPolicy copyPolicy,
            BiConsumer<String, Supplier<CoherenceMessage.Offer>> offers,
            BiConsumer<String, MessageToHome.Evicted> withheld) {
        this.group = group;
        this.copyPolicy = copyPolicy;
        this.offers = offers;
        this.withheld = withheld;
    }

    /** Called under the home's lock, so that no later invalidation of the copy is sent before the grant. */
    void answer(String node, CacheKey key, MessageToHome.RefreshRequest refreshRequest, @Nullable CopyGrant grant) {
        offers.accept(
                node,
                () -> new CoherenceMessage.Offer(
                        key, refreshRequest.id(), grant == null ? null : shown(node, key, grant)));
    }

    /**
     * Looks up the value to send under the grant; null if it must not be kept or is too large to be pushed. In that
     * case the node has no copy, and the grant is returned so that the next change need not wait for the node.
     */
    CoherenceMessage.@Nullable ReadReply shown(String node, CacheKey key, CopyGrant grant) {
        var shown = copyPolicy.allows(key.cache(), node) ? shown(key, grant) : null;
        if (shown == null) {
            withheld.accept(node, new MessageToHome.Evicted(key, grant.term(), grant.number()));
        }
        return shown;
    }

    private CoherenceMessage.@Nullable ReadReply shown(CacheKey key, CopyGrant grant) {
        var entryLookup = group.askLocal(new CacheQuery.OfEntry(key));
        if (entryLookup == null || entryLookup.kind() == Kind.DUE) {
            return null;
        }
        long lives = CachedValue.lives(entryLookup);
        boolean fits = new CachedValue(entryLookup, 0).weight() <= WEIGHT_MAX;
        return lives > 0 && fits ? new CoherenceMessage.ReadReply(grant, entryLookup, lives) : null;
    }
}
