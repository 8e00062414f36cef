package io.holdfast.bench;

import java.io.IOException;
import java.util.List;

/** A producer or a consumer of a queue. Used by one thread at a time. */
interface QueueClient extends AutoCloseable {

    /** How long a consumer waits for a first message. */
    int WAIT_MILLIS = 1_000;

    /** Creates the clients of one system. */
    interface Connector {

        /** @param batch the producer's batch size, and the consumer's limit on unacknowledged messages */
        QueueClient connect(String queue, int batch) throws IOException;
    }

    void create() throws IOException;

    void delete() throws IOException;

    /** Creates the queue as a subscription to all messages of the topic. */
    void subscribe(String topic) throws IOException;

    /** Publishes one message; returns when the system has confirmed it for all subscriptions. */
    void publish(String topic, long stampNanos) throws IOException;

    /** Sends a batch; returns when the system has confirmed all of it. */
    void send(long stampNanos) throws IOException;

    /**
     * Acks the messages of the last call and receives more, in one round trip; returns the timestamps in the new
     * messages.
     *
     * @param more false to ack only
     */
    List<Long> next(boolean more) throws IOException;

    @Override
    void close();
}
