package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests a cluster with API keys, TLS for clients, and mutual TLS between nodes. */
@DisabledOnOs(OS.WINDOWS)
@Timeout(600)
class SecuredClusterIT {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String NEWCOMER = "n4";
    private static final String ADMIN_KEY = "hf_00000000000000aa_" + "A".repeat(43);
    private static final String CLUSTER_SECRET = "0123456789abcdef".repeat(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** The total number of writes before the fault, and again after it. */
    private static final int DONE = 80;

    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @TempDir
    static Path secrets;

    private static Authority authority;
    private static ClientAccess admin;
    private static ProcessCluster cluster;
    private static HttpApi strangers;
    private static HttpApi readers;
    private static HttpApi writers;
    private static String writerKey;
    private static String writersKeyId = "";

    @BeforeAll
    static void open() {
        authority = Authority.of(secrets.resolve("ours"), "n1,127.0.0.1", "n2,127.0.0.1", "n3,127.0.0.1");
        admin = new ClientAccess(authority.trusted(), ADMIN_KEY);
        cluster = ARTIFACTS.of(ProcessCluster.open(plan()));
        strangers = as("");
        try (var first = as(ADMIN_KEY)) {
            readers = as(create(first, "auditor", "reader").path("token").asString());
            var key = create(first, "billing", "writer");
            writersKeyId = key.path("key").asString();
            writerKey = key.path("token").asString();
            writers = as(writerKey);
        }
    }

    private static ClusterPlan plan() {
        return ClusterPlan.of("secured", NODES.size())
                .watchedBy(admin)
                .with("holdfast.raft.election-timeout-min", "1500ms")
                .with("holdfast.raft.election-timeout-max", "3s")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", CLUSTER_SECRET)
                .with("holdfast.security.admin-key", ADMIN_KEY)
                .withPeerTls(authority)
                .with("server.ssl.bundle", "node")
                .with("server.http2.enabled", "true");
    }

    private static HttpApi as(String key) {
        return new HttpApi(cluster::url, REQUEST_TIMEOUT, admin.with(key));
    }

    /** Each attempt has its own idempotency key, because a replayed response lacks the secret. */
    private static JsonNode create(HttpApi by, String principal, String role) {
        var body = Map.of("principal", principal, "role", role);
        var made = answered(() -> by.post("n1", "/api/v1/keys", body, "key-" + UUID.randomUUID()));
        assertThat(made.status()).as(made.toString()).isEqualTo(201);
        return made.body();
    }

    @AfterAll
    static void close() {
        for (var api : new HttpApi[] {strangers, readers, writers}) {
            if (api != null) {
                api.close();
            }
        }
    }

    @Test
    void requestsWithoutAValidKeyAreRejected() {
        try (var impostors = as(ADMIN_KEY.replace('A', 'B'))) {
            for (var node : NODES) {
                for (var api : List.of(strangers, impostors)) {
                    assertThat(status(() -> api.get(node, "/api/v1/locks/billing")))
                            .isEqualTo(401);
                    assertThat(status(() -> acquire(api, node, "billing", "x"))).isEqualTo(401);
                }
            }
        }
    }

    @Test
    void readerRoleCanReadButNotWrite() {
        for (var node : NODES) {
            assertThat(status(() -> readers.get(node, "/api/v1/locks/untouched")))
                    .isEqualTo(200);
            assertThat(status(() -> acquire(readers, node, "untouched", "reader-at-" + node)))
                    .isEqualTo(403);
        }
    }

    @Test
    void forwardedRequestKeepsTheCallerIdentity() {
        var leader = cluster.awaitLeader();
        for (var follower :
                cluster.namesWithout(leader).stream().filter(NODES::contains).toList()) {
            var key = "forwarded-by-" + follower;

            var taken = answered(() -> acquire(writers, follower, key, key));

            assertThat(taken.status()).as(taken.toString()).isEqualTo(200);
            assertThat(taken.node()).as("it was not redirected").isEqualTo(follower);
            var session = taken.body().path("session").asString();
            assertThat(status(() -> readers.get(follower, "/api/v1/sessions/" + session)))
                    .as("the session belongs to the caller, not to the forwarding node")
                    .isEqualTo(403);
            var noted =
                    Eventually.until(TIMEOUT, key + " in a trail", () -> trail(follower, key), line -> !line.isEmpty());
            assertThat(noted)
                    .contains("\"principal\":\"billing\"")
                    .contains("\"key\":\"" + writersKeyId + "\"")
                    .contains("\"operation\":\"acquireLock\"");
        }
    }

    /** Another node's audit record of a request; empty until it is written, shortly after the response. */
    private static String trail(String follower, String request) {
        return cluster.namesWithout(follower).stream()
                .map(node -> cluster.dataDirectory(node).resolve("audit/audit.jsonl"))
                .filter(Files::exists)
                .flatMap(SecuredClusterIT::lines)
                .filter(line -> line.contains("\"request\":\"" + request + "\""))
                .findFirst()
                .orElse("");
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void clientsMustUseTlsAndCanVerifyTheNodes() throws Exception {
        var url = cluster.url("n2").resolve("/api/v1/cluster");
        try (var http2 = HttpClient.newBuilder().sslContext(admin.trust()).build();
                var trustsOthers = HttpClient.newHttpClient()) {
            var seen = http2.send(admin.request(url).build(), BodyHandlers.ofString());

            assertThat(seen.statusCode()).isEqualTo(200);
            assertThat(seen.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThatThrownBy(() -> trustsOthers.send(admin.request(url).build(), BodyHandlers.ofString()))
                    .isInstanceOf(SSLHandshakeException.class);

            var plain = URI.create(url.toString().replace("https", "http"));
            var refused = trustsOthers.send(admin.request(plain).build(), BodyHandlers.ofString());
            assertThat(refused.statusCode()).isEqualTo(400);
            assertThat(refused.body()).doesNotContain("nodes");
        }
    }

    /**
     * The node has the cluster secret and a key; the later, successful join differs only in the certificate's issuer.
     */
    @Test
    void nodeWithACertificateFromAnotherCaCannotJoin() throws IOException {
        var foreign = Authority.of(secrets.resolve("theirs"), NEWCOMER + ",127.0.0.1");
        Files.copy(foreign.certificate(NEWCOMER), authority.certificate(NEWCOMER), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(foreign.key(NEWCOMER), authority.key(NEWCOMER), StandardCopyOption.REPLACE_EXISTING);

        cluster.join(NEWCOMER);

        Eventually.until(
                TIMEOUT,
                "the untrusted node to have tried all members",
                () -> cluster.logs(NEWCOMER),
                log -> log.contains("waiting to join: no member of cluster"));
        cluster.kill(NEWCOMER);
        assertThat(NODES).allSatisfy(node -> assertThat(standingAt(node)).isEmpty());

        Authority.of(authority.directory(), NEWCOMER + ",127.0.0.1");
        cluster.start(NEWCOMER);
        Eventually.until(
                TIMEOUT,
                "the trusted node to become a voter",
                () -> standingAt(cluster.awaitLeader()),
                "VOTER"::equals);
    }

    /** The membership state of the new node; empty if the cluster does not know it. */
    private static String standingAt(String node) {
        for (var one :
                answered(() -> readers.get(node, "/api/v1/cluster")).body().path("nodes")) {
            if (one.path("node").asString().equals(NEWCOMER)) {
                return one.path("standing").asString();
            }
        }
        return "";
    }

    @Test
    @ProveOnly
    void securedClusterStaysAvailableWhenTheLeaderIsKilled() {
        var active = new CopyOnWriteArrayList<>(NODES);
        try (var clients = MixedLoad.withBacklog(() -> active, as(writerKey), "secured", 6)) {
            clients.awaitWritesThroughAllNodes(DONE, LOAD_TIMEOUT);
            var old = cluster.awaitLeader();

            cluster.kill(old);

            cluster.awaitLeaderOtherThan(old);
            active.remove(old);
            clients.awaitWritesThroughAllNodes(DONE, LOAD_TIMEOUT);
            cluster.start(old);
            cluster.awaitReady(old);
            active.add(old);
            clients.awaitWritesThroughAllNodes(DONE, LOAD_TIMEOUT);
            clients.conclude();
        }
    }

    private static Reply acquire(HttpApi by, String node, String lock, String key) {
        return by.post(node, "/api/v1/locks/" + lock + "/acquire", Map.of("owner", "somebody"), key);
    }

    /** Retries, because on a busy machine the cluster is sometimes without a leader. */
    private static Answered answered(Supplier<Reply> request) {
        return (Answered) Eventually.until(TIMEOUT, "an answer", request, Answered.class::isInstance);
    }

    private static int status(Supplier<Reply> request) {
        return answered(request).status();
    }
}
