package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static io.holdfast.diagnosis.FindingCode.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Node;
import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RaftView;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LocksApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests disk corruption. A node repairs damage that affects no acknowledged data. Otherwise it refuses to start, with
 * a message that names the file and a remedy that works. The regular build covers one refusal; the tests of
 * {@code LogRepair} cover each cause.
 */
@Timeout(600)
@Tag(Lane.STORAGE)
class StorageDamageIT {

    private static final int REFUSED = 74;
    private static final int SNAPSHOT_THRESHOLD = 100;
    private static final int WRITES_PER_TURN = 20;
    private static final int WRITES_MAX = 2_000;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(30);

    /** How long a node gets to update its files before more is written. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private static final Duration LEADERLESS = Duration.ofSeconds(8);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A long name fills the log sooner. */
    private static final String KEEPER = "keeper-" + "k".repeat(180);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static HeldLocks heldLocks;

    private String follower;

    @BeforeAll
    static void open() {
        var plan = ClusterPlan.of("storage-damage", 3)
                .with("holdfast.data-groups", 1)
                .with("holdfast.raft.snapshot-threshold", SNAPSHOT_THRESHOLD)
                .with("holdfast.raft.purge-gap", 10)
                .with("holdfast.raft.segment-size", "64KB");
        cluster = ARTIFACTS.of(ProcessCluster.open(plan));
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        heldLocks = new HeldLocks(cluster, new LocksApi(http), KEEPER);
    }

    @AfterAll
    static void close() {
        http.close();
    }

    @BeforeEach
    void chooseAFollower() {
        var leader = cluster.awaitLeader();
        follower = cluster.namesWithout(leader).getFirst();
        heldLocks.take(5);
        awaitCaughtUp(cluster.view(leader).commitIndex());
    }

    /** Clean up after a failed test, so that it does not affect the next. */
    @AfterEach
    void restartAllNodes() {
        for (var node : cluster.names()) {
            if (!cluster.isRunning(node)) {
                if (cluster.exitCode(node).orElse(0) == REFUSED) {
                    cluster.wipe(node);
                }
                cluster.start(node);
            }
        }
        cluster.awaitReady();
    }

    @Test
    void unacknowledgedTornRecordIsTruncated() {
        cluster.requireProcess(follower);
        killFollowerAfterARequiredRecord();
        NodeLogFiles.tear(files().openSegment());

        cluster.start(follower);
        cluster.awaitReady(follower, START_TIMEOUT);

        assertThat(cluster.logs(follower)).contains("torn tail cut off");
        assertFollowerIsIntact();
    }

    @Test
    void aFlippedBitInAnAcknowledgedRecordIsRefused() {
        cluster.requireProcess(follower);
        killFollowerAfterARequiredRecord();
        var segment = files().openSegment();
        NodeLogFiles.flipBit(segment, NodeLogFiles.records(segment).getLast().middle());

        assertRefused(segment);
    }

    /** Simulates a kill before the marker was updated; the other nodes know what this node acknowledged. */
    @Test
    void nodeWithADamagedRecordBeyondItsDurableIndexRejoins() throws IOException {
        cluster.requireProcess(follower);
        var marker = cluster.dataDirectory(follower).resolve("durable-coordination");
        var before = Files.readAllBytes(marker);
        heldLocks.take(5);
        awaitCaughtUp(cluster.view(cluster.awaitLeader()).commitIndex());
        killFollowerAfterARequiredRecord();
        Files.write(marker, before);
        var segment = files().openSegment();
        NodeLogFiles.flipBit(segment, NodeLogFiles.records(segment).getLast().middle());

        cluster.start(follower);
        var log = Eventually.until(
                START_TIMEOUT,
                follower + " to find out that its disk is outdated",
                () -> cluster.logs(follower),
                text -> text.contains("this disk is outdated"));
        assertThat(log).contains("torn tail cut off");
        if (!log.contains("joins with an empty disk")) {
            // A node whose peers answer too late for its startup check exits, and rejoins when it is restarted.
            assertThat(cluster.awaitExit(follower, START_TIMEOUT)).isEqualTo(REFUSED);
            cluster.start(follower);
        }
        cluster.awaitReady(follower, START_TIMEOUT);
        assertFollowerIsIntact();
    }

