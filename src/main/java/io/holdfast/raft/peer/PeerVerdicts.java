package io.holdfast.raft.peer;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.TrustLevel;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The reports that other nodes have sent recently, and how many divergences this node has heard of. */
public final class PeerVerdicts {

    /** A report that has not been renewed for this long is dropped. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An older report has missed a heartbeat. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private record ReceivedReport(NodeReport report, long nanos) {}

    private record ReplicaId(String node, String group) {}

    private final Map<String, ReceivedReport> reports = new HashMap<>();
    private final Set<ReplicaId> contained = new HashSet<>();
    private final Map<String, Long> divergences = new ConcurrentHashMap<>();

    /** Records a report from any node, including this one. */
    public synchronized void heard(NodeReport report) {
        reports.put(report.node(), new ReceivedReport(report, System.nanoTime()));
        for (var replica : report.replicas()) {
            var id = new ReplicaId(report.node(), replica.group());
            if (!replica.verdict().needsRebuild()) {
                contained.remove(id);
            } else if (contained.add(id)) {
                divergences.merge(replica.group(), 1L, Long::sum);
            }
        }
    }

    /** The current reports, ordered by node. */
    public synchronized List<NodeReport> all() {
        long now = System.nanoTime();
        reports.values().removeIf(heard -> now - heard.nanos() > VALID_NANOS);
        return reports.values().stream()
                .map(ReceivedReport::report)
                .sorted(Comparator.comparing(NodeReport::node))
                .toList();
    }

    /** The trust level of the node's replica according to its current report; that of an unverified one if there is none. */
    public synchronized TrustLevel trustOf(String node, String group) {
        var heard = reports.get(node);
        return heard == null || System.nanoTime() - heard.nanos() > VALID_NANOS
                ? TrustLevel.of(ReplicaVerdict.UNVERIFIED)
                : heard.report().trustIn(group);
    }

    /** Whether the node's last heartbeat is fresh, and says that its replica matches the majority. */
    public synchronized boolean isMatching(String node, String group) {
        var heard = reports.get(node);
        return heard != null
                && System.nanoTime() - heard.nanos() <= FRESH_NANOS
                && heard.report().verdictIn(group) == ReplicaVerdict.MATCHING;
    }

    public long divergences(String group) {
        return divergences.getOrDefault(group, 0L);
    }
}
