package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;

/** Sends requests to the home of a data group's entries: directly if this node leads the group, else to the leader. */
final class RoutedHomeClient implements HomeClient {

    private static final long PAUSE_NANOS = 20_000_000;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(700);

    private final DataGroup group;
    private final HomeGate here;
    private final NodeMessenger nodeMessenger;
    private final CoherenceMessage.MessageCodec messageCodec;

    RoutedHomeClient(
            DataGroup group, HomeGate here, NodeMessenger nodeMessenger, CoherenceMessage.MessageCodec messageCodec) {
        this.group = group;
        this.here = here;
        this.nodeMessenger = nodeMessenger;
        this.messageCodec = messageCodec;
    }

    @Override
    public Duration timeout(Duration local) {
        var leader = group.leader();
        return leader == null ? local : nodeMessenger.timeoutFor(leader.node(), local);
    }

    /** Retries until the deadline, which is safe because a read changes nothing. */
    @Override
    public CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos) {
        while (true) {
            group.requireLink();
            try {
                return attempt(key, incarnation, deadlineNanos);
            } catch (ClusterException e) {
                if (System.nanoTime() + PAUSE_NANOS - deadlineNanos > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw new NoLeaderException(String.valueOf(e.getMessage()));
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    @Override
    public HomeClient.Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped) {
        var dataGroupReply = group.submit(
                request, messageCodec.write(new CoherenceMessage.Writer(nodeMessenger.self(), incarnation, dropped)));
        var said = dataGroupReply.note();
        return new HomeClient.Changed(
                dataGroupReply,
                !said.isEmpty() && messageCodec.read(said) instanceof CoherenceMessage.ReadReply shown ? shown : null);
    }

    private CoherenceMessage.ReadReply attempt(CacheKey key, long incarnation, long deadlineNanos) {
        if (group.leads()) {
            return here.answerRead(
                    new CoherenceMessage.Read(group.name(), nodeMessenger.self(), key, incarnation, null));
        }
        // The confirmation must be created after the read began.
        var read = new CoherenceMessage.Read(
                group.name(), nodeMessenger.self(), key, incarnation, group.ownTermConfirmation());
        var leader = group.leader();
        if (leader == null || leader.node().equals(nodeMessenger.self())) {
            throw new NoLeaderException("no leader of " + group.name() + " is known; an election may be in progress");
        }
        long left = deadlineNanos - System.nanoTime();
        var timeout = Duration.ofNanos(Math.max(1_000_000, Math.min(left, ATTEMPT_TIMEOUT.toNanos())));
        try {
            var answer = nodeMessenger
                    .ask(leader.node(), messageCodec.write(read), timeout)
                    .get();
            return switch (messageCodec.read(answer)) {
                case CoherenceMessage.ReadReply shown -> shown;
                case CoherenceMessage.NotHome elsewhere -> throw new NoLeaderException(elsewhere.reason());
                default -> throw new NoLeaderException("node " + leader.node() + " sent an unexpected response");
            };
        } catch (ExecutionException e) {
            throw new NoLeaderException("the home of the entry, node " + leader.node() + ", does not answer");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("interrupted");
        }
    }
}
