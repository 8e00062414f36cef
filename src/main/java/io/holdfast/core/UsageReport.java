package io.holdfast.core;

/** Receives the current usage of {@link Limit limits}. */
public interface UsageReport {

    /**
     * Reports one instance of a limit, such as that of one queue shard. The fullest instance is shown.
     *
     * @param consumer what the instance belongs to, or its largest user; {@link LimitConsumer#NONE} if unknown
     */
    void add(Limit limit, LimitConsumer consumer, long used, long max);

    /** Reports a limit whose usage is not attributed to a consumer. */
    default void add(Limit limit, long used, long max) {
        add(limit, LimitConsumer.NONE, used, max);
    }

    /** Attributes a part of {@link Machine#heapBytes} to a consumer. The parts of one consumer are summed. */
    void heap(LimitConsumer consumer, long bytes);
}
