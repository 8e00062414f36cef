package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.QueueLimits;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.JsonMergePatch;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A plan, a patch and an edited export all agree with a plain declaration. */
@EdgeTest
class SettingsEditTest {
    private static final String QUEUE_DECLARATIONS = """
            [{"rate":{"count":1000}}, {"groupRate":{"count":60,"per":"1h","burst":7},"backoff":"10m"},
             {"deduplicationMode":"pending","shards":2}, {"groupConcurrency":4,"backoffMax":"9s"},
             {"topic":"edited","match":["a.*"],"deduplication":"1m"}]""";
    private static final String QUEUE_EDITS = """
            [{"rate":{"count":2}}, {"groupRate":{"count":30}}, {"groupRate":{"burst":null}}, {"rate":null},
             {"backoff":"1h"}, {"backoff":null}, {"deduplicationMode":"window"}, {"deduplicationMode":"pending"},
             {"groupConcurrency":null}, {"shards":3}, {"match":["b"]}, {"topic":"edited.too"}, {"ttl":"soon"}]""";
    private static final String CACHE_DECLARATIONS = """
            [{"ttl":"5m","jitter":9}, {"eviction":"none","maxBytes":90000}]""";
    private static final String CACHE_EDITS = """
            [{"ttl":null}, {"jitter":3}, {"eviction":"written"}, {"backing":"redis"}, {"clientCopies":true}]""";

    private final Http http;
    private final String name = UUID.randomUUID().toString();
    private final String queue = "/api/v1/queues/" + name;

    SettingsEditTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @AfterEach
    void delete() {
        http.delete(queue);
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    private Http.Answer patch(String path, Object body, String... headers) {
        return http.send(http.request(path, headers)
                .setHeader("Content-Type", JsonMergePatch.MEDIA_TYPE)
                .method("PATCH", HttpRequest.BodyPublishers.ofString(body.toString())));
    }

    @Test
    void everyWayToEditAQueueHasTheSameResult() {
        json(QUEUE_DECLARATIONS).forEach(first -> json(QUEUE_EDITS).forEach(edit -> compare("queues", first, edit)));
    }

    @Test
    void everyWayToEditACacheHasTheSameResult() {
        json(CACHE_DECLARATIONS).forEach(first -> json(CACHE_EDITS).forEach(edit -> compare("caches", first, edit)));
    }

    private void compare(String kind, JsonNode declared, JsonNode edit) {
        var path = "/api/v1/" + kind + "/" + name;
        var what = declared + " with " + edit;
        assertThat(http.put(path, declared.toString()).status()).isEqualTo(201);
        var exported = http.get("/api/v1/definitions?prefix=" + name).json().at("/" + kind + "/" + name);
        var file = "{\"%s\":{\"%s\":%s}}".formatted(kind, name, JsonMergePatch.merge(exported, edit));

        var plan = http.post("/api/v1/definitions/plan", file);
        var patched = patch(path, edit);
        var afresh = http.put(path, JsonMergePatch.merge(declared, edit).toString());

        assertThat(plan.status() == 200).as(what).isEqualTo(afresh.status() == 200);
        assertThat(patched.status()).as(what).isEqualTo(afresh.status());
        if (afresh.status() == 200) {
            var planned = plan.json().at("/changes/0/settings");
            var applied = http.put(path, (planned.isMissingNode() ? declared : planned).toString());
            assertThat(afresh.json()).as(what).isEqualTo(patched.json()).isEqualTo(applied.json());
        }
        http.delete(path);
    }

    @Test
    void planCountsTheSubscriptionsOfTheFileItself() {
        var queues = IntStream.rangeClosed(0, QueueLimits.SUBSCRIPTIONS_MAX)
                .mapToObj(i -> "\"%s%d\":{\"topic\":\"%s\"}".formatted(name, i, name))
                .collect(Collectors.joining(","));

        assertThat(http.post("/api/v1/definitions/plan", "{\"queues\":{" + queues + "}}")
                        .detail())
                .contains("which is the limit");
    }

    @Test
    void concurrentPatchesAllTakeEffect() {
        http.put(queue, "{}");
        var fields = List.of("failuresMax", "attemptsMax", "messagesMax", "bytesMax", "inFlightMax");

        var answers = fields.stream()
                .map(field -> CompletableFuture.supplyAsync(
                        () -> patch(queue, "{\"" + field + "\":77}"), Thread::startVirtualThread))
                .toList();

        assertThat(answers).allMatch(answer -> answer.join().status() == 200);
        assertThat(fields).map(http.get(queue)::string).containsOnly("77");
    }

    @Test
    void retriedPatchDoesNotUndoALaterChange() {
        http.put(queue, "{}");
        patch(queue, "{\"failuresMax\":2}", "Idempotency-Key", name);
        patch(queue, "{\"failuresMax\":3}");

        assertThat(patch(queue, "{\"failuresMax\":2}", "Idempotency-Key", name).string("failuresMax"))
                .isEqualTo("3");
    }

    @Test
    void retriedPatchMayBeWrittenDifferently() {
        http.put(queue, "{}");
        patch(queue, "{\"failuresMax\":2,\"ttl\":null}", "Idempotency-Key", name);

        var retried = patch(queue, "{\"ttl\": null, \"failuresMax\": 2}", "Idempotency-Key", name);

        assertThat(retried.status()).isEqualTo(200);
    }

    @Test
    void malformedPatchIsExplainedLikeADeclaration() {
        for (var path : List.of(queue, "/api/v1/caches/" + name)) {
            for (var body : List.of("{\"ttl\":", "[]", "{\"ttl\":\"1h\",\"ttl\":\"2h\"}")) {
                var expected = http.put(path, body).detail();
                assertThat(patch(path, body).detail()).isEqualTo(expected);
            }
        }
    }

    @Test
    void temporaryQueueKeepsItsSession() {
        var session = http.post("/api/v1/sessions", "{\"ttl\":\"5m\"}").string("session");
        http.put(queue, "{\"session\":\"" + session + "\"}");

        assertThat(patch(queue, "{\"messagesMax\":5}").string("session")).isEqualTo(session);
        http.delete("/api/v1/sessions/" + session);
    }

    @Test
    void invalidPatchChangesNothing() {
        assertThat(patch(queue, "{}").code()).isEqualTo("queue-unknown");
        var version = http.put(queue, "{}").string("version");

        assertThat(patch(queue, "{\"visibilty\":null}").detail()).contains("did you mean visibility?");
        assertThat(List.of("[]", "1", "{\"rate\":{\"brust\":null}}", "{\"rate\":5}", "{\"failuresMax\":1.5}"))
                .allMatch(body -> patch(queue, body).status() == 400);
        assertThat(patch(queue, "{\"ttl\":\"1h\"}", "If-Match", version + "0").status())
                .isEqualTo(412);
        assertThat(patch(queue, "{}", "If-Match", version).string("version")).isEqualTo(version);
    }
}
