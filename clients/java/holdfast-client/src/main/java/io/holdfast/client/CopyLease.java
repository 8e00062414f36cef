package io.holdfast.client;

import io.holdfast.client.CopyTable.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Maintains the lease under which a client keeps copies of cache entries, as long as the application reads any. A
 * background thread polls the lease, applies the invalidations that it receives and confirms them with its next poll.
 */
final class CopyLease implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(CopyLease.class.getName());

    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Duration HOLD = Duration.ofMillis(500);
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(3);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long UNSUPPORTED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The name under which the nodes list and penalize this client. */
    final String client;

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final long bytesMax;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean isUsed;
    private volatile boolean isClosed;
    private volatile CopyTable table;
    private volatile String loggedCode = "";

    CopyLease(ClusterClient cluster, BackgroundTasks background, String client, long bytesMax) {
        this.cluster = cluster;
        this.background = background;
        this.client = client;
        this.bytesMax = bytesMax;
    }

    /** Returns the copies under the current lease. If there is no lease, requests one and returns null. */
    CopyTable table() {
        if (!isUsed) {
            isUsed = true;
        }
        var current = table;
        if (current == null && !isClosed && !isRunning.get() && isRunning.compareAndSet(false, true)) {
            background.execute(this::maintainOneLease);
        }
        return current;
    }

    /** After a failure this method pauses, which keeps readers from requesting the next lease too early. */
    private void maintainOneLease() throws InterruptedException {
        try {
            cluster.pause(openAndPoll(), Wait.of(Duration.ZERO));
        } finally {
            isRunning.set(false);
        }
    }

    /** Returns how long to wait before opening another lease. */
    private long openAndPoll() throws InterruptedException {
        try {
            var sent = Moment.now();
            var reply = send(Request.post(Request.path("cache-clients", client, "leases"), Map.of()));
            if (reply.status() != 429) {
                var json = reply.json();
                var until = sent.plusMillis(json.number("leaseMillis", 0));
                table = new CopyTable(json.text("lease"), reply.header("Holdfast-Node"), until, bytesMax);
                reply = pollWhileUsed(table);
            }
            if (reply == null) {
                return 0;
            }
            log(reply.problem());
            return Math.max(RETRY_NANOS, TimeUnit.SECONDS.toNanos(reply.retryAfterSeconds()));
        } catch (HoldfastException e) {
            if ((e instanceof ClusterUnavailableException && !e.isMisconfiguration)
                    || e.code().equals("cache-lease-gone")) {
                return RETRY_NANOS;
            }
            log(e);
            return UNSUPPORTED_RETRY_NANOS;
        } finally {
            release();
        }
    }

    /** Returns the response that refuses a renewal, or null if the lease is no longer needed. */
    private Reply pollWhileUsed(CopyTable copies) throws InterruptedException {
        var idle = Wait.of(IDLE);
        long confirmed = 0;
        while (!isClosed && !idle.isOver()) {
            var sent = Moment.now();
            var reply = send(Request.post(path(copies) + "/poll", Map.of("confirmed", confirmed))
                    .toNode(copies.node)
                    .held(HOLD));
            if (reply.status() == 429) {
                return reply;
            }
            var json = reply.json();
            for (var invalidation : json.objects("invalidations")) {
                if (invalidation.text("key").isEmpty()) {
                    copies.invalidateCache(invalidation.text("cache"));
                } else {
                    copies.invalidate(new CopyTable.Key(invalidation.text("cache"), invalidation.text("key")));
                }
                confirmed = invalidation.number("sequence", confirmed);
            }
            copies.renew(sent.plusMillis(json.number("leaseMillis", 0)));
            loggedCode = "";
            if (isUsed) {
                isUsed = false;
                idle = Wait.of(IDLE);
            }
        }
        return null;
    }

    private Reply send(Request request) throws InterruptedException {
        return cluster.sendInterruptibly(request.readOnly().accepting(429).within(REQUEST_LIMIT));
    }

    private String path(CopyTable copies) {
        return Request.path("cache-clients", client, "leases", copies.lease);
    }

    private void log(HoldfastException problem) {
        var level = problem.code().equals(loggedCode) ? Level.DEBUG : Level.WARNING;
        loggedCode = problem.code();
        LOG.log(level, "caches are read without local copies, because no lease was granted: {0}", problem.getMessage());
    }

    /** Drops the copies, and then tells the node, so that no change waits for the lease to expire. */
    private void release() {
        var copies = table;
        table = null;
        if (copies != null && copies.close()) {
            try {
                cluster.send(Request.delete(path(copies))
                        .toNode(copies.node)
                        .readOnly()
                        .within(CLOSE_LIMIT));
            } catch (HoldfastException | ClientClosedException e) {
                LOG.log(Level.DEBUG, "could not close the lease for copies, which will expire: {0}", e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        release();
    }
}
