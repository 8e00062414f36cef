package io.holdfast.client;

import static io.holdfast.client.Waits.async;
import static io.holdfast.client.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the client's side of the protocol for copies against a scripted node. */
class LocalCopiesTest extends FakeNodeFixture {

    private static final String OPEN = "/leases";
    private static final String CLOSE = "/leases/n1.1";
    private static final String BATCH = "/batch-get";
    private static final String GET = "/entries/a";
    private static final long HOUR = 3_600_000;

    /** The name is not in NFC, in which the node names the cache. */
    private static final String NAME = "cafe\u0301";

    private final BlockingQueue<Answer> polls = new LinkedBlockingQueue<>();
    private volatile String value = "old";
    private SharedCache cache;

    @BeforeEach
    void script() {
        node.on(OPEN, call -> Answer.json(201, Map.of("lease", "n1.1", "leaseMillis", HOUR)));
        node.on("/poll", call -> nextPoll());
        node.on(BATCH, call -> granted());
        node.on(GET, call -> Answer.json(200, Map.of()).with("ETag", "\"1\""));
        cache = holdfast.cache(NAME).withLocalCopies();
    }

    private Answer nextPoll() {
        try {
            var answer = polls.poll(50, TimeUnit.MILLISECONDS);
            return answer == null ? Answer.json(200, Map.of("leaseMillis", HOUR)) : answer;
        } catch (InterruptedException e) {
            return Answer.NONE;
        }
    }

    private Answer granted() {
        var item = Map.of(
                "key",
                "a",
                "status",
                200,
                "version",
                "1",
                "valueEncoding",
                "base64",
                "value",
                Content.text(value).base64(),
                "copyMillis",
                HOUR);
        return Answer.json(200, Map.of("items", List.of(item)));
    }

    private String read() {
        return cache.get("a").orElseThrow().value().text();
    }

    private int requests() {
        return node.calls(BATCH).size() + node.calls(GET).size();
    }

    private void awaitCopy() {
        eventually(() -> {
            int before = requests();
            return read().equals(value) && requests() == before;
        });
    }

    /** Repeats the invalidation until it is confirmed, as a node does. */
    private void invalidate(long sequence) {
        var invalidation = Map.of("sequence", sequence, "cache", "caf\u00e9", "key", "a");
        node.on(
                "/poll",
                call -> call.json().number("confirmed", -1) < sequence
                        ? Answer.json(200, Map.of("leaseMillis", HOUR, "invalidations", List.of(invalidation)))
                        : nextPoll());
        eventually(() ->
                node.calls("/poll").stream().anyMatch(call -> call.json().number("confirmed", -1) == sequence));
    }

    @Test
    void everyKindOfReadUsesTheCopyAndGetsItsOwnBytes() throws Exception {
        awaitCopy();
        int before = requests();

        cache.get("a").orElseThrow().value().bytes()[0] = 'X';

        assertEquals("old", cache.get("a", EntryOptions.defaults(), () -> null).text());
        assertEquals("old", cache.getOrLease("a").entry().orElseThrow().value().text());
        assertEquals("old", cache.getAll(List.of("a")).get("a").value().text());
        assertEquals(before, requests());
    }

    @Test
    void readOnlyValueIsUnaffectedByOtherReadersAndLaterWrites() {
        awaitCopy();
        int before = requests();
        var first = cache.getReadOnly("a").orElseThrow().value();
        var second = cache.getReadOnly("a").orElseThrow().value();
        assertEquals(before, requests());
        assertTrue(first.isReadOnly());
        assertEquals("old", UTF_8.decode(first).toString());

        value = "new";
        invalidate(1);

        var third = cache.getReadOnly("a").orElseThrow().value();
        assertEquals("new", UTF_8.decode(third).toString());
        assertEquals("old", UTF_8.decode(second).toString());
    }

    @Test
    void copiesAreOffByDefault() {
        holdfast.cache(NAME).get("a");

        assertEquals(1, node.calls.size());
    }

    @Test
    void copyIsDroppedBeforeItsInvalidationIsConfirmed() {
        awaitCopy();
        value = "new";

        invalidate(1);

        assertEquals("new", read());
    }

    @Test
    void responseThatAnInvalidationHasOvertakenIsNotKept() throws Exception {
        awaitCopy();
        invalidate(1);
        var arrived = new CountDownLatch(1);
        var overtaken = new CountDownLatch(1);
        node.on(BATCH, call -> {
            var answer = granted();
            arrived.countDown();
            Waits.await(overtaken);
            return answer;
        });
        var early = async(this::read);
        arrived.await();

        invalidate(2);
        value = "new";
        overtaken.countDown();

        assertEquals("old", early.get());
        assertEquals("new", read());
    }

    @Test
    void entryWithUnreadCopiesIsReadPlainlyUntilItStopsChanging() {
        awaitCopy();
        int plainReads = node.calls(GET).size();

        for (int sequence = 1; sequence <= 20 && node.calls(GET).size() == plainReads; sequence++) {
            invalidate(sequence);
            read();
        }

        assertTrue(node.calls(GET).size() > plainReads);
        awaitCopy();
    }

    @Test
    void revokedKeyEndsLocalReads() {
        awaitCopy();
        var revoked = Answer.problem(401, "unauthenticated");

        List.of(OPEN, "/poll", BATCH, GET).forEach(end -> node.on(end, call -> revoked));

        eventually(() -> !node.calls(CLOSE).isEmpty());
        assertThrows(NotAllowedException.class, this::read);
    }

    @Test
    void refusedClientClosesItsLeaseAndWaitsAsLongAsItIsTold() {
        awaitCopy();
        int opened = node.calls(OPEN).size();

        node.on("/poll", call -> Answer.problem(429, "cache-lease-refused").with("Retry-After", "3600"));

        eventually(() -> !node.calls(CLOSE).isEmpty());
        for (int i = 0; i < 20; i++) {
            assertEquals("{}", read());
            Waits.sleep(10);
        }
        assertEquals(opened, node.calls(OPEN).size());
    }

    @Test
    void closingTheClientClosesTheLease() {
        awaitCopy();

        holdfast.close();

        eventually(() -> !node.calls(CLOSE).isEmpty());
        assertThrows(IllegalStateException.class, this::read);
    }

    @Test
    void cacheThatDoesNotAllowCopiesIsReadPlainly() {
        node.on(BATCH, call -> Answer.problem(409, "client-copies-disabled"));

        eventually(() -> read().equals("{}") && !node.calls(BATCH).isEmpty());
    }

    @Test
    void cacheIsReadPlainlyWithoutALease() {
        node.on(OPEN, call -> Answer.problem(403, "forbidden"));

        eventually(() -> read().equals("{}") && !node.calls(OPEN).isEmpty());

        assertEquals("{}", read());
        assertTrue(node.calls(BATCH).isEmpty());
        assertFalse(node.calls(GET).isEmpty());
    }
}
