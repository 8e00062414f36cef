package io.holdfast.memory;

import static io.holdfast.memory.Bodies.MEBIBYTE;
import static io.holdfast.memory.Bodies.array;
import static io.holdfast.memory.Bodies.list;
import static io.holdfast.memory.Bodies.name;
import static io.holdfast.memory.Bodies.object;
import static io.holdfast.memory.Bodies.string;
import static io.holdfast.memory.RawRequest.get;
import static io.holdfast.memory.RawRequest.post;
import static io.holdfast.memory.RawRequest.put;
import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The permitted requests that carry or return the most, and the data that they need. */
final class LargestRequests {

    /** The values of path parameters that name the large resources. */
    static final Map<String, String> LARGE = Map.of("queue", "large", "cache", "large", "key", "v0", "group", "large");

    /** A payload has room for its content type besides the body. */
    private static final int MESSAGE_BYTES = MEBIBYTE - 100;

    private static final int VALUES = 300;
    private static final int MESSAGES = 300;
    private static final int ROWS = 500;
    private static final String ENTRIES = "caches/large/entries/";

    /** Each of these characters takes six bytes in JSON. */
    private static final String CONTROLS = "\u0001".repeat(MESSAGE_BYTES);

    private LargestRequests() {}

    /** Stores more values and messages than the heap can hold. */
    static void storeValuesAndMessages(SmallNode node) {
        node.succeed(put("caches/large", "{\"maxBytes\":2000000000}").with("Holdfast-Routing: forward"));
        node.succeed(put("queues/large", "{\"bytesMax\":2000000000,\"visibility\":\"1h\"}")
                .with("Holdfast-Routing: forward"));
        var value = string(MESSAGE_BYTES);
        for (int i = 0; i < VALUES; i++) {
            node.succeed(put(ENTRIES + "v" + i, value));
        }
        var messages = List.of(value, array(MESSAGE_BYTES, "{}"), CONTROLS);
        for (int i = 0; i < MESSAGES; i++) {
            var message = post("queues/large/messages", messages.get(i % messages.size()));
            node.succeed(i % messages.size() == 2 ? message.as("text/plain") : message);
        }
    }

    /** Stores full pages of rows with long names, and the documents that are most expensive to show. */
    static void storeRows(SmallNode node, String session) {
        for (int i = 0; i < 4; i++) {
            node.succeed(put(ENTRIES + "tree" + i, array(MESSAGE_BYTES, "{}")));
            node.succeed(put(ENTRIES + "wide" + i, object(MESSAGE_BYTES, "0")));
            node.succeed(put(ENTRIES + "text" + i / 2 + "." + i, CONTROLS).as("text/plain"));
        }
        node.succeed(put("queues/scratch", "{\"bytesMax\":2000000000}"));
        node.succeed(put("queues/subscriber", "{\"topic\":\"large\",\"bytesMax\":2000000000}"));
        node.succeed(put("caches/scratch", "{}"));
        node.succeed(put("caches/scratch/entries/document", "{\"a\":" + array(MEBIBYTE / 2 - 100, "{}") + "}"));
        var schedule = "{\"cron\":\"@yearly\",\"message\":{\"body\":" + array(32_000, "{}") + "}}";
        var member = "{\"session\":\"%s\",\"value\":%s}".formatted(session, string(1_024));
        for (int i = 0; i < ROWS; i++) {
            node.succeed(put("groups/large/members/" + name(i, 255), member));
            if (i % 5 == 0) {
                node.succeed(put("queues/large/schedules/" + name(i, 128), schedule));
            }
        }
        node.succeed(post("locks/batch", acquisitions(session)));
        node.succeed(post(ENTRIES + "batch-put", items(i -> "\"value\":1")));
    }

    private static String acquisitions(String session) {
        var acquire = "{\"lock\":\"%s\",\"acquire\":{\"session\":\"%s\",\"owner\":\"%1$s\",\"comment\":\"%1$s\"}}";
        return "{\"operations\":" + list(256, i -> acquire.formatted(name(i, 255), session)) + "}";
    }

    /** A hundred owners of one lock, whose names take the most space in a diagram. */
    static RawRequest contention(String session, String mode) {
        var acquire =
                "{\"lock\":\"%s\",\"acquire\":{\"session\":\"%s\",\"owner\":\"%s\",\"mode\":\"%s\",\"wait\":\"10m\"}}";
        var padding = "&".repeat(250);
        var operations = list(100, i -> acquire.formatted(padding, session, mode + i + padding, mode));
        return post("locks/batch", "{\"poll\":\"0s\",\"operations\":" + operations + "}");
    }

    private static String items(IntFunction<String> fields) {
        return "{\"items\":" + list(1_000, i -> "{\"key\":\"%s\",%s}".formatted(name(i, 512), fields.apply(i))) + "}";
    }

    private static RawRequest batchGet(String keys) {
        return post(ENTRIES + "batch-get", "{\"keys\":" + keys + "}");
    }

