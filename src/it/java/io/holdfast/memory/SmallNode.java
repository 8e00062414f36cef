package io.holdfast.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.memory.RawConnection.Response;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Sends requests to a node with a heap of 256 MB, which ends at its first OutOfMemoryError. */
record SmallNode(ProcessCluster cluster, String name) {

    static final int OVERLOADED = 429;

    /** The status of a read that has waited for the processor for longer than its timeout. */
    static final int UNAVAILABLE = 503;

    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** A node that stops reading some requests until others are answered must not block the test. */
    private static final long SEND_SECONDS = 5;

    /** The timeouts are long, so that a busy machine changes no leader, fails no write and disconnects no reader. */
    static ClusterPlan plan(String name, int nodes) {
        return ClusterPlan.of(name, nodes)
                .withJvmOption("-Xmx256m")
                .withJvmOption("-XX:+ExitOnOutOfMemoryError")
                .with("holdfast.verify.interval", "1h")
                .with("holdfast.request-timeout", "45s")
                .with("server.tomcat.connection-timeout", "60s")
                .with("server.http2.enabled", true)
                .with("holdfast.queue.body-max", "1MB")
                .with("holdfast.raft.election-timeout-min", "4s")
                .with("holdfast.raft.election-timeout-max", "6s");
    }

    RawConnection connect() {
        assertThat(cluster.isRunning(name))
                .withFailMessage(() -> name + " has ended: " + cluster.logs(name))
                .isTrue();
        return new RawConnection(cluster.url(name).getPort());
    }

    Response send(RawRequest request) {
        try (var connection = connect()) {
            return connection.send(request).read();
        }
    }

    /** Repeats the request while the node asks for that, as a client does, and expects success. */
    Response succeed(RawRequest request) {
        var response = Eventually.until(
                TIMEOUT,
                "room for " + request,
                () -> send(request),
                sent -> sent.status() != OVERLOADED && sent.status() != UNAVAILABLE);
        assertThat(response.status()).as("%s: %s", request, response.start()).isBetween(200, 299);
        return response;
    }

    /** Returns a field of the response to a request that succeeds. */
    String field(String field, RawRequest request) {
        return field(field, succeed(request));
    }

    static String field(String field, Response response) {
        var value = Pattern.compile('"' + field + "\":\"?([^\",}]*)").matcher(response.start());
        assertThat(value.find()).as("%s in %s", field, response).isTrue();
        return value.group(1);
    }

    String openSession() {
        return field("session", RawRequest.post("sessions", "{\"ttl\":\"1h\"}").with("Holdfast-Routing: forward"));
    }

    /** Sends all requests before it reads any response, as slow clients do. */
    List<Response> sendAtOnce(int count, IntFunction<RawRequest> requests) {
        var sent = new CountDownLatch(count);
        var tasks = IntStream.range(0, count)
                .mapToObj(requests)
                .<Callable<Response>>map(request -> () -> {
                    try (var connection = connect()) {
                        connection.send(request);
                        sent.countDown();
                        var _ = sent.await(SEND_SECONDS, TimeUnit.SECONDS);
                        return connection.read();
                    }
                })
                .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(tasks).stream().map(SmallNode::result).toList();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static Response result(Future<Response> done) {
        if (done.state() == Future.State.FAILED) {
            throw new AssertionError(done.exceptionNow());
        }
        return done.resultNow();
    }

    /** Waits until the node has released the memory of all other requests. */
    void awaitIdle() {
        Eventually.until(TIMEOUT, "the end of all requests", this::requests, requests -> requests <= 1);
    }

    /** The number of requests in progress, including the one that asks. */
    int requests() {
        var response = send(RawRequest.get("/actuator/metrics/holdfast.http.requests.under.way"));
        return response.status() == 200 ? (int) Double.parseDouble(field("value", response)) : Integer.MAX_VALUE;
    }
}
