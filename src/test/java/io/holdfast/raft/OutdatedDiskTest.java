package io.holdfast.raft;

import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.SessionId;
import io.holdfast.disk.Quarantine;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's disk is rolled back to an older copy, as when a virtual machine snapshot is restored. */
@Timeout(180)
@Slow
@Concurrent
class OutdatedDiskTest {

    private static final int SESSIONS_EACH = 30;

    /** More steps of an activity counter than may separate nodes that stop together. */
    private static final int LONG_STEPS = 8;

    @TempDir
    private Path root;

    private int sessions;

    /** Opens sessions that outlive the test, waiting for each to be acknowledged before opening the next. */
    private void openSessions(LocalCluster cluster) {
        for (int i = 0; i < SESSIONS_EACH; i++) {
            sessions++;
            cluster.submit(new OpenSession(new SessionId(sessions, 1), "s", 600_000, Map.of()));
        }
    }

    private static int sessionsOn(CoordinationGroup node) {
        return node.read(SESSIONS, (all, _) -> all.count());
    }

    private void save(LocalCluster cluster, String node) throws IOException {
        copy(cluster.data(node), root.resolve("copy"));
    }

    private void putBack(LocalCluster cluster, String node) throws IOException {
        cluster.wipe(node);
        copy(root.resolve("copy"), cluster.data(node));
    }

    @Test
    void aNodeWithAnOutdatedDiskRejoinsAsIfItWereEmpty() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            openSessions(cluster);
            var victim = cluster.followers().getFirst();
            cluster.stop(victim);
            save(cluster, victim);
            cluster.start(victim);
            cluster.awaitReady(victim);
            assertThat(cluster.node(victim).view().coordination().peer()).isEqualTo(victim);
            openSessions(cluster);
            // The other two nodes form a majority, so this node may still be catching up.
            Eventually.until(
                    () -> cluster.node(victim).readLocal(SESSIONS, (all, _) -> all.count()) == sessions,
                    () -> cluster.node(victim).view().toString());
            cluster.stop(victim);
            putBack(cluster, victim);

            var back = cluster.start(victim);

