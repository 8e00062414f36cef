package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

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

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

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

            cluster.start(late);
            Await.until(
                    Duration.ofSeconds(60),
                    late + " to take part again",
                    () -> cluster.logs(late),
                    log -> log.contains("recovered node="));
            long back = System.nanoTime();
            assertThat(cluster.awaitLeader()).isEqualTo(candidate);
            var waited = Duration.ofNanos(System.nanoTime() - back);

            System.out.printf("a leader %d ms after the voter was back%n", waited.toMillis());
            assertThat(waited).isLessThan(ELECTION_TIMEOUT);
            heldLocks.assertAllReportedBy(candidate);
        }
    }
}
