package io.holdfast.web.history;

import static io.holdfast.web.history.SampleHistory.SAMPLES_MAX;
import static io.holdfast.web.history.SampleHistory.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import io.holdfast.web.NamedGauges;
import io.holdfast.web.history.HistorySeries.Aggregation;
import io.holdfast.web.history.SampleRecorder.Part;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the history on two nodes, each of which has a replica of both shards of every queue. */
class SampleCollectorTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final HistorySubject JOBS = new HistorySubject("queue", "jobs", 1);
    private static final List<HistorySeries<Integer>> SERIES = List.of(
            new HistorySeries<>("sum", Aggregation.SUM, Integer::doubleValue),
            new HistorySeries<>("max", Aggregation.MAX, Integer::doubleValue),
            new HistorySeries<>("rate", Aggregation.RATE, Integer::doubleValue));

    private final Map<String, UnaryOperator<Payload>> reachable = new HashMap<>();
    private Duration now = Duration.ZERO;
    private List<HistorySubject> queues = List.of(JOBS);
    private List<Integer> shards = List.of(0, 0);
    private final Node first = new Node("n1", 0);
    private final Node second = new Node("n2", 1);

    @Test
    void everyNodeGetsTheValuesOfTheWholeCluster() {
        sample(100, 200);
        first.reads = 10;
        second.reads = 30;
        sample(110, 250);

        assertThat(second.history.of(JOBS)).isEqualTo(first.history.of(JOBS));
        assertThat(second.history.of(JOBS).series())
                .isEqualTo(Map.of(
                        "sum",
                        List.of(300.0, 360.0),
                        "max",
                        List.of(200.0, 250.0),
                        "rate",
                        List.of(0.0, 6.0),
                        "reads",
                        List.of(0.0, 4.0)));
    }

    @Test
    void failoverLeavesAGapAndKeepsEarlierSamples() {
        sample(100, 200);
        reachable.remove("n2");
        sample(110, 210);
        first.led = Set.of(0, 1);
        sample(120, 220);

        assertThat(first.history.totals().series())
                .containsEntry("sum", List.of(300.0, UNKNOWN, 340.0))
                .containsEntry("rate", List.of(0.0, UNKNOWN, 2.0));
    }

    @Test
    void shardWithTwoLeadersIsNotCountedTwice() {
        sample(1, 2);
        first.led = Set.of(0, 1);
        sample(1, 2);

        assertThat(first.history.of(JOBS).series()).containsEntry("sum", List.of(3.0, UNKNOWN));
    }

    @Test
    void oldestSamplesAreDropped() {
        IntStream.range(0, SAMPLES_MAX + 5).forEach(count -> sample(count, 0));

        var history = first.history.of(JOBS);
        assertThat(history.atMillis()).hasSize(SAMPLES_MAX).isSorted().endsWith(now.toMillis());
        assertThat(history.series().get("sum")).hasSize(SAMPLES_MAX).isSorted().startsWith(5.0);
    }

    @Test
    void totalsIncludeQueuesWithoutAHistoryOfTheirOwn() {
        queues = IntStream.rangeClosed(0, NamedGauges.NAMES_MAX)
                .mapToObj(number -> new HistorySubject("queue", "q" + number, 1))
                .toList();
        sample(1, 0);

        assertThat(first.history.of(queues.get(NamedGauges.NAMES_MAX - 1)).series())
                .isNotEmpty();
        assertThat(first.history.of(queues.getLast()).series()).isEmpty();
        assertThat(first.history.totals().series()).containsEntry("sum", List.of((double) queues.size()));
    }

    @Test
    void recreatedQueueStartsANewHistory() {
        sample(5, 5);
        queues = List.of(new HistorySubject("queue", "jobs", 2));
        sample(1, 0);

        assertThat(first.history.of(JOBS).series()).isEmpty();
        assertThat(first.history.of(queues.getFirst()).series()).containsEntry("sum", List.of(UNKNOWN, 1.0));
    }

    @Test
    void rateIncludesWhatPrecedesTheFirstSampleOfANewQueue() {
        sample(0, 0);
        queues = List.of(new HistorySubject("queue", "mail", 2));

        sample(30, 20);

        assertThat(first.history.of(queues.getFirst()).series()).containsEntry("rate", List.of(UNKNOWN, 5.0));
    }

    @Test
    void intervalOutOfRangeIsRejected() {
        for (var interval : List.of(Duration.ofMillis(999), Duration.ofSeconds(301))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new HistoryProperties(interval))
                    .withMessageContaining("holdfast.history.interval must be between 1s and 5m");
        }
    }

    private void sample(int firstShard, int secondShard) {
        now = now.plus(INTERVAL);
        shards = List.of(firstShard, secondShard);
        first.collector.collect(List.of("n1", "n2"));
    }

    private final class Node implements NodeMessenger, HistorySource {

        private final String name;
        private final SampleHistory history = new SampleHistory(INTERVAL, () -> Instant.EPOCH.plus(now));
        private final SampleCollector collector =
                new SampleCollector(this, List.of(this), history, () -> now.toNanos());
        private Set<Integer> led;
        private double reads;

        private Node(String name, int shard) {
            this.name = name;
            led = Set.of(shard);
            receive(collector::respond);
        }

        @Override
        public void record(SampleRecorder recorder) {
            var parts = List.of(new Part<>(shards.get(0), led.contains(0)), new Part<>(shards.get(1), led.contains(1)));
            queues.forEach(
                    queue -> recorder.resource(queue, SERIES, parts, Map.of("reads", reads), NamedGauges.NAMES_MAX));
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
            var handler = reachable.get(node);
            return handler == null
                    ? CompletableFuture.failedFuture(new IOException(node + " is unreachable"))
                    : CompletableFuture.completedFuture(handler.apply(request));
        }

        @Override
        public void receive(UnaryOperator<Payload> handler) {
            reachable.put(name, handler);
        }
    }
}
