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
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.raft.config.VerifyProperties.DivergenceAction;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.session.SessionCommand;
import io.holdfast.store.Quarantine;
import io.holdfast.store.SnapshotCopy;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
class DivergenceTest {

    private static final String DATA = "data-0";
    private static final Duration NEVER = Duration.ZERO;

    @TempDir
    private Path root;

    private LocalCluster cluster;

    private void start(Duration interval, DivergenceAction action) throws IOException {
        cluster = new LocalCluster(root, 3, List.of(STORE, NodePrimitive.NODES))
                .verifying(interval, action, false)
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

    private void rebuild(String node) {
        Eventually.until(() -> cluster.exitCode(node) != null, () -> node + " has not ended: " + report(node));
        assertThat(cluster.exitCode(node)).isEqualTo(NodeLifecycle.REBUILD);
        restart(node);
        cluster.awaitReady(node);
        awaitAll(ReplicaVerdict.MATCHING);
    }

    private void assertNobodyEnds() throws InterruptedException {
        Thread.sleep(2_500);
        assertThat(cluster.running()).allMatch(node -> cluster.exitCode(node) == null);
    }

    private Path quarantine(String node) {
        return cluster.data(node).resolve("quarantine");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedRowValueOrResultIsFoundAndTheNodeIsRebuilt(boolean onLeader) throws IOException {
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
            rebuild(victim);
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
        assertNobodyEnds();
        fill();
    }

    @Test
    void aSecondNodeIsNotRebuiltWithinADayUnlessTheQuarantineIsDeleted() throws Exception {
        start(NEVER, DivergenceAction.REBUILD);
        Files.createDirectories(quarantine("n1"));
        var earlier =
                new Quarantine(root.resolve("elsewhere")).schedule(Instant.now().minusSeconds(3_600), "diverged");
        Files.createDirectory(quarantine("n1").resolve(earlier.getFileName()));
        plant("n2", keeper -> keeper.corrupt(3, (byte) 1));

        check();

        await("n2", ReplicaVerdict.DIVERGED);
        assertNobodyEnds();
        SnapshotCopy.deleteAll(quarantine("n1"));
        rebuild("n2");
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
        assertNobodyEnds();
        assertThat(cluster.node(victim).view().groups().getLast().ready()).isFalse();
        assertThatThrownBy(() -> cluster.raftNode(victim).backup().take()).isInstanceOf(NoLeaderException.class);
        fill();
    }
}
