package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the pattern of {@code docs/guides/job-results.md} in all clients, while workers and a leader are killed. */
@Tag(Lane.CONFORMANCE)
@EnabledOnOs(OS.LINUX)
@ProveOnly
class JobResultsIT {

    private static final String NAME = "jobs";
    private static final int JOBS = 500;
    private static final int BATCH = 100;
    private static final int CRASHES_ALWAYS = 50;
    private static final int CRASHES_BEFORE_STORING = 100;
    private static final int CRASHES_AFTER_STORING = 150;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Set<String> FINAL_STATES = Set.of("done", "dead");
    private static final JsonNode MESSAGE = JsonPatterns.object(Map.of("event", "message"));

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> tasks = new CopyOnWriteArrayList<>();
    private final List<AdapterProcess> readers = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private final Map<String, Future<?>> polls = new ConcurrentHashMap<>();
    private final Map<String, String> results = new ConcurrentHashMap<>();
    private final Set<Integer> crashes = ConcurrentHashMap.newKeySet();
    private volatile boolean isEnding;

    @Test
    void everyJobEndsDoneOrDeadAndIsNeverUnknown(@TempDir Path directory) throws Exception {
        var adapters = Adapter.selected();
        assumeTrue(Scenario.selects("job-results"));
        // With two data groups, about half of the results are in another log than their messages.
        try (var cluster = new ConformanceCluster(directory, "job-results", 2)) {
            cluster.start();
            send(cluster);
            try {
                for (var adapter : adapters) {
                    readers.add(start(adapter, cluster));
                }
                adapters.forEach(adapter -> tasks.add(threads.submit(() -> work(adapter, cluster))));
                await("half of the jobs to start", () -> polls.size() >= JOBS / 2);
                cluster.kill(cluster.leader("queues/" + NAME + "/stats", "/shards/0/leader"));
                var drained =
                        JsonPatterns.object(Map.of("ready", 0, "inFlight", 0, "delayed", 0, "unavailable", List.of()));
                await(
                        "all jobs to end",
                        () -> JsonPatterns.matches(
                                drained, cluster.require("GET", "queues/" + NAME + "/stats", Map.of())));
                isEnding = true;
                await("the workers and polls to end", () -> tasks.stream().allMatch(Future::isDone));
                assertFinalStates();
            } finally {
                threads.shutdownNow();
                threads.close();
                readers.forEach(AdapterProcess::close);
            }
        }
    }

    private void send(ConformanceCluster cluster) {
        cluster.require("PUT", "caches/" + NAME, Map.of("eviction", "none", "ttl", "1h"));
        cluster.require("PUT", "queues/" + NAME, Map.of("visibility", "4s", "backoff", "100ms", "failuresMax", 3));
        var batch = Map.of("messages", Collections.nCopies(BATCH, Map.of("body", "job")));
        while (ids.size() < JOBS) {
            cluster.require("POST", "queues/" + NAME + "/messages/batch", batch)
                    .required("messages")
                    .forEach(message -> ids.add(message.required("id").asString()));
        }
    }

    private static AdapterProcess start(Adapter adapter, ConformanceCluster cluster)
            throws IOException, InterruptedException {
        return new AdapterProcess(adapter, cluster.environment(), JsonPatterns.object(Map.of()));
    }

    private void await(String wanted, BooleanSupplier condition) {
        Eventually.until(
                TIMEOUT,
                wanted,
                () -> {
                    boolean isMet = condition.getAsBoolean();
                    for (var task : tasks) {
                        if (task.state() == Future.State.FAILED) {
                            throw new AssertionError(task.exceptionNow());
                        }
                    }
                    return isMet;
                },
                Boolean::booleanValue);
    }

    private void assertFinalStates() throws Exception {
        var states = new ArrayList<String>();
        for (var id : ids) {
            states.add(pollUntilFinal(id));
        }
        assertThat(crashes).containsOnly(CRASHES_ALWAYS, CRASHES_BEFORE_STORING, CRASHES_AFTER_STORING);
        assertThat(states.get(CRASHES_ALWAYS)).isEqualTo("dead");
        assertThat(states.get(CRASHES_AFTER_STORING)).isEqualTo("done");
        assertThat(Collections.frequency(states, "done")).isEqualTo(results.size());
        System.out.printf("%d jobs done, %d dead%n", results.size(), JOBS - results.size());
    }

    /** Runs a worker process, and replaces it after each crash. */
    private Void work(Adapter adapter, ConformanceCluster cluster) throws Exception {
        while (!isEnding) {
            try (var worker = start(adapter, cluster)) {
                boolean isAlive = !worker.attempt("consume", NAME, Map.of()).has("error");
                while (isAlive && !isEnding) {
                    var message = worker.poll(MESSAGE, POLL_INTERVAL);
                    isAlive = message.isEmpty() || handle(worker, message.get());
                }
            }
        }
        return null;
    }

    /** Stores the result and then acknowledges. Returns false if the worker is to be killed instead. */
    private boolean handle(AdapterProcess worker, JsonNode message) throws Exception {
        var id = message.required("messageId").asString();
        int job = ids.indexOf(id);
        // Polling starts with the first delivery, so that it overlaps the end of every job.
        polls.computeIfAbsent(id, _ -> {
            var poll = threads.submit(() -> pollUntilFinal(id));
            tasks.add(poll);
            return poll;
        });
        if (job == CRASHES_ALWAYS) {
            crashes.add(job);
            return false;
        }
        if (job == CRASHES_BEFORE_STORING && crashes.add(job)) {
            return false;
        }
        var outcome = worker.attempt("get", NAME, Map.of("key", key(id)));
        if (!isOutage(outcome) && !outcome.has("value")) {
            var value = UUID.randomUUID().toString();
            outcome = worker.attempt("set", NAME, Map.of("key", key(id), "text", value, "ifAbsent", true));
            if (outcome.path("done").asBoolean(false)) {
                assertUnchanged(id, value);
            }
        }
        if (isOutage(outcome)) {
            worker.call("finish", NAME, Map.of("task", message.get("task"), "throw", "error"));
        } else if (job == CRASHES_AFTER_STORING && crashes.add(job)) {
            return false;
        } else {
            worker.call("finish", NAME, Map.of("task", message.get("task")));
        }
        return true;
    }

    private String pollUntilFinal(String id) throws Exception {
        while (true) {
            var state = status(id);
            assertThat(state).as("the status of %s", id).isNotEqualTo(Optional.of("unknown"));
            if (state.filter(FINAL_STATES::contains).isPresent()) {
                return state.get();
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Returns nothing during an outage. */
    private Optional<String> status(String id) throws Exception {
        var reader = readers.get(ids.indexOf(id) % readers.size());
        var message = reader.attempt("peek", NAME, Map.of("messageId", id));
        var result = reader.attempt("get", NAME, Map.of("key", key(id)));
        if (isOutage(message) || isOutage(result)) {
            return Optional.empty();
        }
        if (result.has("value")) {
            assertUnchanged(id, result.get("value").asString());
            return Optional.of("done");
        }
        return Optional.of(message.path("state").asString("unknown"));
    }

    private void assertUnchanged(String id, String result) {
        assertThat(results.computeIfAbsent(id, _ -> result))
                .as("the result of %s", id)
                .isEqualTo(result);
    }

    private static boolean isOutage(JsonNode outcome) {
        assertThat(outcome.path("error").asString("")).as("%s", outcome).isIn("", "unavailable", "outcome-unknown");
        return outcome.has("error");
    }

    private static String key(String id) {
        return "{" + NAME + "/" + id + "}/result";
    }
}
