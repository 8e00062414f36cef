package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LocksApi.AcquireRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Locks that one owner acquires and keeps, and that must survive every fault. */
public final class HeldLocks {

    private static final Duration TTL = Duration.ofMinutes(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ProcessCluster cluster;
    private final List<String> nodes;
    private final LocksApi locks;
    private final String owner;
    private final String session;
    private final Map<String, Long> tokens = new TreeMap<>();

    public HeldLocks(ProcessCluster cluster, LocksApi locks, String owner) {
        this(cluster, locks, owner, cluster.names());
    }

    /** @param nodes the nodes through which locks are acquired, while they are running */
    public HeldLocks(ProcessCluster cluster, LocksApi locks, String owner, List<String> nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.locks = locks;
        this.owner = owner;
        this.session = RetryingClient.openSession(locks, reachable(), owner, TTL);
    }

    /** Acquires the given number of additional locks; returns once every grant is confirmed. */
    public void take(int count) {
        for (int i = 0; i < count; i++) {
            take("%s-%04d".formatted(owner, tokens.size()));
        }
    }

    private void take(String lock) {
        var request = new AcquireRequest(lock, session, owner, HoldMode.X, Duration.ZERO, TTL);
        var key = session + "-" + tokens.size();
        List<String> asked = new ArrayList<>(reachable());
        Collections.rotate(asked, tokens.size());
        var answer = RetryingClient.decided(asked, TIMEOUT, node -> locks.acquire(node, request, key));
        assertThat(answer).as("%s takes %s", owner, lock).isInstanceOf(Granted.class);
        tokens.put(lock, ((Granted) answer).token());
    }

    /** Asserts, with linearizable reads on this node, that the owner holds each lock once with its original token. */
    public void assertAllReportedBy(String node) {
        tokens.forEach((lock, token) -> {
            var told = Eventually.until(
                    TIMEOUT, node + " to report " + lock, () -> locks.inspect(node, lock), Seen.class::isInstance);
            assertThat(told)
                    .as("%s at %s", lock, node)
                    .isEqualTo(new Seen(LockOutput.Seen.held(HoldMode.X, token, Map.of(owner, 1))));
        });
    }

    /** If no node is running, returns all of them, because one will be restarted. */
    private List<String> reachable() {
        var running = nodes.stream()
                .filter(node -> cluster.isRunning(node) && !cluster.isPaused(node))
                .toList();
        return running.isEmpty() ? nodes : running;
    }
}
