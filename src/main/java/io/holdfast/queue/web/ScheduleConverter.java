package io.holdfast.queue.web;

import io.holdfast.cluster.NodeRuntime;
import io.holdfast.core.AccessRole;
import io.holdfast.core.Bounds;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.ScheduleOperations;
import io.holdfast.web.Caller;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.StoredJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Converts between the settings of a schedule in the API and its definition, without loss. */
@Component
final class ScheduleConverter {

    private static final String TEXT = "text/plain;charset=utf-8";

    private final JsonMapper mapper;
    private final InstantSource clock;
    private final ScheduleOperations schedules;

    ScheduleConverter(JsonMapper mapper, NodeRuntime runtime, ScheduleOperations schedules) {
        this.mapper = mapper;
        this.clock = runtime.clock();
        this.schedules = schedules;
    }

    ScheduleDefinition parse(ScheduleRequest request) {
        return request.parse(message -> schedules.template(message.parse(mapper, clock)));
    }

    static boolean showsMessages(String queue) {
        return Caller.current().access().allows(AccessRole.WRITER, "queue", queue);
    }

    /** Omits the message unless the caller may read the messages of the queue. */
    ScheduleRequest format(String queue, ScheduleDefinition definition, @Nullable Boolean paused) {
        var timing = definition.timing();
        return new ScheduleRequest(
                timing.cron(),
                duration(timing.everyMillis()),
                timing.zone(),
                RequestInput.word(definition.overlap()),
                duration(definition.catchUpMillis()),
                paused,
                showsMessages(queue) ? format(definition.message()) : null);
    }

    private MessageRequest format(NewMessage message) {
        var envelope = Envelope.fromPayload(message.payload());
        var type = envelope.contentType();
        var bytes = envelope.body();
        var json = ContentTypes.isJson(type) ? StoredJson.parse(mapper, ByteBuffer.wrap(bytes)) : null;
        var text = new String(bytes, StandardCharsets.UTF_8);
        boolean isJson = json != null && !json.isNull() && Arrays.equals(bytes, mapper.writeValueAsBytes(json));
        boolean isText =
                !isJson && !type.equals(Envelope.OCTETS) && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8));
        var defaultType = isJson ? MediaType.APPLICATION_JSON_VALUE : isText ? TEXT : Envelope.OCTETS;
        return new MessageRequest(
                isJson ? json : null,
                isText ? text : null,
                isJson || isText ? null : Base64.getEncoder().encodeToString(bytes),
                type.equals(defaultType) ? null : type,
                envelope.attributes().isEmpty() ? null : envelope.attributes(),
                message.group(),
                null,
                message.priority() == 0 ? null : message.priority(),
                duration(message.delayMillis()),
                null,
                duration(message.ttlMillis()),
                null);
    }

    private static @Nullable String duration(long millis) {
        return millis == 0 ? null : Bounds.duration(millis);
    }
}
