package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;

/**
 * Polls a session's events, so that losses are reported immediately and all waiting threads share one connection. Nothing
 * depends on it for safety: the next request that uses a grant detects its loss, and a waiting thread reads its ticket
 * after a gap, or polls it if the feed has failed.
 */
final class SessionEventFeed implements InterruptibleTask {

    private static final System.Logger LOG = System.getLogger(SessionEventFeed.class.getName());

    /** Limits how long a node that is cut off from the leader delays grants. */
    private static final Duration POLL = Duration.ofSeconds(5);

    private static final String OLDEST = "oldest";
    private static final List<String> LOSSES = List.of("lock.lost", "semaphore.lost", "election.lost");

    /** This client learns of all other events from its own requests; receiving them would double their number. */
    private static final String LOSSES_AND_WAITS = "?types=" + String.join(",", LOSSES)
            + ",lock.granted,lock.wait-ended,semaphore.granted,semaphore.wait-ended,election.elected"
            + ",election.wait-ended&waited=true";

    private final ClusterClient cluster;
    private final ClientSession session;

    /** Starts with the oldest event, to include those that precede the first poll. */
    private String since = OLDEST;

    private boolean hasMissedEvents;

    SessionEventFeed(ClusterClient cluster, ClientSession session) {
        this.cluster = cluster;
        this.session = session;
    }

    static boolean isLoss(JsonObject event) {
        return LOSSES.contains(event.text("type"));
    }

    @Override
    public void run() throws InterruptedException {
        try {
            while (session.isAlive()) {
                try {
                    poll();
                } catch (HoldfastException e) {
                    if (e.isTemporary()) {
                        cluster.pauseBeforeRepeating(Wait.of(Duration.ZERO));
                    } else if (e.code().equals("session-gone")) {
                        session.end(GrantLoss.Reason.SESSION_ENDED, e.getMessage());
                    } else if (e.code().equals("events-compacted")) {
                        since = OLDEST;
                        hasMissedEvents = true;
                    } else {
                        LOG.log(
                                Level.DEBUG,
                                "cannot follow the events of session {0}: {1}",
                                session.id,
                                e.getMessage());
                        return;
                    }
                }
            }
        } finally {
            session.inboxes.onFeedEnded();
        }
    }

    private void poll() throws InterruptedException {
        // A gap is reported only once the feed has a position again, so that no second gap can follow unnoticed.
        boolean mayHaveGap = since.equals(OLDEST);
        var hold = mayHaveGap ? Duration.ZERO : POLL;
        var target = Request.path("sessions", session.id, "events") + LOSSES_AND_WAITS + "&wait="
                + Request.duration(hold) + "&since=" + Request.encode(since);
        var response = cluster.sendInterruptibly(Request.get(target).held(hold).toLeader())
                .json();
        for (var event : response.objects("events")) {
            session.inboxes.deliver(event);
            if (isLoss(event)) {
                session.lose(event);
            }
        }
        since = response.text("last");
        if (mayHaveGap) {
            session.inboxes.reportGap();
        }
        if (hasMissedEvents) {
            session.verifyGrants();
            hasMissedEvents = false;
        }
    }
}
