package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRotationTest extends FakeNodeFixture {

    @TempDir
    private Path directory;

    private void acceptOnly(String key) {
        node.on(
                "/jobs",
                call -> call.header("Authorization").equals("Bearer " + key)
                        ? null
                        : Answer.problem(401, "unauthenticated"));
    }

    /** Sends a change, and returns the credentials of its last attempt. */
    private String change() {
        holdfast.queue("jobs").createIfMissing(Map.of());
        return node.calls.get(node.calls.size() - 1).header("Authorization");
    }

    @Test
    void rejectedRequestIsRetriedOnceWithTheNextKey() {
        var count = new AtomicInteger();
        connect(node.client().key(() -> "k" + count.incrementAndGet()));
        acceptOnly("k2");
        assertEquals("Bearer k2", change());
        assertEquals(1, node.distinctKeys("/jobs"));
        assertThrows(NotAllowedException.class, this::change);
        assertEquals(4, node.calls.size());
    }

    @Test
    void releaseIsRetriedUntilTheKeyIsAcceptedAgain() {
        var expired = Answer.problem(401, "unauthenticated");
        node.on("/events", call -> expired);
        node.on("/release", expired, expired);
        assertTrue(lock.tryLock());
        lock.unlock();
        Waits.eventually(() ->
                node.calls("/release").size() == 3 && node.calls("/events").size() > 1);
    }

    @Test
    void failureOfTheSourceIsRetried() {
        var count = new AtomicInteger();
        connect(node.client().key(() -> {
            if (count.incrementAndGet() == 1) {
                throw new IllegalStateException("the issuer is down");
            }
            return "k";
        }));
        assertEquals("Bearer k", change());
    }

    @Test
    void fileIsRereadPeriodicallyAndAfterARejection() throws IOException {
        var file = Files.writeString(directory.resolve("token"), "first\n");
        connect(node.client().keyFile(file));
        assertEquals("Bearer first", change());
        Files.writeString(file, "second");
        Waits.eventually(() -> change().equals("Bearer second"));
        Files.writeString(file, "third");
        acceptOnly("third");
        assertEquals("Bearer third", change());
    }

    @Test
    void unusableFileIsRefusedAtFirstAndIgnoredLater() throws IOException {
        var file = directory.resolve("token");
        var missing = assertThrows(IllegalArgumentException.class, () -> new KeyFile(file));
        assertTrue(missing.getMessage().contains(file + " cannot be read"));
        var keys = new KeyFile(Files.writeString(file, "first"));
        Files.writeString(file, "");
        assertThrows(IllegalArgumentException.class, () -> new KeyFile(file));
        keys.refresh();
        assertEquals("first", keys.current());
    }
}
