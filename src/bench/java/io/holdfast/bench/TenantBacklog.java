package io.holdfast.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.Stream;

/** Times receives from a fair queue with a constant backlog, which is spread evenly over some number of tenants. */
final class TenantBacklog implements Comparison.Load {

    static final int MESSAGES = 100_000;

    private static final int BODY_BYTES = 64;
    private static final int FILL_BATCH = 100;
    private static final int FILL_CLIENTS = 10;

    private final String queue = "bench-tenants-" + UUID.randomUUID();
    private final Cluster cluster;
    private final Endpoint node;
    private final HoldfastQueueClient.Profile profile;

    TenantBacklog(Cluster cluster, int tenants) throws IOException, InterruptedException {
        this.cluster = cluster;
        node = HoldfastRequests.dataLeader(cluster.endpoints());
        profile = new HoldfastQueueClient.Profile(",\"groupConcurrency\":8", tenants, BODY_BYTES);
        try (var owner = profile.connect(node, queue, 1)) {
            owner.create();
        }
        Workers.run(FILL_CLIENTS, _ -> {
            try (var producer = profile.connect(node, queue, FILL_BATCH)) {
                for (int sent = 0; sent < MESSAGES / FILL_CLIENTS; sent += FILL_BATCH) {
                    producer.send(0);
                }
            }
        });
    }

    @Override
    public ClosedLoop.Outcome run(int clients, Duration warmup, Duration measure)
            throws IOException, InterruptedException {
        var workers = Stream.generate(() -> new Worker(profile.connect(node, queue, 1)))
                .limit(clients)
                .toList();
        var outcome = new ClosedLoop(cluster.pids(), warmup, measure).run(workers);
        for (var worker : workers) {
            try (worker) {
                worker.client().next(false);
            }
        }
        return outcome;
    }

    @Override
    public void close() {
        try (var owner = profile.connect(node, queue, 1)) {
            owner.delete();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Worker(QueueClient client) implements ClosedLoop.Client {

        @Override
        public void between() throws IOException {
            client.send(0);
        }

        @Override
        public ClosedLoop.OperationKind once() throws IOException {
            if (client.next(true).size() != 1) {
                throw new IOException("a receive returned no message despite the backlog");
            }
            return ClosedLoop.OperationKind.WRITE;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
