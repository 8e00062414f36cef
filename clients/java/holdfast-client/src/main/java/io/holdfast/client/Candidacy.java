package io.holdfast.client;

import java.lang.System.Logger.Level;

/**
 * A standing candidacy in an election, which campaigns again whenever a term ends. Errors are logged and retried.
 *
 * @see Election#participate
 */
public final class Candidacy implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Candidacy.class.getName());

    private final LeadershipListener listener;
    private final BackgroundLoop loop;
    private volatile Leadership current;

    Candidacy(BackgroundTasks background, Election election, String value, LeadershipListener listener) {
        this.listener = listener;
        loop = new BackgroundLoop("candidacy in " + election.name(), () -> serve(election.campaign(value)));
        background.start(loop);
    }

    private void serve(Leadership leadership) throws InterruptedException {
        current = leadership;
        var interrupted = leadership.ended.thenRun(loop::interrupt);
        try {
            listener.onElected(leadership);
            if (!loop.isStopped()) { // the listener may have consumed the interrupt
                Wait.of(Wait.FOREVER).await(interrupted, Wait.FOREVER.toNanos());
            }
        } finally {
            current = null;
            loop.runShielded(() -> {
                try (leadership) {
                    listener.onRevoked(leadership);
                } catch (GrantLostException e) {
                    LOG.log(
                            Level.WARNING,
                            "lost the leadership of {0}: {1}",
                            leadership.names(),
                            e.loss().detail());
                } finally {
                    interrupted.join(); // this term's interrupt must not hit the next term
                }
            });
        }
    }

    /** Returns whether this candidate is currently the leader. The check sends no request. */
    public boolean isLeader() {
        var leadership = current;
        return leadership != null && leadership.isHeld();
    }

    /** Withdraws from the election. If this candidate is the leader, waits for its callbacks to return and resigns. */
    @Override
    public void close() {
        loop.stopAndJoin();
    }
}
