package io.holdfast.web.diagnosis;

import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Remembers when each current finding was first observed, and applies the {@linkplain FindingCode#delay delays}. */
final class FindingOnsets {

    private final DiagnosisProperties thresholds;
    private Map<Long, Long> onsetNanos = Map.of();

    FindingOnsets(DiagnosisProperties thresholds) {
        this.thresholds = thresholds;
    }

    /** Forgets the findings that are not among the current ones. */
    synchronized List<ObservedFinding> observe(List<Finding> current, long nowNanos) {
        var onsets = new HashMap<Long, Long>();
        var observed = new ArrayList<ObservedFinding>();
        for (var finding : current) {
            long id = ObservedFinding.idOf(finding);
            long onset = onsetNanos.getOrDefault(id, nowNanos);
            onsets.put(id, onset);
            long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - onset));
            var severity = finding.code().severity();
            if (millis >= thresholds.delayOf(finding.code()).toMillis()) {
                observed.add(new ObservedFinding(id, finding, severity, millis));
            } else if (severity == Severity.CRITICAL) {
                observed.add(new ObservedFinding(id, finding, Severity.WARNING, millis));
            }
        }
        onsetNanos = onsets;
        return observed;
    }
}
