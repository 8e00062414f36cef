package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.QueueAudit;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sends and receives messages during a fault. Checks that no accepted message is lost, no acknowledged message is
 * redelivered, no two consumers hold the same message or group, and groups keep their order.
 */
public final class QueueWorkload implements Workload {

    private static final int PRODUCERS = 4;
    private static final int CONSUMERS = 6;
    private static final int BATCH_MAX = 20;
    private static final int SENDS_MIN = Boolean.getBoolean("holdfast.soak") ? 10_000 : 150;
    private static final int BACKLOG_MAX = 2_000;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    /** Must outlast a restart of all nodes: a message whose acknowledgement was committed but abandoned stays outstanding. */
    private static final Duration DECISION_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration VISIBILITY = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final ProcessCluster cluster;

    private final QueueAudit audit = new QueueAudit();
    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger undecided = new AtomicInteger();
    private final AtomicInteger stale = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger abandoned = new AtomicInteger();
    private String path;

    public QueueWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        var run = "%s-%d".formatted(fault.name(), seed);
        path = "/api/v1/queues/" + run;
        try (var pool = new ClientPool(cluster, run, 0)) {
            define(pool.http(), run);
            var random = new SplittableRandom(seed);
            for (int number = 0; number < PRODUCERS; number++) {
                var producer = new Producer(pool, run, number, random.split());
                pool.repeat(producer.name, () -> producer.turn(pool));
            }
            for (int number = 0; number < CONSUMERS; number++) {
                var consumer = new Consumer(pool, run, number, random.split());
                pool.repeat(consumer.name, consumer::turn);
            }
            pool.live(cluster, cycle, SENDS_MIN, TRAFFIC_TIMEOUT);
            drain(pool, run);
            recordDeadLetters(pool.http());
        }
        System.out.printf(
                "queue %s: seed %d, %d acknowledged, %d deliveries, %d lost, %d duplicated, %d recovered, %d outstanding,"
                        + " %d failed, %d abandoned, %d stale, %d undecided, %.1f s%n",
                fault.name(),
                seed,
                audit.sent(),
                audit.deliveries(),
                audit.lost().size(),
                audit.duplicated(),
                audit.recovered(),
                audit.outstanding(),
                failed.get(),
                abandoned.get(),
                stale.get(),
                undecided.get(),
                (System.nanoTime() - begun) / 1e9);
        assertThat(unexpectedResponses).isEmpty();
        assertThat(audit.findings()).isEmpty();
        assertThat(audit.outstanding()).isZero();
        assertThat(audit.sent()).isGreaterThanOrEqualTo(SENDS_MIN * BATCH_MAX / 4);
    }

    private void define(HttpApi http, String run) {
        var settings = Map.of("visibility", VISIBILITY.toSeconds() + "s", "backoff", "0s", "failuresMax", 1_000);
        Eventually.until(
                DRAIN_TIMEOUT,
                path + " to exist",
                () -> http.put(cluster.names().getFirst(), path, settings, run),
                reply -> reply instanceof Answered answered && answered.status() / 100 == 2);
    }

    /** Receives until every accepted message is settled. */
    private void drain(ClientPool pool, String run) {
        var last = new Consumer(pool, run, CONSUMERS, new SplittableRandom(1));
        last.careful = true;
        Eventually.until(
                DRAIN_TIMEOUT,
                "all messages to be settled",
                () -> {
                    last.turn();
                    // After an unexpected response, a message may stay outstanding.
                    return unexpectedResponses.isEmpty() ? audit.outstanding() : 0;
                },
                left -> left == 0);
    }

    private void recordDeadLetters(HttpApi http) {
        var page = new RetryingClient.Failover(cluster.names(), 0)
                .answered(DECISION_TIMEOUT, node -> http.get(node, path + "/messages?state=dead&bodies=true"))
                .orElseThrow();
        page.body().path("messages").forEach(it -> audit.dead(it.path("body").asString("")));
    }

    /** Sends batches sequentially. Each message group has a single producer. */
    private final class Producer {

        private final HttpApi http;
        private final String name;
        private final RetryingClient.Failover failover;
        private final SplittableRandom random;
        private int requests;
        private int sent;

        private Producer(ClientPool pool, String run, int number, SplittableRandom random) {
            this.http = pool.http();
            this.name = run + "-p" + number;
            this.failover = new RetryingClient.Failover(cluster::names, number, pool.phases());
            this.random = random;
        }

        private void turn(ClientPool pool) {
            if (audit.outstanding() > BACKLOG_MAX) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            } else {
                var phase = pool.phases().current();
                send();
                phase.countOperation();
            }
        }

        private void send() {
            var batch = new ArrayList<QueueAudit.Message>();
            var drafts = new ArrayList<Map<String, ?>>();
            int size = BATCH_MAX / 2 + random.nextInt(BATCH_MAX / 2 + 1);
            for (int i = 0; i < size; i++) {
                var group = random.nextInt(3) == 0 ? null : name + "-g" + random.nextInt(5);
                var content = name + "-" + sent;
                batch.add(audit.sending(content, group, sent++));
                drafts.add(draft(content, group));
            }
            var key = name + "-" + requests++;
            failover.decided(
                            DECISION_TIMEOUT,
                            node -> http.post(node, path + "/messages/batch", Map.of("messages", drafts), key))
                    .ifPresentOrElse(answered -> decided(batch, answered), undecided::incrementAndGet);
        }

        private static Map<String, ?> draft(String content, @Nullable String group) {
            var draft = new LinkedHashMap<String, Object>();
            draft.put("body", content);
            if (group != null) {
                draft.put("group", group);
            }
            return draft;
        }

        private void decided(List<QueueAudit.Message> batch, Answered answered) {
            if (answered.status() != 200 && answered.status() != 201) {
                unexpectedResponses.add(name + " sent: " + answered);
                return;
            }
            int position = 0;
            for (var item : answered.body().path("messages")) {
                var message = batch.get(position++);
                if (item.path("id").asString("").isEmpty()) {
                    unexpectedResponses.add(name + " sent " + message + ": " + item);
                } else {
                    message.acknowledged();
                }
            }
            if (position != batch.size()) {
                unexpectedResponses.add(name + " sent " + batch.size() + " but the response lists " + position);
            }
        }
    }

    /** Receives messages and acknowledges most of them; the rest are failed, released or left to time out. */
    private final class Consumer {

        private final HttpApi http;
        private final String name;
        private final RetryingClient.Failover failover;
        private final SplittableRandom random;
        private int requests;
        private boolean careful;

        private Consumer(ClientPool pool, String run, int number, SplittableRandom random) {
            this.http = pool.http();
            this.name = run + "-c" + number;
            this.failover = new RetryingClient.Failover(cluster::names, number, pool.phases());
            this.random = random;
        }

        private void turn() {
            var body = Map.of("max", 1 + random.nextInt(BATCH_MAX), "wait", "500ms", "consumer", name);
            long asked = System.nanoTime();
            // After a lost response, a retry with the same idempotency key returns the same messages.
            ask("/receive", body).ifPresent(answered -> {
                if (answered.status() == 200) {
                    settle(received(answered.body(), asked));
                } else if (answered.status() != 204) {
                    unexpectedResponses.add(name + " received: " + answered);
                }
            });
        }

        private Map<String, QueueAudit.Delivery> received(JsonNode answer, long asked) {
            var times = new QueueAudit.Times(asked, System.nanoTime(), VISIBILITY.toNanos());
            var got = new LinkedHashMap<String, QueueAudit.Delivery>();
            for (var message : answer.path("messages")) {
                var delivery = audit.delivered(
                        message.path("body").asString(""),
                        message.path("id").asString(""),
                        name,
                        message.path("attempt").asInt(),
                        times);
                if (delivery != null) {
                    got.put(message.path("receipt").asString(""), delivery);
                }
            }
            return got;
        }

        private void settle(Map<String, QueueAudit.Delivery> got) {
            if (got.isEmpty() || (!careful && random.nextInt(100) == 0)) {
                abandoned.addAndGet(got.size());
                return;
            }
            var acks = new ArrayList<String>();
            var fails = new ArrayList<Map<String, ?>>();
            got.forEach((receipt, delivery) -> {
                // The consumer may choose to ack later messages of a group before a failed one.
                if (!careful && random.nextInt(25) == 0) {
                    fails.add(Map.of("receipt", receipt, "reason", "drawn"));
                } else {
                    acks.add(receipt);
                }
                delivery.settling(System.nanoTime());
            });
            failed.addAndGet(fails.size());
            ask("/settle", Map.of("acks", acks, "fails", fails))
                    .ifPresentOrElse(answered -> settled(got, acks, answered), undecided::incrementAndGet);
        }

        private void settled(Map<String, QueueAudit.Delivery> got, List<String> acks, Answered answered) {
            if (answered.status() != 200) {
                unexpectedResponses.add(name + " settled: " + answered);
                return;
            }
            for (var item : answered.body().path("outcomes")) {
                var receipt = item.path("receipt").asString("");
                switch (item.path("outcome").asString("")) {
                    case "done", "already" -> {
                        if (acks.contains(receipt)) {
                            Objects.requireNonNull(got.get(receipt)).acked(System.nanoTime());
                        }
                    }
                    case "stale" -> stale.incrementAndGet();
                    default -> unexpectedResponses.add(name + " settled: " + item);
                }
            }
        }

        private Optional<Answered> ask(String operation, Map<String, ?> body) {
            var key = name + "-" + requests++;
            return failover.decided(DECISION_TIMEOUT, node -> http.post(node, path + operation, body, key));
        }
    }
}
