package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.CopyUse;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.Since;
import io.holdfast.wire.Codec;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages between nodes and homes. On the wire: the number of the type, then the record. */
sealed interface CoherenceMessage {

    /**
     * Asks the home for an entry.
     *
     * @param incarnation the incarnation of the asking node's lease; 0 if it will not keep the value
     * @param asker what the node reports as a member of the group, which helps the home to confirm its term; null if
     *     it is no member
     */
    record Read(
            String group,
            String node,
            CacheKey key,
            long incarnation,
            @Nullable TermConfirmation asker) implements CoherenceMessage {}

    /**
     * The home's answer: an entry.
     *
     * @param grant null if the node must not keep the value
     * @param livesMillis how long the value may be read, counted from when it was requested
     */
    record ReadReply(@Nullable CopyGrant grant, EntryLookup lookup, long livesMillis) implements CoherenceMessage {}

    /**
     * Sent with a change: identifies the node that writes.
     *
     * @param incarnation the incarnation of the writing node's lease; 0 if it will not keep the new value
     * @param dropped the copies that it has dropped for the write
     */
    record Writer(String node, long incarnation, List<InvalidationScope.Dropped> dropped) implements CoherenceMessage {}

    /** The answer of a node that does not lead the group, or cannot confirm that it does. */
    record NotHome(String reason) implements CoherenceMessage {}

    /**
     * The answer to a node's refresh request.
     *
     * @param shown null if the request is rejected
     */
    record Offer(
            CacheKey key, long refreshRequest, @Nullable ReadReply shown) {}

    /**
     * A batch from a home to a node: refreshes, invalidations and downgrades. Grouped by kind, and in order of
     * creation within each kind.
     */
    record HomeBatch(
            String group,
            List<Offer> offers,
            List<MessageToNode.Invalidate> lines,
            List<MessageToNode.InvalidateTags> tags,
            List<MessageToNode.Downgrade> downgrades)
            implements CoherenceMessage {}

    /** Acknowledges all downgrades of a batch, and these invalidations. */
    record Done(List<MessageToHome.Invalidated> lines, List<MessageToHome.TagsInvalidated> tags)
            implements CoherenceMessage {}

    /** Tells the home which copies a node has evicted. */
    record Hints(String group, String node, List<MessageToHome.Evicted> lines) implements CoherenceMessage {}

    record Noted() implements CoherenceMessage {}

    /**
     * Asks a node for the state of an entry.
     *
     * @param records whether the node is to record the entry's transitions, and to return them
     */
    record InspectEntry(
            String group,
            CacheKey key,
            @Since(FeatureBound.SAFE_DEFAULTS) boolean records) implements CoherenceMessage {}

    /**
     * The state of an entry on a node.
     *
     * @param home what the node knows as the home of the entry; null if it is not its home
     * @param clients the clients of the node that may have a copy
     */
    record EntryStatus(
            String state,
            long version,
            boolean readable,
            long leaseMillis,
            CoherenceInspector.@Nullable AtHome home,
            @Since(FeatureBound.REVISED_RULES) List<String> clients,
            @Since(FeatureBound.SAFE_DEFAULTS) CoherenceInspector.@Nullable Recording recording)
            implements CoherenceMessage {}

    /** Asks a node how many copies it has, and how long its leases last. */
    record Survey() implements CoherenceMessage {}

    /** The number of copies on a node, by data group. */
    record Surveyed(List<CoherenceInspector.CopyCounts> copyCountsByNode) implements CoherenceMessage {}

    /** Acknowledges invalidations for which a node had to wait for its clients. */
    record LateDone(String group, String node, Done done) implements CoherenceMessage {}

    /** A request for the node that has opened a client's lease. */
    sealed interface ClientRequest extends CoherenceMessage {
        String lease();
    }

    record PollLease(String lease, ClientIdentity client, long confirmed) implements ClientRequest {}

    record LeaseRenewed(ClientRenewal renewal) implements CoherenceMessage {}

    record CloseLease(String lease, ClientIdentity client) implements ClientRequest {}

    record GrantCopies(String lease, ClientIdentity client, List<CacheKey> keys) implements ClientRequest {}

    /** @param lifetimes as returned by {@link io.holdfast.cache.access.ClientLeases#grant} */
    record CopiesGranted(List<Lifetime> lifetimes) implements CoherenceMessage {}

    /** A record, because the codec has no lists of numbers. */
    record Lifetime(long millis) {}

    /** Asks a node for the leases of its clients. */
    record ListClients() implements CoherenceMessage {}

    record ClientsListed(List<ClientView> clients) implements CoherenceMessage {}

    /** Asks the home which entries to evict. This message and the following ones require feature level 5. */
    record AskVictims(
            String group,
            CacheName cache,
            @Since(FeatureBound.RECLAMATION) int minimum) implements CoherenceMessage {}

    record VictimsSelected(List<CacheCommand.Victim> victims) implements CoherenceMessage {}

    /** Asks a node about the use of its copies of these entries. */
    record AskUses(String group, CacheName cache, List<String> keys) implements CoherenceMessage {}

    record UsesReported(List<CopyUse> uses) implements CoherenceMessage {}

    /** The answer of a node that cannot decode the request, or encode its response. */
    record CodecFailure(String reason) implements CoherenceMessage {}

    /** Asks a node to act as for a client of its own. This message and the following ones require feature level 11. */
    sealed interface RelayRequest extends CoherenceMessage {
        CacheKey key();
    }

    record RelayRead(CacheKey key) implements RelayRequest {}

    record ReadRelayed(EntryRelay.Probe probe) implements CoherenceMessage {}

    record RelayChange(CacheKey key, Request request) implements RelayRequest {}

    record ChangeRelayed(Result result, long sequence, boolean replayed) implements CoherenceMessage {}

    /** @param uncertain whether a change may take effect nevertheless */
    record RelayFailure(String reason, boolean uncertain) implements CoherenceMessage {}

    List<Class<? extends Record>> TYPES = List.of(
            Read.class,
            ReadReply.class,
            NotHome.class,
            HomeBatch.class,
            Done.class,
            Hints.class,
            Noted.class,
            InspectEntry.class,
            EntryStatus.class,
            Writer.class,
            Survey.class,
            Surveyed.class,
            LateDone.class,
            PollLease.class,
            LeaseRenewed.class,
            CloseLease.class,
            GrantCopies.class,
            CopiesGranted.class,
            ListClients.class,
            ClientsListed.class,
            AskVictims.class,
            VictimsSelected.class,
            AskUses.class,
            UsesReported.class,
            CodecFailure.class,
            RelayRead.class,
            ReadRelayed.class,
            RelayChange.class,
            ChangeRelayed.class,
            RelayFailure.class);

    /** Encodes and decodes messages. */
    final class MessageCodec {

        private final Codec codec = new Codec(List.of(CachePrimitive.CACHE));

        Payload write(CoherenceMessage coherenceMessage) {
            var body = codec.encodeRecord((Record) coherenceMessage);
            var bytes = new byte[body.length + 1];
            bytes[0] = (byte) TYPES.indexOf(coherenceMessage.getClass());
            System.arraycopy(body, 0, bytes, 1, body.length);
            return new Payload(bytes);
        }

        CoherenceMessage read(Payload payload) {
            var bytes = payload.bytes();
            if (bytes.length == 0 || bytes[0] < 0 || bytes[0] >= TYPES.size()) {
                throw new IllegalArgumentException("unknown message of the coherence protocol");
            }
            return (CoherenceMessage)
                    codec.decodeRecord(TYPES.get(bytes[0]), Arrays.copyOfRange(bytes, 1, bytes.length));
        }
    }
}
