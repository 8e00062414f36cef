package io.holdfast.memory;

import static io.holdfast.memory.RawConnection.CLOSED;
import static io.holdfast.memory.SmallNode.OVERLOADED;
import static io.holdfast.memory.SmallNode.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.memory.ApiOperation.Slot;
import io.holdfast.memory.RawConnection.Response;
import io.holdfast.testing.ProveOnly;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No request ends a node with a small heap: each gets its result or a refusal. The requests are derived from the API
 * document, so that every new operation is included.
 */
@Timeout(900)
@Tag(Lane.MEMORY)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RequestMemoryIT {

    private static final int AT_ONCE = 8;

    /** That many large values, or the buffers of that many waiting requests, exceed the heap. */
    private static final int READERS = 300;

    private static final int WAITERS = 3_000;
    private static final int WAITERS_PER_STEP = 100;

    /** The default of holdfast.http.body-max. Only the operations with a limit of their own carry users' data. */
    private static final int ORDINARY_BODY_BYTES = 64 * 1_024;

    /** The start of the problem of an item. A diagnosis may quote the same words in a summary. */
    private static final String ITEM_WITHOUT_MEMORY = "\"detail\":\"this node has no memory for the content";

    /** Mutations that may succeed must not destroy the large resources. */
    private static final Map<String, String> SCRATCH = Map.of("queue", "scratch", "cache", "scratch");

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static SmallNode node;
    private static String session;

    @BeforeAll
    static void start() {
        node = new SmallNode(ARTIFACTS.of(ProcessCluster.open(SmallNode.plan("memory", 1))), "n1");
        session = node.openSession();
        LargestRequests.storeValuesAndMessages(node);
        LargestRequests.storeRows(node, session);
    }

    private static Stream<DynamicTest> forEach(Predicate<ApiOperation> selection, Consumer<ApiOperation> test) {
        return ApiOperation.all().stream()
                .filter(selection)
                .map(operation -> dynamicTest(operation.id(), () -> {
                    test.accept(operation);
                    node.succeed(RawRequest.get("locks/any"));
                }));
    }

    /** Asserts that no request fails with an error of the server, and that no single item is refused for lack of memory. */
    private static List<Response> sendAtOnce(int count, RawRequest request) {
        var responses =
                node.sendAtOnce(count, number -> request.with("Idempotency-Key: k" + System.nanoTime() + number));
        assertThat(responses)
                .as("%s", request)
                .allMatch(response -> response.status() < 500)
                .noneMatch(
                        response -> response.status() < 300 && response.start().contains(ITEM_WITHOUT_MEMORY));
        return responses;
    }

    private static int bodyLimit(ApiOperation operation) {
        var tooLarge =
                RawRequest.of(operation.method(), operation.path(SCRATCH), "").declaring(1 << 30);
        return Integer.parseInt(SmallNode.field("limitBytes", node.send(tooLarge)));
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> largestPermittedRequestsAreServedOrRefused() {
        var largest = LargestRequests.of(session);
        return forEach(_ -> true, operation -> {
            if (!operation.contentTypes().isEmpty() && bodyLimit(operation) > ORDINARY_BODY_BYTES) {
                assertThat(largest.keySet())
                        .as("add the operation to LargestRequests")
                        .contains(operation.id());
            }
            for (var request : largest.getOrDefault(operation.id(), List.of())) {
                node.succeed(request);
                assertThat(sendAtOnce(AT_ONCE, request))
                        .as("%s", request)
                        .allMatch(response -> response.status() < 300
                                || List.of(OVERLOADED, CLOSED).contains(response.status()));
            }
            if (operation.method().equals("GET")) {
                sendAtOnce(AT_ONCE, RawRequest.get(operation.path(LargestRequests.LARGE) + operation.largestPage()));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"dot", "mermaid"})
    @Order(2)
    void largestDiagramIsServedOrRefused(String format) {
        var owners = node.openSession();
        node.succeed(LargestRequests.contention(owners, "S"));
        node.succeed(LargestRequests.contention(owners, "X"));

        var responses = sendAtOnce(AT_ONCE, RawRequest.get("wait-graph?format=" + format));

        assertThat(responses)
                .anyMatch(
                        response -> response.status() != 200 || response.start().contains("X0"));
        node.succeed(RawRequest.of("DELETE", "sessions/" + owners, ""));
    }

    @TestFactory
    @Order(2)
    Stream<DynamicTest> hundredsOfSlowReadersAreServedOrRefused() {
        Map<String, IntFunction<RawRequest>> readers = Map.of(
                "values", LargestRequests::value,
                "messages", _ -> LargestRequests.receive(),
                "schedules", _ -> RawRequest.get("schedules?limit=500"),
                "definitions", _ -> RawRequest.get("definitions"),
                "the API document", _ -> RawRequest.get("/v3/api-docs"));
        return readers.entrySet().stream()
                .map(reader -> dynamicTest(
                        reader.getKey(),
                        () -> assertThat(node.sendAtOnce(READERS, reader.getValue()))
                                .anyMatch(response -> response.status() == 200)
                                .allMatch(response -> List.of(200, 204, OVERLOADED, UNAVAILABLE)
                                        .contains(response.status()))));
    }

    @TestFactory
    @Order(3)
    Stream<DynamicTest> limitOfEachKindOfWaitLeavesRoomForOtherRequests() {
        return forEach(ApiOperation::canWait, operation -> {
            var waiting = new WaitingRequests(node);
            assertThat(waiting.byOperation())
                    .as("add the operation to WaitingRequests")
                    .containsKey(operation.id());
            var requests = waiting.byOperation().get(operation.id()).get();
            boolean isRefused = fill(requests, waiting::cancelAll);
            // A batch waits for a second at most, which is too short to be sure of reaching the limit.
            assertThat(isRefused || operation.id().equals("batchLocks"))
                    .as("reached the limit")
                    .isTrue();
            if (operation.canStream()) {
                var stream = requests.apply(0).with("Accept: text/event-stream");
                assertThat(fill(_ -> stream, () -> {}))
                        .as("reached the limit of streams")
                        .isTrue();
            }
        });
    }

    /** Sends requests until the node refuses one, and expects it to serve others meanwhile. Returns whether it refused one. */
    private static boolean fill(IntFunction<RawRequest> requests, Runnable cancel) {
        var connections = new ArrayList<RawConnection>();
        boolean isRefused = false;
        try {
            while (!isRefused && connections.size() < WAITERS) {
                for (int i = 0; i < WAITERS_PER_STEP; i++) {
                    connections.add(node.connect().send(requests.apply(connections.size())));
                }
                node.succeed(RawRequest.post("sessions/" + session + "/keepalive", ""));
                isRefused = connections.stream().anyMatch(connection -> connection.hasResponse(OVERLOADED));
            }
            node.succeed(RawRequest.put("caches/scratch/entries/k", Bodies.string(Bodies.MEBIBYTE)));
        } finally {
            connections.forEach(RawConnection::close);
        }
        cancel.run();
        node.awaitIdle();
        return isRefused;
    }

    @Test
    @Order(4)
    void incompleteRequestsAreShed() {
        var upload = RawRequest.put("caches/scratch/entries/k", "x").declaring(16_384);
        for (IntFunction<RawConnection> connect : List.<IntFunction<RawConnection>>of(
                _ -> node.connect().send(upload), _ -> node.connect().sendIncompleteHeaders())) {
            var connections = IntStream.range(0, 2 * WAITERS).mapToObj(connect).toList();
            node.succeed(RawRequest.get("/livez"));
            connections.forEach(RawConnection::close);
            node.awaitIdle();
        }
    }

    /** One connection carries a hundred requests, which arrive before any of them has been admitted. */
    @Test
    @Order(4)
    void burstOverHttp2IsServedOrRefused() throws Exception {
        node.succeed(RawRequest.put("queues/idle", "{}"));
        var url = node.cluster().url(node.name());
        var receive = HttpRequest.newBuilder(url.resolve("/api/v1/queues/idle/receive"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"wait\":\"3s\"}"))
                .build();
        var clients =
                Stream.generate(HttpClient::newHttpClient).limit(WAITERS / 100).toList();
        try {
            for (var client : clients) {
                var upgrade = HttpRequest.newBuilder(url.resolve("/livez")).build();
                assertThat(client.send(upgrade, HttpResponse.BodyHandlers.discarding())
                                .version())
                        .isEqualTo(HttpClient.Version.HTTP_2);
            }
            // A stream is reset if its request is refused before the body has arrived.
            var statuses = IntStream.range(0, WAITERS - clients.size())
                    .mapToObj(number -> clients.get(number % clients.size())
                            .sendAsync(receive, HttpResponse.BodyHandlers.discarding())
                            .handle((response, _) -> response == null ? CLOSED : response.statusCode()))
                    .toList();

            assertThat(statuses)
                    .extracting(CompletableFuture::join)
                    .contains(204)
                    .isSubsetOf(204, OVERLOADED, CLOSED);
        } finally {
            clients.forEach(HttpClient::shutdownNow);
        }
        node.awaitIdle();
    }

    @TestFactory
    @Order(5)
    @ProveOnly
    Stream<DynamicTest> requestsFarBeyondEachLimitAreRefused() {
        return forEach(_ -> true, operation -> {
            var path = operation.path(SCRATCH);
            var oversized = RawRequest.of(operation.method(), path, " x".repeat(2 * Bodies.MEBIBYTE));
            assertThat(sendAtOnce(AT_ONCE, oversized)).allMatch(RequestMemoryIT::isRefusal);
            if (!operation.largestPage().isEmpty()) {
                assertThat(sendAtOnce(AT_ONCE, RawRequest.get(path + "?limit=2000000000")))
                        .allMatch(RequestMemoryIT::isRefusal);
            }
            for (var parameter : operation.queryParameters()) {
                sendAtOnce(2, RawRequest.of(operation.method(), path + "?" + parameter + "=" + "9".repeat(7_000), ""));
            }
            if (!operation.contentTypes().isEmpty()) {
                crowdedBodies(operation, bodyLimit(operation)).forEach(request -> sendAtOnce(AT_ONCE, request));
            }
        });
    }

    private static boolean isRefusal(Response response) {
        return response.status() >= 400 || response.status() == CLOSED;
    }

    /** Bodies of the permitted size, with far more elements or characters in one place than are permitted there. */
    private static Stream<RawRequest> crowdedBodies(ApiOperation operation, int limit) {
        var path = operation.path(SCRATCH);
        var json = operation.slots().stream()
                .flatMap(slot -> fillings(slot, limit - 200).map(filling -> slot.before() + filling + slot.after()))
                .map(body -> RawRequest.of(operation.method(), path, body));
        var others = operation.contentTypes().stream()
                .filter(type -> type.endsWith("json") && !type.equals(RawRequest.JSON))
                .map(type -> RawRequest.of(
                                operation.method(),
                                path,
                                type.endsWith("ndjson") ? "{}\n".repeat(limit / 3) : Bodies.array(limit, "{}"))
                        .as(type));
        return Stream.concat(json, others);
    }

    private static Stream<String> fillings(Slot slot, int bytes) {
        return switch (slot.type()) {
            case "string" -> Stream.of(Bodies.string(bytes));
            case "array" -> Stream.of(Bodies.array(bytes, "{}"), Bodies.array(bytes, "\"a\""));
            case "object" -> Stream.of(Bodies.object(bytes, "{}"), Bodies.object(bytes, "\"\""));
            default -> Stream.of(Bodies.array(bytes, "{}"), Bodies.object(bytes, "0"));
        };
    }
}
