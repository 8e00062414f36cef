package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.ServiceGap;
import io.holdfast.harness.Stalls;
import io.holdfast.placement.Placement;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.JvmTuning;
import io.holdfast.workload.BulkLocks;
import io.holdfast.workload.RequestFlood;
import io.holdfast.workload.RequestFlood.EncodedRequest;
import io.holdfast.workload.RequestFlood.FloodResult;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Overloads nodes that have small heaps, using clients that never back off. */
@Timeout(300)
class OverloadTrial {

    private static final List<String> SMALL_HEAP = List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError");

    /** A node's concurrent request limit: just enough to saturate the cluster. */
    private static final int CONCURRENT_REQUESTS_MAX = 60;

    private static final int NODES = 3;
    private static final int DATA_GROUPS = 3;

    /** The number of locks held during the overload; {@code ./holdfast prove hour load} sets it to 20,000. */
    private static final int HELD_LOCKS = Integer.getInteger("holdfast.held-locks", 0);

    private static final int TIMES = 10;

    /** Enough request bodies to exceed an eighth of the heap, but fewer than the concurrent request limit. */
    private static final int BODIES = 50;

    private static final int BODY_BYTES = 1_000_000;
    private static final int SENDERS = 150;
    private static final int MESSAGE_BYTES = 200_000;
    private static final Duration CALM = Duration.ofSeconds(4);
    private static final Duration OVERLOAD_DURATION = Duration.ofSeconds(12);

    /** The expected statuses: success, ordinary rejection, and load shedding. */
    private static final Set<Integer> ANSWERS = Set.of(200, 201, 204, 409, 429, 503);

    /** The scheduling delay from which a leader change makes a test inconclusive. */
    private static final Duration STALL = Duration.ofMillis(500);

    /** A stall can cause connection failures (-1) and an election, with redirects and unknown outcomes. */
    private static final Set<Integer> ANSWERS_AFTER_STALL = Set.of(-1, 200, 201, 204, 307, 409, 429, 503, 504);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static BulkLocks bulkLocks;

    private String leader;
    private long term;
    private Duration worst = Duration.ZERO;

    @BeforeAll
    static void open() {
        var plan = ClusterPlan.of("overload", NODES);
        var options = new ArrayList<>(plan.processJar().jvmOptions());
        options.addAll(SMALL_HEAP);
        // Use G1, as the container image does. It needs more memory than the serial collector of the other tests.
        options.add("-XX:-UseSerialGC");
        options.addAll(JvmTuning.G1);
        // Use long election timeouts, so that unrelated activity on the machine does not trigger an election.
        cluster = ARTIFACTS.of(ProcessCluster.open(new ClusterPlan(
                        plan.name(), plan.nodes(), plan.processJar().path(), List.copyOf(options), plan.properties())
                .with("holdfast.data-groups", DATA_GROUPS)
                .with("holdfast.raft.election-timeout-min", "2s")
                .with("holdfast.raft.election-timeout-max", "4s")
                // The load generator competes with the nodes for CPU, delaying requests by up to 10 s.
                .with("holdfast.request-timeout", "25s")
                .with("holdfast.http.requests-max", CONCURRENT_REQUESTS_MAX)));
        http = new HttpApi(cluster::url, Duration.ofSeconds(20));
        bulkLocks = new BulkLocks(http, cluster.names(), HELD_LOCKS);
    }

    /**
     * Waits until leadership is balanced. A leadership transfer under overload would make in-flight writes fail with
     * 504, because their outcome is unknown and their retries are shed.
     */
    private static void awaitBalancedLeaders() {
        var preferred = Placement.onAll(DATA_GROUPS, cluster.names()).leaders();
        Eventually.until(
                Duration.ofMinutes(2), "the leaders " + preferred, OverloadTrial::dataGroupLeaders, preferred::equals);
    }

    private static List<String> dataGroupLeaders() {
        return http.get("n1", "/api/v1/cluster") instanceof Answered answered
                ? answered.body()
                        .path("groups")
                        .valueStream()
                        .filter(group -> group.path("group").asString("").startsWith("data-"))
                        .map(group -> group.path("leader").asString(""))
                        .toList()
                : List.of();
    }

    @AfterAll
    static void close() {
        if (http != null) {
            http.close();
        }
    }

    @BeforeEach
    void look() {
        cluster.awaitReady();
        leader = cluster.awaitLeader();
        term = cluster.view(leader).term();
    }

    @Test
    void tenfoldOverloadIsShed() throws InterruptedException {
        assertThat(http.put(leader, "/api/v1/caches/flood", Map.of(), "flood-cache"))
                .isInstanceOf(Answered.class);
        assertThat(http.post(leader, "/api/v1/locks/held/acquire", Map.of("session", session()), "flood-lock"))
                .isInstanceOf(Answered.class);
        awaitBalancedLeaders();
        var session = session();
        var shots = new ArrayList<EncodedRequest>();
        for (int i = 0; i < 12; i++) {
            shots.add(EncodedRequest.of(
                    port(leader), "POST", "/api/v1/locks/held/acquire", "{\"session\":\"" + session + "\"}"));
            for (var node : cluster.names()) {
                shots.add(EncodedRequest.of(
                        port(node), "PUT", "/api/v1/caches/flood/entries/k" + i, "{\"value\":\"" + i + "\"}"));
            }
        }

        var calm = new RequestFlood(shots).run(CONCURRENT_REQUESTS_MAX / 2, CALM);
        var storm = run(new RequestFlood(shots), TIMES * NODES * CONCURRENT_REQUESTS_MAX);

        tell("calm", calm);
        tell("storm", storm);
        assertThat(storm.shed()).isPositive();
        assertThat(storm.done()).isPositive();
        assertThat(calm.shed()).isZero();
        assertUnaffected(storm.statuses().keySet());
    }