            Eventually.until(
                    () -> back.view().coordination().ready()
                            && back.view().coordination().peers().size() == 3,
                    () -> back.view().toString());
            assertThat(back.view().coordination().peer()).matches(victim + "\\.[0-9a-f]{8}");
            assertThat(sessionsOn(back)).isEqualTo(sessions);
            var quarantine = new Quarantine(cluster.data(victim));
            Eventually.until(() -> quarantine.entries().isEmpty(), "the outdated data is still kept");
        }
    }

    /** The only node with the latest entries fails, and the two outdated nodes could form a majority. */
    @Test
    void nothingAcknowledgedIsLostWhenOnlyTheLeaderHasIt() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            openSessions(cluster);
            var leader = cluster.awaitLeader();
            var victim = cluster.others(leader).getFirst();
            var away = cluster.others(leader).getLast();
            cluster.stop(victim);
            save(cluster, victim);
            cluster.start(victim);
            cluster.awaitReady(victim);
            cluster.stop(away);
            do {
                cluster.transferLeadership(LocalCluster.COORDINATION, leader);
                openSessions(cluster);
            } while (!cluster.node(leader).leads());
            cluster.stop(victim);
            putBack(cluster, victim);

            cluster.start(victim);
            cluster.stop(leader);
            cluster.start(away);

            for (int attempt = 0; attempt < 50; attempt++) {
                assertThat(cluster.node(victim).leads()).isFalse();
                assertThat(cluster.node(away).leads()).isFalse();
                Thread.sleep(100);
            }
            assertThat(cluster.data(victim).resolve("quarantine"))
                    .as("data that was moved without a majority")
                    .doesNotExist();
            cluster.stop(victim);
            cluster.start(victim);
            assertThat(cluster.raftNode(victim).groups())
                    .as("groups that a restart has opened")
                    .isEmpty();
            cluster.start(leader);
            cluster.awaitReady(victim);
            assertThat(sessionsOn(cluster.node(victim))).isEqualTo(sessions);
        }
    }

    /** Only n1 has the latest entries, and every node has restarted. The copy has opened its groups by then. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void olderCopyDoesNotVoteWithALaggingNode(boolean isCopiedFirst) throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            awaitActivity(cluster, 1);
            if (!isCopiedFirst) {
                cluster.stop("n3");
                awaitActivity(cluster, LONG_STEPS);
            }
            cluster.stop("n2");
            save(cluster, "n2");
            cluster.start("n2");
            awaitActivity(cluster, 1);
            cluster.stop("n3");
            openSessions(cluster);
            cluster.crash(cluster.running());
            putBack(cluster, "n2");

            List.of("n2", "n3").forEach(cluster::start);

            awaitAbstention(cluster, isCopiedFirst ? "is outdated: n3 has heard" : "only n1 can tell");
            cluster.start("n1");
            Eventually.until(() -> cluster.exitCode("n2") != null, "n2 is still running");
            assertThat(cluster.exitCode("n2")).isEqualTo(ExitCheck.REBUILD);
            cluster.stop("n2");
            var back = cluster.start("n2");
            cluster.awaitReady("n2");
            assertThat(back.abstention()).isNull();
            assertThat(sessionsOn(back)).isEqualTo(sessions);
        }
    }

    @Test
    void lastMajorityServesAgainWithoutAnOperator() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            awaitActivity(cluster, 1);
            cluster.stop("n1");
            awaitActivity(cluster, LONG_STEPS);

            cluster.stop("n2");
            cluster.start("n2");
            openSessions(cluster);

            cluster.crash(cluster.running());
            List.of("n2", "n3").forEach(cluster::start);
            openSessions(cluster);

            // The time without a majority does not count, because n2 can acknowledge nothing.
            cluster.stop("n3");
            Thread.sleep(PeriodicWork.ACTIVITY.period().multipliedBy(LONG_STEPS));
            cluster.stop("n2");
            List.of("n2", "n3").forEach(cluster::start);
            cluster.running().forEach(cluster::awaitReady);
            assertThat(sessionsOn(cluster.leader())).isEqualTo(sessions);
        }
    }

    @Test
    @ProveOnly
    void nodeThatOutlivedItsPartnerVotesOnceAnOperatorAcceptsItsDisk() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            awaitActivity(cluster, 1);
            cluster.stop("n3");
            var acceptance = cluster.data("n2").resolve(DataDirectory.ACCEPTANCE);
            cluster.acceptDisk("n2");
            Eventually.until(() -> Files.notExists(acceptance), "a needless acceptance is kept");
            awaitActivity(cluster, LONG_STEPS);
            openSessions(cluster);
            cluster.crash(cluster.running());
            List.of("n3", "n2").forEach(cluster::start);
            awaitAbstention(cluster, "only n1 can tell");
            cluster.stop("n2");
            cluster.start("n2");
            awaitAbstention(cluster, "only n1 can tell");

            cluster.acceptDisk("n2");

            cluster.running().forEach(cluster::awaitReady);
            assertThat(sessionsOn(cluster.leader())).isEqualTo(sessions);
            assertThat(acceptance).doesNotExist();
        }
    }

    @Test
    @ProveOnly
    void outdatedDiskThatAnOperatorHasAcceptedStaysAccepted() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            openSessions(cluster);
            cluster.stop("n2");
            save(cluster, "n2");
            cluster.start("n2");
            awaitActivity(cluster, 2);
            cluster.crash(cluster.running());
            putBack(cluster, "n2");
            List.of("n3", "n2").forEach(cluster::start);
            awaitAbstention(cluster, "is outdated: n3 has heard");

            cluster.acceptDisk("n2");

            Eventually.until(() -> storedActivity(cluster, "n3") <= storedActivity(cluster, "n2"));
            cluster.stop("n2");
            var back = cluster.start("n2");
            cluster.awaitReady("n2");
            assertThat(back.view().coordination().peer()).isEqualTo("n2");
            assertThat(sessionsOn(back)).isEqualTo(sessions);
        }
    }

    /** Waits until all running nodes have stored a counter of n2 that is this many steps higher than now. */
    private static void awaitActivity(LocalCluster cluster, int steps) {
        long target =
                cluster.raftNode("n2").clusterMembership().activityCounters().of("n2") + steps;
        Eventually.until(
                () -> cluster.running().stream().allMatch(node -> storedActivity(cluster, node) >= target),
                "the counter of n2 does not reach " + target);
    }

    private static long storedActivity(LocalCluster cluster, String node) {
        try (var lines = Files.lines(cluster.data(node).resolve("activity-counters"))) {
            return lines.filter(line -> line.startsWith("n2/"))
                    .mapToLong(line -> Long.parseLong(line.substring("n2/".length())))
                    .sum();
        } catch (IOException _) {
            return 0;
        }
    }

    /** Requires that n2 gives this reason, and that no leader is elected for several election timeouts. */
    private static void awaitAbstention(LocalCluster cluster, String reason) throws InterruptedException {
        Eventually.until(() -> cluster.node("n2").abstention() != null, "n2 gives no reason");
        assertThat(cluster.node("n2").abstention()).contains(reason, DataDirectory.ACCEPTANCE);
        for (int attempt = 0; attempt < 30; attempt++) {
            assertThat(cluster.running())
                    .flatMap(node -> cluster.raftNode(node).groups())
                    .noneMatch(group -> group.leader() != null);
            Thread.sleep(100);
        }
    }

    /** The member list of each node names no other one. */
    @Test
    @ProveOnly
    void nodesOfAGrownClusterAskTheStoredMembers() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            openSessions(cluster);
            cluster.stop("n1");
            save(cluster, "n1");
            cluster.start("n1");
            cluster.running().forEach(cluster::awaitReady);
            cluster.stop("n3");
            openSessions(cluster);
            cluster.join("n3");
            cluster.awaitReady("n3");

            cluster.stop("n1");
            putBack(cluster, "n1");
            var back = cluster.start("n1");

            cluster.awaitReady("n1");
            assertThat(back.view().coordination().peer()).startsWith("n1.");
            assertThat(sessionsOn(back)).isEqualTo(sessions);
        }
    }

    /** Such a disk needs no vote to lead, no leader replicates to its peer id, and its positions are forgotten. */
    @Test
    void diskFromBeforeTheClusterGrewDoesNotLeadAlone() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            openSessions(cluster);
            cluster.stop("n1");
            save(cluster, "n1");
            cluster.start("n1");
            cluster.awaitReady("n1");
            cluster.grow("n2", "n3");
            cluster.stop("n1");
            cluster.wipe("n1");
            cluster.start("n1");
            cluster.awaitReady("n1");
            List.of("n1", "n2", "n3").forEach(cluster::stop);
            List.of("n2", "n3").forEach(cluster::join);
            cluster.running().forEach(cluster::awaitReady);
            openSessions(cluster);

            putBack(cluster, "n1");
            var back = cluster.start("n1");
            cluster.awaitReady("n1");

            assertThat(sessionsOn(back)).isEqualTo(sessions);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
