package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Long histories of locks and caches under each kind of fault. Not part of the build: {@code ./holdfast prove
 * histories}. {@code -Dholdfast.operations=1000000} says how many operations there are in all, at least.
 */
@Timeout(1_800)
class LinearizabilityTrial {

    private static final int OPERATIONS = Integer.getInteger("holdfast.operations", 200_000);

    /** Most reads of a cache need no log entry, so its clients get more done in the same time. */
    private static final int LOCKS_PERCENT = 25;

    @RegisterExtension
    static final FailureArtifacts EVIDENCE = new FailureArtifacts();

    private static ProcessCluster cluster;

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = EVIDENCE.of(ProcessCluster.open(ClusterPlan.of("histories", 3).withShortLog()));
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
        SharedFault.strike(
                fault, List.of(new LockWorkload(cluster, ofLocks), new CacheWorkload(cluster, each - ofLocks)));
    }
}