    /**
     * The total size of the messages exceeds the heap. Each node holds several copies of a message until it is
     * committed.
     */
    @Test
    void largeMessagesFromManySendersCrashNoNode() throws InterruptedException {
        assertThat(http.put(leader, "/api/v1/queues/large", Map.of("shards", 3), "large-queue"))
                .isInstanceOf(Answered.class);
        var message = "\"" + "x".repeat(MESSAGE_BYTES) + "\"";
        var shots = cluster.names().stream()
                .map(node -> EncodedRequest.of(port(node), "POST", "/api/v1/queues/large/messages", message))
                .toList();

        awaitBalancedLeaders();
        var storm = run(new RequestFlood(shots), SENDERS);

        tell("large messages", storm);
        assertThat(storm.done()).isPositive();
        assertUnaffected(storm.statuses().keySet());
    }

    private FloodResult run(RequestFlood flood, int connections) throws InterruptedException {
        try (var stalls = new Stalls()) {
            long begun = System.nanoTime();
            var floodResult = flood.run(connections, OVERLOAD_DURATION);
            worst = stalls.worst(new ServiceGap(begun, System.nanoTime()));
            return floodResult;
        }
    }

    /** Each request body is within the memory limit, but their total size exceeds it. */
    @Test
    void requestsAreShedBeforeTheirBodiesExhaustTheHeap() throws IOException {
        assertThat(http.put(leader, "/api/v1/caches/large", Map.of(), "large-cache"))
                .isInstanceOf(Answered.class);
        var follower = cluster.namesWithout(leader).getFirst();
        var sockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < BODIES; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), port(follower));
                sockets.add(socket);
                sendAllButTheEnd(socket, i);
            }

            long refused = sockets.stream().filter(OverloadTrial::isRefused).count();

            System.out.printf("of %d bodies that do not end, %d were refused%n", BODIES, refused);
            assertThat(refused).isBetween(1L, BODIES - 1L);
            assertThat(http.get(follower, "/api/v1/locks/any")).isInstanceOf(Answered.class);
        } finally {
            sockets.forEach(OverloadTrial::close);
        }
        assertUnaffected(Set.of());
    }

    private static void sendAllButTheEnd(Socket socket, int number) {
        try {
            OutputStream out = socket.getOutputStream();
            out.write(("PUT /api/v1/caches/large/entries/k" + number + " HTTP/1.1\r\nHost: node\r\n"
                            + "Content-Type: text/plain\r\nContent-Length: " + BODY_BYTES + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(new byte[BODY_BYTES - 1]);
        } catch (IOException _) {
            // the request was rejected before its body was fully sent
        }
    }

    /** Whether the node has responded or closed the connection before receiving the complete body. */
    private static boolean isRefused(Socket socket) {
        try {
            socket.setSoTimeout(100);
            return socket.getInputStream().read() != 0;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // the connection is already closed
        }
    }

    private static void assertAllNodesHealthy() {
        cluster.awaitReady();
        for (var node : cluster.names()) {
            assertThat(cluster.isRunning(node)).isTrue();
            assertThat(cluster.logs(node)).doesNotContain("OutOfMemoryError").doesNotContain("ERROR");
        }
    }

    /** Asserts that all nodes are healthy, the locks are still held, writes succeed, and there was no election. */
    private void assertUnaffected(Set<Integer> statuses) {
        assertThat(statuses).isSubsetOf(ANSWERS_AFTER_STALL);
        assertAllNodesHealthy();
        leader = cluster.awaitLeader();
        long laterTerm = cluster.view(leader).term();
        assertThat(session()).isNotEmpty();
        bulkLocks.assertHeldAccordingTo(leader);
        Stalls.assertOrSkip(worst, STALL, () -> {
            assertThat(statuses).isSubsetOf(ANSWERS);
            assertThat(laterTerm).as("elections").isEqualTo(term);
        });
    }

    /** Retries, because a node may still shed load while it works off the requests of a flood. */
    private String session() {
        try (var api = new RetryingClient(cluster)) {
            return api.post(leader, "/sessions", Map.of("ttl", "5m"))
                    .path("session")
                    .asString();
        }
    }

    private static int port(String node) {
        return cluster.url(node).getPort();
    }

    private static void tell(String what, FloodResult floodResult) {
        double seconds = floodResult.time().toMillis() / 1_000.0;
        System.out.printf(
                "%s: %.0f/s asked, %.0f/s done (p50 %d ms, p99 %d ms), %.0f/s shed, %s%n",
                what,
                floodResult.all() / seconds,
                floodResult.done() / seconds,
                floodResult.quantile(0.5).toMillis(),
                floodResult.quantile(0.99).toMillis(),
                floodResult.shed() / seconds,
                floodResult.statuses());
    }
}
