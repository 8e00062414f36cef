package io.holdfast.raft.health;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The probes of one other node, of which one is in flight at a time. Failures are counted in rounds instead of time, so
 * that a pause of this process proves nothing.
 */
final class ProbeSeries {

    private static final int PROBES_PER_CONNECTION = 5;
    private static final int SAMPLES = 16;

    /** Longer than a probe keeps its connection or waits, so that all nodes have noticed a fault of the target itself. */
    static final int STEADY_ROUNDS = 8;

    /** Less than a quarter of the samples, so that a node is not slow after a single outage. */
    private static final int SAMPLES_PER_OUTAGE = 2;

    private record Outcome(@Nullable Symptom failure, long millis) {}

    private final NodeProbe probe;
    private final ClusterNode target;
    private final long[] delays = new long[SAMPLES];
    private CompletableFuture<Outcome> pending;
    private @Nullable Symptom slowFailure;
    private long sent;
    private long sentNanos;
    private int nextSample;
    private int failedRounds;
    private long successfulRounds;

    ProbeSeries(NodeProbe probe, ClusterNode target) {
        this.probe = probe;
        this.target = target;
        pending = send();
    }

    /**
     * Evaluates the pending probe, and sends the next one if it has ended.
     *
     * @param isRunning whether the target was heard on its peer port in this round
     * @param expectedMillis the response time that distance or a start explains
     */
    ProbeResult round(boolean isRunning, long expectedMillis) {
        Symptom failure = slowFailure != null
                ? slowFailure
                : new Symptom(Cause.HTTP_TIMEOUT, target.forward() + " does not respond");
        boolean includesHandshake = sent % PROBES_PER_CONNECTION == 1;
        boolean samplesFailure = isRunning && failedRounds < SAMPLES_PER_OUTAGE;
        if (pending.isDone()) {
            var outcome = pending.join();
            failure = outcome.failure();
            // A failure that took several rounds is likely to be repeating, unlike a single reset.
            slowFailure = outcome.millis() >= ServiceMeasurement.ROUND_MILLIS ? failure : null;
            if (failure == null && !includesHandshake) {
                addSample(outcome.millis() - expectedMillis);
            } else if (failure != null && samplesFailure) {
                // The retry of a failed probe follows in the next round.
                addSample(ServiceMeasurement.ROUND_MILLIS - expectedMillis);
            }
            pending = send();
        } else if (samplesFailure) {
            // Otherwise the slowest responses would leave the fewest samples. A handshake doubles the round trips.
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
            addSample(waitedMillis / (includesHandshake ? 2 : 1) - expectedMillis);
        }
        failedRounds = failure != null && isRunning ? failedRounds + 1 : 0;
        successfulRounds = failure == null ? successfulRounds + 1 : 0;
        // Not the median, because packet loss delays only some of the responses.
        long delay = Arrays.stream(delays).sorted().toArray()[SAMPLES * 3 / 4];
        return new ProbeResult(target.node(), delay, failedRounds, successfulRounds >= STEADY_ROUNDS, failure);
    }

    private void addSample(long delayMillis) {
        delays[nextSample] = Math.max(0, delayMillis);
        nextSample = (nextSample + 1) % SAMPLES;
    }

    private CompletableFuture<Outcome> send() {
        sentNanos = System.nanoTime();
        boolean closesConnection = ++sent % PROBES_PER_CONNECTION == 0;
        return CompletableFuture.supplyAsync(
                        () -> {
                            long start = System.nanoTime();
                            var failure = probe.send(target, closesConnection);
                            return new Outcome(failure, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                        },
                        Thread::startVirtualThread)
                .exceptionally(e -> new Outcome(new Symptom(Cause.HTTP_ERROR, String.valueOf(e.getMessage())), 0));
    }
}
