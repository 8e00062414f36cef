package io.holdfast.raft.ratis;

import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.peer.RoundTrips;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * The connections to another member that this node needs to become the leader of a group: one for the votes, and one
 * for the first appends. They are opened in advance, and outlast a failed round, because with little CPU time a TLS
 * handshake takes longer than the election timeout.
 *
 * <p>A late reply can also mean that a firewall has forgotten the connections. The request is therefore repeated on a
 * fallback connection. If that one responds first, it replaces the others.
 */
final class ElectionLink {

    /** A voter syncs its vote to disk before it replies. */
    private static final long REPLY_MILLIS = 250;

    private static final long FALLBACK_IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String address;
    private final PeerTls tls;
    private final RoundTrips roundTrips;
    private @Nullable VoteStream votes;
    private @Nullable VoteStream fallback;
    private @Nullable AppendStream appends;
    private long fallbackNanos;
    private boolean isClosed;

    ElectionLink(String address, PeerTls tls, RoundTrips roundTrips) {
        this.address = address;
        this.tls = tls;
        this.roundTrips = roundTrips;
    }

    /** Waits until the member replies, the connections fail, or the thread is interrupted. */
    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws ExecutionException, InterruptedException {
        var kept = votes();
        boolean wasConnected = kept.isConnected();
        var first = kept.request(request);
        try {
            return wasConnected
                    ? first.get(roundTrips.timeoutMillis(address, REPLY_MILLIS), TimeUnit.MILLISECONDS)
                    : first.get();
        } catch (TimeoutException _) {
            var second = fallback().request(request).thenApply(reply -> {
                if (!first.isDone()) {
                    replace(kept);
                }
                return reply;
            });
            return either(first, second).get();
        }
    }

    /** Fails only if both fail. */
    private static <T> CompletableFuture<T> either(CompletableFuture<T> first, CompletableFuture<T> second) {
        return first.exceptionallyCompose(_ -> second).applyToEither(second.exceptionallyCompose(_ -> first), it -> it);
    }

    /** Returns a stream that the caller must close. */
    synchronized AppendStream takeAppendStream() {
        var taken = appends();
        appends = null;
        return taken;
    }

    /** Opens the connections that are missing; called every second. */
    synchronized void maintain() {
        if (fallback != null && System.nanoTime() - fallbackNanos > FALLBACK_IDLE_NANOS) {
            fallback.close();
            fallback = null;
        }
        if (!isClosed) {
            votes();
            appends();
        }
    }

    private synchronized VoteStream votes() {
        votes = reopen(votes);
        return votes;
    }

    private synchronized VoteStream fallback() {
        fallbackNanos = System.nanoTime();
        fallback = reopen(fallback);
        return fallback;
    }

    private VoteStream reopen(@Nullable VoteStream stream) {
        var open = stream == null || stream.hasEnded() ? VoteStream.open(tls.channelTo(address)) : stream;
        if (isClosed) {
            open.close();
        }
        return open;
    }

    private AppendStream appends() {
        if (appends == null || appends.hasEnded()) {
            appends = AppendStream.open(tls.channelTo(address));
        }
        return appends;
    }

    private synchronized void replace(VoteStream silent) {
        if (silent.equals(votes)) {
            var responding = fallback;
            fallback = null;
            closeStreams();
            votes = responding;
        }
    }

    synchronized void close() {
        isClosed = true;
        closeStreams();
    }

    private void closeStreams() {
        if (votes != null) {
            votes.close();
        }
        if (fallback != null) {
            fallback.close();
        }
        if (appends != null) {
            appends.close();
        }
        votes = null;
        fallback = null;
        appends = null;
    }
}
