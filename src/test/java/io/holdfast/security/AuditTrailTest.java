package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Which requests are recorded in the audit trail, and with which fields. */
@SecuredTest
class AuditTrailTest {

    /** Each process needs its own audit trail: lines from another process would break the hash chain. */
    private static final Path FILES = Path.of(
            "target/audit-of-tests", Long.toString(ProcessHandle.current().pid()));

    private final Http http;
    private final String lock = "lock-" + UUID.randomUUID();
    private Tenant admin;

    AuditTrailTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @BeforeEach
    void begin() {
        admin = Tenant.admin(http);
    }

    @Test
    void aMutationIsRecordedWithItsCallerAndObject() {
        var writer = admin.with("writer");

        var body = "{\"owner\":\"not-for-the-trail\"}";
        writer.post("/api/v1/locks/" + lock + "/acquire", body, "Idempotency-Key", "take-" + lock);

        var line = lineWith("name=" + lock);
        assertThat(line.path("operation").asString()).isEqualTo("acquireLock");
        assertThat(line.path("principal").asString()).isEqualTo(writer.principal());
        assertThat(line.path("key").asString()).isEqualTo(writer.key());
        assertThat(line.path("address").asString()).isEqualTo("127.0.0.1");
        assertThat(line.path("request").asString()).isEqualTo("take-" + lock);
        assertThat(line.path("status").asInt()).isEqualTo(200);
        assertThat(line.toString())
                .doesNotContain("not-for-the-trail")
                .doesNotContain(writer.token().substring(20));
    }

    @Test
    void aKeyThatIsSentInPlaceOfItsIdIsRecordedWithoutItsSecret() {
        var writer = admin.with("writer");

        admin.delete("/api/v1/keys/" + writer.token());

        assertThat(lineWith("hf_" + writer.key()).path("object").asString()).isEqualTo("key=hf_" + writer.key());
    }

    @Test
    void aMutationIsRecordedWithItsLogPosition() {
        var path = "/api/v1/locks/" + lock + "/acquire";
        var held = admin.post(path, "{\"owner\":\"a\"}", "Idempotency-Key", "first-" + lock);
        admin.post(path, "{\"owner\":\"a\"}", "Idempotency-Key", "first-" + lock);
        admin.post(path, "{\"owner\":\"b\"}", "Idempotency-Key", "second-" + lock);

        assertThat(lineWith("second-" + lock).path("status").asInt()).isEqualTo(409);
        assertThat(lineWith("second-" + lock).path("sequence").asString())
                .startsWith("coordination=")
                .isNotEqualTo(step(held));
        assertThat(linesWith("first-" + lock, 2))
                .as("a retry has the log position of the original request")
                .hasSize(2)
                .allMatch(line -> line.contains("\"sequence\":\"" + step(held) + "\""));
    }

    /** A lock's fencing token is the sequence number of the step that granted it. */
    private static String step(Http.Answer held) {
        return "coordination=" + held.string("token");
    }

    @Test
    void aQueueMutationIsRecordedWithThePositionInItsGroup() {
        admin.put("/api/v1/queues/" + lock, "{}");

        admin.post("/api/v1/queues/" + lock + "/messages", "{}", "Idempotency-Key", "send-" + lock);

        assertThat(lineWith("send-" + lock).path("sequence").asString()).matches("data-\\d+=\\d+");
    }

    @Test
    void eachOperationOfABatchIsAuthorizedAndRecorded() {
        var writer = admin.with("writer", "lock:" + lock + ".mine");

        var results = writer.post("/api/v1/locks/batch", """
                {"operations": [
                  {"key": "%1$s-1", "lock": "%1$s.mine", "acquire": {"session": "%2$s"}},
                  {"key": "%1$s-2", "lock": "%1$s.theirs", "acquire": {"session": "%2$s"}},
                  {"key": "%1$s-3", "lock": "%1$s.mine", "release": {"session": "%3$s", "token": "1"}}
                ]}""".formatted(lock, writer.session(), admin.session()))
                .json()
                .path("results");

        assertThat(results.valueStream().map(result -> result.path("status").asInt()))
                .containsExactly(200, 403, 403);
        var granted = lineWith(lock + "-1");
        assertThat(granted.path("operation").asString()).isEqualTo("acquireLock");
        assertThat(granted.path("principal").asString()).isEqualTo(writer.principal());
        assertThat(granted.path("object").asString()).isEqualTo("name=" + lock + ".mine");
        assertThat(granted.path("status").asInt()).isEqualTo(200);
        assertThat(granted.path("sequence").asString()).startsWith("coordination=");
        assertThat(lineWith(lock + "-2").path("code").asString()).isEqualTo("forbidden");
        assertThat(lineWith(lock + "-3").path("operation").asString()).isEqualTo("releaseLock");
    }

    @Test
    void namesInABodyAreRecorded() {
        admin.post("/api/v1/locks/acquire-all", """
                {"owner": "a", "locks": [{"name": "%s"}, {"name": "%s-2"}]}""".formatted(lock, lock));

        assertThat(lineWith(lock + "-2").path("object").asString()).isEqualTo("names=" + lock + "," + lock + "-2");
    }

    @Test
    void aRejectionIsRecorded() {
        var reader = admin.with("reader");

        reader.post("/api/v1/locks/" + lock + "/acquire", "{\"owner\":\"a\"}");

        var line = lineWith("name=" + lock);
        assertThat(line.path("status").asInt()).isEqualTo(403);
        assertThat(line.has("sequence")).isFalse();
        assertThat(line.path("code").asString()).isEqualTo("forbidden");
        assertThat(line.path("principal").asString()).isEqualTo(reader.principal());
    }

    @Test
    void anUnauthenticatedRequestIsRecorded() {
        // Only a few such requests are recorded per second, and another test may just have used them up.
        Eventually.until(() -> {
            assertThat(http.get("/api/v1/locks/" + lock).status()).isEqualTo(401);
            return all().stream().anyMatch(line -> line.contains(lock));
        });

        assertThat(lineWith(lock).path("status").asInt()).isEqualTo(401);
    }

    @Test
    void aBackupIsRecorded() {
        admin.get("/api/v1/backup");

        Eventually.until(
                () -> all().stream().anyMatch(line -> line.contains("\"getBackup\"") && line.contains(admin.key())));
    }

    @Test
    void readsAreNotRecorded() {
        admin.get("/api/v1/locks/" + lock + "-read");
        admin.post("/api/v1/locks/" + lock + "/acquire", "{\"owner\":\"a\"}");

        assertThat(lineWith("name=" + lock)).isNotNull();
        assertThat(all()).noneMatch(line -> line.contains(lock + "-read"));
    }

    private static JsonNode lineWith(String text) {
        return JsonMapper.shared().readTree(linesWith(text, 1).getFirst());
    }

    /** Waits for the lines: a request is recorded after its response, so possibly after a later request. */
    private static List<String> linesWith(String text, int count) {
        var found = new LinkedHashSet<String>();
        Eventually.until(
                () -> {
                    all().stream().filter(line -> line.contains(text)).forEach(found::add);
                    return found.size() >= count;
                },
                () -> "expected " + count + " lines with " + text + ", but found " + found);
        return List.copyOf(found);
    }

    private static List<String> all() {
        try (var files = Files.list(FILES)) {
            return files.flatMap(file -> {
                        try {
                            return Files.readString(file).lines();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .filter(line -> line.endsWith("}"))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}
