package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Content;
import io.holdfast.client.ServerCluster;
import java.util.ArrayList;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/** Restarts consumers under load. {@code -Dholdfast.soak=true} increases the messages and restarts. */
@Tag("prove")
@Isolated("it needs both cores")
class ConsumerRestartTest {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int INVOICES = SOAK ? 10_000 : 600;
    private static final int RESTARTS = SOAK ? 50 : 5;
    private static final int CONCURRENCY = 8;

    record Invoice(int number) {}

    @EnableAutoConfiguration
    static class Bookkeeper {

        private final Queue<Integer> booked = new ConcurrentLinkedQueue<>();
        private final CountDownLatch some = new CountDownLatch(INVOICES / (RESTARTS + RESTARTS / 5));

        @Autowired
        private QueueListenerRegistry listeners;

        @QueueListener(value = "invoices", concurrency = CONCURRENCY)
        void book(Invoice invoice) {
            booked.add(invoice.number());
            some.countDown();
            // Leaves messages for the remaining restarts, however late the shutdown begins.
            if (booked.size() > INVOICES / RESTARTS - CONCURRENCY) {
                eventually(() -> !listeners.isRunning("invoices"));
            }
        }
    }

    private static ConfigurableApplicationContext bookkeeping(ServerCluster server) {
        return SpringApplication.run(
                Bookkeeper.class, "--holdfast.client.nodes=" + server.addresses()[0], "--spring.main.banner-mode=off");
    }

    /** No message may remain in flight after a shutdown. */
    @Test
    void eachMessageIsProcessedOnceAcrossRestarts() throws Exception {
        try (var server = new ServerCluster(1);
                var holdfast = server.client().build()) {
            var queue = holdfast.queue("invoices");
            queue.createIfMissing(Map.of());
            IntStream.range(0, INVOICES)
                    .parallel()
                    .forEach(number -> queue.send(Content.json(Map.of("number", number))));
            book(server);
        }
    }

    private static void book(ServerCluster server) throws Exception {
        var booked = new ArrayList<Integer>();
        int runs = 0;
        while (booked.size() < INVOICES) {
            try (var application = bookkeeping(server)) {
                var bookkeeper = application.getBean(Bookkeeper.class);
                while (bookkeeper.some.getCount() > 0 && booked.size() + bookkeeper.booked.size() < INVOICES) {
                    bookkeeper.some.await(10, TimeUnit.MILLISECONDS);
                }
                application.close();
                booked.addAll(bookkeeper.booked);
            }
            runs++;
            var stats = JsonMapper.shared().readTree(server.get("/api/v1/queues/invoices/stats"));
            assertThat(stats.path("inFlight").asInt()).isZero();
            assertThat(stats.path("ready").asInt()).isEqualTo(INVOICES - booked.size());
            assertThat(stats.at("/counts/failed").asInt()).isZero();
            assertThat(stats.at("/counts/lapsed").asInt()).isZero();
        }
        assertThat(runs).isGreaterThanOrEqualTo(RESTARTS);
        assertThat(booked)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, INVOICES).boxed().toList());
    }
}
