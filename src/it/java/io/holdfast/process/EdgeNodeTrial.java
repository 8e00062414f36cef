package io.holdfast.process;

import static io.holdfast.harness.RoleCluster.API;
import static io.holdfast.harness.RoleCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RoleCluster;
import io.holdfast.testing.Eventually;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** Measures cache hits at an edge node 80 ms from three voters, and checks them while its links fail. */
@Timeout(900)
class EdgeNodeTrial {

    private static final Duration ONE_WAY = Duration.ofMillis(40);
    private static final String ENTRY = "/caches/far/entries/k";
    private static final int HITS = 3_000;
    private static final int CUTS = 3;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster processes;
    private static RoleCluster cluster;
    private static HttpClient client;

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong hits = new AtomicLong();
    private volatile boolean stopping;

    @BeforeAll
    static void open() {
        client = ClientAccess.OPEN.client().build();
        processes = ARTIFACTS.of(ProcessCluster.open(RoleCluster.plan("edge", 3)));
        cluster = new RoleCluster(processes, ClientAccess.OPEN);
        cluster.join("e1", "edge");
        connect();
        cluster.put("n1", "/caches/far", Map.of());
    }

    @AfterAll
    static void close() {
        client.shutdownNow();
        if (cluster != null) {
            cluster.close();
        }
    }

    private static void connect() {
        processes.healAll();
        for (var voter : processes.namesWithout("e1")) {
            processes.delay("e1", voter, ONE_WAY);
            processes.delay(voter, "e1", ONE_WAY);
        }
        processes.awaitReady();
    }

    @Test
    void hitsAreAsFastAsAtAVoter() {
        write();
        var edge = new long[2 * HITS];
        var voter = new long[2 * HITS];
        for (int i = 0; i < edge.length; i++) {
            edge[i] = micros("e1", ENTRY);
            voter[i] = micros("n1", ENTRY);
        }
        var misses =
                IntStream.range(0, 20).mapToLong(i -> micros("e1", ENTRY + i)).toArray();

        System.out.printf(
                "hits in microseconds, median and 99th percentile: edge %d %d, voter %d %d; median miss at the edge %d%n",
                percentile(edge, 50),
                percentile(edge, 99),
                percentile(voter, 50),
                percentile(voter, 99),
                percentile(misses, 50));
        assertThat(percentile(misses, 50)).isGreaterThan(80_000);
        assertThat(percentile(edge, 50)).isLessThan(percentile(voter, 50) * 3 / 2);
    }

    @Test
    void noReadIsStaleWhileTheLinksAreCut() throws Exception {
        write();
        var reader = new FutureTask<>(this::readContinuously);
        Thread.ofVirtual().start(reader);
        try {
            for (int cut = 0; cut < CUTS; cut++) {
                for (int i = 0; i < 10; i++) {
                    write();
                    long before = hits.get();
                    Eventually.until(TIMEOUT, "hits", hits::get, now -> now > before + 10 || reader.isDone());
                }
                processes.isolate("e1");
                long before = hits.get();
                long start = System.nanoTime();
                write();
                long first = System.nanoTime();
                write();
                System.out.printf(
                        "cut: first write %d ms, second %d ms, %d hits meanwhile%n",
                        (first - start) / 1_000_000, (System.nanoTime() - first) / 1_000_000, hits.get() - before);
                assertThat(get("e1", API + ENTRY).statusCode()).isEqualTo(503);
                Eventually.until(
                        TIMEOUT,
                        "e1 not to be ready",
                        () -> get("e1", "/readyz").statusCode(),
                        status -> status == 503);
                connect();
            }
            assertThat(cluster.get("e1", ENTRY).path("v").asLong()).isEqualTo(acknowledged.get());
        } finally {
            stopping = true;
        }
        System.out.printf(
                "%d reads with %d hits during %d writes, none stale%n", reader.get(), hits.get(), acknowledged.get());
    }

    private void write() {
        cluster.put("n1", ENTRY, Map.of("v", acknowledged.get() + 1));
        acknowledged.incrementAndGet();
    }

    /** A read must return at least what was acknowledged or read before it began. */
    private long readContinuously() throws InterruptedException {
        long reads = 0;
        for (long seen = 0; !stopping; Thread.sleep(2)) {
            long floor = Math.max(seen, acknowledged.get());
            var response = get("e1", API + ENTRY);
            if (response.statusCode() != 503) {
                assertThat(response.statusCode()).isEqualTo(200);
                seen = JsonMapper.shared().readTree(response.body()).path("v").asLong();
                assertThat(seen).isGreaterThanOrEqualTo(floor);
                reads++;
                if (response.headers().firstValue("Cache-Status").orElse("").contains("hit")) {
                    hits.incrementAndGet();
                }
            }
        }
        return reads;
    }

    /** The first half of the samples is the warm-up. */
    private static long percentile(long[] samples, int percent) {
        var sorted = Arrays.stream(samples).skip(samples.length / 2).sorted().toArray();
        return sorted[sorted.length * percent / 100];
    }

    private static long micros(String node, String path) {
        long start = System.nanoTime();
        int status = get(node, API + path).statusCode();
        long micros = (System.nanoTime() - start) / 1_000;
        assertThat(status).isEqualTo(path.equals(ENTRY) ? 200 : 404);
        return micros;
    }

    private static HttpResponse<String> get(String node, String path) {
        var request = HttpRequest.newBuilder(processes.url(node).resolve(path))
                .timeout(TIMEOUT)
                .build();
        return client.sendAsync(request, BodyHandlers.ofString()).join();
    }
}
