package io.holdfast.harness;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * One direction of a relayed connection. Forwards the data in order, followed by the end of the stream, subject to the
 * faults in {@link Links}.
 */
final class RelayedStream {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int DELAYED_CHUNKS_MAX = 256;

    private final Links links;
    private final Link connection;
    private final Link direction;
    private final int generation;
    private final Socket source;
    private final Socket sink;
    private final BlockingQueue<DelayedChunk> late = new LinkedBlockingQueue<>(DELAYED_CHUNKS_MAX);
    private final AtomicInteger underWay = new AtomicInteger();

    /** A delayed chunk of bytes; an empty chunk marks the end of the stream. */
    private record DelayedChunk(byte[] bytes, long dueNanos) {}

    RelayedStream(Links links, Link connection, Link direction, Socket source, Socket sink) {
        this.links = links;
        this.generation = links.generation();
        this.connection = connection;
        this.direction = direction;
        this.source = source;
        this.sink = sink;
    }

    /** Returns after the end of the stream has been read. */
    void carry() throws IOException, InterruptedException {
        var courier = Thread.ofVirtual().name("courier " + direction).start(this::carryLate);
        try {
            var chunk = new byte[CHUNK_BYTES];
            while (true) {
                links.awaitOpen(connection, direction);
                int length = source.getInputStream()
                        .read(chunk, 0, links.uplink(direction) == null ? CHUNK_BYTES : Uplink.SEGMENT_BYTES);
                if (generation != links.generation()) {
                    source.getInputStream().transferTo(OutputStream.nullOutputStream());
                    return;
                }
                if (length > 0 && links.uplink(direction) instanceof Uplink uplink) {
                    uplink.transmit(length);
                }
                links.awaitOpen(connection, direction);
                post(length < 0 ? new byte[0] : Arrays.copyOf(chunk, length));
                if (length < 0) {
                    courier.join();
                    return;
                }
            }
        } finally {
            courier.interrupt();
        }
    }

    private void post(byte[] bytes) throws IOException, InterruptedException {
        long delayNanos = links.delayNanos(direction);
        if (delayNanos == 0 && underWay.get() == 0 && bytes.length > 0) {
            sink.getOutputStream().write(bytes);
        } else {
            underWay.incrementAndGet();
            late.put(new DelayedChunk(bytes, System.nanoTime() + delayNanos));
        }
    }

    private void carryLate() {
        try {
            while (true) {
                var delayedChunk = late.take();
                for (long left = delayedChunk.dueNanos() - System.nanoTime();
                        left > 0;
                        left = delayedChunk.dueNanos() - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                    if (Thread.interrupted()) {
                        return;
                    }
                }
                links.awaitOpen(connection, direction);
                if (delayedChunk.bytes().length == 0) {
                    sink.shutdownOutput();
                    return;
                }
                sink.getOutputStream().write(delayedChunk.bytes());
                underWay.decrementAndGet();
            }
        } catch (IOException _) {
            // The peer has disconnected. The next read fails and closes the connection.
            Relay.reset(source);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
