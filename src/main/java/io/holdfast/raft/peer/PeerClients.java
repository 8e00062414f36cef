package io.holdfast.raft.peer;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clients for requests to other nodes, with one persistent connection to each. */
public final class PeerClients implements AutoCloseable {

    /** The request was never sent, so it has had no effect. */
    static final class UnsentException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        UnsentException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** The node was reached but sent an empty response, as an older version does for an unknown request. */
    public static final class NoAnswerException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        NoAnswerException() {
            super("the node returned an empty response");
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(PeerClients.class);

    /** How often requests are checked for timeouts. */
    private static final long TICK_MILLIS = 50;

    private final PeerMessages messages;
    private final PeerTls tls;
    private final LongSupplier cluster;
    private final Function<RaftPeer, String> addresses;
    private final Map<String, PeerStream> streams = new ConcurrentHashMap<>();
    private final RoundTrips roundTrips = new RoundTrips();
    private final Thread watch;
    private volatile Consumer<String> onDisconnect = _ -> {};
    private volatile boolean closed;

    /** Whether a request was made since the last timeout check. */
    private volatile boolean busy;

    /** Whether the timeout thread may be parked until the next deadline. */
    private volatile boolean resting;

    public PeerClients(PeerMessages messages) {
        this(messages, PeerTls.NONE, () -> 0, RaftPeer::getAddress);
    }

    /**
     * @param cluster the short id of this node's cluster, see {@link PeerFrame#cluster}
     * @param addresses see {@link PeerDirectory#addressOf}
     */
    public PeerClients(PeerMessages messages, PeerTls tls, LongSupplier cluster, Function<RaftPeer, String> addresses) {
        this.addresses = addresses;
        this.messages = messages;
        this.tls = tls;
        this.cluster = cluster;
        // Use a platform thread: each sleep of a virtual thread wakes three other threads.
        this.watch = Thread.ofPlatform().daemon().name("peer-links").start(this::watch);
    }

    private void watch() {
        try {
            while (true) {
                busy = false;
                Thread.sleep(TICK_MILLIS);
                streams.values().forEach(PeerStream::tick);
                resting = true;
                if (!busy) {
                    long nanos = streams.values().stream()
                            .mapToLong(PeerStream::nanosUntilDeadline)
                            .min()
                            .orElse(Long.MAX_VALUE);
                    LockSupport.parkNanos(nanos - TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
                }
                resting = false;
            }
        } catch (InterruptedException e) {
            LOG.debug("the connections to other nodes are closed");
        }
    }

    /**
     * Sends a request. The future fails if the node is unreachable, does not answer in time or has no answer; with an
     * {@link UnsentException} if the request has not left this node. It completes on the thread that reads the
     * connection: dependent stages must not block.
     *
     * @param address host:port of the other node's Raft server
     * @param timeoutMillis for a local network; it is {@linkplain RoundTrips#timeoutMillis extended} on a long link
     */
    public CompletableFuture<PeerResponse> ask(String address, PeerRequest request, long timeoutMillis) {
        return ask(address, request, timeoutMillis, null);
    }

    /** @param abandoned whether the request is to time out early; polled periodically, and must not block */
    public CompletableFuture<PeerResponse> ask(
            String address, PeerRequest request, long timeoutMillis, @Nullable BooleanSupplier abandoned) {
        var bytes = messages.encode((Record) request);
        if (!PeerFrame.fits(bytes)) {
            var why = new IllegalArgumentException("a peer request of " + bytes.length + " bytes is too large");
            return CompletableFuture.failedFuture(new UnsentException(why));
        }
        if (closed) {
            return CompletableFuture.failedFuture(
                    new UnsentException(new IllegalStateException("this node is stopping")));
        }
        var answer = stream(address).ask(bytes, roundTrips.timeoutMillis(address, timeoutMillis), abandoned);
        busy = true;
        if (resting) {
            LockSupport.unpark(watch);
        }
        return answer;
    }

    /** Sends a request that the node answers without waiting, and records its round trip. */
    public CompletableFuture<PeerResponse> ping(String address, PeerRequest request, long timeoutMillis) {
        long sentNanos = System.nanoTime();
        return ask(address, request, timeoutMillis).thenApply(response -> {
            roundTrips.record(address, Duration.ofNanos(System.nanoTime() - sentNanos));
            return response;
        });
    }

    /** The current address of a group's member. */
    public String addressOf(RaftPeer member) {
        return addresses.apply(member);
    }

    public RoundTrips roundTrips() {
        return roundTrips;
    }

    /** Sets the listener that receives the address of a node when its connection has broken; it must not block. */
    public void onDisconnect(Consumer<String> listener) {
        onDisconnect = listener;
    }

    private void broken(String address) {
        if (!closed) {
            onDisconnect.accept(address);
        }
    }

    private PeerResponse read(byte[] bytes) {
        if (bytes.length > 0 && messages.decode(bytes) instanceof PeerResponse answer) {
            return answer;
        }
        throw new NoAnswerException();
    }

    /** Whether a request failed because the node is of a version that does not support it. */
    public static boolean isUnknownRequest(Throwable failure) {
        return failure instanceof NoAnswerException || failure.getCause() instanceof NoAnswerException;
    }

    /** Casts a response. Throws if it is of another type, as when the node declines or belongs to another cluster. */
    public static <T> T expect(Class<T> type, PeerResponse answer) {
        if (!type.isInstance(answer)) {
            throw new IllegalStateException("unexpected response " + answer);
        }
        return type.cast(answer);
    }

    /** Closes the connection, because another node has answered on it. The next one resolves the address again. */
    public void renew(String address) {
        var stream = streams.remove(address);
        if (stream != null) {
            stream.close();
        }
    }

    /** The stream to this address; it is opened again after it broke. */
    private PeerStream stream(String address) {
        var open = streams.get(address);
        if (open != null && !open.isOver()) {
            return open;
        }
        open = streams.compute(address, (_, last) -> last == null || last.isOver() ? open(address) : last);
        if (closed) {
            open.close();
        }
        return open;
    }

    private PeerStream open(String address) {
        return PeerStream.open(tls.channelTo(address), this::read, cluster, () -> broken(address));
    }

    @Override
    public void close() {
        closed = true;
        watch.interrupt();
        streams.values().forEach(PeerStream::close);
    }
}
