package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.ServiceGap;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Clients that each write to one chosen Raft group, and record when their writes are acknowledged. */
public final class GroupWriters implements AutoCloseable {

    /** @param check asserts that the cluster has the acknowledged writes */
    private record Writer(
            CompletableFuture<List<String>> acknowledged,
            Collection<Long> successNanos,
            Consumer<List<String>> check) {}

    private final RetryingClient client;
    private final SlotTable slots;
    private final Duration interval;
    private final List<Writer> writers = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final LoadPhases phases = new LoadPhases(() -> {});
    private volatile List<String> nodes;
    private volatile boolean stopping;

    /** @param interval the pause after each write */
    public GroupWriters(RetryingClient client, int dataGroups, Duration interval, List<String> nodes) {
        this.client = client;
        this.slots = SlotTable.striped(dataGroups);
        this.interval = interval;
        this.nodes = nodes;
    }

    /** Sends further requests to these nodes in turn. */
    public void use(List<String> others) {
        nodes = others;
    }

    /** Waits for new writes through each node in use. */
    public void awaitService(Duration limit) {
        phases.await(writers.size(), nodes, limit);
    }

    /** Starts a client of the coordination group. */
    public void startSessionOpener() {
        start(
                turn -> client.post(node(turn), "/sessions", Map.of("name", "s" + turn, "ttl", "30m"))
                        .path("session")
                        .asString(),
                sessions -> assertThat(sessions)
                        .allMatch(id -> client.get(node(0), "/sessions/" + id).has("session")));
    }

    /** Starts a client that sends to a new queue, whose only shard is in this data group. */
    public void startSender(int group) {
        var queue = "/queues/" + newQueueName(group);
        client.put(node(0), queue, Map.of("shards", 1, "visibility", "30m", "inFlightMax", 100_000));
        start(
                turn -> {
                    client.post(node(turn), queue + "/messages", Map.of("text", "m" + turn));
                    return "m" + turn;
                },
                sent -> assertThat(receiveAll(queue)).isEqualTo(sent));
    }

    /** For each client, the longest time without an acknowledgement between this time and now. */
    public List<Duration> longestGaps(long sinceNanos) {
        long now = System.nanoTime();
        return writers.stream()
                .map(writer -> ServiceGap.longest(sinceNanos, now, writer.successNanos())
                        .length())
                .toList();
    }

    /** Asserts that no acknowledged write was lost, and no message duplicated or reordered. */
    public void stopAndVerify() {
        close();
        writers.forEach(writer -> writer.check().accept(writer.acknowledged().join()));
        System.out.printf(
                "%d acknowledged writes verified%n",
                writers.stream()
                        .mapToInt(writer -> writer.successNanos().size())
                        .sum());
    }

    @Override
    public void close() {
        stopping = true;
        threads.close();
    }

    private void start(IntFunction<String> write, Consumer<List<String>> check) {
        var successNanos = new ConcurrentLinkedQueue<Long>();
        writers.add(new Writer(
                CompletableFuture.supplyAsync(() -> run(write, successNanos), threads), successNanos, check));
    }

    private List<String> run(IntFunction<String> write, Collection<Long> successNanos) {
        var acknowledged = new ArrayList<String>();
        while (!stopping) {
            var phase = phases.current();
            var node = node(acknowledged.size());
            acknowledged.add(write.apply(acknowledged.size()));
            phase.countOperation();
            phase.countSuccess(node);
            successNanos.add(System.nanoTime());
            LockSupport.parkNanos(interval.toNanos());
        }
        return acknowledged;
    }

    private String node(int turn) {
        var current = nodes;
        return current.get(turn % current.size());
    }

    private String newQueueName(int group) {
        return IntStream.range(0, HashSlots.COUNT)
                .mapToObj(number -> "q" + writers.size() + "-" + number)
                .filter(name -> slots.group(HashSlots.of(name, 0)) == group)
                .findFirst()
                .orElseThrow();
    }

    private List<String> receiveAll(String queue) {
        return Stream.generate(() -> client.post(node(0), queue + "/receive", Map.of("max", 100))
                        .path("messages"))
                .takeWhile(messages -> !messages.isEmpty())
                .flatMap(JsonNode::valueStream)
                .map(message -> message.at("/body/text").asString())
                .toList();
    }
}
