package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeFigures.GroupLag;
import io.holdfast.cluster.NodeSurvey.Reply;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.FullCheckReport;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.ReplicaVerification.QuarantineReport;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.holdfast.core.FeatureBound;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.SettableSurvey;
import io.holdfast.web.SettableVerification;
import io.holdfast.web.SwitchableFeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

/** Tests {@code GET /cluster} with per-node statistics. */
@EdgeTest
class ClusterControllerTest {

    private static final String CLUSTER = "/api/v1/cluster";

    private final InMemoryCoordinationGroup consensus;
    private final SettableSurvey survey;
    private final Http http;

    ClusterControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired SettableSurvey survey,
            @LocalServerPort int port) {
        this.consensus = consensus;
        this.survey = survey;
        this.http = new Http(port);
        consensus.lead();
    }

    @Test
    void eachNodeIsListedWithItsStatistics() {
        var groups = List.of(new GroupLag("coordination", 0), new GroupLag("data-0", NodeFigures.UNKNOWN));
        survey.set(
                "n1",
                new Reply.Answered(
                        new NodeFigures("0.1.0", 812_345, 120, 512, 48_000, 50_000, groups, null), "3f9c1a5", 6));
        survey.set(
                "n2",
                new Reply.Answered(
                        new NodeFigures("", 1, 2, 3, NodeFigures.UNKNOWN, NodeFigures.UNKNOWN, List.of(), null),
                        null,
                        5));

        var nodes = http.get(CLUSTER + "?figures=true").json().path("nodes");

        assertThat(nodes.path(0).path("figures")).isEqualTo(JsonMapper.shared().readTree("""
                {"version": "0.1.0", "uptimeMillis": 812345, "heapUsedBytes": 120, "heapMaxBytes": 512,
                 "commit": "3f9c1a5", "featureLevel": 6,
                 "diskFreeBytes": 48000, "diskTotalBytes": 50000, "authenticationRequired": null, "settingErrors": [],
                 "groups": [{"group": "coordination", "lag": 0}, {"group": "data-0", "lag": null}]}"""));
        assertThat(nodes.path(1).path("figures").path("version").isNull()).isTrue();
        assertThat(nodes.path(1).path("figures").path("commit").isNull()).isTrue();
        assertThat(nodes.path(1).path("figures").path("diskFreeBytes").isNull()).isTrue();
        assertThat(nodes.path(1).has("figuresMissing")).isFalse();
    }

    @Test
    void belowTheLevelOfTheReleaseOnlyTheClusterIsServed(@Autowired SwitchableFeatureLevel level) {
        level.set(FeatureBound.FIRST);
        try {
            assertThat(http.get(CLUSTER).json().path("featureLevel").asInt()).isEqualTo(FeatureBound.FIRST);
            assertThat(http.get("/api/v1/locks/any").code()).isEqualTo("upgrade-unfinished");
            assertThat(http.put("/api/v1/queues/any", "{}").code()).isEqualTo("upgrade-unfinished");
        } finally {
            level.set(FeatureBound.CURRENT);
        }
        assertThat(http.get(CLUSTER).json().path("featureLevel").asInt()).isEqualTo(FeatureBound.CURRENT);
    }

    @Test
    void nodeWithoutStatisticsIsListedWithTheReason() {
        consensus.follow(null);
        survey.set("n1", new Reply.NoAnswer());
        survey.set("n2", new Reply.NoAnswer());

        var nodes = http.get(CLUSTER + "?figures=true").json().path("nodes");

        assertThat(nodes.path(0).path("figuresMissing").asString()).isEqualTo("NO_ANSWER");
        assertThat(nodes.path(1).path("figuresMissing").asString()).isEqualTo("NO_ANSWER");
        assertThat(nodes.path(1).path("node").asString()).isEqualTo("n2");
        assertThat(nodes.path(1).has("figures")).isFalse();
    }

    @Test
    void nodesAreQueriedOnlyOnRequest() {
        for (var path : List.of(CLUSTER, CLUSTER + "?figures=false")) {
            var nodes = http.get(path).json().path("nodes");

            assertThat(nodes.path(0).has("figures")).isFalse();
            assertThat(nodes.path(0).has("figuresMissing")).isFalse();
        }
    }

    @Test
    void eachReplicaIsListedWithItsVerificationResult(@Autowired SettableVerification verification) {
        var check = new FullCheckReport(812, ReplicaVerdict.DIVERGED, 900);
        verification.set(new NodeReport(
                "n1",
                List.of(new ReplicaReport("coordination", ReplicaVerdict.DIVERGED, 40, check)),
                List.of(new QuarantineReport("20260304T050607Z-conflicting", ReplicaVerdict.CONFLICTING))));
        try {
            var cluster = http.get(CLUSTER).json();

            assertThat(cluster.at("/groups/0/replicas/0"))
                    .isEqualTo(JsonMapper.shared().readTree("""
                    {"node": "n1", "verdict": "DIVERGED", "ageMillis": 40,
                     "fullCheck": {"id": 812, "verdict": "DIVERGED", "ageMillis": 900}}"""));
            assertThat(cluster.at("/groups/0/replicas/1").toString())
                    .isEqualTo("{\"node\":\"n2\",\"verdict\":\"UNVERIFIED\"}");
            assertThat(cluster.at("/quarantined/0/directory").asString())
                    .isEqualTo("quarantine/20260304T050607Z-conflicting");
            assertThat(http.get("/actuator/prometheus").text())
                    .contains(
                            "holdfast_replica_verdict{group=\"coordination\",verdict=\"diverged\"} 1",
                            "holdfast_quarantines{cause=\"conflicting\"} 1");
        } finally {
            verification.set();
        }
    }

    @Test
    void invalidQueryIsRefused() {
        var refused = http.get(CLUSTER + "?figures=some");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).isEqualTo("\"figures\" must be true or false, not \"some\"");
    }
}
