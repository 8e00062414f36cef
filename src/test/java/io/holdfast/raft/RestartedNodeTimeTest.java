package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Concurrent
class RestartedNodeTimeTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();

    @TempDir
    private Path data;

    /** A jump would expire messages and end visibility timeouts; lost time would delay scheduled messages. */
    @Test
    void oneNodeNeitherAdvancesNorLosesTheTimeOfAnIdleGroup() throws IOException {
        try (var cluster = new LocalCluster(data, 3, 1).startAll()) {
            for (var node : cluster.running()) {
                Eventually.until(() -> write(cluster) && Files.exists(clockFile(node)), () -> "no clock file");
            }

            cluster.stop("n3");
            advanceWallClock("n3", 9);
            cluster.start("n3");
            assertThat(hoursWhenLedBy(cluster, "n3"))
                    .as("while the others kept running")
                    .isZero();

            cluster.running().forEach(cluster::stop);
            advanceWallClock("n1", 2);
            advanceWallClock("n2", 2);
            advanceWallClock("n3", 9);
            cluster.startAll();
            assertThat(hoursWhenLedBy(cluster, "n3"))
                    .as("after an outage of all nodes")
                    .isEqualTo(2);

            cluster.transferLeadership(0, "n1");
            cluster.stop("n3");
            Files.delete(clockFile("n3"));
            cluster.start("n3");
            assertThat(hoursWhenLedBy(cluster, "n3"))
                    .as("without a clock file, as a new replica")
                    .isEqualTo(2);
        }
    }

    @Test
    void newCoordinationLeaderKeepsTheIdleTime() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            cluster.submit(new OpenSession(new SessionId(1, 1), "", HOUR, Map.of()));
            long start = cluster.leader().nowMillis();
            long startNanos = System.nanoTime();
            Eventually.until(() -> cluster.leader().nowMillis() > start + 6_000);

            cluster.crash(List.of(cluster.awaitLeader()));
            cluster.submit(new OpenSession(new SessionId(2, 2), "", HOUR, Map.of()));

            assertThat(cluster.leader().nowMillis() - start)
                    .isBetween(
                            3_000L,
                            Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + 100);
        }
    }

    private static long hoursWhenLedBy(LocalCluster cluster, String node) {
        cluster.transferLeadership(0, node);
        return cluster.raftNode(node).groups().getLast().leaderTasks().clockMillis() / HOUR;
    }

    private Path clockFile(String node) {
        return data.resolve(node).resolve("clock-data-0");
    }

    private void advanceWallClock(String node, int hours) throws IOException {
        long offset = Long.parseLong(Files.readString(clockFile(node)));
        Files.writeString(clockFile(node), Long.toString(offset - hours * HOUR));
    }

    private static boolean write(LocalCluster cluster) {
        var request = new Request(null, 0, null, new Add("counter", 1, Payload.NONE));
        return LocalCluster.acrossElections(() -> cluster.group("n1", 0).submit(request))
                        .sequence()
                > 0;
    }
}
