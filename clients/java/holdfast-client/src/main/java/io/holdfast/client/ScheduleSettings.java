package io.holdfast.client;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The times at which a schedule sends its message. Instances are immutable; each method returns a modified copy. The
 * server supplies the defaults and validates the values.
 */
public final class ScheduleSettings {

    /** What happens to an occurrence while the previous message is ready, delayed or in flight. */
    public enum Overlap {
        /** The occurrence is skipped. */
        SKIP,
        /** Its message is sent. */
        ALLOW
    }

    final Settings values;

    private ScheduleSettings(Settings values) {
        this.values = values;
    }

    /** Follows a cron expression: five fields, six with leading seconds, or a macro such as {@code @daily}. */
    public static ScheduleSettings cron(String expression) {
        return new ScheduleSettings(Settings.NONE.with("cron", expression));
    }

    /** Repeats at an interval of whole seconds, which is aligned to the epoch. */
    public static ScheduleSettings every(Duration interval) {
        return new ScheduleSettings(Settings.NONE.with("every", interval));
    }

    /** Sets the time zone of the cron expression. The default is UTC. */
    public ScheduleSettings zone(ZoneId zone) {
        return new ScheduleSettings(
                values.with("zone", zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId()));
    }

    /** Sets whether messages may overlap. The default is {@link Overlap#SKIP}. */
    public ScheduleSettings overlap(Overlap policy) {
        return new ScheduleSettings(values.with("overlap", policy));
    }

    /** Sets how late the latest missed occurrence may still be sent. The default is 365 days. */
    public ScheduleSettings catchUp(Duration time) {
        return new ScheduleSettings(values.with("catchUp", time));
    }

    /** Sets whether the schedule is paused. By default, a new schedule runs, and an existing one keeps its state. */
    public ScheduleSettings paused(boolean isPaused) {
        return new ScheduleSettings(values.with("paused", isPaused));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScheduleSettings settings && values.equals(settings.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return "ScheduleSettings" + values.members();
    }
}
