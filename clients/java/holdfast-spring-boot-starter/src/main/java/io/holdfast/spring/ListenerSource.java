package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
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

    /** Called once by each worker as it ends. */
    default void leave() {}

    /** A queue that outlives the listener. */
    record Durable(MessageQueue queue, QueueResolver queues) implements ListenerSource {

        @Override
        public String name() {
            return queue.name();
        }

        @Override
        public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
                throws InterruptedException {
            queues.createIfDeclared(name());
            queues.defineSchedules(name());
            try {
                return queue.acknowledgeAndReceive(done, max, wait);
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
