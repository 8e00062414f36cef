package io.holdfast.process;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LocksApi;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A candidate that was isolated for a while gets a node's vote as soon as that node restarts. */
@OnSharedCluster
@Timeout(300)
class VoterReturnIT {

    /** Long enough for many elections to fail, and for every connection to time out. */
    private static final Duration ALONE = Duration.ofSeconds(10);

    private static final SpeedBound ELECTION =
            new SpeedBound("election after a voter has returned", Duration.ofSeconds(5));

    @Test
    void candidateGetsTheVoteOfARestartedNodePromptly(ProcessCluster cluster) {
        try (var http = new HttpApi(cluster::url, Duration.ofSeconds(3))) {
            var heldLocks = new HeldLocks(cluster, new LocksApi(http), "voters");
            var leader = cluster.awaitLeader();
            var late = cluster.namesWithout(leader).getFirst();
            var candidate = cluster.namesWithout(leader).getLast();
            cluster.kill(late);
            // Only the candidate can win now, because the other node's log is shorter.
            heldLocks.take(3);
            cluster.kill(leader);
            LockSupport.parkNanos(ALONE.toNanos());

            long committed = cluster.view(candidate).commitIndex();
            cluster.start(late);
            Eventually.until(
                    Duration.ofSeconds(60),
                    late + " to take part again",
                    () -> cluster.logs(late),
                    log -> log.contains("recovered node="));

            ELECTION.check(timeToCommit(cluster, candidate, committed));
            heldLocks.assertAllReportedBy(candidate);
            heldLocks.assertAllReportedBy(late);
        }
    }

    /** The time until the candidate leads and commits beyond this index. */
    private static Duration timeToCommit(ProcessCluster cluster, String candidate, long index) {
        long begun = System.nanoTime();
        Eventually.until(
                Duration.ofSeconds(30),
                candidate + " to commit as the leader",
                () -> cluster.view(candidate),
                view -> view.leads() && view.commitIndex() > index);
        return Duration.ofNanos(System.nanoTime() - begun);
    }
}
