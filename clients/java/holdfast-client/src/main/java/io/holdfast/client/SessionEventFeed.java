package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;

/**
 * Polls a session's events, so that a force-release is reported immediately. This is best effort: if an event is missed
 * or the server has no feed, the next request that uses the grant detects the loss.
 */
final class SessionEventFeed implements InterruptibleTask {

    private static final System.Logger LOG = System.getLogger(SessionEventFeed.class.getName());

    private static final Duration POLL = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String OLDEST = "&since=oldest";
    private static final List<String> LOSSES = List.of("lock.lost", "semaphore.lost", "election.lost");

    private final ClusterClient cluster;
    private final ClientSession session;

    SessionEventFeed(ClusterClient cluster, ClientSession session) {
        this.cluster = cluster;
        this.session = session;
    }

    @Override
    public void run() throws InterruptedException {
        // This client causes all other events itself; receiving them would double the number of requests.
        var path = Request.path("sessions", session.id, "events") + "?wait=" + Request.duration(POLL) + "&types="
                + String.join(",", LOSSES);
        // Start with the oldest event, to include losses that precede the first poll.
        var since = OLDEST;
        while (session.isAlive()) {
            try {
                var response = cluster.sendInterruptibly(
                                Request.get(path + since).held(POLL).toLeader())
                        .json();
                response.objects("events").forEach(this::report);
                since = "&since=" + Request.encode(response.text("last"));
            } catch (ClusterUnavailableException e) {
                Thread.sleep(PAUSE.toMillis());
            } catch (HoldfastException e) {
                if (e.code().equals("session-gone")) {
                    session.end(GrantLoss.Reason.SESSION_ENDED, e.getMessage());
                } else if (e.code().equals("events-compacted")) {
                    since = OLDEST;
                } else {
                    LOG.log(Level.DEBUG, "cannot follow the events of session {0}: {1}", session.id, e.getMessage());
                    return;
                }
            }
        }
    }

    private void report(JsonObject event) {
        if (LOSSES.contains(event.text("type"))) {
            var cause = event.text("cause").isEmpty()
                    ? "revoked by the server"
                    : "revoked by the server: " + event.text("cause");
            session.lose(event, cause);
        }
    }
}
