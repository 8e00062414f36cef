package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Completes in the background what a caller could not wait for: releases, and the withdrawal of abandoned requests. A
 * cleanup is retried until it gets a definite response or its session ends.
 *
 * <p>An owner's next acquisition must wait for its cleanups. The server would otherwise treat the acquisition as a
 * reentry, and the late cleanup would release a lock that is in use.
 */
final class Cleanups {

    private static final System.Logger LOG = System.getLogger(Cleanups.class.getName());

    private record Key(ClientSession session, String owner) {}

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final Map<Key, CompletableFuture<Void>> latest = new ConcurrentHashMap<>();

    Cleanups(ClusterClient cluster, BackgroundTasks background) {
        this.cluster = cluster;
        this.background = background;
    }

    /** Runs a cleanup after the owner's earlier ones. It should use {@link #send} for its requests. */
    Future<?> submit(ClientSession session, String owner, Runnable cleanup) {
        var key = new Key(session, owner);
        var done = new CompletableFuture<Void>();
        var previous = latest.put(key, done);
        background.schedule(
                () -> {
                    try {
                        if (previous != null) {
                            Wait.of(Wait.FOREVER).await(previous, Wait.FOREVER.toNanos());
                        }
                        cleanup.run();
                    } catch (HoldfastException e) {
                        LOG.log(Level.DEBUG, "nothing is left to clean up for {0}: {1}", owner, e.getMessage());
                    } finally {
                        latest.remove(key, done);
                        done.complete(null);
                    }
                },
                0);
        return done;
    }

    /** Sends a request, and retries it for as long as the session is alive. */
    JsonObject send(ClientSession session, Request request) {
        return send(session, Change.of(cluster, request));
    }

    /** Sends a change, and retries it for as long as the session is alive. */
    JsonObject send(ClientSession session, Change change) {
        while (true) {
            try {
                return change.send();
            } catch (HoldfastException e) {
                if (!e.isTemporary() || !session.isAlive()) {
                    throw e;
                }
            }
            Wait.uninterruptibly(() -> {
                cluster.pauseBeforeRepeating(Wait.NONE);
                return null;
            });
        }
    }

    /** Waits until the owner's cleanups have finished. */
    void await(ClientSession session, String owner, Wait wait) throws InterruptedException {
        var pending = latest.get(new Key(session, owner));
        if (pending != null && !cluster.await(pending, wait)) {
            throw cluster.unavailable("timed out waiting for an earlier request of " + owner + " to complete", null);
        }
    }
}
