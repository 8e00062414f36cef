package io.holdfast.workload;

import io.holdfast.harness.Fault;

/** A client load that runs during a fault, and the checks on its results. Each instance runs once. */
public interface Workload {

    /**
     * Runs the load, injecting and healing the fault along the way, and then checks the results.
     *
     * @throws AssertionError if the cluster violated a guarantee
     */
    void under(FaultCycle cycle);

    /** Runs as the only workload under this fault. */
    default void under(Fault fault) {
        under(new FaultCycle(fault, () -> {}));
    }
}
