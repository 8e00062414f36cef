package io.holdfast.raft;

import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.SessionId;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.security.tls.NodeCertificates;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionMachine;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Slow;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/** Tests TLS between nodes with launcher-generated certificates, and peers with an untrusted or missing certificate. */
@Slow
class PeerTlsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final SessionId ALICE = new SessionId(0, 1);

    @TempDir
    static Path directory;

    @BeforeAll
    static void makeCertificates() {
        Authority.of(directory.resolve("ours"), "n1", "n2", "n3");
        Authority.of(directory.resolve("theirs"), "n3");
        Authority.of(directory.resolve("next"), "n1", "n2", "n3");
    }

    private static PeerTls tls(String authority, String node) {
        return PeerTls.of(NodeCertificates.of(bundle(authority, node)));
    }

    private static SslBundle bundle(String authority, String node) {
        return new Authority(directory.resolve(authority)).bundle(node);
    }

    @Test
    void nodesWithTheSameCaFormACluster(@TempDir Path root) throws IOException {
        try (var cluster =
                new LocalCluster(root, 3).under(node -> tls("ours", node)).startAll()) {
            cluster.submit(open());

            for (var node : List.of("n1", "n2", "n3")) {
                assertThat(cluster.node(node).read(SESSIONS, (SessionMachine all, long _) -> all.isAlive(ALICE)))
                        .isTrue();
            }
        }
    }

    @Test
    void aNodeWithADifferentCaCannotConnect(@TempDir Path root) throws IOException {
        try (var cluster = new LocalCluster(root, 3).under(node -> tls(node.equals("n3") ? "theirs" : "ours", node))) {
            cluster.start("n1");
            cluster.start("n2");
            cluster.start("n3");

            // Forming a cluster requires all founders, and the others cannot reach this node.
            assertThat(cluster.node("n3").leads()).isFalse();
            assertThatNobodyHears(cluster, tls("theirs", "n3"));
            assertThatNobodyHears(cluster, PeerTls.NONE);
            assertThat(cluster.node("n1").view().groups().stream().anyMatch(group -> group.ready()))
                    .isFalse();
        }
    }

    @Test
    void aPeerWithoutACertificateIsRefused(@TempDir Path root) throws IOException {
        try (var cluster =
                new LocalCluster(root, 1).under(node -> tls("ours", node)).startAll()) {
            assertThatNobodyHears(cluster, PeerTls.NONE);
            assertThatNobodyHears(cluster, tls("theirs", "n3"));

            var heard = ask(cluster, tls("ours", "n2"));
            assertThat(heard).succeedsWithin(TIMEOUT);
        }
    }

    private static void assertThatNobodyHears(LocalCluster cluster, PeerTls stranger) {
        assertThat(ask(cluster, stranger)).failsWithin(TIMEOUT);
    }

    private static java.util.concurrent.CompletableFuture<PeerResponse> ask(LocalCluster cluster, PeerTls by) {
        var peerClients = new PeerClients(
                new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS))), by, () -> 0, RaftPeer::getAddress);
        var address = cluster.raftNode("n1").self().address();
        return peerClients
                .ask(address, new PeerRequest.TermOf("coordination"), TIMEOUT.toMillis())
                .whenComplete((_, _) -> peerClients.close());
    }

    /** Restarts a single node to force new connections. */
    @Test
    void newConnectionsUseNewCertificates(@TempDir Path root) throws IOException {
        var shown = new ConcurrentHashMap<String, NodeCertificates>();
        Function<String, PeerTls> ofTheDay =
                node -> PeerTls.of(shown.computeIfAbsent(node, name -> NodeCertificates.of(bundle("ours", name))));
        try (var cluster = new LocalCluster(root, 3).under(ofTheDay).startAll()) {
            shown.forEach((node, certificates) -> certificates.renew(bundle("next", node)));

            assertThatNobodyHears(cluster, tls("ours", "n2"));
            assertThat(ask(cluster, tls("next", "n2"))).succeedsWithin(TIMEOUT);

            cluster.stop("n3");
            cluster.start("n3");
            cluster.awaitReady("n3");
            cluster.submit(open());
            assertThat(cluster.node("n3").read(SESSIONS, (SessionMachine all, long _) -> all.isAlive(ALICE)))
                    .isTrue();
        }
    }

    @Test
    void unusableNewCertificatesAreIgnored() {
        var certificates = NodeCertificates.of(bundle("ours", "n1"));
        var before = certificates.trustManager();

        certificates.renew(SslBundle.of(SslStoreBundle.NONE));

        assertThat(((X509TrustManager) before).getAcceptedIssuers()).hasSize(1);
    }

    @Test
    void aBundleWithoutAnAuthorityIsRefused() {
        var nothing = SslBundle.of(SslStoreBundle.NONE);

        assertThatThrownBy(() -> NodeCertificates.of(nothing))
                .isInstanceOf(ExitCodeGenerator.class)
                .hasMessageContaining("truststore.certificate");
    }

    @Test
    void plainTextAcrossANetworkIsRefusedUnlessTheNetworkIsTrusted() {
        var far = peerDirectory("n1/10.0.0.1:7080/http://10.0.0.1:8080");
        var near = peerDirectory("n1/127.0.0.1:7080/http://127.0.0.1:8080");

        assertThatThrownBy(() -> PeerTls.NONE.check(far, false))
                .isInstanceOf(ConfigurationRefusedException.class)
                .hasMessageContaining("holdfast.tls.bundle")
                .hasMessageContaining("10.0.0.1:7080");
        assertThatCode(() -> PeerTls.NONE.check(far, true)).doesNotThrowAnyException();
        assertThatCode(() -> PeerTls.NONE.check(near, false)).doesNotThrowAnyException();
        assertThatCode(() -> tls("ours", "n1").check(far, false)).doesNotThrowAnyException();
    }

    private static PeerDirectory peerDirectory(String text) {
        return PeerDirectory.of(
                new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", List.of(text)), 8080);
    }

    private static OpenSession open() {
        return new OpenSession(ALICE, "alice", 600_000, Map.of());
    }
}
