package io.holdfast.raft.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/**
 * A stream of requests to another node and of its responses, which come in any order. When the stream breaks, all
 * requests on it fail; it is not opened again.
 */
final class PeerStream implements ClientResponseObserver<List<PeerFrame>, List<PeerFrame>> {

    /** The minimum time before a request is abandoned, because its response may be in transit. */
    private static final long GRACE_NANOS = 100_000_000;

    /** After a failed attempt to connect, requests fail at once for this long. */
    static final long RECONNECT_MILLIS = 20;

    private static final int SMALL_FRAME_BYTES_MAX = 16 * 1_024;
    private static final int UNCONSUMED_BYTES_MAX = 4 << 20;

    private final Semaphore unconsumed = new Semaphore(UNCONSUMED_BYTES_MAX);
    private final Function<byte[], PeerResponse> reader;
    private final LongSupplier cluster;
    private final Runnable onBreak;
    private final Map<Long, PendingRequest> asked = new ConcurrentHashMap<>();
    private final AtomicLong calls = new AtomicLong();
    private @Nullable FrameSender sender;
    private @Nullable ClientCallStreamObserver<List<PeerFrame>> call;
    private volatile @Nullable Throwable end;
    private volatile boolean hasAnswered;
    private volatile long endNanos;

    /** A request that has not been answered. */
    private static final class PendingRequest implements FrameSender.Outgoing {
        private final PeerFrame frame;
        private final long askedNanos = System.nanoTime();
        private final long timeoutNanos;
        private final @Nullable BooleanSupplier abandoned;
        private final CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
        /** Whether the request has been either sent or definitely withdrawn. */
        private final AtomicBoolean decided = new AtomicBoolean();

        private PendingRequest(PeerFrame frame, long timeoutMillis, @Nullable BooleanSupplier abandoned) {
            this.frame = frame;
            this.timeoutNanos = timeoutMillis * 1_000_000;
            this.abandoned = abandoned;
        }

        private boolean isLate(long nowNanos) {
            long waited = nowNanos - askedNanos;
            return waited >= timeoutNanos || (abandoned != null && waited >= GRACE_NANOS && abandoned.getAsBoolean());
        }

        @Override
        public @Nullable PeerFrame depart() {
            return decided.compareAndSet(false, true) ? frame : null;
        }

        @Override
        public boolean isPointless() {
            return answer.isDone();
        }

        private void fail(Throwable why) {
            answer.completeExceptionally(
                    decided.compareAndSet(false, true) ? new PeerClients.UnsentException(why) : why);
        }
    }

    private PeerStream(Function<byte[], PeerResponse> reader, LongSupplier cluster, Runnable onBreak) {
        this.reader = reader;
        this.cluster = cluster;
        this.onBreak = onBreak;
    }

    /**
     * @param reader decodes a response
     * @param cluster the short id of this node's cluster, see {@link PeerFrame#cluster}
     * @param onBreak is run when the stream ends after the node has answered on it; must not block
     */
    static PeerStream open(
            Channel channel, Function<byte[], PeerResponse> reader, LongSupplier cluster, Runnable onBreak) {
        var stream = new PeerStream(reader, cluster, onBreak);
        var unused =
                ClientCalls.asyncBidiStreamingCall(channel.newCall(PeerService.CONVERSE, CallOptions.DEFAULT), stream);
        return stream;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<List<PeerFrame>> requests) {
        var frames = new FrameSender(requests);
        requests.setOnReadyHandler(frames::flush);
        frames.queue(() -> PeerFrame.PADDING);
        sender = frames;
        call = requests;
    }

    /** Whether the stream has ended and a reconnect is due. */
    boolean isOver() {
        return end != null && (hasAnswered || System.nanoTime() - endNanos >= RECONNECT_MILLIS * 1_000_000);
    }

    /** The time until a request can be late; {@link Long#MAX_VALUE} if none waits for its response. */
    long nanosUntilDeadline() {
        long now = System.nanoTime();
        return asked.values().stream()
                .mapToLong(request -> request.abandoned == null ? request.askedNanos + request.timeoutNanos - now : 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Ends the stream; its requests fail soon after. */
    void close() {
        if (call != null) {
            call.cancel("closed by this node", null);
        }
    }

    /** See {@link PeerClients#ask}. */
    CompletableFuture<PeerResponse> ask(byte[] bytes, long timeoutMillis, @Nullable BooleanSupplier abandoned) {
        var frame = new PeerFrame(calls.incrementAndGet(), cluster.getAsLong(), bytes);
        var request = new PendingRequest(frame, timeoutMillis, abandoned);
        asked.put(request.frame.call(), request);
        var why = end;
        var frames = sender;
        if (why != null || frames == null) {
            fail(request, why == null ? new IllegalStateException("the stream has not started") : why);
        } else {
            frames.send(request);
        }
        return request.answer;
    }

    private void fail(PendingRequest request, Throwable why) {
        if (asked.remove(request.frame.call()) != null) {
            request.fail(why);
        }
    }

    /** Fails the requests that are late or abandoned; called several times a second. */
    void tick() {
        long now = System.nanoTime();
        for (var request : asked.values()) {
            try {
                if (request.isLate(now)) {
                    fail(request, new TimeoutException("timed out waiting for the response"));
                }
            } catch (RuntimeException e) {
                fail(request, e);
            }
        }
        if (sender != null) {
            sender.tick();
        }
    }

    @Override
    public void onNext(List<PeerFrame> answers) {
        hasAnswered = true;
        for (var frame : answers) {
            var request = asked.remove(frame.call());
            if (request != null && frame.size() <= SMALL_FRAME_BYTES_MAX) {
                answer(request, frame.bytes());
            } else if (request != null) {
                answerAtConsumersPace(request, frame);
            }
        }
    }

    /**
     * Hands a large response to the scheduler on which the requests run, and stops reading while that is behind. This
     * thread could otherwise fill the heap with responses before their requests have reserved memory for them.
     */
    private void answerAtConsumersPace(PendingRequest request, PeerFrame frame) {
        int bytes = Math.min(frame.size(), UNCONSUMED_BYTES_MAX);
        unconsumed.acquireUninterruptibly(bytes);
        Thread.ofVirtual().name("peer-response").start(() -> {
            answer(request, frame.bytes());
            unconsumed.release(bytes);
        });
    }

    private void answer(PendingRequest request, byte[] bytes) {
        try {
            request.answer.complete(reader.apply(bytes));
        } catch (RuntimeException | Error e) {
            request.answer.completeExceptionally(e);
        }
    }

    @Override
    public void onError(Throwable why) {
        endNanos = System.nanoTime();
        end = why;
        if (sender != null) {
            sender.close();
        }
        asked.values().forEach(request -> fail(request, why));
        if (hasAnswered) {
            onBreak.run();
        }
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("the peer closed the stream"));
    }
}
