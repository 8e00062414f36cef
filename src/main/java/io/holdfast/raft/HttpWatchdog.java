package io.holdfast.raft;

import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the clients of a leader that accepts no HTTP connections, which Raft does not notice: it first extends their
 * sessions, and then has the leadership transferred. Both are bounded, because all nodes may be overloaded. See
 * docs/operate/nodes.md.
 */
final class HttpWatchdog {

    private static final long SUSPECT_MILLIS = 1_000;
    private static final long BLOCKED_MILLIS = 5_000;

    /** A node whose request threads wait for processors is given this many times as long. */
    private static final int SATURATION_FACTOR = 3;

    /** A longer time between two checks is a pause of the whole process, and does not count. */
    private static final long STEP_MILLIS_MAX = 500;

    private static final long EXTENSION_MILLIS_MAX = 30_000;

    /** The allowance for extensions recovers by one part in this many of the time in which the port works. */
    private static final int RECOVERY_DIVISOR = 10;

    private static final long DECLINE_MILLIS_MIN = 60_000;

    /** A blockage that begins this soon after the node has stopped declining leadership is a recurrence. */
    private static final long RECURRENCE_MILLIS = 600_000;

    private static final Logger LOG = LoggerFactory.getLogger(HttpWatchdog.class);

    /**
     * The measures that are due after a check.
     *
     * @param extensionMillis the time to add to all sessions
     */
    record Measures(long extensionMillis, boolean handsOver) {}

    private volatile BooleanSupplier isWaiting = () -> false;
    private volatile boolean declinesLeadership;
    private long checkedMillis = Long.MIN_VALUE / 2;
    private long waitedMillis;
    private long untilHandoverMillis = BLOCKED_MILLIS;
    private long allowanceMillis = EXTENSION_MILLIS_MAX;
    private volatile boolean isBlocked;
    private long declineMillis;
    private long declineUntilMillis = Long.MIN_VALUE / 2;

    /** @param probe returns whether this node's connection to its own HTTP port is unanswered; must not block */
    void watch(BooleanSupplier probe) {
        isWaiting = probe;
    }

    /** Whether the port is blocked or was recently, so that optional transfers should go to other nodes. */
    boolean declinesLeadership() {
        return declinesLeadership;
    }

    /** Whether the port has served no new connection for several seconds. */
    boolean isBlocked() {
        return isBlocked;
    }

    /** Called four times a second by one thread, with a monotonic time. */
    Measures tick(long nowMillis, boolean isSaturated) {
        long step = Math.min(nowMillis - checkedMillis, STEP_MILLIS_MAX);
        checkedMillis = nowMillis;
        var measures = isWaiting.getAsBoolean()
                ? new Measures(extension(step), isHandoverDue(isSaturated ? step / SATURATION_FACTOR : step))
                : recover(step);
        if (isBlocked) {
            declineUntilMillis = nowMillis + declineMillis;
        }
        declinesLeadership = nowMillis < declineUntilMillis;
        return measures;
    }

    /** The first extension also covers the time before the suspicion. */
    private long extension(long step) {
        boolean wasSuspect = waitedMillis >= SUSPECT_MILLIS;
        waitedMillis += step;
        if (waitedMillis < SUSPECT_MILLIS) {
            return 0;
        }
        long extension = Math.min(wasSuspect ? step : waitedMillis, allowanceMillis);
        allowanceMillis -= extension;
        return extension;
    }

    private boolean isHandoverDue(long step) {
        untilHandoverMillis -= step;
        if (untilHandoverMillis > 0) {
            return false;
        }
        untilHandoverMillis = BLOCKED_MILLIS;
        if (!isBlocked) {
            block();
        }
        return true;
    }

    /** A new leader renews all sessions, so transfers must become rarer until even the longest session can expire. */
    private void block() {
        isBlocked = true;
        if (!declinesLeadership) {
            boolean recurs = checkedMillis - declineUntilMillis < RECURRENCE_MILLIS;
            declineMillis = recurs ? 2 * declineMillis : DECLINE_MILLIS_MIN;
        }
        LOG.warn(
                "http=BLOCKED: a new connection has not been served for {} ms, so this node offers its leadership to"
                        + " others; check its connections against server.tomcat.max-connections, its open files, and"
                        + " its CPU load",
                waitedMillis);
    }

    private Measures recover(long step) {
        if (isBlocked) {
            LOG.info("http=ACCEPTING was=BLOCKED");
        }
        isBlocked = false;
        waitedMillis = 0;
        untilHandoverMillis = BLOCKED_MILLIS;
        allowanceMillis = Math.min(allowanceMillis + step / RECOVERY_DIVISOR, EXTENSION_MILLIS_MAX);
        return new Measures(0, false);
    }
}
