package io.holdfast.web.diagnosis;

import io.holdfast.cluster.ClusterException;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the findings of this node's sources. A source that hangs or fails makes the result incomplete. */
final class NodeExaminer {

    private static final Duration REUSE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    private static final Duration AGE_MAX = PeriodicWork.FINDINGS.period().multipliedBy(3);
    private static final Logger LOG = LoggerFactory.getLogger(NodeExaminer.class);

    record Examination(List<ObservedFinding> findings, boolean isComplete) {}

    private final List<FindingSource> sources;
    private final FindingOnsets onsets;
    private final SharedComputation<Examination> examinations;

    NodeExaminer(List<FindingSource> sources, DiagnosisProperties thresholds) {
        this.sources = sources;
        onsets = new FindingOnsets(thresholds);
        examinations = new SharedComputation<>("node-examiner", this::examine, REUSE, TIMEOUT);
    }

    Examination current() {
        var result = examinations.get();
        return result == null || result.age().compareTo(AGE_MAX) > 0
                ? new Examination(List.of(), false)
                : result.value();
    }

    /** Returns the periodic result, so that the cost does not depend on how many nodes are polled. */
    Examination recent() {
        var result = examinations.latest();
        return result == null || result.age().compareTo(AGE_MAX) > 0 ? current() : result.value();
    }

    private Examination examine() {
        var findings = new ArrayList<Finding>();
        boolean isComplete = true;
        for (var source : sources) {
            try {
                findings.addAll(source.findings());
            } catch (ClusterException e) {
                isComplete = false;
                LOG.debug("a source of findings cannot read its state: {}", e.getMessage());
            } catch (RuntimeException e) {
                isComplete = false;
                LOG.warn("a source of findings has failed", e);
            }
        }
        return new Examination(onsets.observe(findings, System.nanoTime()), isComplete);
    }
}
