package io.holdfast.web.diagnosis;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.Severity;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.UUID;

/**
 * A finding that has lasted long enough to be reported.
 *
 * @param id the same on all nodes for one code and subject
 * @param sinceMillis how long the reporting node has observed it
 */
record ObservedFinding(long id, Finding finding, Severity severity, long sinceMillis) {

    /** By code, and then the most important first. */
    static final Comparator<ObservedFinding> ORDER = Comparator.comparing(ObservedFinding::code)
            .thenComparing(ObservedFinding::severity, Comparator.reverseOrder())
            .thenComparing(observed -> observed.finding().weight(), Comparator.reverseOrder())
            .thenComparing(observed -> observed.finding().summary());

    /** A finding whose start is unknown. */
    static ObservedFinding of(Finding finding) {
        return new ObservedFinding(idOf(finding), finding, finding.code().severity(), 0);
    }

    static long idOf(Finding finding) {
        var identity = finding.code().name() + finding.subject();
        return UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }

    FindingCode code() {
        return finding.code();
    }
}
