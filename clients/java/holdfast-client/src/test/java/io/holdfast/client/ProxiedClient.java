package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.InterferingProxy.Interference;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;

/** A client behind its own {@link InterferingProxy}, with resources of its own, for the test of one operation. */
final class ProxiedClient implements AutoCloseable {

    /** The cache that all tests share, each with its own key. */
    static final String CACHE = "proxied";

    /** Parsing and serializing would change this. */
    static final Content BODY = Content.jsonText(" {\"a\": \"\\/\\u00e9\", \"b\": [0.00000001, -0.0]}\n");

    static final Duration HOUR = Duration.ofHours(1);

    /** A part of a test. */
    interface Step {
        void run() throws Exception;
    }

    final String name = UUID.randomUUID().toString();
    final Interference interference;
    final Holdfast holdfast;
    final HoldfastLock lock;
    final SharedCache cache;

    /** A client that bypasses the proxy. */
    final Holdfast direct;

    final InterferingProxy proxy;
    private final ServerCluster servers;

    ProxiedClient(ServerCluster servers, String node, Holdfast direct, Interference interference) throws IOException {
        this.servers = servers;
        this.direct = direct;
        this.interference = interference;
        proxy = new InterferingProxy(node, interference);
        // A dead connection costs a third of the limit.
        var limit = Duration.ofSeconds(interference == Interference.DEAD_CONNECTIONS ? 24 : 60);
        holdfast = servers.client().nodes(proxy.address()).requestLimit(limit).build();
        lock = holdfast.locks().lock(name);
        cache = holdfast.cache(CACHE);
    }

    /** Makes a call that must have its effect, or throw a clear exception if the proxy blocks it. */
    void call(Step call, Step checkEffect) throws Exception {
        interfere(false);
        if (interference.blocks()) {
            var message = assertThrows(HoldfastException.class, call::run).getMessage();
            assertTrue(message.contains("status " + interference.status), message);
            assertTrue(message.contains(interference.status / 100 == 3 ? "/moved" : "Holdfast-Node"), message);
        } else {
            call.run();
            checkEffect.run();
        }
        assertTrue(proxy.hasInterfered());
    }

    /** Makes a call that must return the expected value, or throw a clear exception if the proxy blocks it. */
    void returns(Object expected, Callable<?> call) throws Exception {
        call(() -> assertEquals(expected, call.call()), () -> {});
    }

    /** Makes a call that is retried in the background, and so must have its effect even if it is blocked at first. */
    void completes(Step call, Callable<Boolean> hasEffect) throws Exception {
        interfere(true);
        call.run();
        Waits.eventually(() -> {
            Waits.sleep(100); // many tests poll the nodes at once
            return proxy.hasInterfered() && hasEffect.call();
        });
    }

    /** Makes a call that, if it is blocked, leaves a resource to expire. */
    void attempts(Step call, Callable<Boolean> hasEffect) throws Exception {
        completes(call, () -> interference.blocks() || hasEffect.call());
    }

    /** Repeats a call whose fixed limit is too short for a busy machine. */
    void repeating(Step call) throws Exception {
        if (interference.blocks()) {
            call.run();
        } else {
            Waits.whenAvailable(() -> {
                call.run();
                return null;
            });
        }
    }

    private void interfere(boolean blocksOnce) throws Exception {
        if (interference == Interference.DEAD_CONNECTIONS) {
            proxy.fillPool(holdfast, 5);
        }
        proxy.interfere(blocksOnce);
    }

    /** Counts the queues whose names begin with this test's name. */
    int countQueues() {
        return servers.requests()
                .send(Request.get(Request.path("queues") + "?prefix=" + name))
                .json()
                .list("queues")
                .size();
    }

    /** Returns a number that grows with each election in any group. */
    long sumOfTerms() {
        return servers.requests().send(Request.get(Request.path("cluster"))).json().objects("groups").stream()
                .mapToLong(group -> group.number("term", 0))
                .sum();
    }

    /** Reads the state of this test's resource in a collection. */
    JsonObject read(String collection, String suffix) {
        return servers.requests()
                .send(Request.get(Request.path(collection, name) + suffix))
                .json();
    }

    @Override
    public void close() throws IOException {
        proxy.stopInterfering();
        holdfast.close(Duration.ZERO);
        proxy.close();
    }
}
