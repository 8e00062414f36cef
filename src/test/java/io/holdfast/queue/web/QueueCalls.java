package io.holdfast.queue.web;

import io.holdfast.web.Http;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** Requests to queues whose names have a unique prefix. JSON is written with single quotes, and {@code $} is the prefix. */
final class QueueCalls {

    final Http http;
    final String prefix = UUID.randomUUID() + "-";

    QueueCalls(int port) {
        http = new Http(port);
    }

    String expand(String text) {
        return text.replace('\'', '"').replace("$", prefix);
    }

    Http.Answer put(String queue, String settings, String... headers) {
        return http.put(expand("/api/v1/queues/$" + queue), expand(settings), headers);
    }

    Http.Answer post(String path, String json, String... headers) {
        return http.post(expand("/api/v1/" + path), expand(json), headers);
    }

    Http.Answer delete(String path) {
        return http.delete(expand("/api/v1/" + path));
    }

    JsonNode get(String path) {
        return http.get(expand("/api/v1/" + path)).json();
    }

    /** The value at a JSON pointer in the statistics of a queue. */
    String stat(String queue, String pointer) {
        return get("queues/$" + queue + "/stats").at(pointer).asString("");
    }

    /** The values at a JSON pointer in each message of a queue. */
    List<String> peek(String queue, String pointer) {
        return each(get("queues/$" + queue + "/messages?bodies=true").path("messages"), pointer);
    }

    static List<String> each(JsonNode array, String pointer) {
        return array.valueStream().map(item -> item.at(pointer).asString("")).toList();
    }
}