    /** Missing keys come first, so that nothing announces the large values. */
    static RawRequest missesThenValues() {
        return batchGet(list(16 + VALUES, i -> i < 16 ? "\"missing" + i + '"' : "\"v" + (i - 16) + '"'));
    }

    static RawRequest fourValues() {
        return batchGet(list(4, i -> "\"v" + i + '"'));
    }

    static RawRequest value(int number) {
        return get(ENTRIES + "v" + number % VALUES);
    }

    static RawRequest receive() {
        return post("queues/large/receive", "{\"max\":100}");
    }

    /** By the id of the operation. Reads that only take a page size need no entry. */
    static Map<String, List<RawRequest>> of(String session) {
        var tags = list(32, i -> '"' + name(i, 64) + '"');
        var rows = array(2_400, "{\"id\":1,\"price\":1.5}");
        var message = "{\"body\":" + array(20_000, "{}") + "}";
        var event = "{\"specversion\":\"1.0\",\"id\":\"%d\",\"source\":\"s\",\"type\":\"t\",\"data\":%s}";
        var definition = "{\"visibility\":\"1m\",\"bytesMax\":1000000}";
        return Map.ofEntries(
                entry("batchLocks", List.of(post("locks/batch", acquisitions(session)))),
                entry("sendMessage", messages("queues/scratch/messages", event)),
                entry("publishMessage", messages("topics/large/messages", event)),
                entry("sendMessages", batches("queues/scratch/messages/batch", message, event)),
                entry("publishMessages", batches("topics/large/messages/batch", message, event)),
                entry("receiveMessages", List.of(receive(), receive().with("Accept: application/x-ndjson"))),
                entry(
                        "settleMessages",
                        List.of(post(
                                "queues/large/settle",
                                "{\"acks\":%s,\"receive\":{\"max\":100}}".formatted(list(100, _ -> string(10_000)))))),
                entry("peekMessages", List.of(get("queues/large/messages?bodies=true&limit=10"))),
                entry("getCacheEntry", List.of(value(0), get(ENTRIES + "tree0"))),
                entry("getCacheView", List.of(get("caches/large/view?prefix=text0"))),
                entry(
                        "putCacheEntry",
                        List.of(
                                put("caches/scratch/entries/k", string(MEBIBYTE)),
                                put("caches/scratch/entries/k", object(MEBIBYTE, "\"\\ud83d\\ude00\"")))),
                entry(
                        "incrementCacheEntry",
                        List.of(post("caches/scratch/entries/n/increment", "{}" + " ".repeat(MEBIBYTE - 2)))),
                entry("touchCacheEntry", List.of(post(ENTRIES + "v0/touch?ttl=0s", ""))),
                entry("probeCacheEntry", List.of(get(ENTRIES + "v0/probe"))),
                entry(
                        "editCacheEntry",
                        // Repetitions need the same key, because the entry exists by then.
                        List.of(post(
                                        "caches/scratch/entries/edit",
                                        "{\"key\":\"edited\",\"base64\":\"%s\"}".formatted("AAAA".repeat(MEBIBYTE / 3)))
                                .with("Idempotency-Key: largest-edit"))),
                entry(
                        "patchCacheEntry",
                        List.of(RawRequest.of("PATCH", "caches/scratch/entries/document", object(MEBIBYTE / 2, "{}")))),
                entry(
                        "getCacheEntries",
                        List.of(
                                missesThenValues(),
                                batchGet(list(4, i -> "\"tree" + i + '"')),
                                batchGet(list(4, i -> "\"wide" + i + '"')),
                                batchGet(list(4, i -> "\"text" + i / 2 + "." + i + '"')),
                                batchGet(list(1_000, i -> '"' + name(i, 512) + '"')))),
                entry(
                        "putCacheEntries",
                        List.of(
                                post("caches/scratch/entries/batch-put", items(_ -> "\"value\":" + rows)),
                                post("caches/scratch/entries/batch-put", items(_ -> "\"value\":1,\"tags\":" + tags)))),
                entry(
                        "deleteCacheEntries",
                        List.of(post("caches/scratch/entries/batch-delete", items(_ -> "\"ifMatch\":\"*\"")))),
                entry(
                        "planDefinitions",
                        List.of(post(
                                "definitions/plan",
                                "{\"queues\":{"
                                        + String.join(
                                                ",",
                                                IntStream.range(0, 9_000)
                                                        .mapToObj(i -> "\"%s\":%s".formatted(name(i, 255), definition))
                                                        .toList())
                                        + "}}"))));
    }

    private static List<RawRequest> messages(String path, String event) {
        return List.of(
                post(path, string(MESSAGE_BYTES)),
                post(path, event.formatted(0, array(MESSAGE_BYTES - 100, "{}"))).as("application/cloudevents+json"));
    }

    private static List<RawRequest> batches(String path, String message, String event) {
        return List.of(
                post(path, "{\"messages\":" + list(100, _ -> message) + "}"),
                post(path, (message + "\n").repeat(100)).as("application/x-ndjson"),
                post(path, list(100, i -> event.formatted(i, array(20_000, "{}"))))
                        .as("application/cloudevents-batch+json"));
    }
}
