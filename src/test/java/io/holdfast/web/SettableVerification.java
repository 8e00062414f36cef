package io.holdfast.web;

import io.holdfast.cluster.ReplicaVerification;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A fake replica verification whose verdicts the test sets. */
public final class SettableVerification implements ReplicaVerification {

    private volatile List<NodeReport> reports = List.of();

    /** Sets the reports; the first one belongs to the local node. */
    public void set(NodeReport... all) {
        reports = List.of(all);
    }

    @Override
    public NodeReport own() {
        return reports.stream().findFirst().orElse(new NodeReport("n1", List.of(), List.of()));
    }

    @Override
    public List<NodeReport> all() {
        return reports;
    }

    @Override
    public Map<String, Long> startFullChecks() {
        return new TreeMap<>(Map.of("coordination", 812L, "data-0", 97L));
    }
}
