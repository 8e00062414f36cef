package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** In the JSON of these tests, {@code $} stands for a name that is unique to the test. */
@EdgeTest
class DefinitionsControllerTest {

    private final Http http;
    private final String name = UUID.randomUUID().toString();

    DefinitionsControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @Test
    void everySettingSurvivesPlanAndExport() {
        var file = """
                {"queues": {"$": {"shards": 2, "visibility": "1m30s", "failuresMax": 3, "attemptsMax": 4, "backoff": "1s500ms",
                                  "backoffMax": "1h", "ttl": "2d", "onExpiry": "bury", "messagesMax": 70,
                                  "bytesMax": 8000, "inFlightMax": 9, "onFailure": "bury-group", "keepDead": "3d",
                                  "deduplicationMode": "pending"},
                            "$.plain": {}},
                 "caches": {"$": {"maxBytes": 5000000, "ttl": "5m", "staleWhileRevalidate": "6s", "staleIfError": "7s", "jitter": 8,
                                  "negativeTtl": "9s", "clientCopies": true, "eviction": "written", "copies": "leader-region"}},
                 "semaphores": {"$": {"permits": 3}}}""";

        for (var change : plan(file).json().path("changes")) {
            var path = "/api/v1/%ss/%s"
                    .formatted(
                            change.path("kind").asString(), change.path("name").asString());
            assertThat(http.put(path, change.path("settings").toString()).status())
                    .isEqualTo(201);
        }

        assertThat(http.get("/api/v1/definitions?prefix=" + name).json()).isEqualTo(json(file));
        assertThat(plan(file).json()).isEqualTo(json("{\"changes\":[],\"unchanged\":4}"));
    }

    @Test
    void planComparesValuesAndResetsOmittedSettingsExceptShards() {
        var version = http.put("/api/v1/queues/" + name, "{\"shards\":2,\"ttl\":\"1d\",\"failuresMax\":9}")
                .string("version");

        assertThat(plan("{\"queues\":{\"$\":{\"ttl\":\"PT24H\"}}}").json()).isEqualTo(json("""
                {"changes": [{"action": "UPDATE", "kind": "queue", "name": "$", "version": "%s",
                              "settings": {"shards": 2, "ttl": "1d"},
                              "differences": [{"setting": "failuresMax", "before": "9", "after": "5"}]}],
                 "unchanged": 0}""".formatted(version)));
        assertThat(http.get("/api/v1/queues/" + name).string("version")).isEqualTo(version);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                      | there are no definitions
            {"queue":{}}                            | did you mean queues?
            {"queues":[]}                           | "queues" must be an object
            {"queues":{"a":null}}                   | queue "a": its settings must be an object
            {"queues":{"a":{},"a":{}}}              | Duplicate
            {"queues":{"ü":{},"u\\u0308":{}}}       | defined twice
            {"queues":{"..":{}}}                    | queue "..":
            {"queues":{"":{}}}                      | queue "":
            {"queues":{"a":{"visibilty":"1s"}}}     | did you mean visibility?
            {"queues":{"a":{"ttl":"soon"}}}         | queue "a": "ttl" is not a duration
            {"queues":{"$":{"shards":2}}}           | keeps the number of shards
            {"caches":{"a":{"backing":"redis"}}}    | Redis
            {"semaphores":{"a":{}}}                 | semaphore "a": "permits" is missing
            {"semaphores":{"a":{"permits":1.5}}}    | must be a whole number
            """)
    void invalidFileIsRejectedWithItsCause(String file, String cause) {
        http.put("/api/v1/queues/" + name, "{}");

        var answer = plan(file);

        assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        assertThat(answer.detail()).contains(cause);
    }

    @Test
    void fileMayExceedTheUsualBodyLimitButNotTheLimitOfResources() {
        var many = IntStream.range(0, 2_000).mapToObj("\"$.%d\":{}"::formatted).collect(Collectors.joining(","));

        assertThat(plan("{\"queues\":{" + many + "}}").json().path("changes")).hasSize(2_000);
        assertThat(plan("{\"caches\":{" + many + "}}").detail()).contains("1000 caches");
    }

    @Test
    void exportSpansSeveralPages() {
        var paths = IntStream.range(0, 501)
                .mapToObj(i -> "/api/v1/semaphores/" + name + i)
                .toList();
        paths.forEach(path -> http.put(path, "{\"permits\":1}"));

        var exported = http.get("/api/v1/definitions?prefix=" + name).json();

        paths.forEach(path -> http.delete(path));
        assertThat(exported.path("semaphores")).hasSize(paths.size());
    }

    private Http.Answer plan(String file) {
        return http.post("/api/v1/definitions/plan", file.replace("$", name));
    }

    private JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace("$", name));
    }
}
