package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Several instances of one client library, as in separate applications. Threads are assigned to them in turn. */
final class Fleet implements Driver {

    private final List<Driver> instances = new ArrayList<>();
    private int queueClients;

    private Fleet() {}

    static Fleet connect(Factory drivers, List<Endpoint> nodes, int instances) throws IOException {
        var fleet = new Fleet();
        try {
            for (int instance = 0; instance < instances; instance++) {
                fleet.instances.add(drivers.connect(new Settings(nodes, instance)));
            }
            return fleet;
        } catch (IOException | RuntimeException e) {
            fleet.close();
            throw new IOException("the client cannot connect: " + e.getMessage(), e);
        }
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
    public QueueClient queue(String name, int batch) throws IOException {
        return instance(queueClients++).queue(name, batch);
    }

    @Override
    public QueueClient prefetchingQueue(String name, int prefetch) throws IOException {
        return instance(queueClients++).prefetchingQueue(name, prefetch);
    }

    private Driver instance(int thread) {
        return instances.get(thread % instances.size());
    }

    @Override
    public void close() {
        instances.forEach(Driver::close);
    }
}
