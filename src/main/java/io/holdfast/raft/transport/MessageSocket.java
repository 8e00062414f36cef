package io.holdfast.raft.transport;

import io.holdfast.concurrent.PlatformThreads;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages over a connected socket. One thread receives; any thread sends, and never waits for the other end.
 *
 * <p>A frame is the length of its message, the number of bytes that its sender has received so far, and the message. That
 * number tells how full the kernel's send buffer can be. While the buffer is sure to have room, the sending thread writes
 * by itself; otherwise a background thread does.
 */
final class MessageSocket implements DeliveryProgress {

    /** After this much silence, an empty frame is sent as a ping. */
    static final int PING_MILLIS = 2_000;

    /** Further pings would keep a caller waiting on a connection that works only towards it. */
    private static final int UNANSWERED_PINGS_MAX = 2;

    /** With this many bytes queued, the socket is not {@link #isReady ready} for more. */
    static final int QUEUED_BYTES = 64 * 1_024;

    /** An endpoint that receives bytes and has sent nothing for this long sends an empty frame. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(PING_MILLIS * 3 / 4);

    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;
    private static final int EMPTY = -1;
    private static final int END = -2;
    private static final Logger LOG = LoggerFactory.getLogger(MessageSocket.class);
    private static final Executor WRITERS = PlatformThreads.pool("peer-writer");

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final int silencesMax;
    private final int bufferedBytesMax;
    private final Runnable onReady;

    private final Queue<byte[]> queue = new ArrayDeque<>();
    private volatile int queuedBytes;
    private boolean writing;
    private long written;
    private final AtomicLong enqueued = new AtomicLong();
    private volatile long sentNanos = System.nanoTime();
    private volatile long acknowledged;
    private final AtomicLong received = new AtomicLong();

    /**
     * @param silentMillis after this much silence of the other end, {@link #receive} fails
     * @param onReady is run when the socket is ready again; must not block
     */
    MessageSocket(Handshake.Connection connection, int silentMillis, Runnable onReady) throws IOException {
        this.socket = connection.socket();
        this.in = new DataInputStream(new BufferedInputStream(new PingingInput(connection.in())));
        this.out = connection.out();
        this.silencesMax = silentMillis / PING_MILLIS;
        // Use half of the buffer, because the kernel also counts its own overhead.
        this.bufferedBytesMax = Math.min(QUEUED_BYTES, socket.getSendBufferSize() / 2);
        this.onReady = onReady;
        socket.setSoTimeout(PING_MILLIS);
    }

    /** Whether a further message would be written soon. One that is sent anyway is queued. */
    boolean isReady() {
        return queuedBytes < QUEUED_BYTES && !socket.isClosed();
    }

    @Override
    public long sentBytes() {
        return enqueued.get();
    }

    @Override
    public long deliveredBytes() {
        return acknowledged;
    }

    /** @param message must report its exact length as {@code available()} */
    void send(InputStream message) {
        try (message) {
            int length = message.available();
            var frame = frame(length);
            if (message.readNBytes(frame, HEAD_BYTES, length) != length || message.read() >= 0) {
                throw new IllegalArgumentException("the message stream reported a wrong length");
            }
            enqueue(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Tells the other end that no message follows. */
    void sendEnd() {
        enqueue(frame(END));
    }

    private static byte[] frame(int length) {
        return ByteBuffer.allocate(HEAD_BYTES + Math.max(0, length))
                .putInt(length)
                .array();
    }

    private void enqueue(byte[] frame) {
        synchronized (queue) {
            if (socket.isClosed()) {
                return;
            }
            sentNanos = System.nanoTime();
            queue.add(frame);
            queuedBytes += frame.length;
            enqueued.addAndGet(frame.length);
            if (writing) {
                return;
            }
            writing = true;
        }
        write(false);
    }

    /** Writes the queued frames; only one thread at a time runs this. */
    private void write(boolean mayBlock) {
        try {
            for (var frame = first(); frame != null; frame = first()) {
                if (!mayBlock && written - acknowledged + frame.length > bufferedBytesMax) {
                    WRITERS.execute(() -> write(true));
                    return;
                }
                ByteBuffer.wrap(frame).putLong(Integer.BYTES, received.get());
                out.write(frame);
                written += frame.length;
                if (removeFirst()) {
                    onReady.run();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            // The receiving thread detects and reports the closed connection.
            LOG.debug("cannot write to {}", socket.getRemoteSocketAddress(), e);
            close();
        }
    }

    private byte @Nullable [] first() {
        synchronized (queue) {
            writing = !queue.isEmpty();
            return queue.peek();
        }
    }

    /** Returns whether the socket has become ready again. */
    private boolean removeFirst() {
        synchronized (queue) {
            boolean wasFull = queuedBytes >= QUEUED_BYTES;
            queuedBytes -= queue.remove().length;
            return wasFull && queuedBytes < QUEUED_BYTES;
        }
    }

    /** Waits for the next message; null at the end of the stream. */
    @Nullable
    InputStream receive() throws IOException {
        int length;
        do {
            length = in.readInt();
            acknowledged = in.readLong();

        } while (length == EMPTY);
        if (length == END) {
            return null;
        }
        if (length < 0 || length > PeerChannel.MESSAGE_BYTES_MAX) {
            throw new IOException("invalid message length of " + length + " bytes");
        }
        var bytes = new byte[length];
        in.readFully(bytes);

        return new Message(bytes);
    }

    /** Closes the socket immediately and discards queued messages. */
    void close() {
        Handshake.close(socket);
    }

    /** Protobuf parses a stream of known length without a buffer of its own. */
    private static final class Message extends ByteArrayInputStream implements KnownLength {

        private Message(byte[] bytes) {
            super(bytes);
        }
    }

    /** An input stream that keeps reading after read timeouts, and sends and answers pings. */
    private final class PingingInput extends FilterInputStream {

        private PingingInput(InputStream source) {
            super(source);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            for (int silences = 1; ; silences++) {
                try {
                    int count = super.read(into, offset, length);
                    received.addAndGet(Math.max(0, count));
                    if (System.nanoTime() - sentNanos > ANSWER_NANOS) {
                        enqueue(frame(EMPTY));
                    }
                    return count;
                } catch (SocketTimeoutException e) {
                    if (silences >= silencesMax) {
                        throw e;
                    }
                    if (silences <= UNANSWERED_PINGS_MAX) {
                        enqueue(frame(EMPTY));
                    }
                }
            }
        }
    }
}
