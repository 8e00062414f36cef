package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.HTTP_BLOCKED;
import static io.holdfast.diagnosis.FindingCode.NODE_IMPAIRED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.PacketFirewall;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.WallClocks;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds the faults that need processes, TLS, packet filters or an idle machine: {@code ./holdfast prove firewall}. */
class ImpairedNodeTrial extends ImpairedNodeContract {

    /** Slowness is ignored in a node's first 20 s. */
    private static final Duration SETTLING = Duration.ofSeconds(20);

    @TempDir
    static Path certificates;

    private Authority authority;
    private PacketFirewall firewall;

    @Override
    ClientAccess access() {
        authority = newAuthority("own");
        return new ClientAccess(authority.trusted(), "");
    }

    private static Authority newAuthority(String name) {
        return Authority.of(certificates.resolve(name), "n1,192.0.2.1", "n2,192.0.2.2", "n3,192.0.2.3");
    }

    @Override
    void start(ClusterPlan plan) throws IOException {
        var secured = plan.asProcesses()
                .withPeerTls(authority)
                .with("server.ssl.bundle", "node")
                .with("spring.ssl.bundle.pem.node.reload-on-update", true)
                .with("spring.ssl.bundle.watch.file.quiet-period", "100ms");
        cluster = ARTIFACTS.of(ProcessCluster.withoutRelays(WallClocks.adjustable(secured)));
        assumeTrue(PacketFirewall.isIsolated(), "needs a network namespace of its own");
        firewall = new PacketFirewall(cluster);
        cluster.names().forEach(firewall::start);
    }

    @Override
    URI url(String node) {
        return firewall.url(node);
    }

    @Override
    void setClock(String node, Duration offset) {
        WallClocks.writeOffset(cluster, node, offset);
    }

    /** A restart shortens the probation that follows an impairment. */
    @AfterEach
    void reset() throws InterruptedException {
        firewall.unblockAll();
        cluster.names().forEach(cluster::killIfRunning);
        cluster.names().forEach(cluster::start);
        awaitHealth();
        Thread.sleep(SETTLING);
    }

