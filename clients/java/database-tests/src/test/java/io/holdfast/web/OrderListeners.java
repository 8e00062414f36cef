package io.holdfast.web;

import io.holdfast.client.ReceivedMessage;
import io.holdfast.spring.QueueListener;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** The listeners of {@link WebMessagesContract}. Their database work is one row in {@code web_work}. */
@Component
class OrderListeners {

    static final BlockingQueue<Object> SEEN = new LinkedBlockingQueue<>();

    record Purchase(String account, int cents) {}

    record AfterCommit(Runnable action) {}

    private final JdbcTemplate jdbc;
    private final Wallets wallets;

    OrderListeners(JdbcTemplate jdbc, Wallets wallets) {
        this.wallets = wallets;
        this.jdbc = jdbc;
        jdbc.execute("CREATE TABLE web_work (name text)");
    }

    private void work(String name) {
        jdbc.update("INSERT INTO web_work VALUES (?)", name);
    }

    @QueueListener("#{'web-' + 'typed'}")
    void typed(Purchase purchase, @Header("tenant") String tenant) {
        SEEN.add(List.of(purchase, tenant));
    }

    @QueueListener("web-charge")
    @Transactional
    @SendTo("web-charged")
    String charge(String name) {
        work(name);
        return name.equals("oversized") ? "x".repeat(300_000) : name;
    }

    @QueueListener("web-failing")
    @Transactional(noRollbackFor = FileNotFoundException.class)
    Object fail(String name) throws IOException {
        work(name);
        return switch (name) {
            case "checked" -> throw new IOException(name);
            case "exempt" -> throw new FileNotFoundException(name);
            case "failed" -> CompletableFuture.failedFuture(new IOException(name));
            default -> new CompletableFuture<>();
        };
    }

    @QueueListener("web-quotes")
    int twice(int number) {
        return 2 * number;
    }

    @QueueListener("web-slow")
    @Transactional
    void slow(String name) throws InterruptedException {
        work(name);
        SEEN.add(name);
        new CountDownLatch(1).await();
    }

    /** Only the flush of the commit updates the row. */
    @QueueListener(value = "web-debit", timeout = "3s")
    @Transactional
    void debit(long wallet, ReceivedMessage message) {
        wallets.findById(wallet).orElseThrow().cents++;
        SEEN.add(message);
    }

    @QueueListener(value = "web-billing", topic = "web-sales")
    void bill(String sale) {
        SEEN.add(sale);
    }

    @TransactionalEventListener
    void on(AfterCommit event) {
        event.action().run();
    }
}
