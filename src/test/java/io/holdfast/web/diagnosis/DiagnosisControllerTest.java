package io.holdfast.web.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The other node of this cluster, n2, never contributes. */
@EdgeTest
class DiagnosisControllerTest {

    @Test
    void missingNodeIsNamedAndTheStatusIsNotOk(@LocalServerPort int port) {
        var report = new Http(port).get("/api/v1/cluster/diagnosis").json();

        assertThat(report.path("node").asString()).isEqualTo("n1");
        assertThat(report.path("missing").toString()).contains("\"n2\"");
        assertThat(report.path("status").asString()).isNotEqualTo("ok");
        assertThat(report.path("findings").valueStream())
                .isNotEmpty()
                .allSatisfy(finding -> assertThat(finding.path("docs").asString())
                        .isEqualTo("operate/alerts.md#" + finding.path("code").asString()));
    }

    @Test
    void healthHasTheCodesAndStaysUp(@LocalServerPort int port) {
        var http = new Http(port);
        var path = "/actuator/health/diagnosis";

        Eventually.until(() -> !http.get(path).json().at("/details/codes").isEmpty());

        var health = http.get(path).json();
        assertThat(health.path("status").asString()).isEqualTo("UP");
        assertThat(health.at("/details/status").asString()).isNotEqualTo("ok");
        assertThat(http.get("/actuator/prometheus").text())
                .containsPattern("holdfast_findings\\{.*code=\"diagnosis-incomplete\".*severity=\"warning\".*} [1-9]")
                .containsPattern("holdfast_findings\\{.*code=\"no-leader\".*severity=\"critical\".*} 0");
    }
}