    @AfterAll
    void closeFirewall() {
        if (firewall != null) {
            firewall.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.0/24", "192.0.2.1-192.0.2.3"})
    void leaderBehindAFirewallIsReplaced(String blocked) {
        firewall.filter(
                leader,
                "iifname eth0 ip saddr " + blocked + " tcp dport " + url(leader).getPort() + " drop");

        assertIsAvoided(leader, HTTP_BLOCKED, "does not respond");
    }

    @Test
    void followerWhoseHttpTrafficIsBlockedBothWaysIsUnready() {
        for (var other : cluster.namesWithout(follower)) {
            dropHttp(follower, other);
            dropHttp(other, follower);
        }

        assertIsAvoided(follower, NODE_IMPAIRED, "cannot forward");
        awaitReadiness(follower, false);
    }

    private void dropHttp(String from, String to) {
        firewall.filter(to, "ip saddr %s tcp dport %d drop".formatted(firewall.address(from), url(to).getPort()));
    }

    @Test
    void slowLeaderIsReplacedAlthoughTheOthersWereRecentlyImpaired() throws Exception {
        for (int fault = 0; fault < cluster.names().size(); fault++) {
            var node = leader;
            whileStalled(node, Duration.ofMillis(300), () -> assertIsAvoided(node, NODE_IMPAIRED, "slow disk"));
            awaitHealth();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithPacketLossIsAvoided(boolean leads) {
        var node = leads ? leader : follower;
        cluster.namesWithout(node).forEach(other -> dropBetween(node, other, "numgen random mod 100 < 25"));

        assertIsAvoided(node, NODE_IMPAIRED, "responds slowly");
    }

    @Test
    void linkThatDropsLargePacketsIsAvoided() {
        dropBetween(leader, follower, "meta length > 300");

        awaitBlockedLink();
    }

    @Test
    void linkThatDropsOnlyFullPacketsIsFoundWithoutLargeRequests() {
        dropBetween(leader, follower, "meta length > 1400");
        cluster.stop(follower);
        cluster.start(follower);

        awaitBlockedLink();
    }

    private void awaitBlockedLink() {
        awaitUnderTraffic(
                cluster.namesWithout(leader).getLast(),
                report -> !report.findings(FindingCode.LINK_BLOCKED).isEmpty());
        awaitService(cluster.names());
    }

    private void dropBetween(String one, String other, String packets) {
        firewall.filter(one, "ip saddr %s %s drop".formatted(firewall.address(other), packets));
        firewall.filter(other, "ip saddr %s %s drop".formatted(firewall.address(one), packets));
    }

    @Test
    void throttledLeaderIsReported() throws Exception {
        var throttle = new ProcessBuilder(
                        "sh",
                        "-c",
                        "trap 'kill -CONT $0; exit' TERM; while kill -STOP $0; do sleep 0.36; kill -CONT $0; sleep 0.04; done",
                        Long.toString(cluster.pid(leader)))
                .start();
        try {
            awaitUnderTraffic(
                    follower,
                    report -> report.find(FindingCode.CPU_LOW, "node " + leader).isPresent());
        } finally {
            throttle.destroy();
            throttle.waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 300, slow disk", "true, 700, slow disk", "false, 700, slow disk", "false, 480000, stalled disk"})
    void nodeWithAStallingDiskIsAvoided(boolean leads, long millis, String cause) throws Exception {
        var node = leads ? leader : follower;
        whileStalled(node, Duration.ofMillis(millis), () -> assertIsAvoided(node, NODE_IMPAIRED, cause));
    }

    @Test
    void leaderWithAFailedDiskExits() throws IOException {
        disks.of(leader).cut();
        try {
            assertIsAvoided(leader, FindingCode.NODE_DOWN, "has not responded");
            assertThat(cluster.awaitExit(leader, TIMEOUT)).isEqualTo(74);
        } finally {
            cluster.killIfRunning(leader);
            disks.of(leader).restore();
        }
    }

    @Test
    void leaderWithAnExpiredCertificateIsReplaced() throws Exception {
        var file = authority.certificate(leader);
        var valid = Files.readAllBytes(file);
        var expiry = new ProcessBuilder(
                        "sh",
                        "-c",
                        "openssl x509 -x509toreq -in $0.pem -key $0-key.pem -copy_extensions copy"
                                + " | openssl x509 -req -days 0 -copy_extensions copy -CA ca.pem -CAkey ca-key.pem",
                        leader)
                .directory(authority.directory().toFile())
                .start();
        try {
            Files.write(file, expiry.getInputStream().readAllBytes());
            assertThat(expiry.waitFor()).isZero();

            assertIsAvoided(leader, NODE_IMPAIRED, "certificate");
        } finally {
            Files.write(file, valid);
        }
    }

    @Test
    void followerWithACertificateOfAnotherAuthorityIsNamed() {
        var foreign = newAuthority("foreign");
        cluster.stop(follower);
        cluster.start(
                follower,
                Map.of(
                        "spring.ssl.bundle.pem.node.keystore.certificate",
                        "file:" + foreign.certificate(follower),
                        "spring.ssl.bundle.pem.node.keystore.private-key",
                        "file:" + foreign.key(follower)));
        Eventually.until(
                TIMEOUT,
                "a rejected connection",
                () -> cluster.logs(leader),
                log -> log.contains("refused a connection"));

        assertIsAvoided(follower, FindingCode.NODE_DOWN, "certificate");
    }

    @Test
    void followerWithAnotherSecretIsNamedButLetsARolloutContinue() {
        cluster.stop(follower);
        cluster.start(follower, Map.of("holdfast.security.cluster-secret", "b".repeat(64)));
        Eventually.until(TIMEOUT, "its verdict", () -> cluster.logs(follower), log -> log.contains("cluster secret"));

        assertIsAvoided(follower, NODE_IMPAIRED, "secret");
        awaitReadiness(follower, true);
    }
}
