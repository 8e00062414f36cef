package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.service.MessageReceipt;
import io.holdfast.queue.service.ReceiveWaiters;
import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

@EdgeTest
class ReceiveControllerTest {

    private static final AtomicInteger QUEUES = new AtomicInteger();

    private final InMemoryCoordinationGroup consensus;
    private final ReplicaDataGroups groups;
    private final ReceiveWaiters room;
    private final MeterRegistry meters;
    private final int port;
    private final Http http;
    private final String queue = "/api/v1/queues/received-" + QUEUES.incrementAndGet();

    ReceiveControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @Autowired ReceiveWaiters room,
            @Autowired MeterRegistry meters,
            @LocalServerPort int port) {
        this.consensus = consensus;
        this.groups = groups;
        this.room = room;
        this.meters = meters;
        this.port = port;
        http = new Http(port);
    }

    @BeforeEach
    void create() {
        settle();
        http.put(queue, "{}");
    }

    @AfterEach
    void settle() {
        consensus.lead();
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).lead(true);
            groups.group(i).beHere(true);
            groups.group(i).forget();
        }
    }

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            assertThat(http.post(queue + "/messages", "{\"n\": " + i + "}").status())
                    .isEqualTo(201);
        }
    }

    private Http.Answer receive(String body) {
        return http.post(queue + "/receive", body);
    }

    private CompletableFuture<Http.Answer> receiving(String body) {
        int before = room.count();
        var answer = CompletableFuture.supplyAsync(
                () -> receive(body), task -> Thread.ofVirtual().start(task));
        Eventually.until(() -> room.count() > before || answer.isDone());
        return answer;
    }

    /** Starts a receive and waits until it sleeps. */
    private CompletableFuture<Http.Answer> sleeping(String body) {
        var answer = receiving(body);
        Eventually.until(() -> room.sleeping() == room.count() || answer.isDone());
        return answer;
    }

    private static String receipt(Http.Answer received) {
        return received.json().at("/messages/0/receipt").asString();
    }

    /** The requests in the logs, except those that the reconciler may append at any time. */
    private List<Request> appended() {
        return IntStream.range(0, groups.count())
                .boxed()
                .flatMap(i -> groups.group(i).appended().stream())
                .filter(request -> request.command() instanceof QueueCommand command
                        && !(command instanceof QueueCommand.Configure || command instanceof QueueCommand.Drop))
                .toList();
    }

    @Test
    void aReceiveReturnsUpToTheRequestedNumber() {
        send(5);

        assertThat(receive("{\"max\": 3}").json().path("messages").size()).isEqualTo(3);
        assertThat(receive("{\"max\": 3}").json().path("messages").size()).isEqualTo(2);
        assertThat(receive("{\"max\": 3}").status()).isEqualTo(204);
    }

    /** A follower wakes its waiters after a delay, during which the later receive arrives. */
    @ParameterizedTest
    @CsvSource({"false, 0s", "false, 20ms", "true, 0s", "true, 20ms"})
    void aLaterReceiveDoesNotOvertakeAWaitingOne(boolean settles, String wait) {
        IntStream.range(0, groups.count()).forEach(i -> groups.group(i).lead(false));
        var options = "{\"wait\": \"" + wait + "\"}";
        send(1);
        var held = receive("{}");
        for (int round = 0; round < 10; round++) {
            var waiting = sleeping("{\"wait\": \"20s\"}");
            send(1);

            var later = settles
                    ? http.post(
                            queue + "/settle", "{\"acks\": [\"" + receipt(held) + "\"], \"receive\": " + options + "}")
                    : receive(options);

            assertThat(later.status()).isEqualTo(settles ? 200 : 204);
            assertThat(later.text()).doesNotContain("\"body\"");
            held = waiting.join();
            assertThat(held.text()).contains("\"body\"");
        }
    }

    @Test
    void receivingFromAnEmptyQueueWritesNothingToTheLog() {
        settle();

        assertThat(receive("{}").status()).isEqualTo(204);
        assertThat(receive("{\"wait\": \"100ms\"}").status()).isEqualTo(204);

        assertThat(appended()).isEmpty();
    }

    @Test
    void aMessageIsHiddenForTheRequestedVisibility() {
        send(1);

        var message = receive("{\"visibility\": \"2m\"}").json().at("/messages/0");

        assertThat(message.path("visibilityMillis").asLong()).isEqualTo(120_000);
        assertThat(message.path("fence").isString()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"max\": 0}",
                "{\"max\": 101}",
                "{\"wait\": \"21s\"}",
                "{\"visibility\": \"500ms\"}",
                "{\"shard\": 1}",
                "{\"most\": 1}"
            })
    void invalidOptionsAreRejected(String body) {
        assertThat(receive(body).status()).isEqualTo(400);
    }

    @Test
    void aReceiveTriesAllShards() {
        http.put(queue + "w", "{\"shards\": 6}");
        var messages = IntStream.range(0, 30)
                .mapToObj(i -> "{\"body\": " + i + "}")
                .collect(Collectors.joining(",", "{\"messages\": [", "]}"));
        http.post(queue + "w/messages/batch", messages);
        groups.group(0).lead(false);
        groups.group(1).beHere(false);

        var all = http.post(queue + "w/receive", "{\"max\": 100}");

        assertThat(all.json().path("messages").size()).isEqualTo(30);
        assertThat(http.post(queue + "w/receive", "{\"max\": 100}").status()).isEqualTo(204);
    }

    @Test
    void oneShardCanBeChosen() {
        http.put(queue + "w", "{\"shards\": 2}");
        http.post(queue + "w/messages", "{}", "Idempotency-Key", queue + "a");
        var id = http.get(queue + "w/messages").json().at("/messages/0/id").asString();
        int full = id.charAt(0) - '0';

        assertThat(http.post(queue + "w/receive", "{\"shard\": " + (1 - full) + "}")
                        .status())
                .isEqualTo(204);
        assertThat(http.post(queue + "w/receive", "{\"shard\": " + full + "}").status())
                .isEqualTo(200);
    }

    @Test
    void aReceiveWaitsForAMessage() {
        var answer = receiving("{\"wait\": \"10s\"}");

        send(1);

        assertThat(answer.join().status()).isEqualTo(200);
    }

    @Test
    void waitersAreServedInArrivalOrder() {
        var waiters = IntStream.range(0, 4)
                .mapToObj(_ -> sleeping("{\"wait\": \"20s\"}"))
                .toList();

        // One message at a time, because waiters that are awake together compete for the messages.
        for (var waiter : waiters) {
            send(1);
            assertThat(waiter.join().status()).isEqualTo(200);
        }

        assertThat(room.count()).isZero();
    }

    @Test
    void aWaiterOutlastsAPauseDuringWhichAMessageArrives() {
        http.post(queue + "/pause", "{\"receive\": true}");
        var answer = sleeping("{\"wait\": \"20s\"}");
        send(1);
        assertThat(receive("{}").code()).isEqualTo("queue-paused");

        http.post(queue + "/resume", "{}");

        assertThat(answer.join().status()).isEqualTo(200);
    }

    @Test
    void aDelayedMessageWakesAWaiter() {
        var answer = receiving("{\"wait\": \"10s\"}");

        http.post(queue + "/messages?delay=200ms", "{}");

        assertThat(answer.join().status()).isEqualTo(200);
    }

    @Test
    void aWaiterOnANodeWithoutAReplicaIsServed() {
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).beHere(false);
        }
        var answer = receiving("{\"wait\": \"10s\"}");

        send(1);

        assertThat(answer.join().status()).isEqualTo(200);
    }

    @Test
    void aWaiterOnAFollowerIsServed() {
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).lead(false);
        }
        var answer = receiving("{\"wait\": \"10s\"}");

        send(1);

        assertThat(answer.join().status()).isEqualTo(200);
    }

    @Test
    void nothingIsDeliveredToADisconnectedClient() throws IOException {
        int before = room.count();
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream()
                    .write(("POST " + queue + "/receive?wait=10s HTTP/1.1\r\nHost: x\r\n"
                                    + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
                            .getBytes(StandardCharsets.US_ASCII));
            Eventually.until(() -> room.count() > before);
        }
        Eventually.until(() -> room.count() == before);
        send(1);

        assertThat(receive("{}").json().at("/messages/0/attempt").asInt()).isEqualTo(1);
    }

    @Test
    void undeliverableMessagesAreReturnedWithoutCountingTheAttempt() throws IOException {
        send(1);

        receiveAndGo("");

        Eventually.until(() -> inState("ready") == 1);
        assertThat(receive("{}").json().at("/messages/0/attempt").asInt()).isEqualTo(1);
    }

    @Test
    void undeliverableMessagesAreKeptForAClientWithAnIdempotencyKey() throws IOException {
        send(1);

        receiveAndGo("Idempotency-Key: again\r\n");
        var repeated = http.post(queue + "/receive", "{}", "Idempotency-Key", "again");

        assertThat(repeated.header("Idempotency-Replayed")).isEqualTo("true");
        var settled = http.post(queue + "/settle", "{\"acks\": [\"%s\"]}".formatted(receipt(repeated)));
        assertThat(settled.json().at("/outcomes/0/outcome").asString()).isEqualTo("done");
    }

    private Http.Answer attempt(String path, String body, String preferences) {
        return http.post(path, body, "Idempotency-Key", queue, "Prefer", preferences);
    }

    @ParameterizedTest
    @ValueSource(strings = {"requeue", "requeue, retry"})
    void undeliverableMessagesAreRequeuedDespiteAKeyIfPreferred(String preferences) throws IOException {
        send(1);

        receiveAndGo("Idempotency-Key: " + queue + "\r\nPrefer: " + preferences + "\r\n");

        Eventually.until(() -> inState("ready") == 1);
        var retried = attempt(queue + "/receive", "{}", "requeue, retry");
        assertThat(retried.json().at("/messages/0/attempt").asInt()).isEqualTo(1);
        assertThat(http.delete(queue + "/receipts/" + receipt(retried)).status())
                .isEqualTo(204);
    }

    @Test
    void lateAttemptDoesNotRequeueTheMessagesOfItsRetry() throws IOException {
        send(1);
        long before = receives();
        var retried = attempt(queue + "/receive", "{}", "requeue, retry");
        Eventually.until(() -> receives() > before);

        receiveAndGo("Idempotency-Key: " + queue + "\r\nPrefer: requeue\r\n");

        assertThat(inState("inFlight")).isEqualTo(1);
        assertThat(http.delete(queue + "/receipts/" + receipt(retried)).status())
                .isEqualTo(204);
    }

    @Test
    void disconnectedAttemptsThatOverlapLeaveNothingInFlight() throws IOException {
        send(1);
        var headers = "Idempotency-Key: " + queue + "\r\nPrefer: requeue, retry\r\n";
        var second = new FutureTask<Void>(() -> {
            receiveAndGo(headers);
            return null;
        });

        receiveAndGo(headers, group -> runWhileReleasing(group, second));

        Eventually.until(() -> second.isDone() && inState("ready") == 1);
        assertThat(http.get(queue + "/stats").json().at("/counts/lapsed").asInt())
                .isZero();
    }

    /** A group processes requests under its monitor, so another request can overtake one only during a wait. */
    private static void runWhileReleasing(Object monitor, FutureTask<Void> task) {
        Thread.startVirtualThread(task);
        try {
            while (!task.isDone()) {
                monitor.wait(10);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void retryReturnsTheClaimedMessagesIfEarlierAttemptsTookTooMany() {
        var wide = queue + "w";
        http.put(wide, "{\"shards\": 2}");
        http.post(wide + "/messages", "{}");
        var claimed = attempt(wide + "/receive", "{}", "requeue, retry");
        char shard = claimed.json().at("/messages/0/id").asString().charAt(0);
        IntStream.range(0, 10)
                .mapToObj(i -> http.post(wide + "/messages", "{}", "Holdfast-Group", "g" + i))
                .map(sent -> sent.json().path("id").asString())
                .filter(id -> id.charAt(0) == shard)
                .forEach(id -> http.delete(wide + "/messages/" + id));
        var late = attempt(wide + "/receive", "{}", "requeue");
        assertThat(receipt(late)).isNotEqualTo(receipt(claimed));

        var last = attempt(wide + "/receive", "{}", "requeue, retry");

        assertThat(http.get(wide + "/stats").json().path("inFlight").asInt()).isEqualTo(1);
        assertThat(receipt(last)).isEqualTo(receipt(claimed));
    }

    @Test
    void retryReturnsTheSameMessagesWhicheverShardsHaveOthers() {
        http.put(queue + "w", "{\"shards\": 6}");
        IntStream.range(0, 30).forEach(_ -> http.post(queue + "w/messages", "{}"));
        var first = attempt(queue + "w/receive", "{\"max\": 8}", "requeue");

        for (int i = 0; i < 3; i++) {
            assertThat(attempt(queue + "w/receive", "{\"max\": 8}", "requeue, retry")
                            .json()
                            .path("messages"))
                    .containsExactlyInAnyOrderElementsOf(first.json().path("messages"));
        }

        assertThat(http.post(queue + "w/receive", "{\"max\": 100}").json().findValuesAsString("attempt"))
                .hasSize(22)
                .containsOnly("1");
    }

    @Test
    void retryFindsMessagesThatArrivedAfterEmptyRounds() {
        IntStream.range(0, groups.count()).forEach(i -> groups.group(i).beHere(false));
        var first = CompletableFuture.supplyAsync(() -> attempt(queue + "/receive", "{\"wait\": \"20s\"}", "requeue"));
        Eventually.until(() -> room.sleeping() > 0);
        send(1);
        var lost = first.join();
        send(1);

        assertThat(attempt(queue + "/receive", "{\"wait\": \"20s\"}", "retry").text())
                .isEqualTo(lost.text());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryRestartsTheVisibilityTimeout(boolean settles) {
        send(2);
        var done = receipt(receive("{}"));
        var path = queue + (settles ? "/settle" : "/receive");
        var body = settles ? "{\"acks\": [\"" + done + "\"], \"receive\": {}}" : "{}";
        var first = attempt(path, body, "requeue");
        IntStream.range(0, groups.count()).forEach(i -> groups.group(i).pass(Duration.ofSeconds(15)));

        assertThat(attempt(path, body, "requeue, retry").text()).isEqualTo(first.text());

        var message = http.get(
                queue + "/messages/" + first.json().at("/messages/0/id").asString());
        assertThat(message.json().path("remainingMillis").asLong()).isGreaterThan(15_000);
    }

    private int inState(String state) {
        return http.get(queue + "/stats").json().path(state).asInt();
    }

    /**
     * Receives a message with a client that disconnects before the response. Returns after the attempt to write it.
     */
    private void receiveAndGo(String header) throws IOException {
        receiveAndGo(header, _ -> {});
    }

    private void receiveAndGo(String header, Consumer<DataGroup> beforeSecondCommand) throws IOException {
        long before = receives();
        try (var socket = new Socket("127.0.0.1", port)) {
            for (int i = 0; i < groups.count(); i++) {
                var group = groups.group(i);
                group.beforeNext(() -> close(socket));
                group.beforeNext(() -> beforeSecondCommand.accept(group));
            }
            socket.getOutputStream()
                    .write(("POST " + queue + "/receive HTTP/1.1\r\nHost: x\r\n" + header
                                    + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
                            .getBytes(StandardCharsets.US_ASCII));
            Eventually.until(() -> socket.isClosed() && receives() > before);
        }
    }

    private long receives() {
        return meters.find("http.server.requests").timers().stream()
                .filter(timer -> timer.getId().getTag("uri").endsWith("/receive"))
                .mapToLong(Timer::count)
                .sum();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void optionsCanBeInTheQueryAndTheResponseCanBeRaw() {
        http.post(queue + "/messages", "[1,  2]", "Holdfast-Attribute-n", "%C3%A4", "Holdfast-Group", "g");

        var raw = http.send(http.request(queue + "/receive?raw=true&visibility=1m&consumer=c&wait=1s&max=1")
                .POST(BodyPublishers.noBody()));

        assertThat(raw.status()).isEqualTo(200);
        assertThat(raw.text()).isEqualTo("[1,  2]");
        assertThat(raw.header("Content-Type")).isEqualTo("application/json");
        assertThat(raw.header("Holdfast-Visibility-Millis")).isEqualTo("60000");
        assertThat(raw.header("Holdfast-Attempt")).isEqualTo("1");
        assertThat(raw.header("Holdfast-Attribute-n")).isEqualTo("%C3%A4");
        assertThat(raw.header("Holdfast-Group")).isEqualTo("g");
        var seen = http.get(queue + "/messages?bodies=true").json().at("/messages/0");
        assertThat(seen.at("/attributes/n").asString()).isEqualTo("ä");
        assertThat(seen.path("consumer").asString()).isEqualTo("c");
        assertThat(seen.path("state").asString()).isEqualTo("in-flight");
        assertThat(http.delete(queue + "/receipts/" + raw.header("Holdfast-Receipt"))
                        .status())
                .isEqualTo(204);
        assertThat(http.send(http.request(queue + "/receive?raw=true&max=2").POST(BodyPublishers.noBody()))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void messagesCanBeReceivedAsNdjson() {
        send(2);

        var lines = http.post(queue + "/receive", "{\"max\": 5}", "Accept", "application/x-ndjson");

        assertThat(lines.header("Content-Type")).isEqualTo("application/x-ndjson");
        assertThat(lines.text()
                        .lines()
                        .map(line ->
                                JsonMapper.shared().readTree(line).at("/body/n").asInt()))
                .containsExactly(0, 1);
    }

    @Test
    void aRepeatedReceiveReturnsTheSameMessages() {
        send(2);

        var first = http.post(queue + "/receive", "{}", "Idempotency-Key", queue);
        var again = http.post(queue + "/receive", "{}", "Idempotency-Key", queue);

        assertThat(again.text()).isEqualTo(first.text());
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
    }

    @Test
    void receivesAreRejectedWhilePausedOrAtTheInFlightLimit() {
        http.put(queue, "{\"inFlightMax\": 1}");
        send(2);
        receive("{}");

        assertThat(receive("{}").code()).isEqualTo("too-many-in-flight");
        http.post(queue + "/pause", "{\"receive\": true}");
        assertThat(receive("{}").code()).isEqualTo("queue-paused");
    }

    @Test
    void withoutALeaderAReceiveFailsInsteadOfBeingEmpty() {
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).failNext(() -> new NoLeaderException("nobody leads"));
        }

        assertThat(receive("{}").code()).isEqualTo("no-leader");
    }

    @Test
    void eachReceiptHasItsOwnOutcome() {
        send(6);
        var receipts = receive("{\"max\": 6}")
                .json()
                .path("messages")
                .valueStream()
                .map(message -> message.path("receipt").asString())
                .toList();
        http.delete(queue + "/receipts/" + receipts.getFirst());

        var settled = http.post(queue + "/settle", """
                {"acks": ["%s", "%s"], "fails": [{"receipt": "%s", "delay": "0s", "reason": "x"}],
                 "releases": [{"receipt": "%s", "delay": "1h"}], "extends": [{"receipt": "%s", "visibility": "1m"}],
                 "dead": [{"receipt": "%s", "reason": "y"}]}""".formatted(receipts.toArray()));

        assertThat(settled.status()).as(settled.text()).isEqualTo(200);
        assertThat(settled.json()
                        .path("outcomes")
                        .valueStream()
                        .map(one -> one.path("outcome").asString()))
                .containsExactly("already", "done", "done", "done", "done", "done");
        assertThat(settled.json()
                        .path("outcomes")
                        .valueStream()
                        .map(one -> one.path("receipt").asString()))
                .containsExactlyElementsOf(receipts);
        var stats = http.get(queue + "/stats").json();
        assertThat(List.of("ready", "inFlight", "delayed", "dead"))
                .map(state -> stats.path(state).asInt())
                .containsExactly(1, 1, 1, 1);
    }

    @Test
    void settlingAndReceivingTakeOneLogEntry() {
        send(2);
        var first = receive("{}");
        settle();

        var turn = http.post(
                queue + "/settle", "{\"acks\": [\"" + receipt(first) + "\"], \"receive\": {\"wait\": \"1s\"}}");

        assertThat(turn.json().at("/outcomes/0/outcome").asString()).isEqualTo("done");
        assertThat(turn.json().at("/messages/0/body/n").asInt()).isEqualTo(1);
        assertThat(appended()).hasSize(1);
    }

    @Test
    void aReceiveAfterSettlingCanWait() {
        send(1);
        var first = receive("{}");
        var turn = CompletableFuture.supplyAsync(() -> http.post(
                queue + "/settle", "{\"acks\": [\"" + receipt(first) + "\"], \"receive\": {\"wait\": \"10s\"}}"));
        Eventually.until(() -> room.count() > 0);

        send(1);

        assertThat(turn.join().json().path("messages").size()).isEqualTo(1);
    }

    @Test
    void outcomesAreReturnedEvenIfTheReceiveFails() {
        send(1);
        var first = receive("{}");
        http.post(queue + "/pause", "{}");

        var settled = http.post(
                queue + "/settle",
                "{\"acks\": [\"" + receipt(first) + "\"], \"receive\": {\"visibility\": \"1m\", \"max\": 2}}");

        assertThat(settled.status()).isEqualTo(200);
        assertThat(settled.json().at("/outcomes/0/outcome").asString()).isEqualTo("done");
        assertThat(settled.json().path("messages").size()).isZero();
        assertThat(settled.string("receiveCode")).isEqualTo("queue-paused");
    }

    @Test
    void settlementsAreGroupedByShard() {
        http.put(queue + "w", "{\"shards\": 6}");
        var messages = IntStream.range(0, 30)
                .mapToObj(i -> "{\"body\": " + i + "}")
                .collect(Collectors.joining(",", "{\"messages\": [", "]}"));
        http.post(queue + "w/messages/batch", messages);
        var receipts = http.post(queue + "w/receive", "{\"max\": 100}")
                .json()
                .path("messages")
                .valueStream()
                .map(message -> message.path("receipt").toString())
                .collect(Collectors.joining(","));
        settle();

        var settled = http.post(queue + "w/settle", "{\"acks\": [" + receipts + "]}");

        assertThat(settled.json()
                        .path("outcomes")
                        .valueStream()
                        .map(one -> one.path("outcome").asString()))
                .hasSize(30)
                .containsOnly("done");
        assertThat(appended()).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void unreachableShardsHaveTheirOwnOutcome() {
        http.put(queue + "w", "{\"shards\": 3}");
        var messages = IntStream.range(0, 30)
                .mapToObj(i -> "{\"body\": " + i + "}")
                .collect(Collectors.joining(",", "{\"messages\": [", "]}"));
        http.post(queue + "w/messages/batch", messages);
        var receipts = http.post(queue + "w/receive", "{\"max\": 100}")
                .json()
                .path("messages")
                .valueStream()
                .map(message -> message.path("receipt").toString())
                .collect(Collectors.joining(","));
        groups.group(0).failNext(() -> new NoLeaderException("nobody leads"));

        var settled = http.post(queue + "w/settle", "{\"acks\": [" + receipts + "]}");

        assertThat(settled.status()).isEqualTo(200);
        assertThat(settled.text()).contains("\"done\"").contains("\"unavailable\"");
    }

    @Test
    void oneMessageIsSettledByItsReceipt() {
        http.put(queue, "{\"failuresMax\": 1}");
        send(4);
        var receipts = receive("{\"max\": 4}")
                .json()
                .path("messages")
                .valueStream()
                .map(message -> queue + "/receipts/" + message.path("receipt").asString())
                .toList();

        var extended = http.send(http.request(receipts.get(0), "Content-Type", "application/json")
                .method("PATCH", BodyPublishers.ofString("{\"visibility\": \"1h\"}")));
        var failed = http.send(http.request(receipts.get(1) + "/fail").POST(BodyPublishers.noBody()));
        var released = http.post(receipts.get(2) + "/release", "{\"delay\": \"1h\"}");
        var buried = http.post(receipts.get(3) + "/dead", "{\"reason\": \"no order\"}");

        assertThat(extended.string("verdict")).isEqualTo("extend");
        assertThat(failed.string("verdict")).isEqualTo("fail");
        assertThat(released.string("verdict")).isEqualTo("release");
        assertThat(buried.string("verdict")).isEqualTo("bury");
        assertThat(http.get(queue + "/messages?state=dead")
                        .json()
                        .path("messages")
                        .size())
                .isEqualTo(2);
        assertThat(http.delete(receipts.get(0)).status()).isEqualTo(204);
        assertThat(http.delete(receipts.get(0)).status()).isEqualTo(204);
        var stale = http.delete(receipts.get(3));
        assertThat(stale.status()).isEqualTo(410);
        assertThat(stale.code()).isEqualTo("stale-receipt");
    }

    @Test
    void aReceiptOfAnEarlierDeliveryIsStale() {
        send(1);
        var first = receive("{\"visibility\": \"1s\"}");
        for (int i = 0; i < groups.count(); i++) {
            // The delivery counts as failed, and the message is redelivered after its back-off.
            groups.group(i).pass(Duration.ofSeconds(5));
            groups.group(i).pass(Duration.ofSeconds(5));
        }
        var second = receive("{}");

        assertThat(second.json().at("/messages/0/attempt").asInt()).isEqualTo(2);
        assertThat(http.delete(queue + "/receipts/" + receipt(first)).code()).isEqualTo("stale-receipt");
        assertThat(http.delete(queue + "/receipts/" + receipt(second)).status()).isEqualTo(204);
    }

    @Test
    void settlementsHaveLimits() {
        var receipts = IntStream.rangeClosed(0, 100)
                .mapToObj(i -> '"' + new MessageReceipt(0, i + 1, 1, 1).toString() + '"')
                .collect(Collectors.joining(","));

        assertThat(http.post(queue + "/settle", "{\"acks\": [" + receipts + "]}")
                        .detail())
                .contains("at most 100");
        assertThat(http.post(queue + "/settle", "{}").status()).isEqualTo(400);
        assertThat(http.post(queue + "/settle", "{\"acks\": [\"x\"]}").text()).contains("\"invalid\"");
        assertThat(http.post(
                                queue + "/settle",
                                "{\"extends\": [{\"receipt\": \"" + new MessageReceipt(0, 1, 1, 1) + "\"}]}")
                        .text())
                .contains("\"invalid\"", "visibility");
        assertThat(http.post(queue + "/settle", "{\"fails\": [{}]}")
                        .json()
                        .at("/outcomes/0/detail")
                        .asString())
                .contains("receipt");
    }

    /** The receive commands have random nonces, which cannot be guessed. */
    @Test
    void noTwoDeliveriesHaveTheSameNonce() {
        send(2);
        settle();
        receive("{}");
        receive("{}");

        var nonces = appended().stream()
                .map(request -> request.command() instanceof QueueCommand.Receive asked ? asked.nonce() : 0L)
                .toList();

        assertThat(nonces).hasSize(2).doesNotHaveDuplicates().doesNotContain(0L);
    }
}
