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

    /** Frames share a message up to this size; a larger frame goes alone. */
    static final int MESSAGE_BYTES = 64 * 1_024;

    /** A frame to send, unless that has become pointless. */
    interface Outgoing {

        /** Called right before sending; null if it need not be sent any more. */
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

    /** The frame that had no room in the last message; for the sending thread only. */
    private @Nullable PeerFrame left;

    private volatile boolean closed;

    FrameSender(CallStreamObserver<List<PeerFrame>> stream) {
        this.stream = stream;
    }

    void send(Outgoing frame) {
        if (!closed) {
            waiting.add(frame);
            if (Thread.currentThread().isVirtual()) {
                // Requests come in bursts. The others that are ready to run add their frames, and all share one write.
                Thread.yield();
            }
            flush();
        }
    }

    /** Drops frames that have become pointless while the stream takes none; called several times a second. */
    void tick() {
        waiting.removeIf(Outgoing::isPointless);
    }

    /** Sends the queued frames as far as the stream takes them; to be called again when it is ready for more. */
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
            // Errors such as a lack of memory too: the counter would still say that a thread is sending, and nothing
            // would be sent any more.
            LOG.warn("a stream to another node takes nothing more: {}", String.valueOf(e));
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
            LOG.debug("it was known to have ended", again);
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

    /** From now on nothing is sent. */
    void close() {
        closed = true;
    }
}
