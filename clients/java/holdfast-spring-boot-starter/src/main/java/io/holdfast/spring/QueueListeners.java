package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastClientProperties.ListenerOverrides;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.Assert;

/** Runs the worker threads of all queue listeners within the lifecycle of the application context. */
final class QueueListeners
        implements QueueListenerRegistry, SmartInitializingSingleton, SmartLifecycle, DisposableBean {

    /** The maximum time to wait for listeners after interrupting them. */
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

    private final ListenerScanner scanner;
    private final QueueResolver queues;
    private final ObservationRegistry observations;
    private final HoldfastClientProperties properties;

    /** Whether a test has loaded only some beans, so that the properties may name listeners that are absent. */
    private final boolean isPartialContext;

    private final Map<String, List<ListenerEndpoint>> endpoints = new TreeMap<>();

    /** By queue. Temporary subscriptions have no schedules, so they can share one. */
    private final Map<String, ScheduleRouter> routers = new TreeMap<>();

    /** Includes workers that are still stopping, so that a shutdown waits for them too. */
    private final List<QueueWorker> workers = new CopyOnWriteArrayList<>();

    /** The workers of each listener's latest start. */
    private final Map<String, List<QueueWorker>> latest = new ConcurrentHashMap<>();

    /** Shared by the declarations and the automatic start of the listeners. */
    private volatile StartupDeadline startup = new StartupDeadline();

    private boolean isDestroyed;

    QueueListeners(
            ListenerScanner scanner,
            QueueResolver queues,
            ObservationRegistry observations,
            HoldfastClientProperties properties,
            boolean isPartialContext) {
        this.isPartialContext = isPartialContext;
        this.scanner = scanner;
        this.queues = queues;
        this.observations = observations;
        this.properties = properties;
    }

    @Override
    public void afterSingletonsInstantiated() {
        register(scanner.scan());
        queues.createDeclared(isAutoStartup() ? startup : new StartupDeadline());
    }

    private synchronized void register(List<ListenerEndpoint> found) {
        for (var endpoint : found) {
            endpoints.computeIfAbsent(endpoint.id(), id -> new ArrayList<>()).add(endpoint);
        }
        found.stream()
                .collect(Collectors.groupingBy(ListenerEndpoint::queue))
                .forEach((queue, competing) -> routers.put(queue, new ScheduleRouter(competing, this::isRunning)));
        if (isPartialContext) {
            return;
        }
        for (var id : properties.listeners().keySet()) {
            Assert.state(
                    endpoints.containsKey(id),
                    () -> "holdfast.client.listeners." + id + " matches no queue listener; the IDs are " + ids());
        }
    }

    @Override
    public synchronized Set<String> ids() {
        return Collections.unmodifiableSet(new TreeSet<>(endpoints.keySet()));
    }

    private synchronized List<QueueWorker> workersOf(String id) {
        Assert.isTrue(endpoints.containsKey(id), () -> "no queue listener has the ID " + id + "; the IDs are " + ids());
        return workers.stream().filter(worker -> worker.listenerId().equals(id)).toList();
    }

    @Override
    public boolean isAutoStartup() {
        return properties.listener().autoStartup()
                || properties.listeners().values().stream()
                        .map(ListenerOverrides::autoStartup)
                        .anyMatch(Boolean.TRUE::equals);
    }

    /** Holds the monitor, so that no worker considers a listener stopped that is just about to start. */
    @Override
    public synchronized void start() {
        // If no listener starts automatically, the application itself has made this call.
        boolean byDefault = properties.listener().autoStartup() || !isAutoStartup();
        for (var id : ids()) {
            var overrides = properties.listeners().getOrDefault(id, ListenerOverrides.NONE);
            if (Objects.requireNonNullElse(overrides.autoStartup(), byDefault)) {
                start(id, startup);
            }
        }
        startup = new StartupDeadline();
    }

    @Override
    public void start(String id) {
        start(id, new StartupDeadline());
    }

    private synchronized void start(String id, StartupDeadline deadline) {
        Assert.state(!isDestroyed, "cannot start a queue listener after the application context has been closed");
        if (isRunning(id)) {
            return;
        }
        workers.removeIf(worker -> !worker.isAlive());
        var predecessors = workersOf(id);
        var started = new CopyOnWriteArrayList<QueueWorker>();
        latest.put(id, started);
        for (var endpoint : endpoints.get(id)) {
            var source = endpoint.open(deadline);
            for (int number = 1; number <= endpoint.concurrency(); number++) {
                var worker = new QueueWorker(
                        endpoint, routers.get(endpoint.queue()), source, observations, number, () -> stop(id));
                workers.add(worker);
                started.add(worker);
                worker.startAfter(predecessors);
            }
        }
    }

    @Override
    public void stop() {
        stop(List.copyOf(workers));
    }

    @Override
    public void stop(String id) {
        if (workers.stream().anyMatch(QueueWorker::isCurrentThread)) {
            workersOf(id).forEach(QueueWorker::stop); // listeners that waited for each other would deadlock
        } else {
            stop(workersOf(id));
        }
    }

    /** Must not hold the monitor: the listeners that it waits for may call this registry. */
    private void stop(List<QueueWorker> stopping) {
        stopping.forEach(QueueWorker::stop);
        try {
            await(stopping, properties.listener().shutdownTimeout());
            stopping.forEach(QueueWorker::cancel);
            await(stopping, CANCEL_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void await(List<QueueWorker> stopping, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (var worker : stopping) {
            worker.await(deadline);
        }
    }

    @Override
    public boolean isRunning() {
        return workers.stream().anyMatch(worker -> worker.isAlive() && !worker.isCancelled());
    }

    @Override
    public boolean isRunning(String id) {
        return workersOf(id).stream().anyMatch(worker -> !worker.isStopping());
    }

    /** Returns the faults of the listeners that use the given client, by ID. */
    Map<String, ListenerFault> faults(Holdfast client) {
        var faults = new TreeMap<String, ListenerFault>();
        latest.forEach((id, started) -> started.stream()
                .flatMap(worker -> worker.fault().stream())
                .max(Comparator.comparing(ListenerFault::isFatal))
                .ifPresent(fault -> faults.put(id, fault)));
        return faults.isEmpty() || queues.uses(client) ? faults : Map.of();
    }

    /** Stops listeners that were started during the shutdown, whose threads would keep the JVM alive. */
    @Override
    public synchronized void destroy() {
        isDestroyed = true;
        workers.forEach(QueueWorker::stop);
    }
}
