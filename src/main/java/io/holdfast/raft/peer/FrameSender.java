package io.holdfast.raft.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the frames of many threads over one stream to another node, as far as its flow control allows. One thread at a
 * time sends, and frames that are queued meanwhile share the next message.
 */
final class FrameSender {

    /** Frames share a message up to this size; a larger frame is sent in its own message. */
    static final int MESSAGE_BYTES = 64 * 1_024;

    /** A frame to send, which may become obsolete while it is queued. */
    interface Outgoing {

        /** Returns the frame immediately before it is sent; null if it is obsolete. */
        @Nullable
        PeerFrame depart();

        default boolean isPointless() {
            return false;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(FrameSender.class);

    private final CallStreamObserver<List<PeerFrame>> stream;
    private final Queue<Outgoing> waiting = new ConcurrentLinkedQueue<>();
    /** How many sends were requested since the sending thread last checked the queue. */
    private final AtomicInteger wanted = new AtomicInteger();

    /** The frame that did not fit into the previous message. Accessed only by the sending thread. */
    private @Nullable PeerFrame left;

    private volatile boolean closed;

    FrameSender(CallStreamObserver<List<PeerFrame>> stream) {
        this.stream = stream;
    }

    /** Leaves the frame to the next {@link #flush}. Unlike {@link #send}, this never yields, so a lock may be held. */
    void queue(Outgoing frame) {
        waiting.add(frame);
    }

    void send(Outgoing frame) {
        if (!closed) {
            queue(frame);
            if (Thread.currentThread().isVirtual()) {
                // Requests come in bursts. Other runnable threads add their frames, and all share one write.
                Thread.yield();
            }
            flush();
        }
    }

    /** Drops obsolete frames while the stream is not ready; called several times a second. */
    void tick() {
        waiting.removeIf(Outgoing::isPointless);
    }

    /** Sends queued frames while the stream is ready; must be called again when it becomes ready. */
    void flush() {
        if (wanted.getAndIncrement() != 0) {
            return;
        }
        int seen = 1;
        do {
            sendAll();
            seen = wanted.addAndGet(-seen);
        } while (seen != 0);
    }

    private void sendAll() {
        try {
            while (!closed && stream.isReady()) {
                var message = gather();
                if (message.isEmpty()) {
                    return;
                }
                stream.onNext(message);
            }
        } catch (RuntimeException | Error e) {
            // Also catches errors such as OutOfMemoryError: otherwise the counter would still show an active sender,
            // and nothing would be sent again.
            LOG.warn("cannot send on a peer stream: {}", String.valueOf(e));
            close();
            end(e);
        }
        if (closed) {
            waiting.clear();
            left = null;
        }
    }

    /** Ends the stream with an error, so that requests waiting on it fail. */
    private void end(Throwable why) {
        try {
            stream.onError(why);
        } catch (RuntimeException again) {
            LOG.debug("the peer stream was already closed", again);
        }
    }

    private List<PeerFrame> gather() {
        var message = new ArrayList<PeerFrame>();
        int size = 0;
        for (var frame = next(); frame != null; frame = next()) {
            size += frame.size();
            if (size > MESSAGE_BYTES && !message.isEmpty()) {
                left = frame;
                break;
            }
            message.add(frame);
        }
        return message;
    }

    private @Nullable PeerFrame next() {
        var frame = left;
        left = null;
        while (frame == null) {
            var outgoing = waiting.poll();
            if (outgoing == null) {
                return null;
            }
            frame = outgoing.depart();
        }
        return frame;
    }

    /** Stops sending frames. */
    void close() {
        closed = true;
    }
}
