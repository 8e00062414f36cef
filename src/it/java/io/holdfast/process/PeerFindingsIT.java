package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.DISK_UNCONFIRMED;
import static io.holdfast.diagnosis.FindingCode.LEADER_CHANGES;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_FOREIGN;
import static io.holdfast.diagnosis.FindingCode.NODE_LAGGING;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Links;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RoleCluster;
import io.holdfast.harness.Uplink;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.BulkEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.web.client.RestClient;

/** The findings about running nodes that do not keep up with the others. Five voters can spare two. */
@Timeout(900)
@Tag(Lane.FAULTS)
class PeerFindingsIT {

    private static final Pattern ADVISED_SETTING = Pattern.compile("(holdfast\\.cluster\\.\\w+)=(\\S*\\w)");

    /** More than the lag that is reported, even after all large entries have been applied. */
    private static final int SMALL_ENTRIES = 1_050;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static RoleCluster api;

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("peer-findings", 5)
                .with("holdfast.data-groups", 1)
                .with("holdfast.data-replicas", 5)
                .with("holdfast.diagnosis.event-window", "30s")));
        api = new RoleCluster(cluster, ClientAccess.OPEN);
    }

    @AfterAll
    static void close() {
        if (api != null) {
            api.close();
        }
    }

    @BeforeEach
    void repair() {
        cluster.repair();
    }

    @Test
    @FindingScenario({DISK_UNCONFIRMED, NODE_NOT_FOLLOWING})
    void nodeThatWaitsForAStoppedOneIsReportedUntilThatStarts() throws IOException {
        var counters = cluster.dataDirectory("n4").resolve("activity-counters");
        Eventually.within(
                RoleCluster.TIMEOUT,
                () -> Files.exists(counters) && Files.readString(counters).contains("n4/"));
        cluster.kill("n5");
        cluster.kill("n4");
        // As if n4 had been active long after the running nodes last heard it.
        Files.writeString(counters, Files.readString(counters).replace("n4/", "n4/100"));
        cluster.start("n4");

        var report = at("n1").awaitReportWith(NODE_NOT_FOLLOWING, "node n4");
        assertThat(report.find(NODE_NOT_FOLLOWING, "node n5")).isEmpty();
        var finding = at("n1").awaitFinding(DISK_UNCONFIRMED, "node n4");
        assertThat(finding.remedy()).startsWith("Start n5.").contains("accept-disk");
        assertThat(cluster.logs("n4")).contains(finding.summary());
        var health = RestClient.create()
                .get()
                .uri(cluster.url("n4").resolve("/actuator/health"))
                .exchange((_, response) -> response.bodyTo(String.class));
        assertThat(health).contains(finding.summary());

        cluster.start("n5");
        at("n1").awaitGone(DISK_UNCONFIRMED);
        at("n1").awaitGone(NODE_NOT_FOLLOWING);
    }

    @Test
    @FindingScenario(NODE_FOREIGN)
    void nodeOfAnotherClusterIsReportedUntilItJoinsWithAnEmptyDisk() {
        cluster.kill("n5");
        cluster.wipe("n5");
        var alone = "n5/" + cluster.peerAddress("n5") + "/" + cluster.url("n5");
        cluster.start("n5", Map.of("holdfast.cluster.name", "other", "holdfast.cluster.members", alone));

        var report = at("n1").awaitReportWith(NODE_FOREIGN, "node n5");
        assertThat(report.find(NODE_DOWN, "node n5")).isEmpty();
        assertThat(report.find(DIAGNOSIS_INCOMPLETE, "node n5")).isEmpty();

        var settings = new TreeMap<>(Map.of("holdfast.cluster.members", alone));
        ADVISED_SETTING
                .matcher(report.find(NODE_FOREIGN, "node n5").orElseThrow().remedy())
                .results()
                .forEach(setting -> settings.put(setting.group(1), setting.group(2)));
        cluster.kill("n5");
        cluster.wipe("n5");
        cluster.start("n5", settings);
        cluster.awaitReady("n5");
        at("n1").awaitGone(NODE_FOREIGN);
    }

    /** The lag builds up while the leader changes leave their window. */
    @Test
    @FindingScenario({LEADER_CHANGES, NODE_LAGGING})
    void effectsOfAnUnreliableNetworkAreReportedUntilItIsRepaired() {
        Eventually.until(
                RoleCluster.TIMEOUT,
                "the leader changes to be reported",
                () -> at(deposeLeader()).report(),
                report -> report.find(LEADER_CHANGES, "raft-group coordination")
                        .filter(item -> item.severity().equals("note"))
                        .isPresent());

        var leader = cluster.awaitLeader();
        var slow = cluster.namesWithout(leader).getFirst();
        cluster.isolate(slow);
        BulkEntries.write(api, leader);
        for (int entry = 0; entry < SMALL_ENTRIES; entry++) {
            api.put(leader, "/caches/bulk/entries/small", Map.of("number", entry));
        }
        for (var node : cluster.namesWithout(slow)) {
            cluster.links().limit(node, Uplink.ofMegabits(1));
            cluster.heal(node, slow);
            cluster.heal(slow, node);
        }
        assertThat(at(leader).awaitFinding(NODE_LAGGING, "node " + slow).remedy())
                .contains("network");

        cluster.healAll();
        at(leader).awaitGone(NODE_LAGGING);
        at(leader).awaitGone(LEADER_CHANGES);
    }

    /** Returns the successor. */
    private static String deposeLeader() {
        var leader = cluster.awaitLeader();
        cluster.isolate(leader);
        var successor = cluster.awaitLeaderOtherThan(leader);
        cluster.healAll();
        return successor;
    }

    private static DiagnosisProbe at(String node) {
        return new DiagnosisProbe(api.http(), node);
    }
}
