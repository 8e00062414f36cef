package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.DiskImage;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.NodeDisks;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.VoteRequest;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LockAnswer;
import io.holdfast.workload.LockKeepers;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.LocksApi.AcquireRequest;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Cuts the power of one node or all nodes while clients write. All acknowledged writes survive, and every node
 * restarts without intervention. {@link DiskImageIT} shows that a cut loses unsynced data. {@code -Dholdfast.cuts=20
 * -Dholdfast.cuts.all=5} sets the number of cuts.
 */
@Timeout(14_400)
@Tag(Lane.LOADED)
class PowerCutIT {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int CUTS = Integer.getInteger("holdfast.cuts", SOAK ? 200 : 1);
    private static final int CUTS_OF_ALL = Integer.getInteger("holdfast.cuts.all", SOAK ? 50 : 1);

    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final int CLIENTS = 3;
    private static final int WRITES_BETWEEN = 100;
    private static final int RANDOM_MILLIS = 300;

    /** The number of power cuts after which the clients' writes are verified. */
    private static final int CUTS_PER_LOAD = 10;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static final RandomGenerator RANDOM = new Random(Long.getLong("seed", 1));

    private static NodeDisks disks;
    private static ProcessCluster cluster;
    private static HttpApi http;

    @BeforeAll
    static void open() throws IOException {
        disks = new NodeDisks(3);
        cluster = ARTIFACTS.of(ProcessCluster.open(
                disks.under(ClusterPlan.of("power", 3).asProcesses()).withShortLog()));
        http = new HttpApi(cluster::url, REQUEST_TIMEOUT);
    }

    @AfterAll
    static void close() throws IOException {
        if (cluster != null) {
            http.close();
            disks.close(cluster);
        }
    }

    @Test
    @ProveOnly
    void nothingIsLostWhenANodeLosesItsPower() throws IOException {
        cut(
                "one",
                CUTS,
                () -> List.of(cluster.names().get(RANDOM.nextInt(cluster.names().size()))));
    }

    @Test
    void nothingIsLostWhenAllNodesLoseTheirPower() throws IOException {
        cut("all", CUTS_OF_ALL, cluster::names);
    }

    /**
     * The followers keep running briefly after their disks fail. When the leader resends the entry, they have it only
     * in memory.
     */
    @Test
    @ProveOnly
    void writeIsNotAcknowledgedIfNoFollowerCanPersistIt() throws IOException {
        var leader = cluster.awaitLeader();
        var followers = cluster.namesWithout(leader);
        var locks = new LocksApi(http);
        var before = new HeldLocks(cluster, locks, "before");
        before.take(CLIENTS);
        var request = new AcquireRequest("unwritten", null, "alice", HoldMode.X, Duration.ZERO, LOAD_TIMEOUT);

        cutDisks(followers);
        var answer = locks.acquire(leader, request, "unwritten");
        killAndRestore(followers);
        start(followers);

        assertThat(answer).isNotInstanceOf(LockAnswer.Granted.class);
        followers.forEach(before::assertAllReportedBy);
    }

    /** A node that forgets its vote could elect a second leader for the term. */
    @Test
    @ProveOnly
    void aVoteSurvivesAPowerCut() throws IOException {
        var leader = cluster.awaitLeader();
        var voter = cluster.namesWithout(leader).getFirst();
        long term = cluster.view(voter).term() + 1_000;
        // Isolate the voter, because traffic from the other nodes would trigger another sync.
        cluster.isolate(voter);
        Path group;
        try (var groups = Files.list(disks.of(voter).mountPoint().resolve("raft"))) {
            group = groups.findFirst().orElseThrow();
        }
        var request = new VoteRequest(UUID.fromString(group.getFileName().toString()), leader, term);

        Eventually.until(
                LOAD_TIMEOUT, voter + " to vote", () -> request.isGrantedBy(cluster, voter), granted -> granted);
        cutDisks(List.of(voter));
        killAndRestore(List.of(voter));
        var kept = Files.readAllLines(group.resolve("current/raft-meta"));
        cluster.healAll();
        start(List.of(voter));

        assertThat(kept).contains("term=" + term, "votedFor=" + leader);
        var after = new HeldLocks(cluster, new LocksApi(http), "after-vote", List.of(voter));
        after.take(CLIENTS);
        after.assertAllReportedBy(voter);
    }

    private interface Victims {

        List<String> next();
    }

    private static void cut(String which, int cuts, Victims victims) throws IOException {
        List<Long> starts = new ArrayList<>();
        for (int done = 0; done < cuts; done += CUTS_PER_LOAD) {
            try (var load = new MixedLoad(cluster.names(), cluster::url, which + "-" + done, CLIENTS)) {
                load.awaitWritesThroughAllNodes(WRITES_BETWEEN, LOAD_TIMEOUT);
                for (int cut = done; cut < Math.min(cuts, done + CUTS_PER_LOAD); cut++) {
                    try (var keepers = new LockKeepers(cluster, new LocksApi(http), which + "-" + cut)) {
                        keepers.awaitLocks(CLIENTS);
                        LockSupport.parkNanos(RANDOM.nextInt(RANDOM_MILLIS) * 1_000_000L);
                        var nodes = victims.next();
                        inject(nodes);
                        keepers.stop();
                        if (nodes.size() == 1) {
                            load.awaitWrites(WRITES_BETWEEN, LOAD_TIMEOUT);
                        }
                        load.spare(() -> starts.add(start(nodes)));
                        keepers.conclude();
                    }
                    load.awaitWritesThroughAllNodes(WRITES_BETWEEN, LOAD_TIMEOUT);
                    System.out.printf(
                            "power cut %d of %s: ready after %d ms; %d acknowledged%n",
                            cut + 1, which, starts.getLast(), load.writes());
                }
                load.conclude();
            }
        }
        starts.sort(null);
        System.out.printf(
                "%d power cuts of %s: ready after %d ms (median), %d ms (longest)%n",
                cuts, which, starts.get(starts.size() / 2), starts.getLast());
    }

    private static void inject(List<String> nodes) throws IOException {
        for (var node : nodes) {
            writeBackSome(node);
        }
        cutDisks(nodes);
        killAndRestore(nodes);
    }

    private static void cutDisks(List<String> nodes) throws IOException {
        for (var node : nodes) {
            disks.of(node).cut();
        }
    }

    /** A node exits soon after it detects the disk failure. */
    private static void killAndRestore(List<String> nodes) throws IOException {
        nodes.forEach(cluster::killIfRunning);
        for (var node : nodes) {
            disks.of(node).restore();
        }
    }

    /** Starts the nodes, and returns the time in milliseconds until all are ready. */
    private static long start(List<String> nodes) {
        long begun = System.nanoTime();
        nodes.forEach(cluster::start);
        nodes.forEach(cluster::awaitReady);
        return (System.nanoTime() - begun) / 1_000_000;
    }

    /** An arbitrary subset of the pages being written reaches the disk, regardless of write order. */
    private static void writeBackSome(String node) throws IOException {
        try (var groups = Files.newDirectoryStream(disks.of(node).mountPoint().resolve("raft"))) {
            for (var group : groups) {
                try (var segments = Files.newDirectoryStream(group.resolve("current"), "log_inprogress_*")) {
                    for (var segment : segments) {
                        var bytes = Files.readAllBytes(segment);
                        int end = bytes.length;
                        while (end > 0 && bytes[end - 1] == 0) {
                            end--;
                        }
                        DiskImage.writeBackSome(segment, end, RANDOM);
                    }
                } catch (NoSuchFileException _) {
                    // the segment was just closed and renamed
                }
            }
        }
    }
}
