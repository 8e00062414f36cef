package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Fault;
import io.holdfast.harness.Links;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.workload.CacheWorkload;
import io.holdfast.workload.LockWorkload;
import io.holdfast.workload.SharedFault;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks long lock and cache histories under each kind of fault. Not part of the build; run it with {@code ./holdfast
 * prove histories}. {@code -Dholdfast.operations=1000000} sets the minimum total number of operations.
 */
@Timeout(1_800)
class LinearizabilityTrial {

    private static final int OPERATIONS = Integer.getInteger("holdfast.operations", 200_000);

    /** The locks' share of the operations. Cache clients are faster, because most reads need no log entry. */
    private static final int LOCKS_PERCENT = 25;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = ARTIFACTS.of(ProcessCluster.open(
                ClusterPlan.of("histories", 3).withShortLog().withNames()));
    }

    static List<Named<Fault>> faults() {
        return Stream.of(
                        Fault.kill(cluster),
                        Fault.stop(cluster),
                        Fault.pause(cluster),
                        Fault.isolate(cluster),
                        Fault.pauseFollower(cluster),
                        Fault.isolateFollower(cluster),
                        Fault.mute(cluster),
                        Fault.bridge(cluster),
                        Fault.reset(cluster),
                        Fault.delay(cluster),
                        Fault.narrowLinks(cluster),
                        Fault.packetLoss(cluster),
                        Fault.silence(cluster),
                        Fault.failingLookups(cluster),
                        Fault.hangingLookups(cluster),
                        Fault.blackout(cluster),
                        Fault.wipe(cluster))
                .map(fault -> Named.of(fault.name(), fault))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("faults")
    void everyHistoryIsLinearizable(Fault fault) {
        int each = Math.ceilDiv(OPERATIONS, faults().size());
        int ofLocks = each * LOCKS_PERCENT / 100;
        SharedFault.inject(
                fault, List.of(new LockWorkload(cluster, ofLocks), new CacheWorkload(cluster, each - ofLocks)));
    }
}
