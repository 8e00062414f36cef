package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.Prefetcher;
import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.List;

/** Supplies the workers of a listener with messages, from its start until it stops. */
interface ListenerSource {

    /** Returns the name for threads and metrics. */
    String name();

    List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException;

    /** Returns the messages that could not be acknowledged because they have been redelivered. */
    List<ReceivedMessage> acknowledge(List<ReceivedMessage> messages);

    /** Returns whether messages may still be unsettled after {@link #acknowledgeAndReceive} has succeeded. */
    default boolean acknowledgesInBackground() {
        return false;
    }

    /** Called once for each worker when it is stopped, possibly while its method still runs. Does not block. */
    default void stopReceiving() {}

    /** Called once by each worker as it ends. */
    default void leave() {}

    /** A call that receives messages. */
    interface Receive {
        List<ReceivedMessage> call() throws InterruptedException;
    }

    /** A source that receives only when a worker is free. */
    interface Direct extends ListenerSource {

        Prefetcher prefetch(int messages, int batch);

        /** Makes the call, and creates the declared queue and its schedules if they are missing. */
        default List<ReceivedMessage> withDeclarations(Receive receive) throws InterruptedException {
            return receive.call();
        }
    }

    /** A queue that outlives the listener. */
    record Durable(MessageQueue queue, QueueResolver queues) implements Direct {

        @Override
        public String name() {
            return queue.name();
        }

        @Override
        public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
                throws InterruptedException {
            return withDeclarations(() -> queue.acknowledgeAndReceive(done, max, wait));
        }

        @Override
        public Prefetcher prefetch(int messages, int batch) {
            return queue.prefetch(messages, batch);
        }

        @Override
        public List<ReceivedMessage> withDeclarations(Receive receive) throws InterruptedException {
            queues.createIfDeclared(name());
            queues.defineSchedules(name());
            try {
                return receive.call();
            } catch (HoldfastException e) {
                queues.recreateIfDeleted(List.of(name()), e); // at once, because a missing subscription loses messages
                throw e;
            }
        }

        @Override
        public List<ReceivedMessage> acknowledge(List<ReceivedMessage> messages) {
            return queue.acknowledge(messages);
        }
    }
}
