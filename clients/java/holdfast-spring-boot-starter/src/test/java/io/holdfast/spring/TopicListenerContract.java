package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests listeners of topics, publishing and replies against a real node. */
abstract class TopicListenerContract extends SharedContextContract {

    record Sale(int number) {}

    static class Shop {

        final BlockingQueue<Sale> billed = new LinkedBlockingQueue<>();
        final BlockingQueue<Object> shown = new LinkedBlockingQueue<>();

        @QueueListener(value = "billing", topic = "sales", match = "*.paid")
        void bill(Sale sale) {
            billed.add(sale);
        }

        @QueueListener(topic = "news", concurrency = 2)
        void show(@Header("subject") String subject) {
            shown.add(subject);
        }

        @EventListener
        void onGap(SubscriptionGapEvent gap) {
            shown.add(gap);
        }

        @QueueListener("doubling")
        @SendTo
        int twice(int number) {
            return 2 * number;
        }
    }

    static class InvalidPattern {

        @QueueListener(topic = "news", match = "a..b")
        void on() {}
    }

    private final Shop shop = new Shop();

    @Override
    ApplicationContextRunner configure(ApplicationContextRunner application) {
        var properties = """
                queue-prefix=shop. queues[0].name=billing queues[0].failures-max=2 queues[1].name=doubling
                queues[2].name=limited queues[2].topic=other queues[2].match=a,b.# queues[2].when-full=skip
                queues[2].group-concurrency=3 queues[2].rate.count=50 queues[2].group-rate.count=6
                queues[2].group-rate.per=1m queues[2].group-rate.burst=2 queues[2].group-messages-max=9""";
        return application
                .withBean(Shop.class, () -> shop)
                .withPropertyValues(Stream.of(properties.split("\\s"))
                        .map("holdfast.client."::concat)
                        .toArray(String[]::new));
    }

    @Test
    void propertiesDeclareSubscriptionsAndLimits() {
        var expected = JsonMapper.shared().readTree("""
                {"topic": "shop.other", "match": ["a", "b.#"], "whenFull": "skip", "groupConcurrency": 3, "groupMessagesMax": 9,
                 "rate": {"count": 50, "perMillis": 1000, "burst": 5}, "groupRate": {"count": 6, "perMillis": 60000, "burst": 2}}""");

        assertThat(queues("/shop.limited").properties()).containsAll(expected.properties());
        assertThat(queues("/shop.billing").path("failuresMax").asInt()).isEqualTo(2);
    }

    @Test
    void namedSubscriptionGetsMatchingCommittedPublications() throws InterruptedException {
        var transactions = new TransactionTemplate(new FakeTransactions());
        assertThat(template.publish("sales", "eu.open", new Sale(1)).queues()).isZero();
        transactions.executeWithoutResult(status -> {
            template.publishAfterCommit("sales", "eu.paid", new Sale(2));
            status.setRollbackOnly();
        });
        transactions.executeWithoutResult(status -> template.publishAfterCommit("sales", "eu.paid", new Sale(3)));

        assertThat(shop.billed.take()).isEqualTo(new Sale(3));
    }

    @Test
    void temporarySubscriptionReportsAGapAndEndsWithItsListener() throws InterruptedException {
        assertThat(template.publish("news", "before", "x").queues()).isOne();
        assertThat(shop.shown.take()).isEqualTo("before");

        node().server
                .endSessionOf(queues("?topic=shop.news").at("/queues/0/queue").asString());
        assertThat(shop.shown.take()).isEqualTo(new SubscriptionGapEvent("news", "news"));
        template.publish("news", "after", "x");
        assertThat(shop.shown.take()).isEqualTo("after");

        context.getBean(QueueListenerRegistry.class).stop("news");
        assertThat(queues("?topic=shop.news").path("queues")).isEmpty();
    }

    @Test
    void resultGoesToTheRequester() throws Exception {
        var holdfast = context.getBean(Holdfast.class);
        try (var requester = holdfast.requester("replies")) {
            var reply = requester.request(holdfast.queue("shop.doubling"), template.message(21), WAIT);

            assertThat(reply.body().text()).isEqualTo("42");
        }
    }

    @Test
    void laterReleaseAddsItsPatternsButCannotChangeTheTopic() {
        var declaring = node().application()
                .withPropertyValues("holdfast.client.queues[0].name=shop.audit", "holdfast.client.queues[0].ttl=0");
        for (var pattern : List.of("a", "b")) {
            declaring
                    .withPropertyValues(
                            "holdfast.client.queues[0].topic=shop.audited",
                            "holdfast.client.queues[0].match=" + pattern)
                    .run(release -> assertThat(release).hasNotFailed());
        }
        assertThat(queues("/shop.audit").path("match"))
                .extracting(JsonNode::asString)
                .containsExactly("a", "b");
        Applications.assertStartupFails(
                declaring.withPropertyValues("holdfast.client.queues[0].topic=shop.other"), "does not subscribe");
    }

    @Test
    void invalidPatternFailsTheStartup() {
        Applications.assertStartupFails(node().application().withBean(InvalidPattern.class), "a..b");
    }

    private JsonNode queues(String suffix) {
        return JsonMapper.shared().readTree(node().server.get("/api/v1/queues" + suffix));
    }
}
