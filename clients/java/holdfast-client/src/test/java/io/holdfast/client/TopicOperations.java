package io.holdfast.client;

import static io.holdfast.client.ProxiedClient.BODY;
import static io.holdfast.client.ProxiedClient.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.client.PublicOperations.Action;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The {@link PublicOperations} of topics, temporary queues and requests. */
final class TopicOperations {

    private static final QueueSettings DEFAULTS = QueueSettings.defaults();
    private static final Message MESSAGE = Message.of(BODY);

    private TopicOperations() {}

    static void addTo(Map<String, Action<ProxiedClient>> tests) {
        tests.put("Topic.publish(Message)", publishes(topic -> topic.publish(MESSAGE)));
        tests.put("Topic.publish(String, Content)", publishes(topic -> topic.publish("a", BODY)));
        tests.put("Topic.publishAll(List)", publishes(topic -> topic.publishAll(List.of(MESSAGE))));
        tests.put(
                "Topic.subscribe(String, QueueSettings)",
                creates(c -> c.holdfast.topic(c.name).subscribe(c.name, DEFAULTS)));
        tests.put(
                "Topic.subscribeTemporarily(String[])",
                creates(c -> c.holdfast.topic(c.name).subscribeTemporarily()));
        tests.put("Holdfast.temporaryQueue(String, QueueSettings)", creates(TopicOperations::temporary));
        tests.put("Topic.validate(Message)", c -> rejectsLargeBody(c, c.holdfast.topic(c.name)::validate));
        tests.put("MessageQueue.validate(Message)", c -> rejectsLargeBody(c, durable(c)::validate));
        tests.put("TemporaryQueue.close()", c -> c.completes(temporary(c)::close, () -> c.countQueues() == 0));
        tests.put("Requester.close()", c -> {
            var requester = c.holdfast.requester(c.name);
            assertThrows(TimeoutException.class, () -> requester.request(durable(c), MESSAGE, Duration.ZERO));
            assertEquals(2, c.countQueues());
            c.completes(requester::close, () -> c.countQueues() == 1);
        });
        tests.put("TemporaryQueue.receive(int, Duration)", c -> {
            var queue = withTwoMessages(c);
            c.returns(2, () -> queue.receive(10, Duration.ZERO).size());
        });
        tests.put("TemporaryQueue.acknowledgeAndReceive(List, int, Duration)", c -> {
            var queue = withTwoMessages(c);
            var done = queue.receive(1, HOUR);
            c.returns(
                    1,
                    () -> queue.acknowledgeAndReceive(done, 10, Duration.ZERO).size());
        });
        tests.put("ReceivedMessage.reply(Message)", c -> {
            var queue = durable(c);
            queue.send(MESSAGE.attribute("reply-to", c.name));
            var request = queue.receive(1, HOUR).get(0);
            c.call(() -> request.reply(MESSAGE), () -> assertMessages(2, c));
        });
        tests.put("Requester.request(MessageQueue, Message, Duration)", c -> {
            var queue = durable(c);
            var requester = c.holdfast.requester(c.name);
            var service = Waits.async(
                    () -> c.direct.queue(c.name).receive(1, HOUR).get(0).reply(MESSAGE));
            try {
                c.returns(
                        BODY.text(),
                        () -> requester
                                .request(queue, MESSAGE, Duration.ofMinutes(2))
                                .body()
                                .text());
            } finally {
                service.cancel(true);
            }
        });
    }

    private static Action<ProxiedClient> publishes(Action<Topic> publish) {
        return c -> {
            var topic = c.holdfast.topic(c.name);
            topic.subscribe(c.name, DEFAULTS);
            c.call(() -> publish.run(topic), () -> assertMessages(1, c));
        };
    }

    private static Action<ProxiedClient> creates(Action<ProxiedClient> create) {
        return c -> {
            c.lock.lock(); // opens the session
            c.call(() -> create.run(c), () -> assertEquals(1, c.countQueues()));
        };
    }

    private static MessageQueue durable(ProxiedClient c) {
        var queue = c.holdfast.queue(c.name);
        queue.define(DEFAULTS);
        return queue;
    }

    private static TemporaryQueue temporary(ProxiedClient c) {
        return c.holdfast.temporaryQueue(c.name, DEFAULTS.visibility(HOUR));
    }

    private static TemporaryQueue withTwoMessages(ProxiedClient c) {
        var queue = temporary(c);
        c.direct.queue(queue.name()).sendAll(List.of(MESSAGE, MESSAGE));
        return queue;
    }

    private static void assertMessages(int count, ProxiedClient c) {
        assertEquals(count, c.read("queues", "/messages").objects("messages").size());
    }

    /** Repeats the check, because it accepts the message whenever its request fails. */
    private static void rejectsLargeBody(ProxiedClient c, Consumer<Message> validate) throws Exception {
        var large = Message.of(Content.text("x".repeat(263_000)));
        c.completes(
                () -> Waits.eventually(() -> {
                    try {

                        validate.accept(large);
                        return false;
                    } catch (IllegalArgumentException e) {
                        return e.getMessage().contains("a message body");
                    }
                }),
                () -> true);
    }
}
