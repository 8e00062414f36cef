package io.holdfast.client;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * A TCP connection whose operations end at a deadline. Unlike a blocking socket, it applies the deadline to writes, and
 * an interrupt neither goes unnoticed nor closes it. One thread uses it at a time, but any thread may close it.
 */
final class TimedSocket implements ByteStream {

    private static final System.Logger LOG = System.getLogger(TimedSocket.class.getName());

    /** The JDK copies each write to a native buffer, which the thread retains. */
    private static final int WRITE_BYTES_MAX = 128 * 1_024;

    private final SocketChannel channel;

    /** Opened by the first wait. */
    private volatile Selector selector;

    private long endNanos;
    private boolean isInterruptible;
    private boolean wasInterrupted;
    private boolean hasJustWritten;

    TimedSocket() throws IOException {
        channel = SocketChannel.open();
    }

    /** Sets the deadline of the following operations, as a {@link System#nanoTime()}. */
    void limit(long endNanos, boolean isInterruptible) {
        this.endNanos = endNanos;
        this.isInterruptible = isInterruptible;
    }

    /** Restores the thread's interrupt status, which uninterruptible operations have cleared. */
    void restoreInterrupt() {
        if (wasInterrupted) {
            wasInterrupted = false;
            Thread.currentThread().interrupt();
        }
    }

    void connect(InetSocketAddress address) throws IOException, InterruptedException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(address);
        while (!channel.finishConnect()) {
            await(SelectionKey.OP_CONNECT);
        }
    }

    /** Returns whether the peer has neither closed this idle connection nor sent anything on it. */
    boolean isQuiet() {
        try {
            return channel.read(ByteBuffer.allocate(1)) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean read(ByteBuffer target) throws IOException, InterruptedException {
        // A response cannot have arrived yet, so trying first would waste a system call.
        int count = hasJustWritten ? 0 : channel.read(target);
        hasJustWritten = false;
        while (count == 0) {
            await(SelectionKey.OP_READ);
            count = channel.read(target);
        }
        return count > 0;
    }

    @Override
    public void write(ByteBuffer source) throws IOException, InterruptedException {
        for (int end = source.limit(); source.position() < end; source.limit(end)) {
            source.limit(Math.min(end, source.position() + WRITE_BYTES_MAX));
            if (channel.write(source) == 0) {
                await(SelectionKey.OP_WRITE);
            }
        }
        hasJustWritten = true;
    }

    /** Waits until the operation may be possible. */
    private void await(int operation) throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            if (isInterruptible) {
                throw new InterruptedException();
            }
            wasInterrupted = true;
        }
        long nanos = endNanos - System.nanoTime();
        if (nanos <= 0) {
            throw new HttpTimeoutException("the request timed out");
        }
        if (selector == null) {
            selector = Selector.open();
        }
        try {
            channel.register(selector, operation);
            selector.select(_ -> {}, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
        } catch (ClosedSelectorException | CancelledKeyException e) {
            throw new AsynchronousCloseException();
        }
    }

    /** Closes the connection, which fails the operation in progress. */
    void close() {
        close(channel);
        close(selector);
    }

    private static void close(Closeable resource) {
        try {
            if (resource != null) {
                resource.close();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "could not close " + resource, e);
        }
    }
}
