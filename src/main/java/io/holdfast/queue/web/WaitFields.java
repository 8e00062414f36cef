package io.holdfast.queue.web;

import io.holdfast.queue.QueueQueryResult.Waiting;
import io.holdfast.web.RequestInput;
import org.jspecify.annotations.Nullable;

/** Renders the fields {@code waitReason} and {@code waitMillis} of a queue, a group or a message. */
final class WaitFields {

    static final String REASON = "Why delivery is held back: paused, in-flight-limit, rate, group-order, group-delay,"
            + " group-concurrency, group-rate, group-paused or schedule-overlap; absent if only a consumer is missing";
    static final String MILLIS = "Time until the `waitReason` ends, if that is known";

    private WaitFields() {}

    static @Nullable String reason(@Nullable Waiting waiting) {
        return waiting == null ? null : RequestInput.word(waiting.reason());
    }

    static @Nullable Long millis(@Nullable Waiting waiting) {
        return waiting == null || waiting.millis() == 0 ? null : waiting.millis();
    }
}
