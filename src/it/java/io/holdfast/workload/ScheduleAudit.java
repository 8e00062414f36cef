package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** A schedule with an occurrence every second, none of which may be early, repeated or unaccounted for. */
public final class ScheduleAudit {

    /** Requests with paths below the API's root. Changes are retried until they succeed. */
    public interface Requests {

        /** May return a missing node while the cluster is unavailable. */
        JsonNode get(String path);

        JsonNode put(String path, Map<String, ?> body);

        JsonNode post(String path, Map<String, ?> body);
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String queue;
    private final String schedule;
    private final Instant first;
    private final TreeMap<Instant, String> messageIds = new TreeMap<>();

    public ScheduleAudit(Requests api, String queueName) {
        queue = "/queues/" + queueName;
        schedule = queue + "/schedules/tick";
        api.put(queue, Map.of("visibility", "1h"));
        first = next(declare(api));
    }

    private JsonNode declare(Requests api) {
        return api.put(schedule, Map.of("every", "1s", "overlap", "allow", "message", Map.of("text", "tick")));
    }

    private static Instant next(JsonNode state) {
        return Instant.parse(state.at("/next/0").asString());
    }

    /** Checks all occurrences so far. Then purges the queue and pauses it briefly, which must not stop the schedule. */
    public void check(Requests api) {
        var recently = Instant.now().minusSeconds(2);
        declare(api);
        var state = Eventually.until(
                TIMEOUT,
                "a recent message of " + schedule,
                () -> api.get(schedule),
                seen -> seen.has("lastMessage")
                        && Instant.parse(seen.at("/lastMessage/scheduledAt").asString())
                                .isAfter(recently));
        var next = next(state);
        assertThat(next).as("the next occurrence").isBefore(Instant.now().plusSeconds(2));
        int sent = state.path("sent").asInt();
        assertThat(sent
                        + state.path("skipped")
                                .valueStream()
                                .mapToLong(JsonNode::asLong)
                                .sum())
                .as("sent and skipped occurrences of %s", state)
                .isEqualTo(Duration.between(first, next).toSeconds());
        receiveAll(api);
        assertThat(messageIds.headMap(next)).as("messages of %s", state).hasSize(sent);
        api.post(queue + "/purge", Map.of("states", List.of("in-flight")));
        api.post(queue + "/pause", Map.of("send", true, "for", "2s"));
    }

    private void receiveAll(Requests api) {
        int max = 100;
        JsonNode messages;
        do {
            messages = api.post(queue + "/receive", Map.of("max", max)).path("messages");
            for (var message : messages) {
                var at = Instant.parse(message.at("/attributes/scheduled-at").asString());
                var id = message.path("id").asString();
                assertThat(messageIds.computeIfAbsent(at, _ -> id))
                        .as("the message of %s", at)
                        .isEqualTo(id);
            }
        } while (messages.size() == max);
    }
}
