package io.holdfast.raft;

import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.SessionId;
import io.holdfast.raft.config.VerifyProperties;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.store.Quarantine;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node's disk is rolled back to an older copy, as when a virtual machine snapshot is restored. */
@Timeout(180)
@Slow
@Concurrent
class OutdatedDiskTest {

    private static final int SESSIONS_EACH = 30;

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

    @Test
    void noLeaderIsElectedWhileARestartedNodeWaitsForAllPeers() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 0)
                .verifying(Duration.ZERO, VerifyProperties.DivergenceAction.REPORT, true)
                .startAll()) {
            openSessions(cluster);
            cluster.stop("n1");
            cluster.stop("n2");
            cluster.start("n2");

            Thread.sleep(3_000);
            assertThat(cluster.running()).noneMatch(node -> cluster.node(node).leads());
            cluster.start("n1");

            cluster.running().forEach(cluster::awaitReady);
            assertThat(sessionsOn(cluster.leader())).isEqualTo(sessions);
        }
    }

    /**
     * Leaves n2 with an outdated disk and n3 lagging, both running. Only n1 has the latest entries; it has answered n2
     * after a restart, so it recalled no positions, and has stopped again.
     */
    private void rollBackWithRestartedWitness(LocalCluster cluster) throws IOException {
        cluster.verifying(Duration.ZERO, VerifyProperties.DivergenceAction.REPORT, true);
        openSessions(cluster);
        cluster.stop("n2");
        save(cluster, "n2");
        cluster.start("n2");
        cluster.awaitReady("n2");
        cluster.stop("n3");
        openSessions(cluster);
        List.of("n1", "n2").forEach(cluster::stop);
        putBack(cluster, "n2");

        List.of("n1", "n2").forEach(cluster::start);
        cluster.stop("n1");
        cluster.verifying(Duration.ZERO, VerifyProperties.DivergenceAction.REPORT, false);
        cluster.start("n3");
        Eventually.until(
                () -> cluster.raftNode("n2").group().ownTermConfirmation() != null,
                () -> "n2 still waits for an answer");
    }

    @Test
    void nothingAcknowledgedIsLostWhenItsOnlyWitnessHasRestarted() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            rollBackWithRestartedWitness(cluster);

            for (int attempt = 0; attempt < 30; attempt++) {
                assertThat(cluster.running())
                        .noneMatch(node -> cluster.node(node).leads());
                Thread.sleep(100);
            }
            cluster.start("n1");

            cluster.running().forEach(cluster::awaitReady);
            assertThat(sessionsOn(cluster.leader())).isEqualTo(sessions);
        }
    }

    /** Two disks have failed then. To the waiting node, the lost entries may just as well have been uncommitted. */
    @Test
    void aLongerLogIsNoLongerAwaitedOnceItsDiskIsLost() throws Exception {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            rollBackWithRestartedWitness(cluster);

            cluster.wipe("n1");
            cluster.start("n1");

            cluster.running().forEach(cluster::awaitReady);
            assertThat(sessionsOn(cluster.leader())).isEqualTo(SESSIONS_EACH);
        }
    }

    /** The configuration of n1 names no other node, and that of n3 names only n1. */
    @Test
    void nodesOfAGrownClusterAskTheStoredMembers() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0)
                .verifying(Duration.ZERO, VerifyProperties.DivergenceAction.REPORT, true)
                .startAll()) {
            cluster.grow("n2", "n3");
            openSessions(cluster);
            cluster.stop("n1");
            save(cluster, "n1");
            cluster.stop("n2");
            cluster.start("n1");
            assertThat(cluster.raftNode("n1").group().ownTermConfirmation())
                    .as("n1 takes part without a response from n2")
                    .isNull();
            cluster.join("n2");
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
            cluster.discover("n2");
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
