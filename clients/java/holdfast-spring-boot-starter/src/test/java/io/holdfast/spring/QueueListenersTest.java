package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Content;
import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.FakeNode.Call;
import io.holdfast.client.Holdfast;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Waits;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.handler.annotation.SendTo;

/** Tests how listeners are invoked and their messages settled. */
@Timeout(60)
class QueueListenersTest {

    record Order(String customer, int amount) {}

    /** One listener and queue for each scenario. */
    static class Listeners {

        final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
        final CountDownLatch gate = new CountDownLatch(1);

        @QueueListener("${orders}")
        void order(Order order, ReceivedMessage message) {
            seen.add(order);
            seen.add(message.fence());
        }

        @QueueListener("texts")
        void text(String text) {
            seen.add(text);
        }

        @QueueListener("contents")
        void content(Content content) {
            seen.add(content.text());
        }

        @QueueListener("failing")
        void fail(String text) throws IOException {
            throw new IOException("x".repeat(300));
        }

        @QueueListener("later")
        void retry(String text) {
            throw new RetryLaterException("the printer is busy", Duration.ofMinutes(1));
        }

        @QueueListener("unprocessable")
        void refuse(byte[] body) {
            throw new UnprocessableMessageException("not an order");
        }

        @QueueListener("manual")
        void settle(ReceivedMessage message) {
            message.fail("not today");
        }

        @QueueListener("long")
        void work(String text) throws InterruptedException {
            seen.add("begun");
            gate.await();
            seen.add("done");
        }
    }

