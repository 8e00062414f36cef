package io.holdfast.client;

import static io.holdfast.client.MessagingPatternsContract.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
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
    default void mandatoryPublicationFailsWithoutAMatch() {
        try (var holdfast = servers().client().build()) {
            var topic = holdfast.topic("strict").mandatory();
            var queue = topic.subscribe("strict", QueueSettings.defaults().match("paid"));
            var paid = Message.of(Content.text("x")).subject("paid").group("a");
            var failed =
                    assertThrows(BatchException.class, () -> topic.publishAll(List.of(paid.subject("open"), paid)));
            assertEquals(Set.of(0), failed.failures().keySet());
            queue.update(QueueSettings.defaults().matchNothing());
            assertEquals(
                    "subject-unmatched",
                    assertThrows(HoldfastException.class, () -> topic.publish(paid))
                            .code());
            assertThrows(IllegalStateException.class, topic::optional);
        }
    }

    @Test
    default void validationAgreesWithTheServer() {
        try (var holdfast = servers().client().build()) {
            var plain = Message.of(Content.text("x"));
            var messages = Stream.concat(
                            Stream.of(plain.group("a").priority(1)),
                            Stream.of(
                                            "It has shipped.",
                                            "a.*",
                                            "a\nb",
                                            "a.".repeat(70),
                                            "a".repeat(256),
                                            "a".repeat(1_025))
                                    .map(plain::subject))
                    .toList();
            var defaults = QueueSettings.defaults();
            Map.of(
                            "ordered",
                            defaults,
                            "skipping",
                            defaults.whenFull(QueueSettings.WhenFull.SKIP),
                            "unordered",
                            defaults.groupConcurrency(2))
                    .forEach((name, settings) -> {
                        var topic = holdfast.topic("validated-" + name);
                        var queue = topic.subscribe(topic.name(), settings);
                        for (var message : messages) {
                            assertAgrees(message, queue::validate, queue::send);
                            assertAgrees(message, topic::validate, topic::publish);
                        }
                    });
        }
    }

    private static void assertAgrees(Message message, Consumer<Message> validate, Consumer<Message> send) {
        try {
            send.accept(message);
        } catch (HoldfastException e) {
            assertThrows(IllegalArgumentException.class, () -> validate.accept(message), e.getMessage());
            return;
        }
        validate.accept(message);
    }

    @Test
    default void scheduleSendsItsMessage() throws Exception {
        try (var holdfast = servers().client().build()) {
            MessageQueue reports = holdfast.queue("reports");
            reports.createIfMissing(QueueSettings.defaults());
            ScheduleSettings nightly = ScheduleSettings.cron("30 2 * * *").zone(ZoneId.of("Europe/Berlin"));
            reports.schedule("nightly", nightly, Message.of(Content.json(Map.of("kind", "daily"))));
            assertNotEquals(
                    ZoneOffset.UTC, reports.schedules().get(0).next().get(0).getOffset());

            var often = ScheduleSettings.every(Duration.ofSeconds(1)).zone(ZoneOffset.UTC);
            reports.schedule("nightly", often, Message.of(Content.text("x")));
            var message = reports.receive(1, WAIT).get(0);
            assertEquals(message.id(), reports.schedules().get(0).lastMessageId());
            reports.unschedule(message.attributes().get("schedule"));
            assertEquals(List.of(), reports.schedules());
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
