package io.holdfast.web;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueListenerRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests sends, replies and listeners with real transactions. */
@Execution(ExecutionMode.SAME_THREAD)
abstract class WebMessagesContract {

    private static final Duration WAIT = Duration.ofMinutes(1);

    @Autowired
    private Holdfast holdfast;

    @Autowired
    private HoldfastTemplate template;

    @Autowired
    private TransactionTemplate transactions;

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private ApplicationContext application;

    private void inTransaction(Runnable action) {
        transactions.executeWithoutResult(status -> action.run());
    }

    private int committed(String name) {
        return jdbc.queryForObject("SELECT count(*) FROM web_work WHERE name = ?", Integer.class, name);
    }

    private ReceivedMessage take(String queue) throws InterruptedException {
        var message = holdfast.queue(queue).receive(1, WAIT).get(0);
        message.acknowledge();
        return message;
    }

    private static String stats(String queue) throws IOException {
        return SharedNode.get().get("/api/v1/queues/" + queue + "/stats");
    }

    private static void delete(String queue) throws IOException {
        var url = URI.create(SharedNode.get().addresses()[0] + "/api/v1/queues/" + queue)
                .toURL();
        var connection = (HttpURLConnection) url.openConnection();
        connection.setRequestMethod("DELETE");
        connection.getInputStream().close();
    }

    @Test
    void springMessageArrivesAsItsPayloadAndHeaders() throws InterruptedException {
        var purchase = new OrderListeners.Purchase("ann", 2);
        template.send(
                "web-typed",
                MessageBuilder.withPayload(purchase).setHeader("tenant", "a").build());
        assertThat(OrderListeners.SEEN.take()).isEqualTo(List.of(purchase, "a"));
    }

    @Test
    void deferredMessagesWaitForRoomAndKeepTheirOrder() throws Exception {
        holdfast.queue("web-narrow").define(QueueSettings.defaults().shards(1).messagesMax(1));
        var messages = Stream.of("a", "b", "c")
                .map(body -> template.message(body).group("g"))
                .toList();
        var commit =
                new FutureTask<>(() -> inTransaction(() -> template.sendAllAfterCommit("web-narrow", messages)), true);
        new Thread(commit).start();
        assertThat(List.of(take("web-narrow"), take("web-narrow"), take("web-narrow")))
                .extracting(message -> message.body().text())
                .containsExactly("a", "b", "c");
        commit.get();
    }

