package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.OpenSession;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Request bodies in all the forms that clients, editors and browsers send. */
@EdgeTest
class RequestBodiesTest {

    private static final String FORM = "application/x-www-form-urlencoded";

    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private final String lock = "/api/v1/locks/sent-" + UUID.randomUUID();

    RequestBodiesTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        http = new Http(port);
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    private Http.Answer send(String method, String path, byte[] body, String... headers) {
        return http.send(http.request(path, headers)
                .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body)));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * These are the empty bodies sent by {@code curl -d ''}, {@code axios.post(url)}, {@code wget --post-data ''} and
     * {@code echo | curl -d @-}.
     */
    @ParameterizedTest
    @CsvSource({",''", FORM + ",''", "application/json,''", "text/plain,'\n'", "application/json,null", ",' {} '"})
    void emptyBodyIsAnEmptyObject(String type, String body) {
        var headers = type == null ? new String[0] : new String[] {"Content-Type", type};

        assertThat(send("PUT", "/api/v1/queues/nothing", utf8(body), headers).status())
                .isIn(200, 201);
        assertThat(send("PUT", "/api/v1/caches/nothing", utf8(body), headers).status())
                .isIn(200, 201);
        assertThat(send("POST", "/api/v1/sessions", utf8(body), headers).status())
                .isEqualTo(201);
        assertThat(send("POST", "/api/v1/queues/nothing/receive", utf8(body), headers)
                        .status())
                .isEqualTo(204);
        var acquired = send("POST", lock + "/acquire", utf8(body), headers);
        assertThat(acquired.status()).isEqualTo(400);
        assertThat(acquired.detail()).contains("\"owner\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {FORM, "text/plain", "application/octet-stream", "application/json;charset=utf-8", "nonsense"})
    void jsonIsAcceptedWithAnyContentType(String type) {
        var answer = send("POST", lock + "/acquire", utf8("{\"owner\":\"alice\"}"), "Content-Type", type);

        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.string("owner")).isEqualTo("alice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE"})
    void jsonIsReadInItsDeclaredEncoding(String charset) {
        var body = "\ufeff{\"owner\":\"Müller 😀\"}".getBytes(Charset.forName(charset));

        var answer = send("POST", lock + "/acquire", body, "Content-Type", "application/json");

        assertThat(answer.string("owner")).as(answer.text()).isEqualTo("Müller 😀");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"owner\":\"M\u00fcller\"}            | the body is neither UTF-8 nor UTF-16 (line 1, column",
                "{'owner':'a'}                           | the body is not JSON (line 1, column 2)",
                "{\"owner\":\"a\",}                      | the body is not JSON (line 1, column",
                "{\"owner\":\"a\",\"mode\":1}            | \"mode\" must be one of S, X, U, not 1 (line 1, column",
                "{\"owner\":\"a\",\"deadlockPriority\":1.5} | \"deadlockPriority\" must be a whole number of at most 32 bits, not 1.5",
                "{\"owner\":\"a\",\"ttl\":30}            | \"ttl\" must be a string in quotes (How long the implicit session lives",
                "{\"owner\":\"a\",\"ttl\":\"30\"}        | \"ttl\" needs a unit: write 30s for seconds",
                "{\"owner\":NaN}                           | the body is not JSON (line 1, column 13): Non-standard token 'NaN'",
                "owner=alice                             | the body is not JSON",
            })
    void malformedBodyIsRejectedWithAReason(String body, String detail) {
        var answer = send("POST", lock + "/acquire", body.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(detail);
    }

    @Test
    void equivalentJsonBodiesHaveTheSameFingerprint() {
        var key = UUID.randomUUID().toString();
        var first = http.post(lock + "/acquire", "{\"owner\":\"alice\",\"ttl\":\"10m\"}", "Idempotency-Key", key);
        var other = http.post(
                lock + "/acquire", "{ \"ttl\": \"10m\",\n \"owner\": \"\\u0061lice\" }", "Idempotency-Key", key);
        var another = http.post(lock + "/acquire", "{\"owner\":\"alice\",\"ttl\":\"11m\"}", "Idempotency-Key", key);

        assertThat(first.status()).isEqualTo(200);
        assertThat(other.text()).isEqualTo(first.text());
        assertThat(other.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(another.status()).isEqualTo(422);
        assertThat(another.code()).isEqualTo("idempotency-key-reused");
    }

    @Test
    void missingBodyAndEmptyObjectHaveTheSameFingerprint() {
        var key = UUID.randomUUID().toString();
        var first = send("POST", "/api/v1/sessions", utf8(""), "Idempotency-Key", key);

        for (var same : List.of("{}", " { } ", "null", "\n", "")) {
            var again = send("POST", "/api/v1/sessions", utf8(same), "Idempotency-Key", key);
            assertThat(again.status()).as(same).isEqualTo(201);
            assertThat(again.text()).isEqualTo(first.text());
        }
        assertThat(send("POST", "/api/v1/sessions", utf8("{\"name\":\"a\"}"), "Idempotency-Key", key)
                        .code())
                .isEqualTo("idempotency-key-reused");
    }

    /** Released versions store the hash of the raw bytes; a retry must still be recognised after an upgrade. */
    @Test
    void requestStoredByAnOlderNodeIsMatchedByItsBytes() throws NoSuchAlgorithmException {
        var body = "{\"name\": \"before\"}";
        var key = UUID.randomUUID().toString();
        var hash = MessageDigest.getInstance("SHA-256").digest(utf8("POST\n/api/v1/sessions\n" + body));
        var session = new SessionId(1, hash[0]);
        var command = new OpenSession(session, "before", 15_000, 0, new TreeMap<>());
        consensus.submit(
                new Request(new IdempotencyKey("", key), ByteBuffer.wrap(hash).getLong(), null, command));

        var again = http.post("/api/v1/sessions", body, "Idempotency-Key", key);
        var spaced = http.post("/api/v1/sessions", "{\"name\":\"before\"}", "Idempotency-Key", key);

        assertThat(again.status()).as(again.text()).isEqualTo(201);
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(again.string("session")).isEqualTo(session.toString());
        assertThat(spaced.status()).isEqualTo(422);
    }

    @Test
    void nonUtf8PathIsRefused() {
        http.put("/api/v1/caches/paths", "{}");
        for (var path : new String[] {"/api/v1/caches/paths/entries/M%FCller", "/api/v1/locks/%ED%A0%BD"}) {
            var answer = http.get(path);
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.detail()).contains("not percent-encoded UTF-8", "%C3%BC");
        }
    }

    @Test
    void equivalentPatchesHaveTheSameFingerprint() {
        var entry = "/api/v1/caches/patches/entries/" + UUID.randomUUID();
        http.put("/api/v1/caches/patches", "{}");
        http.put(entry, "{\"a\":1}");
        var key = UUID.randomUUID().toString();
        var first = send("PATCH", entry, utf8("{\"b\":2,\"c\":3}"), "Idempotency-Key", key);
        var again = send("PATCH", entry, utf8("{ \"c\": 3, \"b\": 2 }"), "Idempotency-Key", key);

        assertThat(first.status()).as(first.text()).isEqualTo(204);
        assertThat(again.status()).as(again.text()).isEqualTo(204);
        assertThat(again.header("ETag")).isEqualTo(first.header("ETag"));
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(http.get(entry).text()).isEqualTo("{\"a\":1,\"b\":2,\"c\":3}");
    }

    @Test
    void batchIsFingerprintedAsJsonAndAMessageBodyAsBytes() {
        http.put("/api/v1/queues/same", "{}");
        var key = UUID.randomUUID().toString();
        var first = http.post(
                "/api/v1/queues/same/messages/batch", "{\"messages\":[{\"body\":1}]}", "Idempotency-Key", key);
        var again = http.post(
                "/api/v1/queues/same/messages/batch", "{\"messages\": [ {\"body\": 1} ]}", "Idempotency-Key", key);
        assertThat(again.text()).isEqualTo(first.text());
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");

        var one = http.post("/api/v1/queues/same/messages", "{\"a\":1}", "Idempotency-Key", key + "m");
        assertThat(one.status()).isEqualTo(201);
        assertThat(http.post("/api/v1/queues/same/messages", "{\"a\": 1}", "Idempotency-Key", key + "m")
                        .status())
                .isEqualTo(422);
    }
}
