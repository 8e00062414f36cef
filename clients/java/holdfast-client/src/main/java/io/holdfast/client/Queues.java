package io.holdfast.client;

/** The parts of a client that its queue handles share. */
final class Queues {

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final SendInterceptor interceptor;

    Queues(ClusterClient cluster, BackgroundTasks background, SendInterceptor interceptor) {
        this.cluster = cluster;
        this.background = background;
        this.interceptor = interceptor;
    }

    MessageQueue get(String name) {
        return new MessageQueue(cluster, background, interceptor, name, null);
    }
}
