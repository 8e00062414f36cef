package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Several instances of one client library, as in separate applications. Threads are assigned to them in turn. */
final class Fleet implements Driver {

    private final List<Driver> instances = new ArrayList<>();
    private int queueClients;

    void add(Driver instance) {
        instances.add(instance);
    }

    @Override
    public Mutex mutex(String name, int thread) throws IOException {
        return instance(thread).mutex(name, thread);
    }

    @Override
    public Cache cache(boolean copies, int thread) throws IOException {
        return instance(thread).cache(copies, thread);
    }

    @Override
    public QueueClient queue(Endpoint node, String name, int batch) throws IOException {
        return instance(queueClients++).queue(node, name, batch);
    }

    @Override
    public QueueClient prefetchingQueue(Endpoint node, String name, int prefetch) throws IOException {
        return instance(queueClients++).prefetchingQueue(node, name, prefetch);
    }

    private Driver instance(int thread) {
        return instances.get(thread % instances.size());
    }

    @Override
    public void close() {
        instances.forEach(Driver::close);
    }
}
