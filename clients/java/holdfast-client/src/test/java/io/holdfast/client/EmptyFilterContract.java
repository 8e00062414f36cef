package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that an empty, blank or missing filter never selects everything. Uses the nodes of {@link ClusterTest}. */
interface EmptyFilterContract {

    ServerCluster servers();

    @Test
    default void emptyFilterIsRefusedOrSelectsNothing() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var queue = holdfast.queue("empty-filters");
            var cache = holdfast.cache("empty-filters");
            var body = Content.text("x");
            queue.createIfMissing(QueueSettings.defaults());
            var dead = queue.send(body);
            queue.receive(1, Duration.ofMinutes(1)).get(0).bury("invalid");
            var ready = queue.send(body);
            var grouped = queue.send(Message.of(body).group("a"));
            queue.schedule("s", ScheduleSettings.cron("@yearly").paused(true), Message.of(body));
            cache.createIfMissing(CacheSettings.defaults());
            cache.put("plain", body);
            cache.put("tagged", body, EntryOptions.defaults().tags("t"));

            Map<String, Consumer<String>> operations = Map.of(
                    "purgeGroup", queue::purgeGroup,
                    "pauseGroup", group -> queue.pauseGroup(group, PauseScope.BOTH),
                    "redrive", id -> queue.redrive(Collections.singletonList(id)),
                    "redrive of a list", id -> queue.redrive(id == null ? null : List.of()),
                    "unschedule", queue::unschedule,
                    "purge", tag -> cache.purge(tag),
                    "purge of an array", tag -> cache.purge(tag == null ? null : new String[0]),
                    "delete", cache::delete,
                    "deleteAll", key -> cache.deleteAll(Collections.singletonList(key)),
                    "deleteAll of a list", key -> cache.deleteAll(key == null ? null : List.of()));
            operations.forEach((name, operation) -> {
                for (var filter : Arrays.asList(null, "", " ", "\n")) {
                    attempt(() -> operation.accept(filter));
                }
                var states = List.of(dead, ready, grouped).stream()
                        .map(id -> queue.peek(id).map(MessageStatus::state).orElse("deleted"));
                assertEquals(List.of("dead", "ready", "ready"), states.toList(), name);
                assertEquals(1, queue.schedules().size(), name);
                assertEquals(2, cache.getAll(List.of("plain", "tagged")).size(), name);
            });
            assertFalse(queue.receive(1, Duration.ofMinutes(1)).isEmpty(), "the queue is not paused");
        }
    }

    private static void attempt(Runnable call) {
        try {
            call.run();
        } catch (HoldfastException e) {
            assertTrue(e instanceof BatchException || e.status() / 100 == 4, e::toString);
        } catch (IllegalArgumentException | NullPointerException refused) {
            // The client has sent no request.
        }
    }
}