    @Test
    @ProveOnly
    void aFlippedBitInAClosedSegmentIsRefused() {
        cluster.requireProcess(follower);
        BooleanSupplier hasClosedSegment = () -> !files().closedSegments().isEmpty();
        writeUntil("a closed segment", () -> hasClosedSegment.getAsBoolean() && killFollowerIf(hasClosedSegment));
        var segment = files().closedSegments().getLast();
        NodeLogFiles.flipBit(segment, NodeLogFiles.records(segment).getFirst().middle());

        assertRefused(segment);
    }

    @Test
    @ProveOnly
    void missingLogPreventsStartup() {
        cluster.kill(follower);
        var raft = NodeLogFiles.raftDirectory(cluster, follower);
        Node.delete(raft);

        assertRefused(raft);
    }

    @Test
    void damagedSnapshotFallsBackToThePreviousSnapshotAndTheLog() {
        writeUntil("a second snapshot", () -> files().snapshots().size() > 1);
        cluster.kill(follower);
        damage(files().snapshots().getLast());

        cluster.start(follower);
        cluster.awaitReady(follower, START_TIMEOUT);

        assertThat(cluster.logs(follower)).contains("damaged snapshot set aside");
        assertFollowerIsIntact();
    }

    /** A joining node receives a snapshot, and has no earlier data. */
    @Test
    @ProveOnly
    void damagedSnapshotWithoutAFallbackPreventsStartup() {
        writeUntilPurgedPast(0);
        cluster.kill(follower);
        cluster.wipe(follower);
        cluster.start(follower);
        cluster.awaitReady(follower, START_TIMEOUT);
        cluster.kill(follower);
        var only = files().snapshots().getLast();
        // While catching up, the node may have taken its own snapshot in addition to the one it received.
        files().snapshots().stream().filter(older -> !older.equals(only)).forEach(Node::delete);
        damage(only);

        assertRefused(only);
    }

    @Test
    void aFollowerFarBehindCatchesUpBySnapshot() {
        cluster.stop(follower);
        long end = cluster.view(cluster.awaitLeader()).commitIndex();
        writeUntilPurgedPast(end);

        cluster.start(follower);
        cluster.awaitReady(follower, START_TIMEOUT);

        assertFollowerIsIntact();
        assertThat(files().snapshots()).isNotEmpty();
    }

    @Test
    void aNodeThatLostItsDiskJoinsAnIdleClusterUnderANewName() {
        cluster.kill(follower);
        long committed = cluster.view(cluster.awaitLeader()).commitIndex();
        cluster.wipe(follower);

        cluster.start(follower);
        Eventually.until(
                START_TIMEOUT,
                follower + " to find out that it lost its disk",
                () -> cluster.logs(follower),
                log -> log.contains("this disk is empty: node=" + follower));
        long begun = System.nanoTime();
        var view = awaitCaughtUp(committed);
        System.out.printf("a wiped node was back after %d ms%n", (System.nanoTime() - begun) / 1_000_000);

        assertThat(view.peer()).startsWith(follower + ".");
        // The node catches up fully before it becomes a voter.
        var leader = Eventually.until(
                START_TIMEOUT,
                follower + " to be a member",
                () -> cluster.view(cluster.awaitLeader()),
                seen -> seen.peers().size() == 3
                        && seen.peers().stream().anyMatch(one -> one.peer().equals(view.peer())));
        assertThat(leader.peers()).extracting(RaftView.PeerView::peer).doesNotContain(follower);
        Eventually.until(
                START_TIMEOUT,
                follower + " to know it",
                () -> cluster.logs(follower),
                log -> log.contains("joined node=" + follower + " peer=" + view.peer()));
        assertFollowerIsIntact();
    }

