package io.holdfast.client;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

/** The parts of a client that its queue and topic handles share. */
final class Queues {

    /** The shared requests of one view of a queue. */
    record Shared(
            QueueEndpoint endpoint,
            SharedSends<String> sends,
            SharedSettlements settlements,
            SharedReceives receives,
            VisibilityExtender extender) {}

    private final ClusterClient cluster;
    private final String consumer;
    final BackgroundTasks background;
    final SendInterceptor interceptor;
    final MessageLimits limits = new MessageLimits();

    /** An entry lasts while a handle refers to it, so short-lived queues leave nothing behind. */
    private final Map<QueueEndpoint, WeakReference<Shared>> inUse = new WeakHashMap<>();

    private final Map<TopicEndpoint, WeakReference<SharedSends<Publication>>> topics = new WeakHashMap<>();

    Queues(ClusterClient cluster, BackgroundTasks background, SendInterceptor interceptor, String consumer) {
        this.consumer = consumer;
        this.cluster = cluster;
        this.background = background;
        this.interceptor = interceptor;
    }

    MessageQueue get(String name) {
        return get(new QueueEndpoint(cluster, name, consumer, null, null));
    }

    MessageQueue get(QueueEndpoint view) {
        var shared = shared(
                inUse,
                view,
                endpoint -> new Shared(
                        endpoint,
                        new SharedSends<>(endpoint, background),
                        new SharedSettlements(endpoint, background),
                        new SharedReceives(endpoint, background),
                        new VisibilityExtender(endpoint, background)));
        return new MessageQueue(shared, this);
    }

    SharedSends<Publication> publications(TopicEndpoint topic) {
        return shared(topics, topic, endpoint -> new SharedSends<>(endpoint, background));
    }

    private synchronized <E, S> S shared(Map<E, WeakReference<S>> entries, E endpoint, Function<E, S> create) {
        var reference = entries.get(endpoint);
        var shared = reference == null ? null : reference.get();
        if (shared == null) {
            shared = create.apply(endpoint);
            entries.remove(endpoint); // put would keep the old key, which is about to be collected
            entries.put(endpoint, new WeakReference<>(shared));
        }
        return shared;
    }
}
