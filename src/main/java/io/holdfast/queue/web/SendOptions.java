package io.holdfast.queue.web;

import io.holdfast.core.Bounds;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.OutgoingMessage;
import io.holdfast.web.Durations;
import io.holdfast.web.Instants;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The options of a message, besides its content. */
record SendOptions(
        @Nullable String group, @Nullable String deduplicationId, int priority, long delayMillis, long ttlMillis) {

    static final SendOptions NONE = new SendOptions(null, null, 0, 0, 0);

    static final String GROUP = "Holdfast-Group";
    static final String DEDUPLICATION_ID = "Holdfast-Deduplication-Id";
    static final String PRIORITY = "Holdfast-Priority";
    static final String DELAY = "Holdfast-Delay";
    static final String DELIVER_AT = "Holdfast-Deliver-At";
    static final String SUBJECT = "Holdfast-Subject";
    static final String TTL = "Holdfast-Ttl";

    /** Prefix of headers with an attribute of the message. */
    static final String ATTRIBUTE = "holdfast-attribute-";

    /**
     * The options of a message in the query, for clients that cannot send headers.
     *
     * @param attribute values of the parameters {@code attribute.NAME}
     */
    record Query(
            @Nullable String group,
            @Nullable String deduplicationId,
            @Nullable String priority,
            @Nullable String delay,
            @Nullable String deliverAt,
            @Nullable String ttl,
            Map<String, String> attribute) {}

    /** Parses the options of a message that is the whole request body, from the headers or else from the query. */
    static SendOptions of(DataGroupMutation mutation, Query query) {
        var priority = option(mutation, PRIORITY, query.priority());
        return of(
                option(mutation, GROUP, query.group()),
                option(mutation, DEDUPLICATION_ID, query.deduplicationId()),
                priority == null ? 0 : RequestInput.integer("priority", priority),
                delay(
                        option(mutation, DELAY, query.delay()),
                        option(mutation, DELIVER_AT, query.deliverAt()),
                        mutation.clock()),
                option(mutation, TTL, query.ttl()));
    }

    static SendOptions of(
            @Nullable String group,
            @Nullable String deduplicationId,
            int priority,
            long delayMillis,
            @Nullable String ttl) {
        long ttlMillis = Durations.millis("ttl", ttl, OutgoingMessage.TTL_QUEUE_DEFAULT);
        return new SendOptions(
                group(group),
                deduplicationId,
                priority,
                delayMillis,
                ttl != null && ttlMillis == 0 ? OutgoingMessage.TTL_UNLIMITED : ttlMillis);
    }

    /** The name of a message group in Unicode's normal form C, so that names which look the same are one group. */
    static @Nullable String group(@Nullable String given) {
        return given == null ? null : RequestInput.normal(given);
    }

    /** Parses a delay, or an instant, which is converted to a delay because the cluster has its own clock. */
    static long delay(@Nullable String delay, @Nullable String deliverAt, InstantSource clock) {
        if (deliverAt == null) {
            return Durations.millis("delay", delay, 0);
        }
        if (delay != null) {
            throw ProblemException.badRequest("\"delay\" and \"deliverAt\" are mutually exclusive; send one of them");
        }
        var until = Duration.between(clock.instant(), Instants.read("deliverAt", deliverAt));
        if (until.toMillis() > QueueLimits.DELAY_MILLIS_MAX) {
            throw ProblemException.badRequest(
                    "\"deliverAt\" must be within " + Bounds.duration(QueueLimits.DELAY_MILLIS_MAX) + " from now, not "
                            + RequestInput.quoted(deliverAt));
        }
        return Math.max(0, until.toMillis());
    }

    static @Nullable String option(DataGroupMutation mutation, String header, @Nullable String otherwise) {
        var value = mutation.request().getHeader(header);
        if (value != null) {
            mutation.addToFingerprint(header + ':' + value);
            return ContentTypes.headerText(header, value);
        }
        return otherwise;
    }

    /** Parses the attributes in headers and in the query. */
    static Map<String, String> attributes(DataGroupMutation mutation, Query query) {
        var attributes = new TreeMap<String, String>();
        query.attribute().forEach((name, value) -> attributes.put(name.toLowerCase(Locale.ROOT), value));
        mutation.request().getHeaderNames().asIterator().forEachRemaining(name -> {
            var lower = name.toLowerCase(Locale.ROOT);
            if (lower.startsWith(ATTRIBUTE)) {
                attributes.put(
                        lower.substring(ATTRIBUTE.length()),
                        ContentTypes.headerText(lower, mutation.request().getHeader(name)));
            }
        });
        return attributes;
    }

    OutgoingMessage outgoingMessage(Envelope envelope) {
        return new OutgoingMessage(group, deduplicationId, priority, delayMillis, ttlMillis, envelope);
    }
}
