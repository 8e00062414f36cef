package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A running call of a listener method, which is interrupted if one of its deliveries ends or the listener is stopped. */
final class ListenerInvocation implements AutoCloseable {

    private static final ThreadLocal<@Nullable ListenerInvocation> CURRENT = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final List<ReceivedMessage> messages;
    private boolean wasLost;
    private boolean isInterrupted;
    private boolean isClosed;

    private ListenerInvocation(List<ReceivedMessage> messages) {
        this.messages = messages;
    }

    static ListenerInvocation begin(List<ReceivedMessage> messages) {
        var invocation = new ListenerInvocation(messages);
        CURRENT.set(invocation);
        return invocation;
    }

    /** Returns the invocation that runs on the current thread, if any. */
    static @Nullable ListenerInvocation current() {
        return CURRENT.get();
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
            CURRENT.remove();
            Thread.interrupted();
        }
    }
}
