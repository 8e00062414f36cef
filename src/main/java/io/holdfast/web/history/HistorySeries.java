package io.holdfast.web.history;

import java.util.function.ToDoubleFunction;

/**
 * One statistic of the history.
 *
 * @param name its name in the API
 * @param <V> the statistics of one shard or partition
 */
public record HistorySeries<V>(String name, Aggregation aggregation, ToDoubleFunction<V> value) {

    /** How the values of the parts form the value of the whole. */
    public enum Aggregation {
        SUM,
        MAX,
        /** The sum of the increases per second of a counter. */
        RATE
    }
}
