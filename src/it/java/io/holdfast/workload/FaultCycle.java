package io.holdfast.workload;

import io.holdfast.harness.Fault;
import io.holdfast.harness.ProcessCluster;
import java.time.Duration;

/**
 * Takes a workload through the three phases of a fault: before it, during it and after recovery.
 *
 * @param awaitOthers blocks until all workloads that share the fault have completed the current phase
 */
record FaultCycle(Fault fault, Runnable awaitOthers) {

    /**
     * Requires a third of the operations in each phase, and successes through every node in the first and the last.
     * The clients are throttled while they only wait, but not while the fault is injected or healed.
     */
    void run(ProcessCluster cluster, LoadPhases phases, LoadThrottle throttle, int operations, Duration limit) {
        int each = Math.ceilDiv(operations, 3);
        // Operations that a slow phase cannot complete move to the last one.
        int duringFault = fault.slowsClients() ? Math.ceilDiv(each, 10) : each;
        phases.await(each, cluster.names(), limit);
        throttle.during(awaitOthers);
        var node = fault.inject().get();
        phases.awaitService(duringFault, limit);
        throttle.during(awaitOthers);
        fault.heal().accept(node);
        throttle.during(cluster::awaitReady);
        phases.await(2 * each - duringFault, cluster.names(), limit);
    }
}
