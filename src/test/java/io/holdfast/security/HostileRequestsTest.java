package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Speed;
import io.holdfast.web.ApiAnswers;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Malformed, endless and silent requests: the node rejects them and stays responsive. */
@SecuredTest
@Randomized
class HostileRequestsTest {

    private static final int REQUESTS_EACH = Integer.getInteger("holdfast.fuzz", 25);
    private static final int HALF_OPEN = 1_000;
    private static final int SAMPLES = 100;
    private static final int ROUNDS = 5;
    private static final int ROUNDS_MAX = 30;
    private static final long NOISE_NANOS = 3_000_000;
    private static final long TWO_GIGABYTES = 2L << 30;
    private static final Seeds SEEDS = Seeds.count(1).from(20_260_101);

    private static final List<String> FRAGMENTS = List.of(
            "",
            "null",
            "true",
            "0",
            "-1",
            "1e999",
            "9223372036854775808",
            "\"\"",
            "\"a\"",
            "[]",
            "{}",
            "[null]",
            "\"1d\"",
            "\"-5s\"",
            "\"PT\"",
            "{\"a\":{}}",
            "\"\u0000\"",
            "\"\ud800\"",
            "[[[[[[[[]]]]]]]]",
            "\"../..\"",
            "0.5");

    private final int port;
    private final Http http;
    private final Tenant admin;

    HostileRequestsTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        this.port = port;
        http = new Http(port);
        admin = Tenant.admin(http);
    }

    @TestFactory
    Stream<DynamicTest> malformedRequestsNeverCauseAnInternalError() throws IOException {
        var document = JsonMapper.shared().readTree(Files.readString(Path.of("docs/openapi.json")));
        return document.path("paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .map(method -> DynamicTest.dynamicTest(
                                method.getValue().path("operationId").asString(),
                                () -> fuzz(document, path.getKey(), method.getKey(), method.getValue()))));
    }

    private void fuzz(JsonNode document, String path, String method, JsonNode operation) {
        var statuses = new TreeSet<Integer>();
        SEEDS.forEach(seed -> statuses.addAll(sendRandomRequests(seed, document, path, method, operation)));
        assertThat(statuses)
                .as("some request must be executed or fail validation")
                .anyMatch(status -> status / 100 == 2 || status == 400);
    }

    /** Returns the statuses of the responses. */
    private Set<Integer> sendRandomRequests(
            long seed, JsonNode document, String path, String method, JsonNode operation) {
        var random = new SplittableRandom(seed ^ path.hashCode() ^ method.hashCode());
        var statuses = new TreeSet<Integer>();
        for (int i = 0; i < REQUESTS_EACH; i++) {
            var target = target(random, path, ApiAnswers.parameters(document, operation));
            var body = body(random, document, operation);
            var request = http.request(target, "Authorization", "Bearer " + admin.token());
            if (random.nextInt(4) > 0) {
                request.header("Content-Type", "application/json");
            }
            if (random.nextInt(4) == 0) {
                request.header(
                        "If-Fence", pick(random, List.of("lock=a;token=1", "lock=;token=x", "x", "lock=a;token=-1")));
            }
            var answer = http.send(request.method(
                    method.toUpperCase(Locale.ROOT),
                    method.equals("get") ? BodyPublishers.noBody() : BodyPublishers.ofString(body)));

            var what = "%s %s %s -> %d %s".formatted(method, target, body, answer.status(), answer.text());
            assertThat(answer.status() < 500 || Set.of(503, 504).contains(answer.status()))
                    .as(what)
                    .isTrue();
            assertThat(answer.text()).as(what).doesNotContain("\tat ").doesNotContain("Exception");
            assertThat(answer.status()).as(what).isNotEqualTo(401);
            statuses.add(answer.status());
        }
        return statuses;
    }

    private static String target(SplittableRandom random, String path, List<JsonNode> parameters) {
        var target = path;
        var query = new StringBuilder();
        for (var parameter : parameters) {
            var name = parameter.path("name").asString();
            switch (parameter.path("in").asString()) {
                case "path" -> target = target.replace("{" + name + "}", segment(random));
                case "query" -> {
                    if (random.nextBoolean()) {
                        boolean quick = Set.of("wait", "poll").contains(name);
                        query.append(query.isEmpty() ? '?' : '&').append(name).append('=');
                        query.append(quick ? pick(random, List.of("0s", "x", "-1s", "1h")) : segment(random));
                    }
                }
                default -> {
                    // headers are sent separately
                }
            }
        }
        return target + query;
    }

    private static String segment(SplittableRandom random) {
        return pick(
                random,
                List.of(
                        "a",
                        "1",
                        "-1",
                        "0",
                        "9223372036854775807",
                        "99999999999999999999",
                        "%20",
                        "%00",
                        "%C3%A9",
                        "%ED%A0%80",
                        "..a",
                        "a:b",
                        "x".repeat(300),
                        "0".repeat(32),
                        "%25",
                        "%7B",
                        "null",
                        "a.b-c_d"));
    }

    private static String body(SplittableRandom random, JsonNode document, JsonNode operation) {
        var schema = operation.at("/requestBody/content/application~1json/schema");
        return switch (random.nextInt(6)) {
            case 0 -> pick(random, FRAGMENTS);
            case 1 -> "{\"".repeat(random.nextInt(200));
            default -> object(random, document, schema, 3);
        };
    }

    private static String object(SplittableRandom random, JsonNode document, JsonNode schema, int depth) {
        var resolved = resolve(document, schema);
        var fields = new ArrayList<String>();
        resolved.path("properties").propertyStream().forEach(property -> {
            if (random.nextInt(3) > 0) {
                fields.add('"' + property.getKey() + "\":" + value(random, document, property.getValue(), depth));
            }
        });
        return "{" + String.join(",", fields) + "}";
    }

    private static String value(SplittableRandom random, JsonNode document, JsonNode schema, int depth) {
        var resolved = resolve(document, schema);
        if (depth > 0 && random.nextInt(3) > 0) {
            if (resolved.has("properties")) {
                return object(random, document, resolved, depth - 1);
            }
            if (resolved.has("items")) {
                return "[" + value(random, document, resolved.path("items"), depth - 1) + "]";
            }
            if (resolved.path("type").toString().contains("string")) {
                return pick(random, List.of("\"a\"", "\"5s\"", "\"1\"", "\"" + "0".repeat(32) + "\"", "\"S\""));
            }
        }
        var scrap = pick(random, FRAGMENTS);
        return scrap.isEmpty() ? "7" : scrap;
    }

    private static JsonNode resolve(JsonNode document, JsonNode schema) {
        var reference = schema.path("$ref").asString("");
        return reference.isEmpty() ? schema : document.at(reference.substring(1));
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Test
    @Slow
    void anEndlessBodyIsCutOff() throws IOException {
        long before = used();

        long taken = 0;
        try (var socket = connect()) {
            socket.setSoTimeout(5_000);
            var out = socket.getOutputStream();
            out.write(("POST /api/v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                            + "Authorization: Bearer " + admin.token() + "\r\nTransfer-Encoding: chunked\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            var chunk = chunk(64 * 1_024);
            while (taken < TWO_GIGABYTES) {
                out.write(chunk);
                taken += chunk.length;
            }
        } catch (IOException _) {
            // the node has closed the connection, as it should
        }

        assertThat(taken).isLessThan(64L << 20);
        assertThat(used() - before).isLessThan(64L << 20);
    }

    @Test
    void anOversizedChunkedBodyIsRejected() {
        var body = "{\"name\":\"" + "x".repeat(100_000) + "\"}";
        var pieces = BodyPublishers.fromPublisher(BodyPublishers.ofString(body));

        var answer = http.send(http.request("/api/v1/sessions", "Authorization", "Bearer " + admin.token())
                .header("Content-Type", "application/json")
                .POST(pieces));

        assertThat(answer.status()).isEqualTo(413);
        assertThat(answer.code()).isEqualTo("body-too-large");
    }

    @Test
    @Slow
    void aThousandIdleConnectionsDoNotLockOthersOut() throws IOException {
        var open = new ArrayList<Socket>();
        try {
            openIdleConnections(open);

            assertThat(admin.get("/api/v1/cluster").status()).isEqualTo(200);
        } finally {
            for (var socket : open) {
                socket.close();
            }
        }
    }

    @Test
    @Slow
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void aThousandIdleConnectionsDoNotSlowOthersDown() throws IOException {
        best();
        long alone = best();
        var open = new ArrayList<Socket>();
        try {
            openIdleConnections(open);

            // Other load on the machine affects every measurement, so take the best of several.
            long limit = 2 * alone + NOISE_NANOS;
            long besides = median();
            for (int round = 1; round < ROUNDS_MAX && besides >= limit; round++) {
                // Otherwise the node would close the connections after its read timeout.
                for (var socket : open) {
                    socket.getOutputStream().write('o');
                }
                besides = median();
            }

            assertThat(besides).as("median, %s us alone", alone / 1_000).isLessThan(limit);
        } finally {
            for (var socket : open) {
                socket.close();
            }
        }
    }

    private void openIdleConnections(List<Socket> open) throws IOException {
        for (int i = 0; i < HALF_OPEN; i++) {
            var socket = connect();
            open.add(socket);
            socket.getOutputStream().write("POST /api/v1/sessions HTTP/1.1\r\nHo".getBytes(StandardCharsets.US_ASCII));
        }
    }

    private long best() {
        return LongStream.generate(this::median).limit(ROUNDS).min().orElseThrow();
    }

    /** The median, because the slowest requests mostly measure other load on the machine. */
    private long median() {
        var nanos = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long begun = System.nanoTime();
            assertThat(admin.get("/api/v1/cluster").status()).isEqualTo(200);
            nanos[i] = System.nanoTime() - begun;
        }
        Arrays.sort(nanos);
        return nanos[SAMPLES / 2];
    }

    private static byte[] chunk(int length) {
        var data = new byte[length];
        Arrays.fill(data, (byte) 'x');
        var text = Integer.toHexString(length) + "\r\n" + new String(data, StandardCharsets.US_ASCII) + "\r\n";
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
