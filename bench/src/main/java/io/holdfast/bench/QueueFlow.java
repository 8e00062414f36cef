package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs as many producers as consumers on one queue, or publishers and one consumer for each subscription of a topic. A
 * producer pauses while too many messages are in flight, so that the consumers keep up; the pause is not counted.
 */
final class QueueFlow {

    private static final int BACKLOG = 1_000;
    private static final int SUBSCRIBER_BATCH = 100;

    private interface Producer {
        void send(long stampNanos) throws IOException;
    }

    /**
     * The size and duration of the load; the warm-up is not counted.
     *
     * @param perSecond the rate of sends, whose latencies then last from their scheduled time to the consumer; 0 to send
     *     as fast as possible
     */
    record Load(int clients, int batch, Duration warmup, Duration measure, double perSecond) {}

    private final QueueClient.Connector connector;
    private final List<Long> pids;
    private final Load load;
    private final String queue = "bench-" + UUID.randomUUID().toString().substring(0, 8);
    private final AtomicLong nextSendNanos = new AtomicLong();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong through = new AtomicLong();
    private final List<Tally> sends = new ArrayList<>();
    private final List<Tally> deliveries = new ArrayList<>();
    private volatile boolean stopping;

    QueueFlow(QueueClient.Connector connector, List<Long> pids, Load load) {
        this.connector = connector;
        this.pids = pids;
        this.load = load;
    }

    /**
     * Runs the load and counts acknowledged messages. Fails on any error, since messages may have been lost or
     * duplicated.
     */
    Measurement run() throws IOException, InterruptedException {
        var clients = new ArrayList<QueueClient>();
        try (var owner = client()) {
            owner.create();
        }
        try {
            for (int i = 0; i < 2 * load.clients(); i++) {
                clients.add(client());
            }
            var producers = clients.stream().skip(load.clients()).<Producer>map(client -> client::send);
            return flow(clients.subList(0, load.clients()), producers.toList(), 1);
        } finally {
            clients.forEach(QueueClient::close);
            try (var owner = client()) {
                owner.delete();
            }
        }
    }

    /** Like {@link #run}, but counts publications, each of which all subscriptions have to acknowledge. */
    Measurement runTopic(int subscriptions) throws IOException, InterruptedException {
        var consumers = new ArrayList<QueueClient>();
        var publishers = new ArrayList<QueueClient>();
        try {
            for (int i = 0; i < subscriptions; i++) {
                consumers.add(connector.connect(queue + "-" + i, SUBSCRIBER_BATCH));
                consumers.getLast().subscribe(queue);
            }
            for (int i = 0; i < load.clients(); i++) {
                publishers.add(client());
            }
            var producers = publishers.stream().<Producer>map(client -> stamp -> client.publish(queue, stamp));
            return flow(consumers, producers.toList(), subscriptions);
        } finally {
            publishers.forEach(QueueClient::close);
            for (var consumer : consumers) {
                try (consumer) {
                    consumer.delete();
                }
            }
        }
    }

    /** @param copies how often each message is delivered */
    private Measurement flow(List<QueueClient> consumers, List<Producer> producers, int copies)
            throws IOException, InterruptedException {
        var cpu = new CpuClock(pids);
        long from = System.nanoTime() + load.warmup().toNanos();
        long until = from + load.measure().toNanos();
        var running = new ArrayList<Thread>();
        for (var consumer : consumers) {
            var consumed = new Tally(from, until);
            deliveries.add(consumed);
            running.add(Thread.ofPlatform().daemon().start(() -> consume(consumer, consumed)));
        }
        nextSendNanos.set(System.nanoTime());
        for (var producer : producers) {
            var produced = new Tally(from, until);
            sends.add(produced);
            running.add(Thread.ofPlatform().daemon().start(() -> produce(producer, produced, copies)));
        }
        TimeUnit.NANOSECONDS.sleep(from - System.nanoTime());
        long atStart = through.get();
        var before = cpu.read();
        TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
        long atEnd = through.get();
        var used = cpu.read().since(before);
        stopping = true;
        ClosedLoop.awaitEnd(running);
        var sending = Tally.latencies(sends);
        var delivery = Tally.latencies(deliveries);
        double seconds = load.measure().toNanos() / 1e9;
        return new Measurement(
                (atEnd - atStart) / copies, seconds, load.perSecond() == 0 ? sending : delivery, delivery, used);
    }

    private QueueClient client() throws IOException {
        return connector.connect(queue, load.batch());
    }

    private void produce(Producer client, Tally tally, int copies) {
        try {
            while (!stopping) {
                if (sent.get() - received.get() / copies > BACKLOG + 2L * load.batch() * load.clients()) {
                    TimeUnit.MILLISECONDS.sleep(1);
                    continue;
                }
                long began = load.perSecond() == 0 ? System.nanoTime() : awaitSchedule();
                client.send(began);
                sent.addAndGet(load.batch());
                tally.record(began, System.nanoTime());
            }
        } catch (IOException | RuntimeException e) {
            tally.fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns when the next send was due, so that a delay of the producers counts as latency. */
    private long awaitSchedule() throws InterruptedException {
        long due = nextSendNanos.getAndAdd((long) (1e9 / load.perSecond()));
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        return due;
    }

    private void consume(QueueClient client, Tally tally) {
        try {
            int held = 0;
            while (!stopping || held > 0) {
                var stamps = client.next(!stopping);
                long now = System.nanoTime();
                through.addAndGet(held);
                held = stamps.size();
                received.addAndGet(held);
                stamps.forEach(stamp -> tally.record(stamp, now));
            }
        } catch (IOException | RuntimeException e) {
            tally.fail(e);
        }
    }
}
