package io.holdfast.client;

import java.time.Duration;

/** Counts the events behind {@link ClientStatistics}. */
final class ClientCounters {

    private long acquired;
    private long notAcquired;
    private long released;
    private long lost;
    private Duration waitTime = Duration.ZERO;
    private Duration holdTime = Duration.ZERO;
    private long sessionsOpened;
    private long sessionsLost;

    /** @param hold the result of the attempt; null if it failed */
    synchronized void onAttempt(Wait wait, Hold hold) {
        long now = System.nanoTime();
        waitTime = waitTime.plusNanos(now - wait.beginNanos());
        if (hold == null) {
            notAcquired++;
        } else {
            acquired++;
            hold.ended.thenAccept(isLost -> onHoldEnded(isLost, System.nanoTime() - now));
        }
    }

    private synchronized void onHoldEnded(boolean isLost, long heldNanos) {
        holdTime = holdTime.plusNanos(heldNanos);
        if (isLost) {
            lost++;
        } else {
            released++;
        }
    }

    synchronized void onOpened(ClientSession session) {
        sessionsOpened++;
        session.ended.thenAccept(this::onSessionEnded);
    }

    private synchronized void onSessionEnded(ClientSession.End end) {
        if (!end.equals(ClientSession.CLOSED)) {
            sessionsLost++;
        }
    }

    synchronized ClientStatistics snapshot(boolean isSessionAlive) {
        return new ClientStatistics(
                acquired - released - lost,
                acquired,
                notAcquired,
                released,
                lost,
                waitTime,
                holdTime,
                isSessionAlive,
                sessionsOpened,
                sessionsLost);
    }
}