    private final Map<String, BlockingQueue<Object>> queues = new ConcurrentHashMap<>();
    private final Listeners listeners = new Listeners();
    private volatile int visibilityMillis = 600_000;
    private FakeNode node;
    private ApplicationContextRunner application;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        node.on("/receive", this::receive);
        application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(HoldfastAutoConfiguration.class, HoldfastQueueAutoConfiguration.class))
                .withBean(Listeners.class, () -> listeners)
                .withPropertyValues(
                        "orders=sales", "holdfast.client.nodes=" + node.address(), "holdfast.client.request-limit=1m");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private BlockingQueue<Object> queue(String name) {
        return queues.computeIfAbsent(name, missing -> new LinkedBlockingQueue<>());
    }

    /** Delivers the next message of the queue, with the queue name as its receipt. */
    private Answer receive(Call call) {
        var name = call.target().replaceAll(".*/queues/(.*)/receive", "$1");
        Object body;
        try {
            body = queue(name).poll(100, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return Answer.NONE;
        }
        if (body == null) {
            return new Answer(204, Map.of(), new byte[0], 0);
        }
        var message = Map.of(
                "id",
                "0-1",
                "receipt",
                name,
                "fence",
                "7",
                "contentType",
                "text/plain",
                "body",
                body,
                "bodyEncoding",
                body instanceof String ? "text" : "json",
                "attributes",
                Map.of("traceparent", "00-1-2-01"),
                "visibilityMillis",
                visibilityMillis);
        return Answer.json(200, Map.of("messages", List.of(message)));
    }

    private int acknowledgements(String queue) {
        return node.calls("/" + queue + "/settle").size()
                + node.calls("DELETE /api/v1/queues/" + queue + "/receipts/" + queue)
                        .size();
    }

    private Call settled(String queue, String end) {
        eventually(() -> !node.calls("/receipts/" + queue + end).isEmpty());
        return node.calls("/receipts/" + queue + end).get(0);
    }

    @Test
    void bodyIsConvertedToTheParameterType() {
        application.run(context -> {
            queue("sales").add(Map.of("customer", "Ann", "amount", 3));
            assertThat(listeners.seen.take()).isEqualTo(new Order("Ann", 3));
            assertThat(listeners.seen.take()).isEqualTo(7L);
            eventually(() -> acknowledgements("sales") == 1);
            assertThat(node.calls("/sales/settle").get(0).text()).contains("\"receive\"");
            queue("texts").add("hello");
            assertThat(listeners.seen.take()).isEqualTo("hello");
            queue("contents").add(Map.of("a", 1));
            assertThat(listeners.seen.take()).isEqualTo("{\"a\":1}");
        });
    }

    @Test
    void acknowledgementIsRepeatedIfTheCombinedRequestFails() {
        node.on("/settle", Answer.problem(429, "waiters-exhausted"));
        application.run(context -> {
            queue("texts").add("hello");
            assertThat(settled("texts", "").method()).isEqualTo("DELETE");
        });
    }

    @Test
    void exceptionTypeDeterminesTheSettlement() {
        application.run(context -> {
            queue("failing").add("");
            queue("later").add("");
            queue("unprocessable").add("");
            queue("sales").add("no JSON");
            assertThat(settled("failing", "/fail").text()).contains("java.io.IOException: xxx");
            assertThat(settled("failing", "/fail").text().length()).isLessThan(300);
            assertThat(settled("later", "/fail").text()).contains("the printer is busy", "\"delay\":\"60000ms\"");
            assertThat(settled("unprocessable", "/dead").text()).contains("not an order");
            assertThat(settled("sales", "/dead").text()).contains("cannot convert the body");
        });
    }

    @Test
    void processingContinuesTheTraceOfTheSender() {
        var observed = new LinkedBlockingQueue<String>();
        var observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<ReceiverContext<Object>>() {
            @Override
            public void onStop(ReceiverContext<Object> context) {
                observed.add(context.getName() + " "
                        + context.getLowCardinalityKeyValue("queue").getValue() + " "
                        + context.getGetter().get(context.getCarrier(), "traceparent") + " " + context.getError());
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof ReceiverContext;
            }
        });
        application.withBean(ObservationRegistry.class, () -> observations).run(context -> {
            queue("texts").add("hello");
            assertThat(observed.take()).isEqualTo("holdfast.queue.process texts 00-1-2-01 null");
            queue("later").add("");
            assertThat(observed.take()).contains(" later ", "the printer is busy");
        });
    }

    @Test
    void sendPropagatesTheTrace() {
        var observed = new LinkedBlockingQueue<String>();
        var observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
            @Override
            public void onStart(SenderContext<Object> context) {
                context.getSetter().set(context.getCarrier(), "traceparent", "00-1-2-01");
                observed.add(context.getName() + " "
                        + context.getLowCardinalityKeyValue("queue").getValue());
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }
        });
        node.on("/messages", Answer.json(201, Map.of("id", "0-9")));
        application.withBean(ObservationRegistry.class, () -> observations).run(context -> {
            assertThat(context.getBean(Holdfast.class).queue("orders").send(Content.text("one")))
                    .isEqualTo("0-9");
            assertThat(observed).containsExactly("holdfast.queue.send orders");
            assertThat(node.calls("/messages").get(0).header("Holdfast-Attribute-traceparent"))
                    .isEqualTo("00-1-2-01");
        });
    }

    @Test
    void visibilityIsExtendedDuringProcessing() {
        visibilityMillis = 15_000;
        application.run(context -> {
            queue("long").add("");
            assertThat(settled("long", "").method()).isEqualTo("PATCH");
            listeners.gate.countDown();
            eventually(() -> acknowledgements("long") == 1);
        });
    }

    @Test
    void listenerIsInterruptedWhenItsMessageIsRedelivered() {
        visibilityMillis = 15_000;
        application.run(context -> {
            node.on("PATCH /api/v1/queues/long/receipts/long", Answer.problem(410, "stale-receipt"));
            queue("long").add("");
            queue("long").add("");
            assertThat(listeners.seen.take()).isEqualTo("begun");
            assertThat(listeners.seen.take()).isEqualTo("begun");
            listeners.gate.countDown();
            assertThat(listeners.seen.take()).isEqualTo("done");
            eventually(() -> acknowledgements("long") == 1);
            assertThat(node.calls("/receipts/long/fail")).isEmpty();
        });
    }

    @Test
    void shutdownWaitsForRunningListeners() {
        application.run(context -> {
            queue("long").add("");
            assertThat(listeners.seen.take()).isEqualTo("begun");
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(listeners.gate::countDown);
        });
        assertThat(listeners.seen).containsExactly("done");
        assertThat(acknowledgements("long")).isOne();
    }

    @Test
    void shutdownTimeoutReleasesTheMessage() {
        application
                .withPropertyValues("holdfast.client.listener.shutdown-timeout=100ms")
                .run(context -> {
                    queue("long").add("");
                    assertThat(listeners.seen.take()).isEqualTo("begun");
                });
        assertThat(node.calls("/receipts/long/release")).hasSize(1);
        assertThat(node.calls("/receipts/long/fail")).isEmpty();
    }

    @Test
    void listenersCanBeStartedManually() {
        application
                .withPropertyValues("holdfast.client.listener.auto-startup=false")
                .run(context -> {
                    assertThat(node.calls).isEmpty();
                    context.getBean(QueueListeners.class).start();
                    eventually(() -> !node.calls("/receive").isEmpty());
                });
    }

    @Test
    void messageSettledByTheListenerIsNotAcknowledged() {
        application.run(context -> {
            queue("manual").add("");
            assertThat(settled("manual", "/fail").text()).contains("not today");
        });
        assertThat(acknowledgements("manual")).isZero();
    }

    @Test
    void listenerIsInterruptedWhileItsExtensionsGetNoResponse() {
        visibilityMillis = 10_000;
        node.on("PATCH /api/v1/queues/long/receipts/long", call -> Answer.NONE);
        application.run(context -> {
            queue("long").add("");
            settled("long", "/release");
            assertThat(listeners.seen).containsExactly("begun");
            assertThat(acknowledgements("long")).isZero();
        });
    }

    static class Reports {

        @QueueListener(value = "reports", timeout = "${reports.timeout:5m}")
        void render(String report) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @Test
    void listenerThatExceedsItsTimeoutFailsTheMessage() {
        application
                .withBean(Reports.class)
                .withPropertyValues("reports.timeout=1s")
                .run(context -> {
                    queue("reports").add("");
                    assertThat(settled("reports", "/fail").text()).contains("exceeded its timeout of 1000 ms");
                });
    }

    static class Charges {

        @QueueListener("charges")
        @SendTo("charged")
        String charge(String order) {
            return order;
        }
    }

    @Test
    void resultWaitsForItsDestinationWithoutFailingTheMessage() {
        node.on("/charged/messages", Answer.problem(429, "queue-full"), Answer.problem(409, "queue-paused"));
        application.withBean(Charges.class).run(context -> {
            queue("charges").add("order");
            eventually(() -> acknowledgements("charges") == 1);
            assertThat(node.distinctKeys("/charged/messages")).isEqualTo(3);
        });
    }

    static class TwoBodies {

        @QueueListener("orders")
        void order(String customer, int amount) {}
    }

    static class ReturnsFuture {

        @QueueListener("orders")
        CompletableFuture<Void> order(String customer) {
            return new CompletableFuture<>();
        }
    }

    @Test
    void asynchronousListenerFailsStartup() {
        application
                .withBean(ReturnsFuture.class)
                .run(context -> assertThat(context.getStartupFailure()).hasMessageContaining("is asynchronous"));
    }

    @Test
    void listenerWithTwoBodyParametersFailsStartup() {
        application
                .withBean(TwoBodies.class)
                .run(context ->
                        assertThat(context.getStartupFailure()).hasMessageContaining("at most one body parameter"));
    }

    static class Scans {

        @QueueListener(value = "scans", timeout = "1s")
        void scan(ReceivedMessage message) {
            while (!message.isLost()) {
                Waits.sleep(1);
            }
        }
    }

    @Test
    void listenerThatGivesUpWithoutAnExceptionIsNotAcknowledged() {
        application.withBean(Scans.class).run(context -> {
            queue("scans").add("");
            settled("scans", "/fail");
        });
        assertThat(acknowledgements("scans")).isZero();
    }
}
