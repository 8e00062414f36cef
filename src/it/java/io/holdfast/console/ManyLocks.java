package io.holdfast.console;

import io.holdfast.fixture.NodeApi;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Fills the list of locks. */
final class ManyLocks {

    private static final int BATCH_MAX = 64;

    private ManyLocks() {}

    /** Acquires the locks {@code ui.many.00000} and so on. */
    static void acquire(NodeApi api, String session, int count) {
        IntStream.range(0, count)
                .mapToObj(index -> Map.of("name", "ui.many.%05d".formatted(index)))
                .gather(Gatherers.windowFixed(BATCH_MAX))
                .forEach(locks ->
                        api.post("/locks/acquire-all", Map.of("session", session, "owner", "many", "locks", locks)));
    }
}
