package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests when a stopped listener's messages are offered. None comes back, as if another instance took them all. */
@Timeout(180)
class WaitingMessagesTest {

    /** Longer than the interval after a second attempt. */
    private static final long ALL_DUE_MILLIS = 1_500;

    static class Jobs {
        @QueueListener("jobs")
        @QueueSchedule(name = "refresh", every = "1s")
        void refresh() throws InterruptedException {
            Thread.sleep(Long.MAX_VALUE);
        }

        @QueueListener(value = "jobs", id = "stopped")
        void work(String message) {}
    }

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final AtomicInteger receives = new AtomicInteger();
    private final ApplicationContextRunner application = Applications.connectedTo(node.address())
            .withBean(Jobs.class)
            .withPropertyValues("holdfast.client.listeners.stopped.auto-startup=false")
            .withPropertyValues("holdfast.client.listener.shutdown-timeout=1s");

    WaitingMessagesTest() throws IOException {}

    @Test
    void dueMessagesAreOfferedTogetherOnASlowNetwork() {
        node.on("/release", call -> {
            Waits.sleep(50);
            return null;
        });
        // The first backlog lets the worker measure the round trip.
        node.on("/receive", call -> {
            int number = receives.incrementAndGet();
            return number % 21 == 0 || number > 42 ? nothingAfter(ALL_DUE_MILLIS) : message(number, 2);
        });
        application.run(context -> eventually(() -> node.calls("/release").size() == 40));
        assertThat(releasesBetweenReceives()).containsExactly(20, 20);
    }

    @Test
    void fullBacklogIsOfferedTogetherOnlyAfterOneMessageHasBeenTaken() {
        node.on("/receive", call -> {
            int number = receives.incrementAndGet();
            return number > 100 ? nothingAfter(ALL_DUE_MILLIS) : message(number, 2);
        });
        application.run(context -> eventually(() -> node.calls("/release").size() == 100));
        assertThat(releasesBetweenReceives()).containsExactly(1, 99);
    }

    @Test
    void messagesAreOfferedWhileEveryPollReturnsAnother() {
        node.on("/receive", call -> {
            Waits.sleep(50);
            return call.text().contains("\"wait\":\"0ms\"") ? nothingAfter(0) : message(receives.incrementAndGet(), 1);
        });
        application.run(context -> eventually(() -> !node.calls("/release").isEmpty()));
        assertThat(node.calls("/release").get(0).text()).doesNotContain("delay");
    }

    @Test
    void messageThatIsDueFirstMakesRoomForAnother() {
        node.on("/receive", call -> {
            int number = receives.incrementAndGet();
            return number > 101 ? nothingAfter(50) : message(number, number == 7 ? 40 : 90);
        });
        application.run(context -> eventually(() -> !node.calls("/release").isEmpty()));
        var first = node.calls("/release").get(0);
        assertThat(first.target()).contains("/receipts/m7/");
        assertThat(first.text()).contains("delay");
    }

    @Test
    void messagesAreOfferedWhileAllWorkersRunLongMethods() {
        var job = Map.of("id", "job", "receipt", "job", "attributes", Map.of("schedule", "refresh"));
        node.on("/receive", call -> {
            int number = receives.incrementAndGet();
            return number > 100 ? Answer.json(200, Map.of("messages", List.of(job))) : message(number, 2);
        });
        application.run(context -> eventually(() -> node.calls("/release").size() == 100));
        assertThat(receives).hasValue(101);
    }

    /** Shorter intervals would use up a low {@code attemptsMax} sooner. */
    @Test
    void noMessageIsOfferedBeforeItsWholeInterval() {
        var firstReceiveNanos = new AtomicLong();
        var firstReleaseNanos = new AtomicLong();
        node.on("/receive", call -> {
            firstReceiveNanos.compareAndSet(0, System.nanoTime());
            int number = receives.incrementAndGet();
            return number > 20 ? nothingAfter(20) : message(number, 5);
        });
        node.on("/release", call -> {
            firstReleaseNanos.compareAndSet(0, System.nanoTime());
            return null;
        });
        application.run(context -> eventually(() -> firstReleaseNanos.get() != 0));
        assertThat((firstReleaseNanos.get() - firstReceiveNanos.get()) / 1e9).isGreaterThan(Math.pow(1.2, 5));
    }

    /** The start of another listener holds the registry's monitor, possibly while it waits for the cluster. */
    @Test
    void workerWithoutWaitingMessagesDoesNotWaitForTheRegistry() {
        node.on("/receive", call -> nothingAfter(20));
        application.run(context -> {
            synchronized (context.getBean(QueueListenerRegistry.class)) {
                int before = node.calls("/receive").size();
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> node.calls("/receive").size() > before + 2);
            }
        });
    }

    private static Answer message(int number, int attempt) {
        var message = Map.of("id", "m" + number, "receipt", "m" + number, "attempt", attempt);
        return Answer.json(200, Map.of("messages", List.of(message)));
    }

    private static Answer nothingAfter(long millis) {
        Waits.sleep(millis);
        return Answer.json(200, Map.of("messages", List.of()));
    }

    /** Returns the length of each series of releases that no receive has interrupted. */
    private List<Integer> releasesBetweenReceives() {
        var series = new ArrayList<Integer>();
        int length = 0;
        for (var call : node.calls) {
            if (call.target().contains("/release")) {
                length++;
            } else if (call.target().contains("/receive")) {
                series.add(length);
                length = 0;
            }
        }
        series.add(length);
        series.removeIf(count -> count == 0);
        return series;
    }
}
