package io.holdfast.actuator;

import io.holdfast.cluster.StateMemory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.stereotype.Component;

/** Metrics for the heap usage of the replicated state and its limit. */
@Component
class MemoryMeters implements MeterBinder {

    private static final String BYTES = "bytes";

    private final StateMemory memory;

    MemoryMeters(StateMemory memory) {
        this.memory = memory;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        Gauge.builder("holdfast.state.memory.used", memory, StateMemory::usedBytes)
                .description("Estimated heap size of the replicated state on this node")
                .baseUnit(BYTES)
                .register(meters);
        Gauge.builder("holdfast.state.memory.max", memory, StateMemory::maxBytes)
                .description(
                        "Size limit of the replicated state; beyond it, requests that may enlarge the state are rejected")
                .baseUnit(BYTES)
                .register(meters);
        FunctionCounter.builder("holdfast.state.memory.refusals", memory, StateMemory::refusals)
                .description("Requests that this node rejected as a leader because a node had no memory for more state")
                .register(meters);
    }
}
