package io.holdfast.spring;

import io.holdfast.client.Prefetcher;
import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies the workers of a listener from one {@link Prefetcher}. */
final class PrefetchingSource implements ListenerSource {

    private final ListenerSource.Direct queue;
    private final int prefetch;
    private int receivingWorkers;
    private int liveWorkers;

    /** Created on first use, because a temporary queue cannot be created while the cluster is down. */
    private volatile @Nullable Prefetcher prefetcher;

    PrefetchingSource(ListenerSource.Direct queue, int prefetch, int workers) {
        this.queue = queue;
        this.prefetch = prefetch;
        receivingWorkers = workers;
        liveWorkers = workers;
    }

    @Override
    public String name() {
        return queue.name();
    }

    @Override
    public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException {
        var existing = prefetcher;
        var shared = existing == null ? keepFirst(queue.prefetch(prefetch, max)) : existing;
        shared.acknowledgeAll(done);
        return queue.withDeclarations(() -> shared.receive(wait));
    }

    /** An unused prefetcher holds no resources, so those of the other workers need not be closed. */
    private synchronized Prefetcher keepFirst(Prefetcher created) {
        if (prefetcher == null) {
            prefetcher = created;
            if (receivingWorkers == 0) {
                created.stop();
            }
        }
        return prefetcher;
    }

    @Override
    public boolean acknowledgesInBackground() {
        return true;
    }

    @Override
    public List<ReceivedMessage> acknowledge(List<ReceivedMessage> messages) {
        return queue.acknowledge(messages);
    }

    @Override
    public synchronized void stopReceiving() {
        if (--receivingWorkers == 0 && prefetcher != null) {
            prefetcher.stop();
        }
    }

    @Override
    public void leave() {
        boolean isLast;
        synchronized (this) {
            isLast = --liveWorkers == 0;
        }
        if (isLast && prefetcher != null) {
            prefetcher.close();
        }
        queue.leave();
    }
}
