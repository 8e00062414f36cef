package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/**
 * A limit on deliveries. Any interval {@code t} has at most {@code burst + t * count / per} of them.
 *
 * @param count the deliveries in each period
 * @param per the period
 * @param burst the deliveries that may happen at once; with 0, those of a tenth of a second, but at least one
 */
public record Rate(int count, Duration per, int burst) {

    public Rate {
        Objects.requireNonNull(per, "per");
    }

    /** Returns a rate with the default burst. */
    public static Rate of(int count, Duration per) {
        return new Rate(count, per, 0);
    }

    /** Returns a copy with another burst. */
    public Rate withBurst(int deliveries) {
        return new Rate(count, per, deliveries);
    }

    Map<String, Object> toJson() {
        var values = Settings.NONE.with("count", count).with("per", per);
        return (burst == 0 ? values : values.with("burst", burst)).members();
    }
}