    @Test
    void messageThatTheServerRejectsIsRefusedBeforeTheCommit() {
        var valid = template.message("x");
        for (var message : List.of(
                valid.group("g".repeat(129)),
                valid.group("g").priority(1),
                valid.deduplicationId("d".repeat(129)),
                valid.priority(10),
                valid.delay(Duration.ofDays(366)),
                valid.attribute("_a", "b"),
                valid.attribute("a", "b".repeat(1_025)),
                template.message("x".repeat(1_200_000)))) {
            assertThatThrownBy(() -> template.sendAll("web-out", List.of(message)))
                    .isInstanceOf(HoldfastException.class);
            assertThatThrownBy(() -> inTransaction(() -> template.sendAfterCommit("web-out", message)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        var subject = "a".repeat(1_025);
        assertThatThrownBy(() -> inTransaction(() -> template.publishAfterCommit("web-sales", subject, "x")))
                .hasMessageContaining("attribute subject");
    }

    @Test
    void messageAtTheLimitsIsSentAfterTheCommit() throws InterruptedException {
        var message = template.message("x".repeat(256 << 10))
                .group("g".repeat(128))
                .deduplicationId("d".repeat(128))
                .ttl(Duration.ofDays(365))
                .attribute("A".repeat(64), "b".repeat(1_024));
        inTransaction(() -> template.sendAfterCommit("web-out", message));
        assertThat(take("web-out").group()).hasSize(128);
    }

    @Test
    void afterCommitListenerCanSendUnlessItJoinsTheFinishedTransaction() throws InterruptedException {
        var separate = new TransactionTemplate(transactions.getTransactionManager());
        separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        var refusal = new AtomicReference<Throwable>();
        inTransaction(() -> application.publishEvent(new OrderListeners.AfterCommit(() -> {
            template.sendAfterCommit("web-out", "direct");
            separate.executeWithoutResult(status -> template.sendAfterCommit("web-out", "separate"));
            refusal.set(catchThrowable(() -> inTransaction(() -> template.sendAfterCommit("web-out", "joined"))));
        })));
        inTransaction(() -> template.sendAfterCommit("web-out", "next"));
        assertThat(List.of(take("web-out"), take("web-out"), take("web-out")))
                .extracting(message -> message.body().text())
                .containsOnly("direct", "separate", "next");
        assertThat(refusal.get()).hasMessageContaining("REQUIRES_NEW");
    }

    @Test
    void resultCarriesTheCorrelationId() throws InterruptedException {
        template.send("web-charge", template.message("correlated").attribute("correlation-id", "7"));
        assertThat(take("web-charged").attributes()).containsEntry("correlation-id", "7");
    }

    @Test
    void resultThatCannotBeSentDoesNotRepeatTheWork() {
        template.send("web-charge", "oversized");
        eventually(() -> stats("web-charge").contains("\"dead\":1"));
        assertThat(committed("oversized")).isOne();
    }

    @Test
    void listenerWithoutSendToRepliesToARequester() throws Exception {
        try (var requester = holdfast.requester("web-replies")) {
            var reply = requester.request(holdfast.queue("web-quotes"), template.message(21), WAIT);
            assertThat(reply.body().text()).isEqualTo("42");
        }
    }

    @Test
    void checkedExceptionRollsBackUnlessItIsExemptAndAHiddenFutureFailsTheDelivery() {
        template.sendAll("web-failing", List.of("checked", "exempt", "failed", "incomplete"));
        eventually(() -> stats("web-failing").contains("\"dead\":4"));
        assertThat(List.of(committed("checked"), committed("exempt"), committed("failed")))
                .containsExactly(0, 1, 0);
    }

    @Test
    void stoppedListenerRollsBackItsIncompleteWork() throws InterruptedException {
        template.send("web-slow", "interrupted");
        assertThat(OrderListeners.SEEN.take()).isEqualTo("interrupted");
        application.getBean(QueueListenerRegistry.class).stop("web-slow");
        assertThat(take("web-slow").body().text()).isEqualTo("interrupted");
        assertThat(committed("interrupted")).isZero();
    }

    @Test
    void listenerThatTimesOutWhileItsFlushWaitsForARowRollsBack() {
        var wallets = application.getBean(Wallets.class);
        long id = wallets.save(new Wallet()).id;
        inTransaction(() -> {
            jdbc.update("UPDATE wallet SET holder = 'Bob' WHERE id = ?", id);
            holdfast.queue("web-debit").send(template.message(id));
            eventually(() -> OrderListeners.SEEN.peek() instanceof ReceivedMessage message && message.isLost());
            OrderListeners.SEEN.clear();
        });
        eventually(() -> stats("web-debit").contains("\"dead\":1"));
        assertThat(wallets.findById(id).orElseThrow().cents).isZero();
    }

    @Test
    void deletedQueueIsDeclaredAgainByASend() throws Exception {
        delete("web-out");
        template.send("web-out", "again");
        assertThat(take("web-out").body().text()).isEqualTo("again");
    }

    @Test
    void deletedSubscriptionIsDeclaredAgainByItsListener() throws Exception {
        delete("web-billing");
        eventually(() -> holdfast.topic("web-sales")
                        .optional()
                        .publish(template.message("sale"))
                        .queues()
                == 1);
        assertThat(OrderListeners.SEEN.take()).isEqualTo("sale");
    }
}
