package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.FakeNode.Call;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BulkSendTest extends FakeNodeFixture {

    /** Returns numbered messages that alternate between two groups. */
    private static List<Message> messages(int count, int bytes) {
        var body = new Content("x/y", new byte[bytes]);
        return IntStream.range(0, count)
                .mapToObj(
                        number -> Message.of(body).deduplicationId("m" + number).group("g" + number % 2))
                .toList();
    }

    private static Answer acceptAllBut(String rejected, Call call) {
        var results = call.json().objects("messages").stream()
                .map(item -> item.text("deduplicationId"))
                .map(id -> id.equals(rejected)
                        ? Map.of("status", 409, "code", "queue-paused")
                        : Map.of("status", 201, "id", id, "queues", 1));
        return Answer.json(200, Map.of("messages", results.toList()));
    }

    private SortedMap<Integer, HoldfastException> failures(List<Message> messages) {
        return assertThrows(BatchException.class, () -> holdfast.queue("jobs").sendAll(messages))
                .failures();
    }

    @Test
    void messagesAreSplitByCount() {
        node.on("/batch", call -> acceptAllBut("", call));
        assertEquals(
                IntStream.range(0, 5_001).mapToObj(number -> "m" + number).toList(),
                holdfast.queue("jobs").sendAll(messages(5_001, 1)));
        assertEquals(51, node.distinctKeys("/batch"));
    }

    @Test
    void publicationsAreSplitBySize() {
        node.on("/batch", call -> acceptAllBut("", call));
        var results = holdfast.topic("wide").publishAll(messages(100, 2_000));
        assertEquals(
                IntStream.range(0, 100).mapToObj(number -> "m" + number).toList(),
                results.stream().map(Publication::id).toList());
        assertEquals(40, node.calls("/batch").get(0).json().list("messages").size());
    }

    @Test
    void messagesAreSplitBySize() {
        node.on("/batch", call -> acceptAllBut("", call));
        assertEquals(100, holdfast.queue("jobs").sendAll(messages(100, 30_000)).size());
        assertEquals(2, holdfast.queue("jobs").sendAll(messages(2, 600_000)).size());
        assertTrue(node.calls.stream().allMatch(call -> call.body().length < 1 << 20));
    }

    @Test
    void laterRequestOmitsTheGroupOfAFailedMessage() {
        node.on("/batch", call -> acceptAllBut("m99", call));
        var failures = failures(messages(104, 1));
        assertEquals(Set.of(99, 101, 103), failures.keySet());
        assertEquals("not-sent", failures.get(101).code());
        assertEquals(2, node.calls.get(1).json().list("messages").size());
    }

    @Test
    void failedRequestEndsTheCallAndReportsWhatWasSent() {
        node.on(
                "/batch",
                call -> node.calls.size() == 1 ? acceptAllBut("", call) : Answer.problem(412, "guard-failed"));
        var failures = failures(messages(250, 1));
        assertEquals(150, failures.size());
        assertEquals("guard-failed", failures.get(100).code());
        assertEquals("not-sent", failures.get(200).code());
        assertEquals(2, node.calls.size());
    }

    @Test
    void oversizedMessageFailsAlone() {
        node.on(
                "/batch",
                call -> node.calls.size() == 1 ? Answer.problem(413, "body-too-large") : acceptAllBut("", call));
        assertEquals(Set.of(0), failures(messages(3, 600_000)).keySet());
    }

    private static final Map<String, ?> FULL = Map.of("status", 429, "code", "queue-full");

    private static Map<String, ?> accepted(String id) {
        return Map.of("status", 201, "id", id, "queues", 1);
    }

    private static Answer results(Object... items) {
        return Answer.json(200, Map.of("messages", List.of(items)));
    }

    @Test
    void onlyMessagesWithoutRoomAreResentUnderANewKey() {
        node.on("/batch", results(FULL, accepted("b")), results(accepted("a")));
        assertEquals(List.of("a", "b"), holdfast.queue("jobs").sendAll(messages(2, 1)));
        assertEquals(2, node.distinctKeys("/batch"));
        assertEquals("m0", node.calls.get(1).json().objects("messages").get(0).text("deduplicationId"));
    }

    @Test
    void messageThatARepetitionHasStoredIsNotResent() {
        node.on("/batch", results(FULL, Map.of("status", 503)), results(accepted("a"), accepted("b")));
        assertEquals(List.of("a", "b"), holdfast.queue("jobs").sendAll(messages(2, 1)));
        assertEquals(1, node.distinctKeys("/batch"));
    }

    @Test
    void failedResendReportsOnlyItsOwnMessages() {
        node.on("/batch", results(accepted("a"), FULL), Answer.problem(412, "guard-failed"));
        assertEquals(Set.of(1), failures(messages(2, 1)).keySet());
    }

    @Test
    void requestsOfOneCallShareTheWaitForRoom() {
        connect(node.client().requestLimit(Duration.ofSeconds(10)));
        node.on("/batch", call -> results(FULL));
        assertEquals("queue-full", failures(messages(2, 270_000)).get(1).code());
        assertEquals(
                1,
                node.calls.stream()
                        .filter(call -> call.text().contains("\"m1\""))
                        .map(call -> call.header("Idempotency-Key"))
                        .distinct()
                        .count());
    }

    @Test
    void raisedBodyLimitIsProbedOnce() {
        node.on("/messages", call -> Answer.problem(400, "bad-request"));
        var large = messages(1, 300_000).get(0);
        holdfast.queue("jobs").validate(large);
        holdfast.queue("jobs").validate(large);
        assertEquals(1, node.distinctKeys("/messages"));
    }
}
