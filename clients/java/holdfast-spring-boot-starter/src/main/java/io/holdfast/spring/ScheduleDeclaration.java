package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Json;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.ScheduleSettings;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/**
 * A {@link QueueSchedule} whose placeholders are resolved.
 *
 * @param template the name before its placeholders were resolved
 * @param method the annotated method, as {@code Class.method}
 */
record ScheduleDeclaration(String name, String template, String method, ScheduleSettings settings, String body) {

    /** The attribute with which a message names its schedule. */
    static final String ATTRIBUTE = "schedule";

    /** The attribute that distinguishes the messages of annotations from those of other schedules. */
    static final String DECLARED = "schedule-declared";

    /** The attribute that names the annotated method, because the name of its schedule can differ between instances. */
    static final String METHOD = "schedule-method";

    /** The attribute with the unresolved name, which distinguishes another instance's schedule from a renamed one. */
    static final String TEMPLATE = "schedule-template";

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleDeclaration.class);
    private static final ScheduleSettings DISABLED = ScheduleSettings.cron(Scheduled.CRON_DISABLED);

    /** Returns the schedules of a method. */
    static List<ScheduleDeclaration> of(Method method, ConfigurableBeanFactory beans) {
        UnaryOperator<String> resolver = text -> text.isEmpty() ? text : Placeholders.evaluate(text, beans);
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, QueueSchedule.class).stream()
                .map(schedule -> new ScheduleDeclaration(
                        Placeholders.evaluate(schedule.name(), beans),
                        schedule.name(),
                        method.getDeclaringClass().getName() + "." + method.getName(),
                        settings(schedule, resolver),
                        requireJson(resolver.apply(schedule.body()))))
                .toList();
    }

    private static ScheduleSettings settings(QueueSchedule schedule, UnaryOperator<String> resolver) {
        if (resolver.apply(schedule.cron()).equals(Scheduled.CRON_DISABLED)) {
            return DISABLED;
        }
        Assert.isTrue(
                schedule.cron().isEmpty() != schedule.every().isEmpty(), "a schedule must have either cron or every");
        var times = schedule.cron().isEmpty()
                ? ScheduleSettings.every(DurationStyle.detectAndParse(resolver.apply(schedule.every())))
                : ScheduleSettings.cron(resolver.apply(schedule.cron()));
        var settings = times.zone(ZoneId.of(resolver.apply(schedule.zone()))).overlap(schedule.overlap());
        return schedule.catchUp().isEmpty()
                ? settings
                : settings.catchUp(DurationStyle.detectAndParse(resolver.apply(schedule.catchUp())));
    }

    private static String requireJson(String body) {
        try {
            Json.read(body);
            return body;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the body of a schedule must be JSON: " + e.getMessage(), e);
        }
    }

    boolean isEnabled() {
        return !settings.equals(DISABLED);
    }

    boolean hasSameDefinitionAs(ScheduleDeclaration other) {
        return settings.equals(other.settings) && body.equals(other.body);
    }

    /** Returns whether an occurrence comes from this annotation in any instance. */
    boolean isSourceOf(Map<String, String> attributes) {
        return method.equals(attributes.get(METHOD)) && template.equals(attributes.get(TEMPLATE));
    }

    /** Returns attributes like those of an occurrence. */
    Map<String, String> sampleAttributes() {
        return Map.of(ATTRIBUTE, name, "scheduled-at", "2030-01-31T08:00:00Z");
    }

    /** Defines the schedule. The queue is created only if it is missing, because that needs a higher role. */
    void define(MessageQueue queue, Runnable createQueue) {
        try {
            applyTo(queue);
        } catch (HoldfastException e) {
            if (!e.code().equals("queue-unknown")) {
                throw e;
            }
            createQueue.run();
            applyTo(queue);
        }
    }

    /** A disabled declaration deletes nothing, because other instances may have enabled it. */
    private void applyTo(MessageQueue queue) {
        if (isEnabled()) {
            var message = Message.of(Content.jsonText(body))
                    .attribute(DECLARED, "true")
                    .attribute(METHOD, method)
                    .attribute(TEMPLATE, template);
            queue.schedule(name, settings, message);
            return;
        }
        for (var existing : queue.schedules()) {
            if (existing.name().equals(name) && !existing.isPaused()) {
                LOG.warn(
                        "The schedule {} of {} is disabled here, so its messages wait for another instance; if none runs it, pause or delete it",
                        name,
                        queue.name());
            }
        }
    }
}
