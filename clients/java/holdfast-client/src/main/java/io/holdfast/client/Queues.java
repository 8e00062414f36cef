package io.holdfast.client;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/** The parts of a client that its queue handles share. */
final class Queues {

    /** The shared requests of one queue. */
    record Shared(QueueEndpoint endpoint, SharedSends sends, SharedSettlements settlements, SharedReceives receives) {}

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final SendInterceptor interceptor;

    /** An entry lasts while a handle refers to it, so short-lived queues leave nothing behind. */
    private final Map<QueueEndpoint, WeakReference<Shared>> inUse = new WeakHashMap<>();

    Queues(ClusterClient cluster, BackgroundTasks background, SendInterceptor interceptor) {
        this.cluster = cluster;
        this.background = background;
        this.interceptor = interceptor;
    }

    MessageQueue get(String name) {
        return new MessageQueue(shared(new QueueEndpoint(cluster, name, null)), background, interceptor, null);
    }

    private synchronized Shared shared(QueueEndpoint endpoint) {
        var reference = inUse.get(endpoint);
        var shared = reference == null ? null : reference.get();
        if (shared == null) {
            shared = new Shared(
                    endpoint,
                    new SharedSends(endpoint, background),
                    new SharedSettlements(endpoint, background),
                    new SharedReceives(endpoint, background));
            inUse.remove(endpoint); // put would keep the old key, which is about to be collected
            inUse.put(endpoint, new WeakReference<>(shared));
        }
        return shared;
    }
}
