package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A filter that is empty, or would be after cleaning, never widens a destructive operation. */
@EdgeTest
class EmptyFilterTest {

    private static final Pattern DESTRUCTIVE =
            Pattern.compile("(purge|clear|redrive|force|discard|delete|remove|revoke|pauseQueue|resumeQueue).*");

    /** The inputs of those operations that select nothing. */
    private static final Set<String> OTHER_INPUTS = Set.of(
            "forceRelease reason",
            "forceRelease by",
            "forceRelease lockDelay",
            "redriveQueue perSecond",
            "pauseQueue send",
            "pauseQueue receive",
            "purgeCache mode",
            "purgeCacheTag mode",
            "deleteCacheEntries atomic",
            "removeNode force");

    private static final List<String> BLANKS = List.of("", " ", "\n", "\r\n", "\t", "\u00a0", "\u200b");

    private final QueueCalls calls;
    private String session = "";

    EmptyFilterTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        calls = new QueueCalls(port);
    }

    @BeforeEach
    void fill() {
        calls.put("q", "{}");
        calls.post("queues/$q/messages?group=a", "1");
        var receipt = calls.post("queues/$q/receive", "{'wait':'20s'}").json().at("/messages/0/receipt");
        calls.post("queues/$q/receipts/" + receipt.asString() + "/dead", "{'reason':'timeout'}");
        calls.post("queues/$q/messages?group=b", "1");
        calls.post("queues/$q/pause", "{'receive':true}");
        calls.http.put(calls.expand("/api/v1/caches/$q"), "{}");
        calls.http.put(calls.expand("/api/v1/caches/$q/entries/k"), "1", "Cache-Tag", "t");
        session = calls.post("sessions", "{'ttl':'5m'}").string("session");
        calls.post("locks/$q/acquire", "{'owner':'o','session':'" + session + "'}");
    }

    @AfterEach
    void clear() {
        List.of("queues/$q", "caches/$q", "sessions/" + session).forEach(calls::delete);
    }

    private List<String> state() {
        return List.of(
                calls.stat("q", "/ready"),
                calls.stat("q", "/dead"),
                calls.stat("q", "/sendingPaused"),
                calls.stat("q", "/receivingPaused"),
                calls.get("caches/$q/entries/k").toString(),
                Integer.toString(calls.get("locks/$q").path("holders").size()));
    }

    /** Takes the operations and their filters from the OpenAPI document, so that new ones are covered. */
    @Test
    void blankFilterChangesNothing() {
        var document = calls.http.get("/v3/api-docs").json();
        var tried = new TreeSet<String>();
        assertThat(state()).containsExactly("1", "1", "false", "true", "1", "1");

        for (var path : document.path("paths").properties()) {
            var target = calls.expand(path.getKey().replaceAll("\\{\\w+}", "\\$q"));
            for (var operation : path.getValue()) {
                var id = operation.path("operationId").asString("");
                if (DESTRUCTIVE.matcher(id).matches()) {
                    filters(document, operation)
                            .filter(filter -> !OTHER_INPUTS.contains(id + " " + filter.name()))
                            .forEach(filter -> {
                                tried.add(id + " " + filter.name());
                                tryBlanks(id, target, filter);
                            });
                }
            }
        }

        assertThat(tried)
                .contains("purgeQueue group", "redriveQueue reason", "deleteCachePrefix prefix", "forceRelease owner");
    }

    /** @param type null for a query parameter */
    private record Filter(String name, String type) {}

    private static Stream<Filter> filters(JsonNode document, JsonNode operation) {
        var schema = operation
                .at("/requestBody/content/application~1json/schema/$ref")
                .asString("#/none");
        return Stream.concat(
                operation
                        .path("parameters")
                        .valueStream()
                        .filter(parameter -> parameter.path("in").asString("").equals("query"))
                        .map(parameter -> new Filter(parameter.path("name").asString(), null)),
                document.at(schema.substring(1))
                        .path("properties")
                        .propertyStream()
                        .map(field -> new Filter(
                                field.getKey(), field.getValue().path("type").toString())));
    }

    private void tryBlanks(String id, String target, Filter filter) {
        var before = state();
        var texts = BLANKS.stream().map(JsonMapper.shared()::writeValueAsString);
        var values = filter.type() == null
                ? BLANKS.stream()
                : filter.type().contains("array")
                        ? Stream.concat(Stream.of("[]", "[null]"), texts.map(text -> "[" + text + "]"))
                        : texts;
        values.forEach(value -> {
            var required = id.equals("forceRelease") ? "\"reason\":\"test\"," : "";
            var answer = filter.type() == null
                    ? calls.http.delete(
                            target + "?" + filter.name() + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8))
                    : calls.http.post(target, "{" + required + '"' + filter.name() + "\":" + value + "}");
            Eventually.until(() -> !calls.get("queues/$q/redrive").has("task"));

            assertThat(answer.status())
                    .as("%s with %s=%s", id, filter.name(), value)
                    .isLessThan(500);
            assertThat(state()).as("%s with %s=%s", id, filter.name(), value).isEqualTo(before);
        });
    }

    @Test
    void pauseOfNoDurationIsRefused() {
        var paused = calls.post("queues/$q/pause", "{'for':'0s'}");

        assertThat(paused.detail()).contains("omit it");
        assertThat(calls.stat("q", "/sendingPaused")).isEqualTo("false");
    }
}