    /**
     * The leader and one follower have entries that the other follower lacks. The leader then fails, and the first
     * follower restarts with an empty disk. If it voted, it would elect the outdated follower.
     */
    @Test
    @FindingScenario(NO_LEADER)
    void wipedNodeDoesNotElectACandidateThatLacksCommittedEntries() {
        var leader = cluster.awaitLeader();
        follower = cluster.namesWithout(leader).getFirst();
        var ignorant = cluster.namesWithout(leader).getLast();
        cluster.kill(ignorant);
        heldLocks.take(5);
        cluster.kill(leader);
        cluster.kill(follower);
        cluster.wipe(follower);
        cluster.start(follower);
        cluster.start(ignorant);

        Eventually.until(START_TIMEOUT, "both nodes to respond", cluster::views, views -> views.size() == 2);
        assertNoLeaderFor(LEADERLESS);
        var diagnosis = new DiagnosisProbe(http, ignorant);
        var report = diagnosis.awaitReportWith(NO_LEADER, "raft-group coordination");
        report.assertWithout(NODE_NOT_FOLLOWING);
        // Only the disk of the former leader has the last grants.
        assertThat(report.find(NODE_DOWN, "node " + leader).orElseThrow().remedy())
                .contains("Keep its data");
        cluster.start(leader);
        cluster.awaitReady();
        diagnosis.awaitGone(NO_LEADER);

        cluster.names().forEach(heldLocks::assertAllReportedBy);
        assertThat(cluster.view(follower).peer()).startsWith(follower + ".");
    }

    private static void assertNoLeaderFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < end) {
            assertThat(cluster.views()).noneMatch(RaftView::leads);
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private void assertRefused(Path culprit) {
        cluster.start(follower);

        assertThat(cluster.awaitExit(follower, START_TIMEOUT)).isEqualTo(REFUSED);
        assertThat(cluster.logs(follower))
                .contains(culprit.toString())
                .contains("move the content of")
                .doesNotContain("recovered node=");

        cluster.wipe(follower);
        cluster.start(follower);
        cluster.awaitReady(follower, START_TIMEOUT);
        assertFollowerIsIntact();
    }

    private static void damage(Path snapshot) {
        NodeLogFiles.flipBit(snapshot, (int) (snapshot.toFile().length() / 2));
    }

    private void assertFollowerIsIntact() {
        heldLocks.assertAllReportedBy(follower);
    }

    private void killFollowerAfterARequiredRecord() {
        writeUntil("an acknowledged record after the snapshot", () -> {
            for (long end = System.nanoTime() + SETTLING.toNanos(); System.nanoTime() < end; ) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                if (killFollowerIf(() -> files().endsWithRequiredRecord())) {
                    return true;
                }
            }
            return false;
        });
    }

    /** Checks while the node is paused, because it appends, takes snapshots and purges even without requests. */
    private boolean killFollowerIf(BooleanSupplier hasWantedFiles) {
        cluster.pause(follower);
        if (hasWantedFiles.getAsBoolean()) {
            cluster.kill(follower);
            return true;
        }
        cluster.resume(follower);
        return false;
    }

    /** Either of the other nodes may lead when the follower returns. */
    private void writeUntilPurgedPast(long index) {
        writeUntil(
                "a log that is purged past " + index,
                () -> cluster.namesWithout(follower).stream()
                        .allMatch(node -> NodeLogFiles.of(cluster, node).logStart() > index));
    }

    private static void writeUntil(String wanted, BooleanSupplier isThere) {
        for (int writes = 0; !isThere.getAsBoolean(); writes += WRITES_PER_TURN) {
            assertThat(writes).as("writes until there is " + wanted).isLessThan(WRITES_MAX);
            heldLocks.take(WRITES_PER_TURN);
        }
    }

    private RaftView awaitCaughtUp(long index) {
        return Eventually.until(
                        REJOIN_TIMEOUT,
                        follower + " to have caught up",
                        () -> cluster.views().stream()
                                .filter(view -> view.node().equals(follower))
                                .findFirst(),
                        view -> view.filter(seen -> seen.role().equals("FOLLOWER") && seen.appliedIndex() >= index)
                                .isPresent())
                .orElseThrow();
    }

    private NodeLogFiles files() {
        return NodeLogFiles.of(cluster, follower);
    }
}
