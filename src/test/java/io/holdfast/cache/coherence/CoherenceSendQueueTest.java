package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CoherenceSendQueueTest {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");

    private final CoherenceMessage.MessageCodec messageCodec = new CoherenceMessage.MessageCodec();
    private final LinkedBlockingQueue<CoherenceMessage.HomeBatch> sent = new LinkedBlockingQueue<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** No node answers. */
    private final NodeMessenger nodeMessenger = new NodeMessenger() {

        @Override
        public String self() {
            return "n1";
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload question, Duration timeout) {
            sent.add((CoherenceMessage.HomeBatch) messageCodec.read(question));
            return new CompletableFuture<>();
        }

        @Override
        public void receive(UnaryOperator<Payload> answers) {}
    };

    private final CoherenceSendQueue coherenceSendQueue = new CoherenceSendQueue(
            nodeMessenger,
            messageCodec,
            new CoherenceSendQueue.Listener() {
                @Override
                public CoherenceMessage reply(CoherenceMessage question) {
                    return new CoherenceMessage.Noted();
                }

                @Override
                public void done(
                        String node, CoherenceMessage.HomeBatch orders, CoherenceMessage.Done done, long nanos) {}
            },
            threads);

    @AfterEach
    void stop() {
        coherenceSendQueue.close();
        threads.shutdownNow();
    }

    private CoherenceMessage.HomeBatch next() throws InterruptedException {
        return sent.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void invalidationDoesNotWaitForAPendingRefresh() throws InterruptedException {
        coherenceSendQueue.offer("n2", "data-0", () -> new CoherenceMessage.Offer(A, 1, null));
        assertThat(next())
                .isNotNull()
                .extracting(CoherenceMessage.HomeBatch::offers)
                .isNotNull();

        coherenceSendQueue.order("n2", "data-0", new MessageToNode.Invalidate(A, 1, 1));

        assertThat(next())
                .as("while the node has not said that it has the offer")
                .isNotNull();
    }
}
