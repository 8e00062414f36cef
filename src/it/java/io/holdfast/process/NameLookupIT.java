package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.NameService;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests failovers among nodes that address each other by host name. Uses the default election timeouts. */
@Timeout(600)
@Tag(Lane.FAULTS)
class NameLookupIT {

    private static final SpeedBound FAILOVER = new SpeedBound("failover without name lookups", Duration.ofSeconds(3));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;

    @AutoClose
    private RetryingClient api;

    @BeforeAll
    static void open() {
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("names", 3)
                .withNames()
                .with("holdfast.data-groups", 1)
                .with("holdfast.raft.read-timeout", "5s")));
    }

    @BeforeEach
    void restore() {
        cluster.repair();
        api = new RetryingClient(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesResumeAfterTheLeaderIsKilledWhileNamesDoNotResolve(boolean lookupsHang) throws Exception {
        if (lookupsHang) {
            cluster.nameService().hang();
        } else {
            cluster.nameService().fail();
        }
        Thread.sleep(NameService.PAST_THE_CACHE);
        var leader = cluster.awaitLeader();
        var survivors = cluster.namesWithout(leader);

        cluster.kill(leader);
        long began = System.nanoTime();
        api.post(survivors.getFirst(), "/sessions", Map.of("ttl", "5s"));

        FAILOVER.check(Duration.ofNanos(System.nanoTime() - began));
        try (var client = HttpClient.newHttpClient()) {
            for (var node : survivors) {
                var forwarded = HttpRequest.newBuilder(cluster.url(node).resolve("/api/v1/sessions"))
                        .header("Holdfast-Routing", "forward")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"ttl\":\"5s\"}"));
                assertThat(client.send(forwarded.build(), HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .isEqualTo(201);
                Eventually.until(
                        TIMEOUT,
                        "a warning",
                        () -> cluster.logs(node).contains("does not resolve"),
                        Boolean::booleanValue);
            }
        }
    }

    /** The read timeout exceeds any election, so a read fails only if it keeps waiting for the old leader. */
    @Test
    void aReadDoesNotWaitForALeaderThatHasBeenReplaced() {
        var leader = cluster.awaitLeader();
        var followers = cluster.namesWithout(leader);
        followers.forEach(node -> api.get(node, "/locks/read"));
        cluster.pause(leader);
        var reads = followers.stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> api.once().get(node, "/api/v1/locks/read"), Thread::startVirtualThread))
                .toList();

        assertThat(reads).allSatisfy(read -> assertThat(read.join()).isInstanceOf(Answered.class));
    }
}
