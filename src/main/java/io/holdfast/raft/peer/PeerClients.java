package io.holdfast.raft.peer;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clients for requests to other nodes, with one persistent connection to each. */
public final class PeerClients implements AutoCloseable {

    /** The state of the connection to another node. */
    public enum Reach {
        CONNECTED,
        /** A connection is being established. */
        OPEN,
        /** The last attempt to connect failed. */
        LOST
    }

    /** The request was never sent, so it has had no effect. */
    static final class UnsentException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        UnsentException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * The node was reached but has no answer; an older version answers like this to a request that it does not know.
     */
    public static final class NoAnswerException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        NoAnswerException() {
            super("the node has no answer");
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(PeerClients.class);

    /** How often requests are checked for timeouts. */
    private static final long LOOK_MILLIS = 50;

    /**
     * A connection is closed and replaced if data stays unacknowledged for this long. Where packets are dropped
     * silently, the kernel would retry for a quarter of an hour, while a new connection may work at once.
     */
    private static final int UNACKNOWLEDGED_MILLIS = 5_000;

    /** A connection to another node and the stream on it; the stream is opened again after it broke. */
    private final class Link {
        private final String address;
        private final ManagedChannel channel;
        private volatile @Nullable PeerStream stream;

        private Link(String address, ManagedChannel channel) {
            this.address = address;
            this.channel = channel;
        }

        private PeerStream stream() {
            var open = stream;
            return open == null || open.isOver() ? reopened() : open;
        }

        private synchronized PeerStream reopened() {
            var open = stream;
            if (open == null || open.isOver()) {
                open = PeerStream.open(channel, PeerClients.this::read, cluster, () -> broken(address));
                stream = open;
            }
            return open;
        }

        private void look() {
            var open = stream;
            if (open != null) {
                open.tick();
            }
        }
    }

    private final PeerMessages messages;
    private final PeerTls tls;
    private final LongSupplier cluster;
    private final Map<String, Link> links = new ConcurrentHashMap<>();
    private final Thread watch;
    private volatile Consumer<String> onDisconnect = _ -> {};
    private volatile boolean closed;

    public PeerClients(PeerMessages messages) {
        this(messages, PeerTls.NONE, () -> 0);
    }

    /** @param cluster the mark of the cluster that this node belongs to, see {@link PeerFrame#cluster} */
    public PeerClients(PeerMessages messages, PeerTls tls, LongSupplier cluster) {
        this.messages = messages;
        this.tls = tls;
        this.cluster = cluster;
        // A virtual thread that sleeps wakes three others each time.
        this.watch = Thread.ofPlatform().daemon().name("peer-links").start(this::watch);
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(LOOK_MILLIS);
                links.values().forEach(Link::look);
            }
        } catch (InterruptedException e) {
            LOG.debug("the links to other nodes are closed");
        }
    }

    /**
     * Sends a request. The future fails if the node is unreachable, does not answer in time or has no answer; with an
     * {@link UnsentException} if the request has not left this node. It completes on the thread that reads the
     * connection: dependent stages must not block.
     *
     * @param address host:port of the other node's Raft server
     */
    public CompletableFuture<PeerResponse> ask(String address, PeerRequest question, long timeoutMillis) {
        return ask(address, question, timeoutMillis, () -> false);
    }

    /** @param abandoned whether the request is to time out early; asked now and then, and must not block */
    CompletableFuture<PeerResponse> ask(
            String address, PeerRequest question, long timeoutMillis, BooleanSupplier abandoned) {
        var bytes = messages.encode((Record) question);
        if (!PeerFrame.fits(bytes)) {
            var why = new IllegalArgumentException("a question of " + bytes.length + " bytes is too large");
            return CompletableFuture.failedFuture(new UnsentException(why));
        }
        return link(address).stream().ask(bytes, timeoutMillis, abandoned);
    }

    /** Sets what receives the address of a node when its connection has broken; it must not block. */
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

    /**
     * The state of the connection. If there is none, one is attempted now: by itself, a channel waits longer after each
     * failure, up to two minutes.
     */
    public Reach reach(String address) {
        var channel = link(address).channel;
        var state = channel.getState(true);
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
            return Reach.LOST;
        }
        return state == ConnectivityState.READY ? Reach.CONNECTED : Reach.OPEN;
    }

    /** Closes the connection, because another node has answered on it. The next one resolves the address again. */
    public void renew(String address) {
        var link = links.remove(address);
        if (link != null) {
            link.channel.shutdownNow();
        }
    }

    private Link link(String address) {
        var link = links.computeIfAbsent(
                address,
                target -> new Link(
                        target,
                        tls.on(impatient(NettyChannelBuilder.forTarget(target)))
                                .maxInboundMessageSize(PeerFrame.MESSAGE_BYTES_MAX)
                                // A fixed window: to find one by itself, gRPC would send a ping with nearly every
                                // message.
                                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                                .directExecutor()
                                .build()));
        if (closed) {
            link.channel.shutdownNow();
        }
        return link;
    }

    /** Sets the timeout for unacknowledged data, where supported: it takes Linux. */
    private static NettyChannelBuilder impatient(NettyChannelBuilder channel) {
        return Epoll.isAvailable()
                ? channel.withOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS)
                : channel;
    }

    @Override
    public void close() {
        closed = true;
        watch.interrupt();
        links.values().forEach(link -> link.channel.shutdownNow());
    }
}
