package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.disk.Quarantine;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.VerifyProperties.DivergenceAction;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.Divergence;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state of one replica is changed outside the log, as by a defect or a failing memory module. */
@Timeout(300)
@Slow
@Concurrent
class DivergenceTest {

    private static final String DATA = "data-0";
    private static final Duration NEVER = Duration.ZERO;

    @TempDir
    private Path root;

    private LocalCluster cluster;

    private void start(Duration interval, DivergenceAction action) throws IOException {
        start(3, interval, action);
    }

    private void start(int nodes, Duration interval, DivergenceAction action) throws IOException {
        cluster = new LocalCluster(root, nodes, List.of(STORE, NodePrimitive.NODES))
                .verifying(interval, action)
                .startAll();
        fill();
        awaitAll(ReplicaVerdict.MATCHING);
        Eventually.until(
                () -> cluster.running().stream()
                        .allMatch(node -> cluster.raftNode(node)
                                        .clusterMembership()
                                        .features()
                                        .agreed()
                                == FeatureBound.CURRENT),
                () -> "the feature level is not agreed");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void fill() {
        var request = new Request(
                new IdempotencyKey("", UUID.randomUUID().toString()),
                0,
                null,
                new StoreTestPrimitive.Fill(0, 20, 1_000, 7));
        cluster.group("n1", 0).submit(request);
    }

    private LocalGroup replica(String node) {
        return cluster.raftNode(node).groups().getLast();
    }

    private String dataNode(boolean leads) {
        var leader = cluster.awaitLeader(0);
        return leads ? leader : cluster.others(leader).getFirst();
    }

    private void plant(String node, Consumer<StoreTestPrimitive.StoreMachine> damage) {
        replica(node).awaitFresh();
        replica(node).state().read(replica -> {
            damage.accept(replica.machine(STORE));
            return true;
        });
    }

    private void check() {
        cluster.group("n1", 0)
                .submit(new Request(
                        new IdempotencyKey("", UUID.randomUUID().toString()),
                        0,
                        null,
                        new SessionCommand.VerifyReplicas(false)));
    }

    private Optional<ReplicaReport> report(String node) {
        return cluster.raftNode(node).verifier().own().replicas().stream()
                .filter(replica -> replica.group().equals(DATA))
                .findFirst();
    }

    private void await(String node, ReplicaVerdict verdict) {
        Eventually.until(
                () -> report(node)
                        .filter(replica -> replica.verdict() == verdict)
                        .isPresent(),
                () -> node + ": " + report(node));
    }

    private void awaitAll(ReplicaVerdict verdict) {
        cluster.running().forEach(node -> await(node, verdict));
    }

    /** A node counts another divergence of a replica only after it has heard that the previous one is over. */
    private void awaitReportOfMatch(String from, String to) {
        var verifier = cluster.raftNode(to).verifier();
        Eventually.until(
                () -> verifier.all().stream()
                        .filter(report -> report.node().equals(from))
                        .flatMap(report -> report.replicas().stream())
                        .anyMatch(replica ->
                                replica.group().equals(DATA) && replica.verdict() == ReplicaVerdict.MATCHING),
                () -> to + " has heard " + verifier.all());
    }

    private void restart(String node) {
        cluster.stop(node);
        cluster.start(node);
    }

    private void awaitRebuild(String node) {
        Eventually.until(() -> Files.exists(quarantine(node)), () -> node + " was not rebuilt: " + report(node));
        awaitAll(ReplicaVerdict.MATCHING);
        cluster.awaitReady(node);
        assertThat(cluster.exitCode(node)).isNull();
    }

    private void awaitExit(String node) {
        Eventually.until(() -> cluster.exitCode(node) != null, () -> node + " has not ended: " + report(node));
        assertThat(cluster.exitCode(node)).isEqualTo(ExitCheck.REBUILD);
    }

    /** Waits longer than a rebuild takes to begin. */
    private void assertVerdictLasts(ReplicaVerdict verdict, String... nodes) throws InterruptedException {
        Thread.sleep(4_500);
        for (var node : nodes) {
            assertThat(report(node).map(ReplicaReport::verdict)).contains(verdict);
            assertThat(cluster.exitCode(node)).isNull();
        }
    }

    private void assertBackupSucceedsThrough(String node) throws IOException {
        try (var archive = LocalCluster.acrossElections(
                () -> cluster.raftNode(node).backup().take(System::currentTimeMillis))) {
            var bytes = new ByteArrayOutputStream();
            archive.writeTo(bytes, Map.of());
            assertThat(bytes.toString(StandardCharsets.ISO_8859_1)).contains("coordination/", DATA + "/");
        }
    }

    private Path quarantine(String node) {
        return cluster.data(node).resolve("quarantine");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedRowValueOrResultIsFoundAndOnlyThatReplicaIsRebuilt(boolean onLeader) throws IOException {
        start(NEVER, DivergenceAction.REBUILD);
        List<Consumer<StoreTestPrimitive.StoreMachine>> damages = List.of(
                StoreTestPrimitive.StoreMachine::miscount,
                keeper -> keeper.corrupt(3, (byte) 1),
                StoreTestPrimitive.StoreMachine::misreport);
        for (var damage : damages) {
            var victim = dataNode(onLeader);
            var witness = cluster.others(victim).getFirst();
            awaitReportOfMatch(victim, witness);
            long divergences = cluster.group(witness, 0).divergences();
            plant(victim, damage);

            if (damage.equals(damages.getLast())) {
                fill();
            } else {
                check();
            }

            await(victim, ReplicaVerdict.DIVERGED);
            assertThatThrownBy(replica(victim)::awaitFresh).isInstanceOf(NoLeaderException.class);
            assertThat(replica(victim).leads()).isFalse();
            awaitRebuild(victim);
            assertThat(cluster.group(witness, 0).divergences())
                    .as("so that cached copies are dropped")
                    .isEqualTo(divergences + 1);
            try (var kept = Files.list(quarantine(victim))) {
                assertThat(kept)
                        .singleElement()
                        .satisfies(data ->
                                assertThat(data.resolve("diverged-" + DATA)).exists());
            }
            SnapshotCopy.deleteAll(quarantine(victim));
        }
        check();
        for (var node : cluster.running()) {
            Eventually.until(
                    () -> report(node)
                            .map(ReplicaReport::fullCheck)
                            .filter(check -> check.verdict() == ReplicaVerdict.MATCHING)
                            .isPresent(),
                    () -> node + ": " + report(node));
        }
    }

    @Test
    void withThreeDifferentHashesNoReplicaIsRemoved() throws Exception {
        start(NEVER, DivergenceAction.REBUILD);
        plant("n1", keeper -> keeper.corrupt(3, (byte) 1));
        plant("n2", keeper -> keeper.corrupt(3, (byte) 2));

        check();

        awaitAll(ReplicaVerdict.DISPUTED);
        assertVerdictLasts(ReplicaVerdict.DISPUTED, "n1", "n2", "n3");
        fill();
    }

    @Test
    void disputedStateIsNotCopiedUntilTheOperatorDecides() throws Exception {
        start(NEVER, DivergenceAction.REBUILD);
        cluster.stop("n2");
        plant("n3", StoreTestPrimitive.StoreMachine::misreport);
        fill();
        awaitAll(ReplicaVerdict.DISPUTED);

        restart("n3");
        await("n3", ReplicaVerdict.DISPUTED);
        cluster.wipe("n2");
        cluster.start("n2");
        Eventually.until(() ->
                !cluster.raftNode("n2").groups().isEmpty() && replica("n2").isOpen());

        assertVerdictLasts(ReplicaVerdict.DISPUTED, "n1", "n3");
        assertThat(replica("n2").state().index()).isNegative();
        assertThatThrownBy(replica("n3")::awaitFresh).isInstanceOf(NoLeaderException.class);
        assertThat(dataNode(true)).isEqualTo("n1");

        Files.writeString(cluster.data("n3").resolve("diverged-" + DATA), "");
        restart("n3");
        restart("n1");
        awaitRebuild("n3");
        assertThat(quarantine("n1")).doesNotExist();
    }

    @Test
    @ProveOnly
    void twoDivergedReplicasOfFiveNeverLeadAndAreRebuiltOnceTheirQuarantinesAreDeleted() throws Exception {
        start(5, NEVER, DivergenceAction.REBUILD);
        var victims = List.of("n1", "n2");
        for (var victim : victims) {
            var data = cluster.data(victim);
            var verdict = Files.writeString(root.resolve("diverged-" + DATA), "");
            new Quarantine(data)
                    .moveGroup(
                            Instant.now(),
                            "diverged",
                            Files.createDirectory(data.resolve("earlier")),
                            List.of(verdict));
            plant(victim, keeper -> keeper.corrupt(3, (byte) 1));
        }

        check();

        victims.forEach(victim -> await(victim, ReplicaVerdict.DIVERGED));
        assertVerdictLasts(ReplicaVerdict.DIVERGED, "n1", "n2");
        for (var leader : List.of("n3", "n4", "n5")) {
            var selection = cluster.raftNode(leader).clusterMembership().successors();
            var successor = LocalCluster.awaitValue(
                    () -> {
                        cluster.transferLeadership(0, leader);
                        return selection.successors(replica(leader)).stream().findFirst();
                    },
                    () -> leader + " has no successor");
            assertThat(successor).isNotIn(victims);
        }
        assertThatThrownBy(() -> replica("n5").handOver("n1", 1_000))
                .isInstanceOfAny(IllegalStateException.class, UncheckedIOException.class);
        fill();
        victims.forEach(victim -> SnapshotCopy.deleteAll(quarantine(victim)));
        victims.forEach(this::awaitRebuild);
    }

    @Test
    @ProveOnly
    void nodeIsRebuiltDespiteADeadEdgeNodeButOnlyWithAMajorityAtItsStart() throws Exception {
        start(NEVER, DivergenceAction.REBUILD);
        cluster.role("e1", NodeRole.EDGE).join("e1");
        cluster.awaitReady("e1");
        cluster.stop("e1");
        var coordination = cluster.raftNode("n3").groups().getFirst();
        coordination.awaitFresh();

        coordination.state().trust().revoke(new Divergence(ReplicaVerdict.DIVERGED, "planted"));

        awaitExit("n3");
        cluster.stop("n3");
        cluster.transferLeadership(LocalCluster.COORDINATION, "n1");
        cluster.stop("n2");
        cluster.start("n3");
        assertThat(quarantine("n3")).doesNotExist();
        assertBackupSucceedsThrough("n3");

        cluster.start("n2");
        awaitExit("n3");
        restart("n3");
        awaitRebuild("n3");
    }

    @Test
    void thePeriodicCheckFindsDamageAtRestAndAReportedReplicaStaysOutOfService() throws Exception {
        start(Duration.ofSeconds(10), DivergenceAction.REPORT);
        var victim = dataNode(true);

        plant(victim, keeper -> keeper.corrupt(3, (byte) 1));

        await(victim, ReplicaVerdict.DIVERGED);
        assertThat(dataNode(true)).isNotEqualTo(victim);
        restart(victim);
        await(victim, ReplicaVerdict.DIVERGED);
        assertVerdictLasts(ReplicaVerdict.DIVERGED, victim);
        assertThat(cluster.node(victim).view().groups().getLast().ready()).isFalse();
        assertBackupSucceedsThrough(victim);
        fill();
    }
}
