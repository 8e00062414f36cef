package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.QueueSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.json.JsonMapper;

/** Tests declared queues, the template and listeners together against a real node. */
@Timeout(120)
abstract class QueueContract {

    record Order(int number) {}

    static class Inbox<T> {

        final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        volatile Runnable work = () -> {};

        @QueueListener("single")
        void on(T body) {
            work.run();
            received.add(body);
        }

        @QueueListener(value = "batches", id = "bulk", batch = 10)
        void onBatch(List<Map<String, T>> bodies) {
            received.add(bodies);
        }
    }

    static class OrderInbox extends Inbox<Order> {}

    static class InboxFactory {

        @Bean
        Inbox<Order> inbox() {
            return new Inbox<>();
        }
    }

    static class Declarations {

        @Bean
        QueueDeclaration batches() {
            return new QueueDeclaration("batches", QueueSettings.defaults().failuresMax(3));
        }
    }

    private final String prefix = UUID.randomUUID() + ".";
    private final OrderInbox inbox = new OrderInbox();

    abstract TestNode node();

    private ApplicationContextRunner application(String... properties) {
        return node().application()
                .withUserConfiguration(Declarations.class)
                .withPropertyValues("holdfast.client.queue-prefix=" + prefix, "holdfast.client.queues[0].name=single")
                .withPropertyValues(
                        Stream.of(properties).map("holdfast.client."::concat).toArray(String[]::new));
    }

    @Test
    void declaredQueuesAreCreatedWithTheirSettings() {
        var settings = """
                shards=2 visibility=7s failures-max=8 attempts-max=9 backoff=2s backoff-max=3s ttl=4m on-expiry=bury
                deduplication=5s deduplication-mode=window messages-max=600 bytes-max=8MB in-flight-max=70
                on-failure=bury-group keep-dead=1h""";
        var expected = JsonMapper.shared().readTree("""
                {"shards": 2, "visibilityMillis": 7000, "failuresMax": 8, "attemptsMax": 9, "backoffMillis": 2000,
                 "backoffMaxMillis": 3000, "ttlMillis": 240000, "onExpiry": "bury", "deduplicationMillis": 5000,
                 "deduplicationMode": "window", "messagesMax": 600, "bytesMax": 8388608, "inFlightMax": 70,
                 "onFailure": "bury-group", "keepDeadMillis": 3600000}""");
        application(Stream.of(settings.split("\\s")).map("queues[0]."::concat).toArray(String[]::new))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    var actual = JsonMapper.shared().readTree(node().server.get("/api/v1/queues/" + prefix + "single"));
                    assertThat(actual.properties()).containsAll(expected.properties());
                    assertThat(node().server.get("/api/v1/queues/" + prefix + "batches"))
                            .contains("\"failuresMax\":3");
                });
    }

    @Test
    void sendAllAcceptsMoreThanOneRequestHolds() {
        application().run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            assertThat(template.sendAll("single", Collections.nCopies(101, "x".repeat(30_000))))
                    .hasSize(101)
                    .doesNotHaveDuplicates();
        });
    }

    @Test
    void typeVariablesAreResolvedFromTheSubclassOrFactoryMethod() {
        for (var definition : List.of(OrderInbox.class, InboxFactory.class)) {
            application().withUserConfiguration(definition).run(context -> {
                Inbox<?> bean = context.getBean(Inbox.class);
                var template = context.getBean(HoldfastTemplate.class);
                template.send("single", new Order(1));
                assertThat(bean.received.take()).isEqualTo(new Order(1));
                template.send("batches", Map.of("a", new Order(2)));
                assertThat(bean.received.take()).isEqualTo(List.of(Map.of("a", new Order(2))));
            });
        }
    }

    @Test
    void listenersStartAndStopIndividually() {
        application("listeners.bulk.auto-startup=false", "listeners.bulk.batch=2")
                .withBean(OrderInbox.class, () -> inbox)
                .run(context -> {
                    var listeners = context.getBean(QueueListenerRegistry.class);
                    var template = context.getBean(HoldfastTemplate.class);
                    assertThat(listeners.ids()).filteredOn(listeners::isRunning).containsExactly("single");
                    listeners.stop("single");
                    template.send("single", new Order(0));
                    var bodies = Stream.of(1, 2, 3)
                            .map(n -> Map.of("a", new Order(n)))
                            .toList();
                    assertThat(template.sendAll("batches", bodies)).hasSize(3);

                    listeners.start("bulk");
                    assertThat(inbox.received.take()).isEqualTo(bodies.subList(0, 2));
                    assertThat(inbox.received.take()).isEqualTo(bodies.subList(2, 3));
                    listeners.start("single");
                    assertThat(inbox.received.take()).isEqualTo(new Order(0));
                    assertThatThrownBy(() -> listeners.stop("other"))
                            .hasMessageContaining("the IDs are [bulk, single]");
                });
    }

    @Test
    void listenerRunsWithTheConfiguredConcurrencyAndCanStopItself() {
        application(
                        "listener.auto-startup=false",
                        "listeners.single.auto-startup=true",
                        "listeners.single.concurrency=3")
                .withBean(OrderInbox.class, () -> inbox)
                .run(context -> {
                    var listeners = context.getBean(QueueListenerRegistry.class);
                    var allRunning = new Phaser(3);
                    inbox.work = () -> {
                        allRunning.arriveAndAwaitAdvance();
                        listeners.stop("single");
                    };
                    context.getBean(HoldfastTemplate.class).sendAll("single", Collections.nCopies(3, new Order(1)));
                    await().atMost(Duration.ofSeconds(20)).until(() -> inbox.received.size() == 3);
                    assertThat(listeners.ids()).noneMatch(listeners::isRunning);
                });
    }
}
