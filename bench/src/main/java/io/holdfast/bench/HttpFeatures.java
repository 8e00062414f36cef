package io.holdfast.bench;

import static io.holdfast.bench.FeatureInput.ENTRY;
import static io.holdfast.bench.FeatureInput.ITEM;
import static io.holdfast.bench.FeatureInput.keys;
import static io.holdfast.bench.FeatureInput.text;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The features through plain requests of the JDK's HTTP client. */
final class HttpFeatures extends LocalDriver {

    private static final int BATCH_MAX = 100;

    private final Endpoint node;

    HttpFeatures(Endpoint node) {
        this.node = node;
    }

    @Override
    @Nullable
    Operation operation(Feature feature, int size, Cleanup cleanup) throws IOException {
        var session = post("sessions", Map.of("name", "http", "ttl", "5m"))
                .path("session")
                .asString();
        cleanup.add(() -> send("DELETE", "sessions/" + session, ""));
        var name = feature.resource(size);
        var text = text(size);
        var queue = "queues/http-" + name;
        var entries = "caches/" + name + "/entries";
        return switch (feature) {
            case LOCK -> concurrently(size, caller -> cycle("locks/" + name + "." + caller, session, caller));
            case CONTENDED -> concurrently(size, caller -> cycle("locks/" + name, session, caller));
            case SEMAPHORE -> concurrently(size, caller -> cycle("semaphores/" + name, session, caller));
            case ELECTION ->
                () -> {
                    var candidacy = Map.of("session", session, "candidate", "http", "value", text);
                    var term =
                            post("elections/" + name + "/campaign", candidacy).path("term");
                    post("elections/" + name + "/resign", Map.of("session", session, "term", term));
                };
            case MEMBERS -> () -> expect(size, list("groups/" + name, "members"));
            case MESSAGE -> {
                create(queue);
                yield () -> {
                    send("POST", queue + "/messages", text);
                    receive(queue, 1);
                };
            }
            case MESSAGES -> {
                create(queue);
                var batch = Map.of("messages", Collections.nCopies(Math.min(size, BATCH_MAX), Map.of("text", ITEM)));
                yield () -> {
                    for (int sent = 0; sent < size; sent += BATCH_MAX) {
                        post(queue + "/messages/batch", batch);
                    }
                    receive(queue, size);
                };
            }
            case TOPIC -> () -> send("POST", "topics/" + name + "/messages", ENTRY);
            case SCHEDULES -> () -> expect(size, list("queues/" + name + "/schedules", "schedules"));
            case HIT -> () -> expect(size, send("GET", entries + "/key", "").length());
            case WRITE -> () -> send("PUT", entries + "/key", text);
            case COUNTER -> concurrently(size, _ -> post(entries + "/key/increment", Map.of("by", 1)));
            case READ_MANY -> {
                var keys = Map.of("keys", keys("", size));
                yield () -> expect(
                        size, post(entries + "/batch-get", keys).path("items").size());
            }
            case WRITE_MANY -> {
                var items = items("", size);
                yield () -> post(entries + "/batch-put", items);
            }
            case CLEAR -> {
                var items = items("item.", size);
                yield () -> {
                    post(entries + "/batch-put", items);
                    send("DELETE", entries + "?prefix=item.", "");
                };
            }
            case COPIED_HIT, COPIED_WRITE, LOAD -> null;
        };
    }

    private void cycle(String resource, String session, int caller) throws IOException {
        var request = Map.of("session", session, "owner", "caller-" + caller, "wait", "30s");
        var token = post(resource + "/acquire", request).required("token");
        post(resource + "/release", Map.of("session", session, "token", token));
    }

    private void receive(String queue, int count) throws IOException {
        for (int received = 0; received < count; ) {
            var receipts = post(queue + "/receive", Map.of("max", BATCH_MAX, "wait", "20s"))
                    .findValuesAsString("receipt");
            post(queue + "/settle", Map.of("acks", receipts));
            received += receipts.size();
        }
    }

    private static Map<String, List<Map<String, String>>> items(String prefix, int count) {
        var keys = keys(prefix, count).stream();
        return Map.of(
                "items", keys.map(key -> Map.of("key", key, "value", ITEM)).toList());
    }

    private void create(String queue) throws IOException {
        Http.send("PUT", node, "/api/v1/" + queue, Http.JSON, "{}");
    }

    private int list(String path, String field) throws IOException {
        return Http.get(node, "/api/v1/" + path + "?limit=500").path(field).size();
    }

    private JsonNode post(String path, Object body) throws IOException {
        var json = JsonMapper.shared();
        return json.readTree(Http.send("POST", node, "/api/v1/" + path, Http.JSON, json.writeValueAsString(body)));
    }

    private String send(String method, String path, String text) throws IOException {
        return Http.send(method, node, "/api/v1/" + path, "text/plain", text);
    }
}
