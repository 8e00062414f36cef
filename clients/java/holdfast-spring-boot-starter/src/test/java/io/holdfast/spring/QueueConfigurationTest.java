package io.holdfast.spring;

import static io.holdfast.spring.Applications.assertStartupFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.client.Content;
import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import io.holdfast.client.QueueSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.scheduling.annotation.Async;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Tests the template, declared queues and the validation of listeners against a fake node. */
@Timeout(120)
class QueueConfigurationTest {

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final ApplicationContextRunner application = Applications.connectedTo(node.address());

    QueueConfigurationTest() throws IOException {}

    record Order(String customerName) {}

    static class Orders {

        @QueueListener("orders")
        void on(Order order) {}
    }

    @Async
    static class AsyncOrders extends Orders {}

    static class Unresolved {

        @QueueListener("${undefined}")
        void on(Order order) {}
    }

    @Test
    void templateConvertsBodiesWithTheApplicationsMapper() {
        var mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        application.withBean(JsonMapper.class, () -> mapper).run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            var order = new Order("Ann");
            template.send("orders", template.message(order).group("ann").delay(Duration.ofMinutes(5)));
            template.send("orders", "text");
            template.send("orders", new byte[] {'b'});
            template.send("orders", Content.jsonText("[1]"));
            assertThatThrownBy(() -> template.send("orders", null)).hasMessageContaining("must not be null");
            assertThatThrownBy(() -> template.sendAll("orders", List.of(order, Collections.singletonMap(null, 1))))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("as JSON");
        });
        assertThat(node.calls)
                .extracting(call -> call.header("Content-Type") + " " + call.text())
                .containsExactly(
                        "application/json {\"customer_name\":\"Ann\"}",
                        "text/plain;charset=utf-8 text",
                        "application/octet-stream b",
                        "application/json [1]");
        assertThat(node.calls.get(0).header("Holdfast-Group")).isEqualTo("ann");
    }

    @Test
    void templatePrefixesLockNames() {
        application
                .withPropertyValues("holdfast.client.name-prefix=billing/")
                .run(context -> assertThat(context.getBean(HoldfastTemplate.class)
                                .lock("a")
                                .name())
                        .isEqualTo("billing/a"));
    }

    @Test
    void queueDeclaredDuringAnOutageIsCreatedOnceOnFirstUse() {
        var create = "PUT /api/v1/queues/orders";
        node.on(create, call -> Answer.NONE);
        application
                .withPropertyValues("holdfast.client.queues[0].name=orders", "holdfast.client.request-limit=4s")
                .run(context -> {
                    node.on(create, call -> null);
                    var startupKey = node.calls(create).get(0).header("Idempotency-Key");
                    context.getBean(HoldfastTemplate.class).send("orders", "first");
                    context.getBean(HoldfastTemplate.class).send("orders", "second");
                    var seenKeys = new HashSet<>(List.of(startupKey));
                    var firstAttempts = node.calls.stream()
                            .filter(call ->
                                    !call.method().equals("GET") && seenKeys.add(call.header("Idempotency-Key")));
                    assertThat(firstAttempts).extracting(FakeNode.Call::method).containsExactly("PUT", "POST", "POST");
                });
    }

    @Test
    void invalidQueueDeclarationsFailStartup() {
        assertStartupFails(application.withPropertyValues("holdfast.client.queues[0].ttl=1m"), "must have a name");
        var declared = application.withPropertyValues("holdfast.client.queues[0].name=orders");
        assertStartupFails(declared.withPropertyValues("holdfast.client.queues[0].visiblity=1m"), "visiblity");
        assertStartupFails(declared.withPropertyValues("holdfast.client.queues[0].shards=many"), "a number or 'auto'");
        var conflicting =
                new QueueDeclaration("orders", QueueSettings.defaults().shards(2));
        assertStartupFails(declared.withBean(QueueDeclaration.class, () -> conflicting), "declared twice");
        node.on("/queues/orders", Answer.problem(403, "forbidden"));
        assertStartupFails(declared, "cannot create the declared queue orders");
    }

    @Test
    void invalidListenerPropertiesFailStartup() {
        var reasons = Map.of(
                "order.concurrency=2",
                "matches no queue listener; the IDs are [orders]",
                "orders.concurency=2",
                "concurency",
                "orders.concurrency=0",
                "must be at least 1",
                "orders.timeout=0s",
                "must be positive",
                "orders.batch=5",
                "requires a batch listener");
        reasons.forEach((property, reason) -> assertStartupFails(
                application.withBean(Orders.class).withPropertyValues("holdfast.client.listeners." + property),
                reason));
    }

    @Test
    void listenerThatCannotRunFailsStartup() {
        assertStartupFails(
                application.withBean(Orders.class, Orders::new, bean -> bean.setScope("prototype")),
                "must be a singleton");
        assertStartupFails(application.withBean(AsyncOrders.class), "is asynchronous");
        assertStartupFails(application.withBean(Unresolved.class), "undefined property");
    }

    @Test
    void ambiguousClientFailsStartupOnlyIfThereAreListeners() {
        var twoClients = application
                .withBean("first", Holdfast.class, () -> Holdfast.connect(node.address()))
                .withBean("second", Holdfast.class, () -> Holdfast.connect(node.address()));
        twoClients.run(context -> assertThat(context).hasNotFailed());
        assertStartupFails(twoClients.withBean(Orders.class), "found 2: first,second");
    }

    @Test
    void templateObeysTheContentTypeAndRefusesWrappedBodies() {
        application.run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            var builder = MessageBuilder.withPayload("<a/>").setHeader("contentType", "text/xml");
            template.send("orders", builder.build());
            assertThatThrownBy(() -> template.send("orders", builder)).hasMessageContaining("build()");
            assertThatThrownBy(() -> template.send("orders", List.of(builder.build())))
                    .hasMessageContaining("sendAll");
        });
        assertThat(node.calls).extracting(call -> call.header("Content-Type")).containsExactly("text/xml");
    }

    @Test
    void ambiguousMapperIsRefusedOnlyForJson() {
        var ambiguous = application
                .withBean("first", JsonMapper.class, JsonMapper::new)
                .withBean("second", JsonMapper.class, JsonMapper::new);
        ambiguous.run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            assertThat(template.send("orders", "text")).isNotEmpty();
            assertThatThrownBy(() -> template.send("orders", new Order("Ann"))).hasMessageContaining("@Primary");
        });
        assertStartupFails(ambiguous.withBean(Orders.class), "@Primary");
    }

    @Test
    void mapperOfJackson2IsRefusedUnlessThereIsOneOfJackson3() {
        var old = application
                .withBean(Orders.class)
                .withBean(ObjectMapper.class)
                .withPropertyValues("holdfast.client.listener.auto-startup=false");
        assertStartupFails(old, "ObjectMapper bean of Jackson 2");
        old.withBean(JsonMapper.class, JsonMapper::new)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
