package io.holdfast.client;

import java.time.Duration;

/**
 * Describes why a lock could not be acquired.
 *
 * @param lock the name of the lock
 * @param owner the first holder; empty if the lock is blocked only by a lock delay or a minimum hold time
 * @param held how long the first holder has held the lock
 * @param holders the number of holders
 * @param waiters the number of other waiters
 */
public record LockObstacle(String lock, String owner, Duration held, int holders, int waiters) {

    /** @param state a ticket or a problem response */
    static LockObstacle of(String lock, JsonObject state) {
        var holders = state.list("holders");
        var first = JsonObject.of(holders.isEmpty() ? null : holders.get(0));
        return new LockObstacle(
                lock,
                first.text("owner").isEmpty() ? first.text("session") : first.text("owner"),
                Duration.ofMillis(first.number("heldMillis", 0)),
                holders.size(),
                (int) state.number("waiters", state.number("position", 1) - 1));
    }

    @Override
    public String toString() {
        return (owner.isEmpty() ? "temporarily unavailable" : owner + " for " + format(held))
                + (holders > 1 ? ", " + (holders - 1) + " more" : "")
                + (waiters > 0 ? ", " + waiters + " waiting" : "");
    }

    private static String format(Duration time) {
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        return time.toMinutes() > 0 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }
}
