package io.holdfast.web.history;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The history behind the console's charts.
 *
 * @param interval the time between two samples, of which 360 are kept
 */
@ConfigurationProperties("holdfast.history")
record HistoryProperties(@DefaultValue("10s") Duration interval) {

    static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(5);

    HistoryProperties {
        if (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
            throw new IllegalArgumentException("holdfast.history.interval must be between 1s and 5m, such as 10s, not "
                    + interval.toMillis() + "ms");
        }
    }
}
