package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The examples of the RabbitMQ migration guide, on the nodes of {@link ClusterTest}. */
interface MessagingPatternsContract {

    Duration WAIT = Duration.ofMinutes(1);

    ServerCluster servers();

    @Test
    default void oneProducerReachesOneConsumer() throws Exception {
        try (var holdfast = servers().client().build()) {
            MessageQueue notes = holdfast.queue("notes");
            notes.createIfMissing(QueueSettings.defaults());
            notes.send(Content.text("the shop is open"));

            ReceivedMessage note = notes.receive(1, WAIT).get(0);
            note.acknowledge();

            assertEquals("the shop is open", note.body().text());
        }
    }

    @Test
    default void workersShareAQueue() throws Exception {
        try (var holdfast = servers().client().build()) {
            MessageQueue scans = holdfast.queue("scans");
            scans.createIfMissing(QueueSettings.defaults());
            scans.send(Content.text("page 1"));
            scans.send(Content.text("page 2"));

            ReceivedMessage first = scans.receive(1, WAIT).get(0); // one worker
            ReceivedMessage second = scans.receive(1, WAIT).get(0); // another
            first.fail("out of memory"); // is redelivered after the backoff
            second.acknowledge();

            assertEquals("page 2", second.body().text());
            assertEquals(List.of("page 1"), texts(scans.receive(10, WAIT)));
        }
    }

    @Test
    default void everySubscriberGetsACopy() throws Exception {
        try (var holdfast = servers().client().build()) {
            Topic prices = holdfast.topic("prices");
            TemporaryQueue till = prices.subscribeTemporarily();
            TemporaryQueue website = prices.subscribeTemporarily();

            prices.publish(Message.of(Content.text("tea 3.20"))); // both

            assertEquals(List.of("tea 3.20"), texts(till.receive(10, WAIT)));
            assertEquals(List.of("tea 3.20"), texts(website.receive(10, WAIT)));
        }
    }

    @Test
    default void subjectsSelectSubscriptions() throws Exception {
        try (var holdfast = servers().client().build()) {
            Topic parcels = holdfast.topic("parcels");
            QueueSettings problems = QueueSettings.defaults().match("lost", "damaged");
            MessageQueue claims = parcels.subscribe("claims", problems);
            MessageQueue tracking = parcels.subscribe("tracking", QueueSettings.defaults());

            parcels.publish("delivered", Content.text("P1")); // only tracking
            parcels.publish("lost", Content.text("P2")); // both

            assertEquals(List.of("P2"), texts(claims.receive(10, WAIT)));
            assertEquals(List.of("P1", "P2"), texts(tracking.receive(10, WAIT)));
        }
    }

    @Test
    default void patternsMatchTheWordsOfASubject() throws Exception {
        try (var holdfast = servers().client().build()) {
            Topic orders = holdfast.topic("orders");
            QueueSettings taxed = QueueSettings.defaults().match("eu.*.paid", "refund.#");
            MessageQueue vat = orders.subscribe("vat", taxed);

            orders.publish("eu.de.paid", Content.text("A"));
            orders.publish("us.ny.paid", Content.text("B")); // matches nothing
            orders.publish("refund", Content.text("C"));

            assertEquals(
                    List.of("eu.de.paid", "refund"),
                    vat.receive(10, WAIT).stream().map(ReceivedMessage::subject).toList());
        }
    }

    @Test
    default void requesterGetsItsReply() throws Exception {
        try (var holdfast = servers().client().build()) {
            var stock = holdfast.queue("stock");
            stock.createIfMissing(QueueSettings.defaults());
            var service = Waits.async(() -> {
                ReceivedMessage request = stock.receive(1, WAIT).get(0);
                request.reply(Message.of(Content.text(request.body().text() + ": 12 left")));
                request.acknowledge();
                return request;
            });

            Requester requester = holdfast.requester("stock.replies");
            Message question = Message.of(Content.text("tea")).ttl(WAIT);
            ReceivedMessage answer = requester.request(stock, question, WAIT);

            assertEquals("tea: 12 left", answer.body().text());
            assertThrows(TimeoutException.class, () -> requester.request(stock, question, Duration.ofMillis(1)));
            requester.close();
            var answered = service.get();
            Waits.eventually(() -> !answered.reply(question));
        }
    }

    static List<String> texts(List<ReceivedMessage> messages) {
        return messages.stream().map(message -> message.body().text()).toList();
    }
}
