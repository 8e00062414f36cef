package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.MAJORITY_LOST;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static io.holdfast.diagnosis.FindingCode.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Links;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LockAnswer;
import io.holdfast.workload.LockAnswer.Unavailable;
import io.holdfast.workload.LockAnswer.Unknown;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.LocksApi.AcquireRequest;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node without a majority responds promptly, never returns stale data, and rejoins afterwards. */
@OnSharedCluster
@Timeout(300)
class MinorityIT {

    /** Reads time out after two seconds, and writes wait equally long for a leader, but ten for a commit. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(9);

    /** A write that was in flight when the majority was lost times out after ten seconds. */
    private static final Duration OUTCOME_TIMEOUT = Duration.ofSeconds(25);

    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int READS = 4;

    /** Allows for split votes. Without pre-votes, a node would start ten or more terms while it is cut off. */
    private static final int TERMS_PER_HEAL = 6;

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static LocksApi locks;

    @BeforeAll
    static void open(ProcessCluster shared) {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = shared;
        http = new HttpApi(cluster::url, Duration.ofSeconds(30));
        locks = new LocksApi(http);
    }

    @AfterAll
    static void close() {
        if (http != null) {
            http.close();
        }
    }

    @AfterEach
    void heal() {
        cluster.healAll();
        cluster.awaitReady();
    }

    @Test
    void isolatedLeaderReportsNoLeader() {
        var leader = cluster.awaitLeader();

        assertTellsNothingUntilHealed("leader", leader, () -> {
            cluster.isolate(leader);
            var first = timed(OUTCOME_TIMEOUT, () -> acquire(leader, "leader-first"));
            assertThat(first).isInstanceOfAny(Unavailable.class, Unknown.class);
            assertChangesNothing(leader, "leader-later");
        });
    }

    /** The node redirects clients to the leader until it notices that it has lost contact. */
    @Test
    @FindingScenario(MAJORITY_LOST)
    void isolatedFollowerReportsNoLeader() {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        var diagnosis = new DiagnosisProbe(http, follower);

        assertTellsNothingUntilHealed("follower", follower, () -> {
            cluster.isolate(follower);
            assertDiagnosisLacksThePeers(diagnosis, "as the peers become unreachable");
            Eventually.until(
                    OUTCOME_TIMEOUT,
                    follower + " to notice",
                    () -> cluster.view(follower).leader(),
                    String::isEmpty);
            assertChangesNothing(follower, "follower-later");
            diagnosis
                    .awaitReportWith(MAJORITY_LOST, "cluster")
                    .assertWithout(NO_LEADER, NODE_NOT_FOLLOWING, DIAGNOSIS_INCOMPLETE);
            assertDiagnosisLacksThePeers(diagnosis, "without a majority");
        });
        diagnosis.awaitGone(MAJORITY_LOST);
    }

    @Test
    void followerThatCannotSendServesNoStaleReads() {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getLast();

        assertTellsNothingUntilHealed(
                "mute", follower, () -> cluster.namesWithout(follower).forEach(peer -> cluster.mute(follower, peer)));
    }

    private static void assertDiagnosisLacksThePeers(DiagnosisProbe diagnosis, String situation) {
        var report = timed(ANSWER_TIMEOUT, () -> diagnosis.timedReport(situation));
        assertThat(report.missing()).isEqualTo(cluster.namesWithout(diagnosis.node()));
        assertThat(report.status()).isNotEqualTo("ok");
    }

    private static void assertChangesNothing(String node, String lock) {
        for (int turn = 0; turn < 2; turn++) {
            var change = timed(ANSWER_TIMEOUT, () -> acquire(node, lock));
            assertThat(change).isInstanceOfSatisfying(Unavailable.class, MinorityIT::assertNoLeader);
        }
    }

    private static void assertTellsNothingUntilHealed(String what, String node, Runnable cutOff) {
        var before = new HeldLocks(cluster, locks, what + "-before");
        before.take(5);
        long term = cluster.view(node).term();
        cutOff.run();
        var majority = cluster.namesWithout(node);
        var meanwhile = new HeldLocks(cluster, locks, what + "-meanwhile", majority);
        meanwhile.take(5);

        for (int read = 0; read < READS; read++) {
            var told = timed(ANSWER_TIMEOUT, () -> locks.inspect(node, what + "-meanwhile-0000"));
            assertThat(told).isInstanceOfSatisfying(Unavailable.class, MinorityIT::assertNoLeader);
        }
        majority.forEach(meanwhile::assertAllReportedBy);

        cluster.healAll();
        cluster.awaitReady(node, CONVERGENCE_TIMEOUT);
        var leader = cluster.awaitLeader();
        cluster.names().forEach(meanwhile::assertAllReportedBy);
        cluster.names().forEach(before::assertAllReportedBy);
        long terms = cluster.view(leader).term() - term;
        System.out.printf("%s cut off and back: %d terms%n", what, terms);
        assertThat(terms).isLessThanOrEqualTo(TERMS_PER_HEAL);
    }

    private static void assertNoLeader(Unavailable answer) {
        assertThat(answer.why()).startsWith("503 no-leader");
    }

    private static LockAnswer acquire(String node, String lock) {
        var request = new AcquireRequest(lock, null, "stranded", HoldMode.X, Duration.ZERO, TIMEOUT);
        return locks.acquire(node, request, lock + "-" + System.nanoTime());
    }

    private static <T> T timed(Duration limit, Supplier<T> question) {
        long begun = System.nanoTime();
        var answer = question.get();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .as("time to %s", answer)
                .isLessThan(limit);
        return answer;
    }
}
