package io.holdfast.cluster;

/**
 * A way in which a running node fails to serve.
 *
 * @param detail the measurement or the last error
 */
public record Symptom(Cause cause, String detail) {

    /** Nodes exchange these constants, so new ones must be appended, under a new feature level. */
    public enum Cause {
        HTTP_BLOCKED,
        HTTP_TIMEOUT,
        HTTP_ERROR,
        CERTIFICATE,
        CLOCK,
        SECRET,
        FORWARDING,
        AUDIT,
        STALLED_DISK,
        SLOW_DISK,
        SLOW_RESPONSES,
        THREADS,
        REQUESTS;

        /** Whether the node is late rather than broken. That fluctuates, and may follow the leadership to another node. */
        public boolean isSlowness() {
            return this == SLOW_DISK || this == SLOW_RESPONSES || this == HTTP_TIMEOUT || this == HTTP_BLOCKED;
        }
    }
}
