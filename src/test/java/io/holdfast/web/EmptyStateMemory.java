package io.holdfast.web;

import io.holdfast.cluster.StateMemory;
import io.holdfast.core.LimitConsumer;
import java.util.function.Function;

/** Reports that the state uses none of its memory. */
final class EmptyStateMemory implements StateMemory {

    @Override
    public long usedBytes() {
        return 0;
    }

    @Override
    public long maxBytes() {
        return 1L << 30;
    }

    @Override
    public long refusals() {
        return 0;
    }

    @Override
    public long excessBytes(String group, int percent) {
        return -maxBytes() * percent / 100;
    }

    @Override
    public void identifySubscribers(Function<LimitConsumer, Subscriber> subscribers) {}
}
