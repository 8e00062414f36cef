package io.holdfast.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.LockSupport;

/** Wakes virtual threads when their sockets are ready. Its thread starts on first use. */
final class SocketPoller implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(SocketPoller.class.getName());

    private volatile Selector selector;
    private boolean closed;

    /** Unparks the current thread once, when the operation is possible. */
    void unparkWhenReady(SocketChannel channel, int operation) throws IOException {
        var current = selector();
        // The thread is attached first, because the poller may see the interest at once.
        channel.register(current, 0, Thread.currentThread()).interestOps(operation);
        current.wakeup();
    }

    /** Frees the socket of a closed channel, which a selector keeps until its next selection. */
    void onChannelClosed() {
        var current = selector;
        if (current != null) {
            current.wakeup();
        }
    }

    private synchronized Selector selector() throws IOException {
        if (closed) {
            throw new AsynchronousCloseException();
        }
        if (selector == null || !selector.isOpen()) {
            var opened = Selector.open();
            BackgroundTasks.daemons("holdfast-poller")
                    .newThread(() -> poll(opened))
                    .start();
            selector = opened;
        }
        return selector;
    }

    private static void poll(Selector selector) {
        try (selector) {
            while (true) {
                selector.select(SocketPoller::unpark);
            }
        } catch (ClosedSelectorException e) {
            LOG.log(Level.DEBUG, "the poller ended because the client is closed");
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the poller failed; the next request starts another", e);
        }
    }

    private static void unpark(SelectionKey key) {
        try {
            key.interestOps(0);
        } catch (CancelledKeyException e) {
            return; // closing the socket has woken its thread
        }
        LockSupport.unpark((Thread) key.attachment());
    }

    @Override
    public synchronized void close() {
        closed = true;
        TimedSocket.close(selector);
    }
}
