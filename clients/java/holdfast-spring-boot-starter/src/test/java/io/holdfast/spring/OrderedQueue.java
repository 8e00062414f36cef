package io.holdfast.spring;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Waits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Serves a queue on a fake node. As on a real one, a released message keeps its place. */
final class OrderedQueue {

    private static final Pattern RECEIPT = Pattern.compile("/receipts/(\\w+)/release");
    private static final Pattern DELAY = Pattern.compile("\"delay\":\"(\\d+)ms\"");

    private static final class Entry {
        String schedule;
        int attempt = 1;
        boolean isInFlight;
        long visibleNanos = System.nanoTime();
    }

    private final Map<String, Entry> entries = new LinkedHashMap<>();

    OrderedQueue(FakeNode node, long latencyMillis) {
        for (var operation : List.of("/receive", "/settle")) {
            node.on(operation, call -> {
                Waits.sleep(latencyMillis);
                var messages = call.text().contains("\"max\"") ? receive() : List.of();
                return Answer.json(200, Map.of("outcomes", call.outcomes(), "messages", messages));
            });
        }
        node.on("/release", call -> {
            Waits.sleep(latencyMillis);
            release(find(RECEIPT, call.target()), Long.parseLong(find(DELAY, call.text())));
            return Answer.json(200, Map.of());
        });
    }

    /** Adds a message that was released once before. */
    synchronized void add(String id, String schedule) {
        var entry = new Entry();
        entry.schedule = schedule;
        entries.put(id, entry);
    }

    synchronized int deliveries() {
        return entries.values().stream().mapToInt(entry -> entry.attempt - 1).sum();
    }

    private synchronized List<Map<String, ?>> receive() {
        for (var id : entries.keySet()) {
            var entry = entries.get(id);
            if (!entry.isInFlight && System.nanoTime() - entry.visibleNanos >= 0) {
                entry.isInFlight = true;
                entry.attempt++;
                var attributes = Map.of("schedule", entry.schedule);
                return List.of(Map.of("id", id, "receipt", id, "attempt", entry.attempt, "attributes", attributes));
            }
        }
        return List.of();
    }

    private synchronized void release(String id, long delayMillis) {
        var entry = entries.get(id);
        entry.isInFlight = false;
        entry.visibleNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
    }

    private static String find(Pattern pattern, String text) {
        var matcher = pattern.matcher(text);
        return matcher.find() ? matcher.group(1) : "0";
    }
}
