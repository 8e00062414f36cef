package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs random sequences of faults on three nodes while clients write. The cluster recovers from each fault before the
 * next. A seed determines the founding, the order of the faults and their targets, but not the timing of threads.
 */
@Concurrent
@Randomized
@Timeout(600)
@ProveOnly
class ClusterHistoryTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int GROUPS = 2;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterHistoryTest.class);

    private enum Step {
        TRANSFER_LEADERSHIP,
        RESTART_LEADER,
        /** The leader stops without a handover. Unlike a killed process, it closes its files. */
        LOSE_LEADER,
        WIPE_FOLLOWER,
        /** A follower misses enough entries for the others to take snapshots and purge their logs. */
        LEAVE_FOLLOWER_BEHIND,
        RESTART_ALL
    }

    @TempDir
    private Path data;

    private LocalCluster cluster;
    private CountedWrites writes;

    static Stream<Named<Long>> seeds() {
        return Seeds.count(2).thorough(12).soak(100).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void acknowledgedWritesSurviveAndRecoveredNodesServe(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        found(random.nextBoolean());
        assertEveryNodeServes();

        var steps = Arrays.asList(Step.values());
        Collections.shuffle(steps, random);
        for (var step : steps) {
            int group = random.nextInt(LocalCluster.COORDINATION, GROUPS);
            var leader = cluster.awaitLeader(group);
            var follower = cluster.others(leader).get(random.nextInt(2));
            LOG.info("seed={} step={} group={} leader={} follower={}", seed, step, group, leader, follower);
            run(step, group, leader, follower);
            assertEveryNodeServes();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void found(boolean byGrowth) throws IOException {

        cluster = LocalCluster.open(data, byGrowth ? 1 : NODES.size(), GROUPS);
        writes = new CountedWrites(cluster.startAll());
        if (byGrowth) {
            write("n1");
            cluster.grow("n2", "n3");
        }
    }

    private void run(Step step, int group, String leader, String follower) throws IOException {
        switch (step) {
            case TRANSFER_LEADERSHIP -> whileWriting(leader, () -> cluster.transferLeadership(group, follower));
            case RESTART_LEADER ->
                whileWriting(follower, () -> {
                    cluster.raftNode(leader).parts().handover().stop();
                    cluster.stop(leader);
                });
            case LOSE_LEADER -> whileWriting(follower, () -> cluster.stop(leader));
            case WIPE_FOLLOWER -> {
                whileWriting(leader, () -> cluster.stop(follower));
                cluster.wipe(follower);
            }
            case LEAVE_FOLLOWER_BEHIND -> {
                cluster.stop(follower);
                for (int i = 0; i < LocalCluster.SMALL.snapshotThreshold(); i++) {
                    writes.write(leader, Math.max(0, group));
                }
            }
            case RESTART_ALL -> cluster.close();
        }
        if (!cluster.running().isEmpty()) {
            write(cluster.running().getFirst());
        }
        NODES.stream().filter(node -> !cluster.running().contains(node)).forEach(cluster::restart);
    }

    /** Injects the fault while one client for each data group writes through the node. */
    private void whileWriting(String node, Runnable fault) {
        var isOver = new AtomicBoolean();
        var clients = IntStream.range(0, GROUPS)
                .mapToObj(group -> CompletableFuture.runAsync(
                        () -> {
                            do {
                                writes.write(node, group);
                                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                            } while (!isOver.get());
                        },
                        Thread::startVirtualThread))
                .toList();
        try {
            fault.run();
        } finally {
            isOver.set(true);
        }
        clients.forEach(CompletableFuture::join);
    }

    private void write(String node) {
        IntStream.range(LocalCluster.COORDINATION, GROUPS).forEach(group -> writes.write(node, group));
    }

    private void assertEveryNodeServes() {
        NODES.forEach(cluster::awaitReady);
        cluster.awaitSettledMembers();
        for (var node : NODES) {
            IntStream.range(LocalCluster.COORDINATION, GROUPS).forEach(group -> writes.assertServes(node, group));
            IntStream.range(0, GROUPS).forEach(group -> writes.awaitReplicated(node, group));
            assertThat(cluster.exitCode(node)).as("exit code of %s", node).isNull();
        }
    }
}
