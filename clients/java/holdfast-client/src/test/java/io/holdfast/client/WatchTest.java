package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.FakeNode.Answer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WatchTest extends FakeNodeFixture {

    private final AtomicInteger calls = new AtomicInteger();

    /** Like a node, responds to a long poll only if the state has changed, which it never does. */
    private void serve(String path, Map<String, ?> state) {
        node.on(
                path,
                call -> call.target().contains("after=") ? Answer.problem(503, "no-leader") : Answer.json(200, state));
    }

    private void failTwice() {
        int call = calls.incrementAndGet();
        if (call == 1) {
            throw new IllegalStateException("the database is down");
        }
        if (call == 2) {
            throw new NoClassDefFoundError("Settings");
        }
    }

    @Test
    void entriesAreReportedUntilTheListenerSucceeds() {
        serve("/view", Map.of("state", "s1", "entries", List.of()));
        assertThirdCallSucceeds(holdfast.cache("config").watch("", entries -> failTwice()));
    }

    @Test
    void membersAreReportedUntilTheListenerSucceeds() {
        serve("", Map.of("version", "1", "members", List.of()));
        assertThirdCallSucceeds(holdfast.group("web").watch(members -> failTwice()));
    }

    private void assertThirdCallSucceeds(Watch watch) {
        try (watch) {
            Waits.eventually(
                    () -> node.calls.stream().anyMatch(call -> call.target().contains("after=")));
            assertEquals(3, calls.get());
        }
    }
}
