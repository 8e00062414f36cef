package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.Fault;
import io.holdfast.harness.Links;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.CacheWorkload;
import io.holdfast.workload.DeadlockWorkload;
import io.holdfast.workload.ElectionWorkload;
import io.holdfast.workload.LockWorkload;
import io.holdfast.workload.MultiLockWorkload;
import io.holdfast.workload.QueueWorkload;
import io.holdfast.workload.SemaphoreWorkload;
import io.holdfast.workload.SharedFault;
import io.holdfast.workload.Workload;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs all primitives under load during faults; each workload checks its own guarantees. {@code -Dseed=...} repeats
 * the clients' random choices, and {@code -Dholdfast.soak=true} runs longer. CI covers each workload, and
 * leaves a muted follower to {@link MinorityIT} and the loss of all nodes to {@link PowerCutIT}. {@code ./holdfast prove}
 * runs all combinations.
 */
@OnSharedCluster
@Timeout(1_800)
class FaultsIT {

    private ProcessCluster cluster;

    @BeforeEach
    void open(ProcessCluster shared) {
        cluster = shared;
    }

    @Test
    @Tag(Lane.SIGNALS)
    void exclusionAndCachesHoldWhenTheLeaderIsKilled() {
        SharedFault.inject(Fault.kill(cluster), exclusionAndCaches());
    }

    @Test
    @Tag(Lane.SIGNALS)
    @ProveOnly
    void exclusionAndCachesHoldWhenTheLeaderIsPausedPastAnElection() {
        SharedFault.inject(Fault.pause(cluster), exclusionAndCaches());
    }

    @Test
    @ProveOnly
    void exclusionAndCachesHoldWhenTheLeaderIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.inject(Fault.isolate(cluster), exclusionAndCaches());
    }

    @Test
    @ProveOnly
    void exclusionAndCachesHoldWhenAFollowerCanReceiveButNotSend() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.inject(Fault.mute(cluster), exclusionAndCaches());
    }

    @Test
    @Tag(Lane.SIGNALS)
    @ProveOnly
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsKilled() {
        SharedFault.inject(Fault.kill(cluster), waitsElectionsAndQueues());
    }

    @Test
    @ProveOnly
    @Tag(Lane.SIGNALS)
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsPausedPastAnElection() {
        SharedFault.inject(Fault.pause(cluster), waitsElectionsAndQueues());
    }

    @Test
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.inject(Fault.isolate(cluster), waitsElectionsAndQueues());
    }

    @Test
    @ProveOnly
    void waitsAndElectionsHoldWhenAFollowerCanReceiveButNotSend() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.inject(Fault.mute(cluster), List.of(new DeadlockWorkload(cluster), new ElectionWorkload(cluster)));
    }

    @Test
    @Tag(Lane.SIGNALS)
    @ProveOnly
    void queuesAndCachesHoldWhenAllNodesAreKilled() {
        SharedFault.inject(Fault.blackout(cluster), List.of(new QueueWorkload(cluster), new CacheWorkload(cluster)));
    }

    @Test
    @Tag(Lane.SIGNALS)
    void cachesHoldWhenANodeIsPausedLongerThanItsLease() {
        new CacheWorkload(cluster).under(Fault.pauseFollower(cluster));
    }

    @Test
    void cachesHoldWhenANodeWithCopiesIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        new CacheWorkload(cluster).under(Fault.isolateFollower(cluster));
    }

    /** Runs separately from the workloads that count deadlocks, because lock conversions can deadlock. */
    private List<Workload> exclusionAndCaches() {
        return List.of(
                new LockWorkload(cluster),
                new MultiLockWorkload(cluster),
                new SemaphoreWorkload(cluster),
                new CacheWorkload(cluster));
    }

    private List<Workload> waitsElectionsAndQueues() {
        return List.of(new DeadlockWorkload(cluster), new ElectionWorkload(cluster), new QueueWorkload(cluster));
    }
}
