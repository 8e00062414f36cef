package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.linearizability.GrantAudit;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.QueueAudit;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Clients of all languages that contend for one lock, and send to and consume one queue. */
final class MixedLanguageLoad {

    private static final String NAME = "mixed";
    private static final Duration TTL = Duration.ofSeconds(8);
    private static final Duration VISIBILITY = TTL.dividedBy(2);
    private static final Duration PACE = Duration.ofMillis(200);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(2);
    private static final JsonNode MESSAGE = JsonPatterns.object(Map.of("event", "message"));

    private final ConformanceCluster cluster;
    private final GrantAudit grants = new GrantAudit();
    private final QueueAudit messages = new QueueAudit();
    private final Map<String, Long> sentNanos = new ConcurrentHashMap<>();
    private final Set<String> finished = ConcurrentHashMap.newKeySet();
    private final List<Participant> participants = new ArrayList<>();
    private final List<Future<?>> loops = new ArrayList<>();
    private volatile boolean isEnding;

    MixedLanguageLoad(ConformanceCluster cluster) {
        this.cluster = cluster;
    }

    /** Kills the leaders of the lock and of the queue, while each client in turn is paused with the lock. */
    void run(List<Adapter> adapters) throws Exception {
        cluster.require("PUT", "queues/" + NAME, Map.of("visibility", VISIBILITY.toString(), "failuresMax", 100));
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (var adapter : adapters) {
                var options = JsonPatterns.object(Map.of("sessionTtl", TTL.toSeconds()));
                participants.add(
                        new Participant(adapter.name(), new AdapterProcess(adapter, cluster.environment(), options)));
            }
            var producers = new ArrayList<Future<?>>();
            for (var participant : participants) {
                loops.add(threads.submit(participant::consume));
                producers.addAll(List.of(threads.submit(participant::contend), threads.submit(participant::produce)));
            }
            loops.addAll(producers);
            awaitProgress();
            participants.forEach(it -> it.isPauseDue = true);
            cluster.crash(cluster.leader("cluster", "/leader"));
            cluster.kill(cluster.leader("queues/" + NAME + "/stats", "/shards/0/leader"));
            await("a pause of each client", it -> !it.isPauseDue);
            awaitProgress();
            isEnding = true;
            await("the end of the load", _ -> producers.stream().allMatch(Future::isDone));
            conclude();
        } finally {
            threads.shutdownNow();
            participants.forEach(it -> it.client.close());
        }
    }

    private JsonNode read(String path) {
        return cluster.require("GET", path, Map.of());
    }

    private void awaitProgress() {
        participants.forEach(it -> it.progress.clear());
        await(
                "each client to lock, send and consume",
                it -> it.progress.containsAll(Set.of("lock", "send", "consume")));
    }

    private void await(String wanted, Predicate<Participant> condition) {
        Eventually.until(
                PROGRESS_TIMEOUT,
                wanted,
                () -> {
                    var behind = participants.stream()
                            .filter(condition.negate())
                            .map(it -> it.name + it.progress)
                            .toList();
                    for (var loop : loops) {
                        if (loop.state() == Future.State.FAILED) {
                            throw new AssertionError(loop.exceptionNow());
                        }
                    }
                    return behind;
                },
                List::isEmpty);
    }

    private void conclude() {
        var empty = JsonPatterns.object(Map.of("ready", 0, "inFlight", 0, "delayed", 0, "dead", 0));
        await("an empty queue", _ -> JsonPatterns.matches(empty, read("queues/" + NAME + "/stats")));
        await("a free lock", _ -> read("locks/" + NAME).path("state").asString().equals("FREE"));
        assertThat(grants.findings()).isEmpty();
        assertThat(messages.findings()).isEmpty();
        System.out.printf(
                "%d grants, %d messages, %d redelivered%n", grants.grants(), messages.sent(), messages.duplicated());
    }

    private final class Participant {

        final String name;
        final AdapterProcess client;
        final Set<String> progress = ConcurrentHashMap.newKeySet();
        volatile boolean isPauseDue;

        Participant(String name, AdapterProcess client) {
            this.name = name;
            this.client = client;
        }

        Void contend() throws Exception {
            while (!isEnding) {
                var hold = client.attempt("lock", NAME, Map.of("wait", 20));
                if (hold.has("error")) {
                    assertThat(hold.get("error").asString())
                            .as("%s", hold)
                            .isIn("busy", "unavailable", "outcome-unknown");
                } else {
                    use(
                            Map.of("of", hold.get("id")),
                            Long.parseLong(hold.get("token").asString()));
                }
            }
            return null;
        }

        private void use(Map<String, ?> hold, long token) throws Exception {
            long number;
            try (var interval = grants.granted(
                    name, Map.of(NAME, HoldMode.X), Map.of(NAME, new GrantAudit.Part(HoldMode.X, token)))) {
                number = grants.grants();
                Thread.sleep(PACE);
                interval.write();
            }
            if (isPauseDue) {
                client.signal("STOP");
                Eventually.until(PROGRESS_TIMEOUT, "the lock to pass on", grants::grants, count -> count > number);
                var held = client.start(
                        JsonPatterns.object(hold).put("call", "held").put("name", NAME));
                client.signal("CONT");
                assertThat(client.take(held).get("held").asBoolean())
                        .as("%s holds the lock after its pause", name)
                        .isFalse();
                isPauseDue = false;
            }
            var released = client.attempt("release", NAME, hold);
            assertThat(released.path("error").asString("")).as("%s", released).isIn("", "grant-lost");
            progress.add("lock");
        }

        /** Each message names its predecessor in the group, which must have been handled before it. */
        Void produce() throws Exception {
            var previous = "";
            for (int order = 0; !isEnding; order++) {
                var content = name + "-" + order;
                var message = messages.sending(content, name, order);
                sentNanos.put(content, System.nanoTime());
                var result = client.attempt("send", NAME, Map.of("json", List.of(content, previous), "group", name));
                switch (result.path("error").asString("")) {
                    case "" -> {
                        message.acknowledged();
                        previous = content;
                        progress.add("send");
                    }
                    case "unavailable" -> message.refused();
                    default ->
                        assertThat(result.get("error").asString())
                                .as("%s", result)
                                .isEqualTo("outcome-unknown");
                }
                Thread.sleep(PACE.multipliedBy(3));
            }
            return null;
        }

        Void consume() throws Exception {
            client.call("consume", NAME, Map.of());
            while (true) {
                var event = client.poll(MESSAGE, PROGRESS_TIMEOUT).orElseThrow();
                var content = event.at("/value/0").asString();
                var previous = event.at("/value/1").asString();
                assertThat(previous.isEmpty() || finished.contains(previous))
                        .as("%s is in order", event)
                        .isTrue();
                // The receive is not visible here, but the visibility timeout cannot have begun before the send.
                int attempt = event.get("attempt").asInt();
                var times =
                        new QueueAudit.Times(sentNanos.get(content) + attempt, System.nanoTime(), VISIBILITY.toNanos());
                var delivery =
                        messages.delivered(content, event.get("messageId").asString(), name, attempt, times);
                // Until each client has had a message, slow handlers keep the others from taking them all.
                boolean isShared = participants.stream().allMatch(it -> it.progress.contains("consume"));
                Thread.sleep(isShared ? PACE.dividedBy(10) : PACE.multipliedBy(4));
                delivery.settling(System.nanoTime());
                finished.add(content);
                client.call("finish", NAME, Map.of("task", event.get("task")));
                progress.add("consume");
            }
        }
    }
}
