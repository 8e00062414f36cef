package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A running call of a listener method, which is interrupted if one of its deliveries ends or the listener is stopped. */
final class ListenerInvocation implements AutoCloseable {

    private static final ScopedValue<ListenerInvocation> CURRENT = ScopedValue.newInstance();

    private final Thread thread = Thread.currentThread();
    private final List<ReceivedMessage> messages;
    private boolean wasLost;
    private boolean isInterrupted;
    private boolean isClosed;

    ListenerInvocation(List<ReceivedMessage> messages) {
        this.messages = messages;
    }

    /** Calls the method, during which this invocation is the {@linkplain #current current} one. */
    @Nullable
    Object call(ListenerMethod method) throws Exception {
        return ScopedValue.where(CURRENT, this).call(() -> method.call(messages));
    }

    /** Returns the invocation that runs on the current thread, if any. */
    static @Nullable ListenerInvocation current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    boolean includes(ReceivedMessage message) {
        return messages.contains(message);
    }

    /** Interrupts the method if it is still running, and returns whether it was. */
    synchronized boolean interrupt() {
        if (!isClosed) {
            isInterrupted = true;
            thread.interrupt();
        }
        return !isClosed;
    }

    /** Returns whether the method has been signalled to give up a message that it has not settled. */
    synchronized boolean isAborted() {
        return messages.stream().anyMatch(message -> !message.isSettled() && (isInterrupted || message.isLost()));
    }

    /** Returns whether a message was lost while the method ran, so that the work on any of them may be incomplete. */
    synchronized boolean wasLost() {
        return wasLost;
    }

    /** Ends the invocation, and clears the thread's interrupt status. Further calls have no effect. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            wasLost = messages.stream().anyMatch(ReceivedMessage::isLost);
            Thread.interrupted();
        }
    }
}
