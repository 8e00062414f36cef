package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a session alive until it ends. The attempts of a keepalive overlap, and any confirmation counts. Short attempts
 * would lose the session on a slow cluster, and a few long ones behind a balancer that keeps choosing a frozen node.
 */
final class Keepalives {

    private static final System.Logger LOG = System.getLogger(Keepalives.class.getName());

    private static final long ATTEMPT_MAX_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A few failed attempts are normal during a failover, so only one in this many is logged. */
    private static final int ATTEMPTS_PER_WARNING = 10;

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final ClientSession session;

    /** How long an attempt is awaited before the next one starts. A thirtieth of the time to live allows 14. */
    private final long overlapNanos;

    Keepalives(ClusterClient cluster, BackgroundTasks background, ClientSession session) {
        this.cluster = cluster;
        this.background = background;
        this.session = session;
        overlapNanos = Math.min(session.ttlNanos / 30, ATTEMPT_MAX_NANOS / 3);
    }

    void run() throws InterruptedException {
        var wait = Wait.of(Wait.FOREVER);
        while (!wait.await(session.ended, session.nanosUntilKeepalive()) && session.isAlive()) {
            var key = UUID.randomUUID().toString();
            for (int attempt = 1; isDue(); attempt++) {
                if (wait.await(start(attempt, key), Math.min(overlapNanos, session.remainingNanos())) && isDue()) {
                    wait.await(session.ended, Math.min(Math.min(RETRY_NANOS, overlapNanos), session.remainingNanos()));
                }
            }
        }
    }

    private boolean isDue() {
        return session.isAlive() && session.nanosUntilKeepalive() <= 0;
    }

    private Future<?> start(int attempt, String key) {
        var task = new FutureTask<Void>(() -> {
            send(attempt, key);
            return null;
        });
        try {
            if (!background.execute(task::run)) {
                throw new ClientClosedException();
            }
        } catch (OutOfMemoryError e) { // a temporary lack of threads must not end the session
            task.run();
        }
        return task;
    }

    private void send(int attempt, String key) throws InterruptedException {
        long sentNanos = System.nanoTime();
        var request = Request.post(Request.path("sessions", session.id, "keepalive"), Map.of())
                .within(Duration.ofNanos(Math.min(session.remainingNanos(), ATTEMPT_MAX_NANOS)))
                .asOverlappingAttempt(attempt, key);
        try {
            cluster.sendInterruptibly(request);
            session.confirm(sentNanos); // a node never replays a keepalive, so this attempt has itself been confirmed
        } catch (RuntimeException | OutOfMemoryError e) {
            if (e instanceof HoldfastException problem && problem.code().equals("session-gone")) {
                session.end(GrantLoss.Reason.SESSION_ENDED, problem.getMessage());
            } else if (attempt % ATTEMPTS_PER_WARNING == 0 && !(e instanceof ClientClosedException)) {
                LOG.log(Level.WARNING, "the keepalive of session " + session.id + " failed: " + e);
            }
        }
    }
}
