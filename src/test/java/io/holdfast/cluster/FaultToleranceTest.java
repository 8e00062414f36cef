package io.holdfast.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultToleranceTest {

    /** Nodes are named REGION/ZONE/NUMBER. */
    private static final ClusterLayout LAYOUT = node -> {
        var parts = node.split("/", -1);
        return new ClusterLayout.Labels(parts[1], parts[0], "auto");
    };

    @ParameterizedTest
    @CsvSource({
        "//1, no node, 0",
        "//1 //2 //3, any one node, 0",
        "//1 //2 //3 //4 //5, any 2 nodes, 0",
        "/a/1 /b/2 /c/3, any one zone, 0",
        "/a/1 /a/2 /b/3, any one node, 0",
        "/a/1 /b/2 //3, any one node, 1",
        "/a/1 /a/2 /b/3 /c/4, any one node, 1",
        "/a/1 /a/2 /b/3 /b/4 /c/5, any one zone, 0",
        "/a/1 /b/2 /c/3 /d/4 /e/5, any 2 zones, 0",
        "eu/a/1 eu/b/2 us/a/3, any one zone, 0",
        "eu/a/1 eu/b/2 /a/3, any one node, 1",
        "eu//1 us//2 ap//3, any one region, 0"
    })
    void summaryNamesTheGreatestToleratedLoss(String members, String summary, int warnings) {
        var tolerance = FaultTolerance.of(Map.of("coordination", List.of(members.split(" "))), List.of(), LAYOUT);

        assertThat(tolerance.summary()).isEqualTo(summary);
        assertThat(tolerance.warnings()).hasSize(warnings);
    }

    @Test
    void weakestGroupLimitsTheCluster() {
        var members =
                Map.of("coordination", List.of("/a/1", "/b/2", "/c/3"), "data-0", List.of("/a/1", "/b/2", "/b/4"));

        var tolerance = FaultTolerance.of(members, List.of(), LAYOUT);

        assertThat(tolerance.zones()).isZero();
        assertThat(tolerance.limitedBy()).isEqualTo("data-0");
        assertThat(tolerance.reason()).isEqualTo("data-0 needs 2 of 3 members and has 3, 2 of them in zone b");
    }

    @Test
    void failedMembersCountAsLostWithoutAWarningAboutTheLayout() {
        var tolerance =
                FaultTolerance.of(Map.of("coordination", List.of("/a/1", "/b/2", "/c/3")), List.of("/c/3"), LAYOUT);

        assertThat(tolerance.summary()).isEqualTo("no node");
        assertThat(tolerance.warnings()).isEmpty();
    }

    @Test
    void nothingIsClaimedWhileMembersAreUnknown() {
        assertThat(FaultTolerance.of(Map.of("data-0", List.of()), List.of(), LAYOUT))
                .isNull();
    }
}
