package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Acquires and releases a lock of its own, and keeps its session alive in between. */
final class LockCycle implements ClosedLoop.Client {

    private final LockClient client;
    private final long keepAliveEvery;
    private long keepAliveAt;

    private LockCycle(LockClient client, long keepAliveEvery, long firstKeepAliveIn) {
        this.client = client;
        this.keepAliveEvery = keepAliveEvery;
        this.keepAliveAt = System.nanoTime() + firstKeepAliveIn;
    }

    /** Creates clients whose keepalives are staggered over a third of the TTL, to avoid bursts. */
    static List<LockCycle> clients(Cluster cluster, int count, Duration ttl) {
        long every = ttl.toNanos() / 3;
        return IntStream.range(0, count)
                .mapToObj(n -> new LockCycle(cluster.clients().apply("bench-" + (n + 1)), every, every * n / count))
                .toList();
    }

    @Override
    public void open() throws IOException {
        client.open();
    }

    @Override
    public void between() throws IOException {
        long now = System.nanoTime();
        if (now - keepAliveAt >= 0) {
            keepAliveAt = now + keepAliveEvery;
            client.keepAlive();
        }
    }

    @Override
    public ClosedLoop.OperationKind once() throws IOException {
        client.acquire();
        client.release();
        return ClosedLoop.OperationKind.WRITE;
    }

    @Override
    public long retries() {
        return client.retries();
    }

    @Override
    public long connections() {
        return client.connections();
    }

    @Override
    public void close() {
        client.close();
    }
}
