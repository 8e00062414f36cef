package io.holdfast.diagnosis;

import static io.holdfast.diagnosis.Severity.CRITICAL;
import static io.holdfast.diagnosis.Severity.NOTE;
import static io.holdfast.diagnosis.Severity.WARNING;

import java.time.Duration;
import java.util.Locale;

/**
 * The kinds of findings, in the order of the report: causes before their effects. Codes are part of the API: they may
 * be added, never changed. Each has a section in docs/operate/alerts.md, and a scenario on real nodes.
 */
public enum FindingCode {
    CLUSTER_DUPLICATED(CRITICAL),
    NODE_DUPLICATED(CRITICAL),
    NODE_FOREIGN(WARNING),
    NODE_NOT_MEMBER(WARNING),
    DISK_UNCONFIRMED(WARNING),
    NODE_DOWN(WARNING),
    LINK_BLOCKED(WARNING),
    HTTP_BLOCKED(WARNING),
    NODE_IMPAIRED(WARNING),
    MAJORITY_LOST(CRITICAL),
    REPLICA_DIVERGED(CRITICAL),
    REPLICA_DISPUTED(CRITICAL),
    NO_LEADER(CRITICAL, 10),
    DISK_FULL(CRITICAL),
    MEMORY_FULL(CRITICAL),
    LIMIT_REACHED(CRITICAL, 10),
    AUTHENTICATION_OFF(CRITICAL),
    SETTING_INVALID(WARNING),
    DATA_QUARANTINED(WARNING),
    UPGRADE_UNFINISHED(WARNING),
    NODE_NOT_FOLLOWING(WARNING, 10),
    NODE_LAGGING(WARNING, 10),
    DIAGNOSIS_INCOMPLETE(WARNING),
    MEMBERSHIP_STALLED(WARNING),
    NO_FAULT_TOLERANCE(WARNING),
    PLACEMENT_AT_RISK(WARNING),
    ELECTION_TIMEOUT_UNSUITABLE(WARNING),
    GROUP_SATURATED(WARNING),
    DISK_LOW(WARNING),
    CPU_LOW(WARNING, 30),
    HEAP_LOW(WARNING, 15),
    FILES_LOW(WARNING),
    LIMIT_NEAR(WARNING),
    CERTIFICATE_EXPIRING(WARNING),
    KEY_EXPIRING(WARNING),
    REDIS_REPLICA(WARNING),
    REDIS_UNAVAILABLE(WARNING),
    MIRROR_FOREIGN(WARNING),
    MIRROR_INCOMPLETE(WARNING, 15),
    WRITE_BACK_STALLED(WARNING),
    QUEUE_FULL(WARNING),
    MESSAGE_GROUP_FULL(WARNING),
    QUEUE_ALMOST_FULL(WARNING),
    DEAD_LETTERS(WARNING),
    QUEUE_BACKLOG_OLD(WARNING),
    MESSAGES_EXPIRING(WARNING),
    MESSAGE_GROUP_STUCK(WARNING),
    SCHEDULE_SKIPPING(WARNING),
    SCHEDULE_LATE(WARNING),
    LOCK_WAITERS(WARNING),
    REQUESTS_FAILING(WARNING, 20),
    QUEUE_PAUSED(NOTE),
    MESSAGE_GROUP_DOMINANT(NOTE),
    LOCK_HELD_LONG(NOTE),
    SINGLE_NODE(NOTE),
    REBALANCING(NOTE),
    LEADER_CHANGES(NOTE),
    DEADLOCKS(NOTE),
    DEADLOCK_SEARCH_TRUNCATED(NOTE),
    ERRORS_LOGGED(NOTE);

    private final Severity severity;
    private final int delaySeconds;

    FindingCode(Severity severity) {
        this(severity, 0);
    }

    FindingCode(Severity severity, int delaySeconds) {
        this.severity = severity;
        this.delaySeconds = delaySeconds;
    }

    public Severity severity() {
        return severity;
    }

    /**
     * How long the condition must last to have its severity, because it also occurs briefly in a healthy cluster. Until
     * then, a critical one is reported as a warning, and any other is not reported.
     */
    public Duration delay() {
        return Duration.ofSeconds(delaySeconds);
    }

    /** Whether {@code holdfast doctor} exits with 1. Scripts rely on this, so it does not follow from the severity. */
    public boolean failsDoctor() {
        return switch (this) {
            case CLUSTER_DUPLICATED,
                    NODE_DUPLICATED,
                    NODE_FOREIGN,
                    NODE_NOT_MEMBER,
                    DISK_UNCONFIRMED,
                    NODE_DOWN,
                    LINK_BLOCKED,
                    NODE_IMPAIRED,
                    MAJORITY_LOST,
                    REPLICA_DIVERGED,
                    REPLICA_DISPUTED,
                    NO_LEADER,
                    MEMORY_FULL,
                    AUTHENTICATION_OFF,
                    SETTING_INVALID,
                    DATA_QUARANTINED -> true;
            default -> false;
        };
    }

    /** The code in the API, the metrics and the manual. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
