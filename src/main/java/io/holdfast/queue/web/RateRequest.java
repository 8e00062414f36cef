package io.holdfast.queue.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.Bounds;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A rate limit in the settings of a queue. */
@Schema(name = "RateRequest", description = "Any interval T has at most burst + T * count / per deliveries")
@JsonInclude(JsonInclude.Include.NON_NULL)
record RateRequest(
        @Schema(description = "Deliveries per period: 1 to 1,000,000", requiredMode = REQUIRED) @Nullable
        Integer count,

        @Schema(description = "The period: 1ms to 24h, by default 1s", example = "1m") @Nullable
        String per,

        @Schema(description = "Deliveries allowed at once: by default those of 100ms, at least 1") @Nullable
        Integer burst) {

    private static final long DEFAULT_PERIOD_MILLIS = 1_000;

    /** Omits a default burst, so that it follows when the count or the period is edited. */
    static @Nullable RateRequest of(@Nullable DeliveryRate rate) {
        if (rate == null) {
            return null;
        }
        boolean isDefault = rate.equals(DeliveryRate.of(rate.count(), rate.perMillis()));
        return new RateRequest(rate.count(), Bounds.duration(rate.perMillis()), isDefault ? null : rate.burst());
    }

    DeliveryRate parse(String field) {
        int deliveries = RequestInput.required(field + ".count", count);
        long period = Durations.millis(field + ".per", per, DEFAULT_PERIOD_MILLIS);
        try {
            return burst == null ? DeliveryRate.of(deliveries, period) : new DeliveryRate(deliveries, period, burst);
        } catch (IllegalArgumentException e) {
            throw ProblemException.badRequest(field + "." + e.getMessage());
        }
    }
}
