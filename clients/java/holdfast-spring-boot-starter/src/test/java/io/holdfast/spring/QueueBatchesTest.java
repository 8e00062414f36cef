package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Waits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests how the messages of a batch listener are settled. */
@Timeout(60)
class QueueBatchesTest {

    static class Listener {

        final BlockingQueue<List<Integer>> seen = new LinkedBlockingQueue<>();
        volatile Consumer<List<Integer>> work = numbers -> {};

        @QueueListener(value = "numbers", batch = 10)
        void add(List<Integer> numbers, List<ReceivedMessage> messages) {
            assertThat(messages).hasSameSizeAs(numbers);
            seen.add(numbers);
            work.accept(numbers);
        }
    }

    private final Listener listener = new Listener();
    private FakeNode node;
    private ApplicationContextRunner application;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(HoldfastAutoConfiguration.class, HoldfastQueueAutoConfiguration.class))
                .withBean(Listener.class, () -> listener)
                .withPropertyValues("holdfast.client.nodes=" + node.address());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Delivers these bodies once. Each receipt is "r" followed by the body. */
    private void hasMessages(String group, Object... bodies) {
        var messages = Stream.of(bodies).map(body -> message(group, body)).toList();
        var given = new LinkedBlockingQueue<>(List.of(Answer.json(200, Map.of("messages", messages))));
        node.on("/receive", call -> {
            var next = given.poll();
            if (next != null) {
                return next;
            }
            Waits.sleep(50); // the worker would otherwise poll in a busy loop
            return new Answer(204, Map.of(), new byte[0], 0);
        });
    }

    private static Map<String, Object> message(String group, Object body) {
        return Map.of(
                "id",
                "0-" + body,
                "receipt",
                "r" + body,
                "fence",
                "7",
                "contentType",
                "application/json",
                "body",
                body,
                "bodyEncoding",
                "json",
                "group",
                group);
    }

    private String settled(String end) {
        eventually(() -> !node.calls(end).isEmpty());
        return node.calls(end).get(0).text();
    }

    @Test
    void batchIsAcknowledgedWithTheNextReceive() {
        var done = Map.of("outcome", "done");
        node.on("/settle", Answer.json(200, Map.of("outcomes", List.of(done, done, done))));
        hasMessages("", 1, 2, 3);
        application.run(context -> {
            assertThat(listener.seen.take()).containsExactly(1, 2, 3);
            assertThat(settled("/numbers/settle")).contains("\"acks\":[\"r1\",\"r2\",\"r3\"]", "\"receive\"");
        });
        assertThat(node.calls("/receive").get(0).text()).contains("\"max\":10");
        assertThat(node.calls("/receipts/r1")).isEmpty();
    }

    @Test
    void failedBatchIsRetriedMessageByMessage() {
        hasMessages("", 1, 2, "two", 3);
        listener.work = numbers -> {
            if (numbers.contains(2)) {
                throw new IllegalStateException("no 2");
            }
        };
        application.run(context -> {
            assertThat(settled("DELETE /api/v1/queues/numbers/receipts/r1")).isEmpty();
            assertThat(settled("/receipts/r2/fail")).contains("no 2");
            assertThat(settled("/receipts/rtwo/dead")).contains("cannot convert the body");
            assertThat(settled("DELETE /api/v1/queues/numbers/receipts/r3")).isEmpty();
            assertThat(listener.seen).containsExactly(List.of(1), List.of(2), List.of(3));
        });
    }

    @Test
    void failureReleasesLaterMessagesOfTheGroup() {
        hasMessages("ann", 1, 2, 3);
        listener.work = numbers -> {
            if (numbers.contains(2)) {
                throw new IllegalStateException("no 2");
            }
        };
        application.run(context -> {
            assertThat(settled("DELETE /api/v1/queues/numbers/receipts/r1")).isEmpty();
            assertThat(settled("/receipts/r2/fail")).contains("no 2");
            settled("/receipts/r3/release");
            assertThat(listener.seen).containsExactly(List.of(1, 2, 3), List.of(1), List.of(2));
        });
    }

    static class Single {

        @QueueListener(value = "numbers", batch = 10)
        void add(int number) {}
    }

    @Test
    void batchListenerWithoutListParametersFailsStartup() {
        application
                .withBean(Single.class)
                .run(context -> assertThat(context.getStartupFailure()).hasMessageContaining("must be lists"));
    }
}
