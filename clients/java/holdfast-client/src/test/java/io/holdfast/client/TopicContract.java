package io.holdfast.client;

import static io.holdfast.client.MessagingPatternsContract.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests topics, temporary queues and delivery limits on the nodes of {@link ClusterTest}. */
interface TopicContract extends MessagingPatternsContract {

    @Test
    default void lostSubscriptionIsReplacedBeforeItsGapIsReported() throws Exception {
        try (var holdfast = servers().client().build()) {
            var topic = holdfast.topic("gaps");
            var subscription = topic.subscribeTemporarily();
            subscription.onGap(() -> topic.publish("reload", Content.text(subscription.name())));
            var first = subscription.name();

            servers().endSessionOf(first);

            var received = texts(subscription.receive(10, WAIT));
            assertEquals(List.of(subscription.name()), received);
            assertNotEquals(first, subscription.name());
            subscription.close();
            assertThrows(IllegalStateException.class, () -> subscription.receive(1, WAIT));
            Waits.eventually(
                    () -> topic.optional().publish("late", Content.text("")).queues() == 0);
        }
    }

    @Test
    default void repliesAreCorrelatedAndALostQueueEndsTheWait() throws Exception {
        try (var holdfast = servers().client().build();
                var requester = holdfast.requester("echo")) {
            var echo = holdfast.queue("echo");
            echo.define(QueueSettings.defaults().visibility(Duration.ofHours(1)));
            var first = Waits.async(() -> requester.request(echo, Message.of(Content.text("1")), WAIT));
            var unanswered = echo.receive(1, WAIT).get(0);
            var second = Waits.async(() -> requester.request(echo, Message.of(Content.text("2")), WAIT));

            echo.receive(1, WAIT).get(0).reply(Message.of(Content.text("two")));
            assertEquals("two", second.get().body().text());
            servers().endSessionOf(unanswered.attributes().get("reply-to"));

            assertInstanceOf(
                    OutcomeUnknownException.class,
                    assertThrows(ExecutionException.class, first::get).getCause());
        }
    }

    @Test
    default void batchWithTooManyCopiesIsSplitInOrder() throws Exception {
        try (var holdfast = servers().client().build()) {
            var topic = holdfast.topic("wide");
            var subscriptions =
                    Stream.generate(topic::subscribeTemporarily).limit(21).toList();
            var numbers = IntStream.range(0, 100).mapToObj(Integer::toString).toList();

            var results = topic.publishAll(numbers.stream()
                    .map(number -> Message.of(Content.text(number)).subject(number))
                    .toList());

            assertEquals(2_100, results.stream().mapToInt(Publication::queues).sum());
            assertEquals(
                    numbers,
                    subscriptions.get(20).receive(100, WAIT).stream()
                            .map(ReceivedMessage::subject)
                            .toList());
        }
    }

    @Test
    default void concurrentPublishersKeepTheirOwnResults() throws Exception {
        try (var holdfast = servers().client().build()) {
            holdfast.topic("parity").subscribeTemporarily("1");
            var results = IntStream.range(0, 20)
                    .mapToObj(number ->
                            Waits.async(() -> holdfast.topic("parity").publish("" + number % 2, Content.text(""))))
                    .toList();

            for (int number = 0; number < results.size(); number++) {
                assertEquals(number % 2, results.get(number).get().queues());
            }
        }
    }

    @Test
    default void groupsAreLimitedSeparately() throws Exception {
        try (var holdfast = servers().client().build()) {
            MessageQueue hooks = holdfast.queue("hooks");
            Rate perTenant = Rate.of(60, Duration.ofMinutes(1)).withBurst(10);
            hooks.createIfMissing(QueueSettings.defaults().groupConcurrency(2).groupRate(perTenant));
            hooks.sendAll(Stream.of("a", "a", "a", "b")
                    .map(tenant -> Message.of(Content.text(tenant)).group(tenant))
                    .toList());

            assertEquals(List.of("a", "b", "a"), texts(hooks.receive(10, WAIT)));
            var refused = assertThrows(
                    HoldfastException.class,
                    () -> holdfast.topic("other").subscribe("hooks", QueueSettings.defaults()));
            assertEquals("setting-fixed", refused.code());
        }
    }
}
