package io.holdfast.client;

import static io.holdfast.client.ProxiedClient.BODY;
import static io.holdfast.client.ProxiedClient.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.PublicOperations.Action;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The {@link PublicOperations} of a {@link Prefetcher}. Its polls are short, so a busy machine may need several. */
final class PrefetchOperations {

    private static final int MESSAGES = 30;

    private PrefetchOperations() {}

    static void addTo(Map<String, Action<ProxiedClient>> tests) {
        tests.put("Prefetcher.receive(Duration)", c -> {
            var prefetcher = prefetcher(c);
            c.call(
                    () -> c.repeating(
                            () -> assertEquals(1, prefetcher.receive(HOUR).size())),
                    () -> {});
        });
        tests.put(
                "Prefetcher.acknowledge(ReceivedMessage)",
                acknowledges((prefetcher, batch) -> prefetcher.acknowledge(batch.get(0))));
        tests.put("Prefetcher.acknowledgeAll(List)", acknowledges(Prefetcher::acknowledgeAll));
        tests.put("Prefetcher.stop()", releases(Prefetcher::stop));
        tests.put("Prefetcher.close()", releases(Prefetcher::close));
        tests.put("Prefetcher.close(Duration)", releases(prefetcher -> prefetcher.close(HOUR)));
    }

    private static Action<ProxiedClient> acknowledges(BiConsumer<Prefetcher, List<ReceivedMessage>> call) {
        return c -> {
            var prefetcher = prefetcher(c);
            var batch = Waits.whenAvailable(() -> prefetcher.receive(HOUR));
            c.attempts(() -> call.accept(prefetcher, batch), () -> messages(c).size() == MESSAGES - 1);
        };
    }

    private static Action<ProxiedClient> releases(Consumer<Prefetcher> end) {
        return c -> {
            var prefetcher = prefetcher(c);
            Waits.whenAvailable(() -> prefetcher.receive(HOUR));
            c.attempts(
                    () -> end.accept(prefetcher), () -> messages(c).stream().anyMatch(PrefetchOperations::isReleased));
        };
    }

    private static boolean isReleased(JsonObject message) {
        return message.text("state").equals("ready") && message.number("attempts", 0) > 0;
    }

    private static Prefetcher prefetcher(ProxiedClient c) {
        var queue = c.holdfast.queue(c.name);
        queue.define(QueueSettings.defaults().visibility(HOUR));
        queue.sendAll(Collections.nCopies(MESSAGES, Message.of(BODY)));
        return queue.prefetch(1);
    }

    private static List<JsonObject> messages(ProxiedClient c) {
        return c.read("queues", "/messages").objects("messages");
    }
}
