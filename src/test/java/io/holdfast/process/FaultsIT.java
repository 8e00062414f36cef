package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * All primitives under load while something happens to the cluster; what each of them promises is judged by its workload.
 * {@code -Dseed=...} gives all clients the same choices again, {@code -Dholdfast.soak=true} runs longer. Each fault and each
 * workload is part of the build; {@code -Dholdfast.thorough=true} has all combinations, as {@code ./holdfast prove} does.
 */
@OnSharedCluster
@Timeout(1_800)
class FaultsIT {

    private static ProcessCluster cluster;

    @BeforeAll
    static void open(ProcessCluster shared) {
        cluster = shared;
    }

    @Test
    void exclusionAndCachesHoldWhenTheLeaderIsKilled() {
        SharedFault.strike(Fault.kill(cluster), exclusionAndCaches());
    }

    @Test
    void exclusionAndCachesHoldWhenTheLeaderIsPausedPastAnElection() {
        SharedFault.strike(Fault.pause(cluster), exclusionAndCaches());
    }

    @Test
    @EnabledIfSystemProperty(named = "holdfast.thorough", matches = "true")
    void exclusionAndCachesHoldWhenTheLeaderIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.strike(Fault.isolate(cluster), exclusionAndCaches());
    }

    @Test
    void exclusionAndCachesHoldWhenAFollowerHearsButIsNotHeard() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.strike(Fault.mute(cluster), exclusionAndCaches());
    }

    @Test
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsKilled() {
        SharedFault.strike(Fault.kill(cluster), waitsElectionsAndQueues());
    }

    @Test
    @EnabledIfSystemProperty(named = "holdfast.thorough", matches = "true")
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsPausedPastAnElection() {
        SharedFault.strike(Fault.pause(cluster), waitsElectionsAndQueues());
    }

    @Test
    void waitsElectionsAndQueuesHoldWhenTheLeaderIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.strike(Fault.isolate(cluster), waitsElectionsAndQueues());
    }

    @Test
    @EnabledIfSystemProperty(named = "holdfast.thorough", matches = "true")
    void waitsAndElectionsHoldWhenAFollowerHearsButIsNotHeard() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        SharedFault.strike(Fault.mute(cluster), List.of(new DeadlockWorkload(cluster), new ElectionWorkload(cluster)));
    }

    @Test
    void queuesAndCachesHoldWhenAllNodesAreKilled() {
        SharedFault.strike(Fault.blackout(cluster), List.of(new QueueWorkload(cluster), new CacheWorkload(cluster)));
    }

    @Test
    void cachesHoldWhenANodeStandsStillForLongerThanItsLease() {
        new CacheWorkload(cluster).under(Fault.pauseFollower(cluster));
    }

    @Test
    void cachesHoldWhenANodeWithCopiesIsCutOff() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        new CacheWorkload(cluster).under(Fault.isolateFollower(cluster));
    }

    /** Apart from those that count deadlocks: locks which are converted may end in one. */
    private static List<Workload> exclusionAndCaches() {
        return List.of(
                new LockWorkload(cluster),
                new MultiLockWorkload(cluster),
                new SemaphoreWorkload(cluster),
                new CacheWorkload(cluster));
    }

    private static List<Workload> waitsElectionsAndQueues() {
        return List.of(new DeadlockWorkload(cluster), new ElectionWorkload(cluster), new QueueWorkload(cluster));
    }
}
