package io.holdfast.web.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingCausesTest {

    @ParameterizedTest
    @CsvSource({
        "NODE_IMPAIRED, ELECTION_TIMEOUT_UNSUITABLE, n2, true",
        "HTTP_BLOCKED, NODE_NOT_FOLLOWING, n1, true",
        "HTTP_BLOCKED, NODE_NOT_FOLLOWING, n2, false"
    })
    void faultOfOneNodeHidesAdviceToRestart(FindingCode cause, FindingCode effect, String node, boolean isHidden) {
        assertThat(FindingCauses.explains(finding(cause, "n1"), finding(effect, node)))
                .isEqualTo(isHidden);
    }

    private static Finding finding(FindingCode code, String node) {
        return new Finding(code, FindingSubject.node(node), "Summary.", "Remedy.");
    }
}
