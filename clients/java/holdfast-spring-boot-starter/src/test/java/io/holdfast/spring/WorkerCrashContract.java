package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.TcpRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests which messages become dead letters when a prefetching listener crashes, or is cut off from a real node. */
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
abstract class WorkerCrashContract {

    private static final int GROUPS = 10;
    private static final int POISON = 2;
    private static final List<Integer> JOBS =
            IntStream.range(0, 2 * GROUPS).boxed().toList();

    record Jobs(IntConsumer work) {

        @QueueListener(value = "jobs", prefetch = 20)
        void run(int job) {
            work.accept(job);
        }
    }

    private final String prefix = UUID.randomUUID() + ".";
    private final Set<Integer> handled = ConcurrentHashMap.newKeySet();

    abstract TestNode node();

    private ApplicationContextRunner application(String setting) {
        return node().application()
                .withPropertyValues(
                        "holdfast.client.queue-prefix=" + prefix,
                        "holdfast.client.listener.shutdown-timeout=0s",
                        "holdfast.client.queues[0].name=jobs",
                        "holdfast.client.queues[0].visibility=5s",
                        "holdfast.client.queues[0].backoff=10ms",
                        "holdfast.client.queues[0]." + setting);
    }

    private void sendJobs(String setting) {
        application(setting).run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            template.sendAll(
                    "jobs",
                    JOBS.stream()
                            .map(job -> template.message(job).group("g" + job % GROUPS))
                            .toList());
        });
    }

    private JsonNode stats() {
        return JsonMapper.shared().readTree(node().server.get("/api/v1/queues/" + prefix + "jobs/stats"));
    }

    private boolean isDrained() {
        var stats = stats();
        return stats.get("ready").asInt()
                        + stats.get("inFlight").asInt()
                        + stats.get("delayed").asInt()
                == 0;
    }

    /** Runs the application until it has crashed or the queue is drained. A closed client sends nothing any more. */
    private boolean crashes(String setting) {
        var client = new CompletableFuture<Holdfast>();
        var hasCrashed = new AtomicBoolean();
        IntConsumer work = job -> {
            if (job == POISON) {
                client.join().close(Duration.ZERO);
                hasCrashed.set(true);
            } else {
                handled.add(job);
            }
        };
        application(setting).withBean(Jobs.class, () -> new Jobs(work)).run(context -> {
            client.complete(context.getBean(Holdfast.class));
            eventually(() -> hasCrashed.get() || isDrained());
        });
        return hasCrashed.get();
    }

    @ParameterizedTest
    @CsvSource({"failures-max=5, 6, 1", "failures-max=1, 2, 1", "on-failure=bury-group, 2, 2"})
    void crashesBuryOnlyThePoisonMessageAndItsDependents(String setting, int crashesMax, int dead) {
        sendJobs(setting);

        for (int crashes = 1; crashes(setting); crashes++) {
            assertThat(crashes).isLessThanOrEqualTo(crashesMax);
        }

        assertThat(stats().get("dead").asInt()).isEqualTo(dead);
        assertThat(handled).hasSize(JOBS.size() - dead);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failures-max=1", "on-failure=bury-group"})
    void outageLongerThanTheVisibilityTimeoutBuriesNothing(String setting) throws IOException {
        sendJobs(setting);
        try (var relay = new TcpRelay(node().server.addresses()[0])) {
            IntConsumer work = job -> {
                if (handled.isEmpty()) {
                    relay.cut();
                }
                handled.add(job);
            };
            application(setting)
                    .withPropertyValues("holdfast.client.nodes=" + relay.address(), "holdfast.client.request-limit=15s")
                    .withBean(Jobs.class, () -> new Jobs(work))
                    .run(context -> {
                        eventually(() ->
                                !handled.isEmpty() && stats().get("inFlight").asInt() == 0);
                        relay.heal();
                        eventually(this::isDrained);
                    });
        }
        assertThat(stats().get("dead").asInt()).isZero();
        assertThat(handled).containsAll(JOBS);
    }
}
