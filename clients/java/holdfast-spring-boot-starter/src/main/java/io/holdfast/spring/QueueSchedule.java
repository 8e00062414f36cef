package io.holdfast.spring;

import io.holdfast.client.ScheduleSettings.Overlap;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a schedule for the queue of a {@link QueueListener} method. The cluster sends one message per occurrence, and
 * one instance of the application passes it to this method, even if the queue has other listener methods.
 *
 * <p>The schedule is created or replaced at startup, and a missing queue is created. A paused schedule stays paused.
 * Removing or renaming the declaration does not delete the schedule. All strings may contain placeholders.
 *
 * @see io.holdfast.client.MessageQueue#schedule
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(QueueSchedules.class)
public @interface QueueSchedule {

    /** The name of the schedule within its queue. Its messages have it in the header {@code schedule}. */
    String name();

    /** A cron expression with five fields or Spring's six. With {@code -}, this instance neither defines the schedule nor runs its occurrences. */
    String cron() default "";

    /** An interval of whole seconds, such as {@code 30s}, instead of {@link #cron}. */
    String every() default "";

    /** The time zone of {@link #cron}. It does not default to that of the JVM, which may differ between instances. */
    String zone() default "UTC";

    /** Whether a message is sent while the previous one is unfinished. */
    Overlap overlap() default Overlap.SKIP;

    /** How late the latest missed occurrence may still be sent. By default, the server's 365 days. */
    String catchUp() default "";

    /** The body of the messages, as JSON. */
    String body() default "{}";
}
