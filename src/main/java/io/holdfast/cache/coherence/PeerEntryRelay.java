package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.coherence.CoherenceMessage.ChangeRelayed;
import io.holdfast.cache.coherence.CoherenceMessage.ReadRelayed;
import io.holdfast.cache.coherence.CoherenceMessage.RelayChange;
import io.holdfast.cache.coherence.CoherenceMessage.RelayFailure;
import io.holdfast.cache.coherence.CoherenceMessage.RelayRead;
import io.holdfast.cache.coherence.CoherenceMessage.RelayRequest;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Relays reads and changes over the peer stream, and performs those that other nodes relay to this one. */
final class PeerEntryRelay implements EntryRelay {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    private final CoherentGroups groups;
    private final EntryAccess entryAccess;

    PeerEntryRelay(CoherentGroups groups, EntryAccess entryAccess) {
        this.groups = groups;
        this.entryAccess = entryAccess;
    }

    @Override
    public Probe read(String node, CacheKey key) {
        return switch (ask(node, new RelayRead(key))) {
            case ReadRelayed(var probe) -> probe;
            case RelayFailure failure -> throw new NoLeaderException(failure.reason());
            case null, default -> throw new NoLeaderException("node " + node + " does not answer");
        };
    }

    @Override
    public DataGroupReply change(String node, CacheKey key, Request request) {
        return switch (ask(node, new RelayChange(key, request))) {
            case ChangeRelayed(var result, long sequence, boolean replayed) ->
                new DataGroupReply(result, sequence, replayed, null);
            case RelayFailure(var reason, boolean uncertain) ->
                throw uncertain ? new OutcomeUnknownException(reason) : new NoLeaderException(reason);
            case null, default -> throw new OutcomeUnknownException("node " + node + " does not answer");
        };
    }

    private @Nullable CoherenceMessage ask(String node, RelayRequest request) {
        if (node.equals(groups.self())) {
            return answer(request);
        }
        if (!groups.supportsTracing()) {
            throw new FeatureMissingException(
                    "\"node\" can name another node once every node of the cluster runs this version");
        }
        return groups.ask(node, request, TIMEOUT).join();
    }

    CoherenceMessage answer(RelayRequest request) {
        var key = request.key();
        groups.of(key).node().awaitLease(LEASE_WAIT);
        try {
            return switch (request) {
                case RelayRead _ -> new ReadRelayed(Probe.of(entryAccess.read(key, ReadConsistency.LINEARIZABLE)));
                case RelayChange change -> {
                    var reply = entryAccess.change(groups.numberOf(key), change.request());
                    yield new ChangeRelayed(reply.result(), reply.sequence(), reply.replayed());
                }
            };
        } catch (ClusterException e) {
            return new RelayFailure(
                    "on node " + groups.self() + ": " + e.getMessage(), e instanceof OutcomeUnknownException);
        }
    }
}
