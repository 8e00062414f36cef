package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that the steps of a startup or commit do not each wait for an unavailable cluster. */
@Timeout(120)
class OutageDeadlinesTest {

    static class Subscribers {

        final BlockingQueue<String> gaps = new LinkedBlockingQueue<>();

        @QueueListener(topic = "news")
        void news() {}

        @QueueListener(topic = "prices")
        void prices() {}

        @EventListener
        void onGap(SubscriptionGapEvent gap) {
            gaps.add(gap.topic());
        }
    }

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final ApplicationContextRunner application = Applications.connectedTo(node.address())
            .withPropertyValues("holdfast.client.request-limit=6s", "holdfast.client.session.ttl=5m");

    OutageDeadlinesTest() throws IOException {}

    /** A gap shows that a subscription was left to its worker. */
    @Test
    void subscriptionsAreCreatedLaterOnceADeclarationHasTimedOut() {
        node.on("/queues/orders", call -> Answer.problem(503, "no-leader"));
        node.on("/receive", call -> Answer.problem(429, "waiters-exhausted"));
        application
                .withBean(Subscribers.class)
                .withPropertyValues("holdfast.client.queues[0].name=orders")
                .run(context -> {
                    var gaps = context.getBean(Subscribers.class).gaps;
                    assertThat(List.of(gaps.take(), gaps.take())).containsOnly("news", "prices");
                });
    }

    @Test
    void unusedRequesterSendsNoRequest() {
        application.run(
                context -> context.getBean(Holdfast.class).requester("replies").close());
        assertThat(node.calls).isEmpty();
    }

    @Test
    void commitLeavesItsOtherStepsToTheBackgroundAfterOneTimeout() {
        node.on("/caches/down", call -> Answer.problem(503, "no-leader"));
        node.on("/caches/down/entries/key", call -> Answer.problem(503, "no-leader"));
        node.on(
                "/batch",
                call -> Answer.json(200, Map.of("messages", List.of(Map.of("status", 201, "id", "1", "queues", 1)))));
        var senders = new LinkedBlockingQueue<Thread>();
        var observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(any -> senders.add(Thread.currentThread()));
        application.withBean(ObservationRegistry.class, () -> observations).run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            var caches = HoldfastCacheManager.builder(context.getBean(Holdfast.class))
                    .build();
            new TransactionTemplate(new FakeTransactions()).executeWithoutResult(status -> {
                caches.getCache("down").evict("key");
                caches.getCache("up").put("key", "value");
                template.sendAfterCommit("receipts", "x");
                template.publishAfterCommit("sales", "paid", "x");
            });
            eventually(() -> node.distinctKeys("/batch") == 2);
            assertThat(senders).hasSize(2).doesNotContain(Thread.currentThread());
            assertThat(node.calls("/caches/up/entries/key"))
                    .extracting(FakeNode.Call::method)
                    .containsOnly("DELETE");
        });
    }
}
