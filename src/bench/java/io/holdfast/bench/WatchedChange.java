package io.holdfast.bench;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Writes an entry, and waits until all watchers of its prefix have the new value. They are spread over the nodes. */
final class WatchedChange implements ClosedLoop.Client {

    private static final byte[] STATE = HttpResponse.name("state");
    private static final byte[] VALUE = HttpResponse.name("value");
    private static final int TIMEOUT_SECONDS = 60;

    /** The pause between changes, in which the watchers' next requests arrive. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final String cache = "/api/v1/caches/bench-watched-" + UUID.randomUUID();
    private final List<Endpoint> nodes;
    private final int watchers;
    private final HttpConnection writer;
    private final List<Thread> threads = new ArrayList<>();

    /** The values that watchers have received, or their failures. */
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    private long value;

    WatchedChange(List<Endpoint> nodes, int watchers) {
        this.nodes = nodes;
        this.watchers = watchers;
        writer = HoldfastRequests.connect(nodes.getFirst());
    }

    @Override
    public void open() throws IOException {
        HoldfastRequests.ask(writer, HttpRequest.put(cache, "{\"eviction\":\"none\"}"), 200, 201);
        write();
        received.clear();
        for (int i = 0; i < watchers; i++) {
            var node = nodes.get(i % nodes.size());
            threads.add(Thread.startVirtualThread(() -> watch(node)));
        }
        awaitWatchers();
    }

    private void watch(Endpoint node) {
        try (var connection = new HttpConnection(node, TIMEOUT_SECONDS * 1_000)) {
            var state = "";
            while (!Thread.currentThread().isInterrupted()) {
                var view = HoldfastRequests.ask(
                        connection, HttpRequest.get(cache + "/view?prefix=app.&wait=30s&after=" + state), 200);
                if (!view.text(STATE).equals(state)) {
                    state = view.text(STATE);
                    received.add(view.text(VALUE));
                }
            }
        } catch (IOException e) {
            received.add(e.toString());
        }
    }

    @Override
    public void between() {
        long end = System.nanoTime() + PAUSE.toNanos();
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    @Override
    public ClosedLoop.OperationKind once() throws IOException {
        write();
        awaitWatchers();
        return ClosedLoop.OperationKind.WRITE;
    }

    private void write() throws IOException {
        HoldfastRequests.ask(writer, HttpRequest.put(cache + "/entries/app.limit", Long.toString(++value)), 201, 204);
    }

    private void awaitWatchers() throws IOException {
        try {
            for (int i = 0; i < watchers; i++) {
                var seen = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (!Long.toString(value).equals(seen)) {
                    throw new IOException("a watcher got " + seen + " instead of " + value);
                }
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while waiting for the watchers");
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        threads.clear();
        try (writer) {
            HoldfastRequests.delete(writer, cache);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
