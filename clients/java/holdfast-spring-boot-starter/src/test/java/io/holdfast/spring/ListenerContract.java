package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.MessageQueue;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import tools.jackson.databind.json.JsonMapper;

/** Tests listeners that use the types and annotations of spring-messaging. */
abstract class ListenerContract extends SharedContextContract {

    record Order(@Positive int amount) {}

    record Task(Runnable action) {}

    static class Inbox {

        final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();

        @QueueListener("typed")
        void typed(Message<List<Order>> message) {
            seen.add(message);
        }

        @QueueListener("untyped")
        void untyped(Message<?> message) {
            seen.add(message.getPayload());
        }

        @QueueListener("headers")
        void headers(
                @Header("tenantId") long tenant,
                @Header("id") String id,
                @Header(name = "region", defaultValue = "eu") String region,
                @Header("absent") Optional<String> absent,
                @Headers Map<String, Object> all,
                @Payload(required = false) Order order) {
            seen.add(Arrays.asList(tenant, id, region, absent, all.get(QueueHeaders.ATTEMPT), order));
        }

        @QueueListener("quotes")
        @SendTo("prices")
        int quote(@Valid Order order, @Header("rate") int rate) {
            return order.amount() * rate;
        }

        @QueueListener(value = "bulk", batch = 10)
        void bulk(@Valid List<Message<List<Order>>> messages) {
            messages.forEach(message -> seen.addAll(message.getPayload()));
        }

        @QueueListener("routed")
        @SendTo("!{request.attributes['reply-to']}")
        Message<String> route(Message<String> message) {
            return message.getPayload().isEmpty() ? null : message;
        }

        @QueueListener("early")
        @SendTo("#{'la' + 'te'}")
        String forward(String text) {
            return text;
        }

        @QueueListener("wrapped")
        void wrapped() {
            throw new CompletionException(new UnprocessableMessageException("not an order"));
        }

        @QueueListener(value = "tasks", concurrency = 2)
        void run(Task task) {}
    }

    private final Inbox inbox = new Inbox();

    @Override
    ApplicationContextRunner configure(ApplicationContextRunner application) {
        var queues = "typed untyped headers quotes prices bulk routed replies early wrapped tasks".split(" ");
        return application
                .withBean(Inbox.class, () -> inbox)
                .withBean(LocalValidatorFactoryBean.class)
                .withPropertyValues("holdfast.client.queue-prefix=messaging.")
                .withPropertyValues(IntStream.range(0, queues.length)
                        .mapToObj(index -> "holdfast.client.queues[" + index + "].name=" + queues[index])
                        .toArray(String[]::new));
    }

    private MessageQueue queue(String name) {
        return context.getBean(Holdfast.class).queue("messaging." + name);
    }

    private int count(String queue, String pointer) {
        var stats = node().server.get("/api/v1/queues/messaging." + queue + "/stats");
        return JsonMapper.shared().readTree(stats).requiredAt(pointer).asInt();
    }

    @Test
    void springMessageHasTheConvertedBodyAndHeaders() throws InterruptedException {
        var id = template.send(
                "typed", template.message(List.of(new Order(1))).group("g").attribute("tenant", "a"));
        var message = (Message<?>) inbox.seen.take();
        assertThat(message.getPayload()).isEqualTo(List.of(new Order(1)));
        assertThat(message.getHeaders())
                .containsEntry("tenant", "a")
                .containsEntry("contentType", "application/json")
                .containsEntry(QueueHeaders.GROUP, "g")
                .containsEntry(QueueHeaders.MESSAGE_ID, id);
    }

    @Test
    void untypedMessageIsConvertedByItsContentType() throws InterruptedException {
        for (var body : List.of("42", "", new byte[] {1}, Map.of("a", 1))) {
            template.send("untyped", body);
            assertThat(inbox.seen.take()).isEqualTo(body);
        }
    }

    @Test
    void headersAreConvertedAndDefaulted() throws InterruptedException {
        template.send("headers", template.message("").attribute("tenantId", "7").attribute("id", "own"));
        assertThat(inbox.seen.take()).isEqualTo(Arrays.asList(7L, "own", "eu", Optional.empty(), 1, null));
    }

    @Test
    void invalidBodyIsBuriedAndValidBodyIsAnswered() throws InterruptedException {
        for (int amount : List.of(-1, 2)) {
            template.send("quotes", template.message(new Order(amount)).attribute("rate", "3"));
        }
        eventually(() -> count("quotes", "/dead") == 1);
        assertThat(queue("prices").receive(10, WAIT))
                .extracting(reply -> reply.body().text())
                .containsExactly("6");
    }

    @Test
    void invalidElementBuriesOnlyItsOwnMessageOfABatch() throws InterruptedException {
        template.sendAll(
                "bulk",
                Stream.of(1, -2, 3).map(amount -> List.of(new Order(amount))).toList());
        assertThat(List.of(inbox.seen.take(), inbox.seen.take())).containsOnly(new Order(1), new Order(3));
        eventually(() -> count("bulk", "/dead") == 1);
    }

    @Test
    void replyKeepsItsHeadersAndNullIsNotSent() throws InterruptedException {
        for (var body : List.of("", "hello")) {
            template.send("routed", template.message(body).group("g").attribute("reply-to", "replies"));
        }
        var reply = queue("replies").receive(1, WAIT).get(0);
        assertThat(reply.body().text()).isEqualTo("hello");
        assertThat(reply.group()).isEqualTo("g");
        assertThat(reply.attributes()).containsEntry("reply-to", "replies");
    }

    @Test
    void replyWaitsForItsQueueWithoutFailingTheMessage() throws InterruptedException {
        try (var log = new CapturedLog(ReplySender.class)) {
            template.send("early", "hello");
            eventually(() -> !log.containing("to late").isEmpty());
        }
        queue("late").createIfMissing(Map.of());
        assertThat(queue("late").receive(1, WAIT)).hasSize(1);
        assertThat(count("early", "/counts/failed")).isZero();
    }

    @Test
    void wrappedExceptionSelectsTheSettlement() {
        template.send("wrapped", "");
        eventually(() -> count("wrapped", "/dead") == 1);
        assertThat(count("wrapped", "/counts/failed")).isZero();
    }

    @Test
    void unconstructibleFieldStopsTheListenerAndKeepsTheMessages() {
        template.sendAll("tasks", Collections.nCopies(20, Map.of("action", Map.of())));
        eventually(() -> !context.getBean(QueueListenerRegistry.class).isRunning("tasks"));
        eventually(() -> count("tasks", "/ready") == 20);
        assertThat(count("tasks", "/counts/failed")).isZero();
    }

    @Test
    void expressionRepliesToARequesterDespiteTheQueuePrefix() throws Exception {
        try (var requester = context.getBean(Holdfast.class).requester("callers")) {
            assertThat(requester
                            .request(queue("routed"), template.message("hello"), WAIT)
                            .body()
                            .text())
                    .isEqualTo("hello");
        }
    }
}
