package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import org.jspecify.annotations.Nullable;

/**
 * A fault shared by concurrent workloads: it is injected, and later healed, once all of them have reached that point.
 * This saves elections and restarts, and tests all guarantees together.
 */
public final class SharedFault {

    private final Fault fault;
    private final Phaser phaseEnds;
    private final Phaser workloads;
    private volatile String node = "";
    private volatile @Nullable Throwable failure;

    private SharedFault(Fault fault, int workloads) {
        this.fault = fault;
        this.phaseEnds = new Phaser(workloads);
        this.workloads = new Phaser(workloads) {
            @Override
            protected boolean onAdvance(int phase, int left) {
                if (left > 0) {
                    act(phase);
                }
                return left == 0;
            }
        };
    }

    /** Runs all workloads to completion, each on its own thread. */
    public static void inject(Fault fault, List<Workload> workloads) {
        var shared = new SharedFault(fault, workloads.size());
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        var threads = new ArrayList<Thread>();
        for (var workload : workloads) {
            var name = workload.getClass().getSimpleName();
            threads.add(Thread.ofPlatform().name(name).start(() -> {
                try {
                    var common = new Fault(
                            fault.name(), shared::awaitInjection, _ -> shared.awaitNext(), fault.slowsClients());
                    workload.under(new FaultCycle(common, shared.phaseEnds::arriveAndAwaitAdvance));
                } catch (RuntimeException | AssertionError e) {
                    failures.add(new AssertionError(name + " under " + fault.name() + ": " + e.getMessage(), e));
                } finally {
                    shared.phaseEnds.arriveAndDeregister();
                    shared.workloads.arriveAndDeregister();
                }
            }));
        }
        for (var thread : threads) {
            join(thread);
        }
        assertThat(failures).isEmpty();
    }

    private String awaitInjection() {
        awaitNext();
        return node;
    }

    private void awaitNext() {
        workloads.arriveAndAwaitAdvance();
        if (failure != null) {
            throw new IllegalStateException(fault.name() + " could not be done", failure);
        }
    }

    /** Injection and healing alternate. The last workload to arrive performs the step while the others wait. */
    private void act(int phase) {
        try {
            if (phase % 2 == 0) {
                node = fault.inject().get();
            } else {
                fault.heal().accept(node);
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + thread.getName() + " runs", e);
        }
    }
}
