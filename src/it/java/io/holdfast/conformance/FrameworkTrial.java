package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the installed Python and TypeScript clients in web frameworks, which all increment one counter. */
@EnabledOnOs(OS.LINUX)
class FrameworkTrial {

    private static final String GUNICORN = "python/bin/gunicorn django_app:app --workers 2 ";
    private static final Map<String, String> COMMANDS = Map.of(
            "gunicorn-threads",
            GUNICORN + "--preload --threads 4 --bind 127.0.0.1:",
            "gunicorn-gevent",
            GUNICORN + "--worker-class gevent --bind 127.0.0.1:",
            "uvicorn",
            "python/bin/uvicorn fastapi_app:app --host 127.0.0.1 --port ",
            "next",
            "next/node_modules/.bin/next start next --hostname 127.0.0.1 --port ");

    private static final String KEY = "visits";
    private static final int CALLERS = 4;
    private static final int INCREMENTS_PER_PHASE = 25;

    private final List<CounterApplication> applications = new ArrayList<>();
    private final List<Future<?>> callers = new ArrayList<>();
    private volatile boolean isEnding;

    @Test
    void counterStaysExactWhileLeadersAreKilled(@TempDir Path directory) throws Exception {
        assertThat(CounterApplication.DIRECTORY)
                .as("run ./holdfast prove frameworks")
                .isDirectory();
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        var cluster = new ConformanceCluster(directory);
        try {
            start(cluster);
            for (var application : applications) {
                for (int i = 0; i < CALLERS; i++) {
                    callers.add(threads.submit(() -> incrementUntilTheEnd(application)));
                }
            }
            awaitProgress("with all nodes");
            var leader = cluster.leader("cluster", "/leader");
            cluster.kill(leader);
            awaitProgress("after the lock's leader was killed");
            cluster.crash(leader);
            // The cluster has one data group, so a queue has the same leader as the counter.
            cluster.require("PUT", "queues/probe", Map.of());
            cluster.require("POST", "queues/probe/messages", Map.of());
            cluster.kill(cluster.leader("queues/probe/stats", "/shards/0/leader"));
            awaitProgress("after the counter's leader was killed");
            isEnding = true;
            for (var caller : callers) {
                caller.get();
            }
            assertExact(cluster.require("GET", "caches/counters/entries/" + KEY, Map.of())
                    .asInt());
        } finally {
            threads.shutdownNow();
            applications.forEach(CounterApplication::close);
            cluster.close();
        }
    }

    private void start(ConformanceCluster cluster) throws IOException {
        cluster.start();
        cluster.require("PUT", "caches/counters", Map.of("eviction", "none"));
        for (var command : COMMANDS.entrySet()) {
            applications.add(new CounterApplication(command.getKey(), command.getValue(), cluster.environment()));
            applications.getLast().awaitReady();
        }
    }

    private Void incrementUntilTheEnd(CounterApplication application) throws IOException, InterruptedException {
        while (!isEnding) {
            application.increment(KEY);
        }
        return null;
    }

    private void awaitProgress(String phase) {
        var before = counts();
        Eventually.until(
                CounterApplication.TIMEOUT,
                "increments by every application " + phase,
                this::counts,
                now -> IntStream.range(0, now.size())
                        .allMatch(i -> now.get(i) >= before.get(i) + INCREMENTS_PER_PHASE));
        var totals = applications.stream().map(it -> it.name + " " + it.values.size());
        System.out.println("PROGRESS increments " + phase + ": " + totals.toList());
    }

    private List<Integer> counts() {
        for (var caller : callers) {
            if (caller.state() == Future.State.FAILED) {
                throw new AssertionError(caller.exceptionNow());
            }
        }
        return applications.stream().map(it -> it.values.size()).toList();
    }

    private void assertExact(int counter) {
        assertThat(applications.stream().flatMap(it -> it.values.stream()).sorted())
                .as("the returned values")
                .isEqualTo(IntStream.rangeClosed(1, counter).boxed().toList());
    }
}
