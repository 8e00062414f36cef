package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.web.ProblemException;
import java.util.TreeMap;

/** Builds the messages of schedules. */
final class ScheduleMessages {

    private static final String SCHEDULE = "schedule";
    private static final String SCHEDULED_AT = "scheduled-at";
    private static final int ATTRIBUTES_MAX = Envelope.ATTRIBUTES_MAX - 2;

    private ScheduleMessages() {}

    /** Validates the message of a definition. */
    static NewMessage template(OutgoingMessage message, int bodyMax) {
        var names = message.envelope().attributes().keySet();
        if (names.contains(SCHEDULE) || names.contains(SCHEDULED_AT) || names.size() > ATTRIBUTES_MAX) {
            throw ProblemException.badRequest("a schedule adds the attributes %s and %s; specify at most %d others"
                    .formatted(SCHEDULE, SCHEDULED_AT, ATTRIBUTES_MAX));
        }
        var template = message.newMessage(bodyMax, QueueLimits.TTL_MILLIS_MAX);
        if (template.payload().bytes().length > ScheduleDefinition.MESSAGE_BYTES_MAX) {
            throw new ProblemException(
                    QueueProblems.tooLarge("the message of a schedule", ScheduleDefinition.MESSAGE_BYTES_MAX));
        }
        return template;
    }

    static NewMessage of(ScheduleRow row, String scheduledAt) {
        var template = row.definition().message();
        var envelope = Envelope.fromPayload(template.payload());
        var attributes = new TreeMap<>(envelope.attributes());
        attributes.put(SCHEDULE, row.id().name());
        attributes.put(SCHEDULED_AT, scheduledAt);
        var payload = new Envelope(envelope.contentType(), attributes, envelope.body()).toPayload();
        return new NewMessage(
                template.group(), null, 0, template.priority(), template.delayMillis(), template.ttlMillis(), payload);
    }
}
