package io.holdfast.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates clusters of up to 100 nodes that move one group at a time. Nodes are named REGION/ZONE/NUMBER. */
@Randomized
@Concurrent
class ZonePlacementSimulationTest {

    private static final int GROUPS = 16;

    private final List<List<String>> groups = new ArrayList<>(Collections.nCopies(GROUPS, List.of()));

    @Test
    void growingToAHundredNodesMovesOnlyTheShareOfEachNewNode() {
        var nodes = new ArrayList<>(List.of("/0/0", "/1/1", "/2/2"));
        settle(nodes, 3, List.of());
        while (nodes.size() < 100) {
            var added = "/" + nodes.size() % 3 + "/" + nodes.size();
            nodes.add(added);

            assertThat(settle(nodes, 3, List.of())).isEqualTo(load(added));
            assertThat(groups).allMatch(group -> distinct(group, ZonePlacementSimulationTest::zone) == 3);
            assertThat(nodes).filteredOn(node -> load(node) > 0).hasSize(Math.min(nodes.size(), 3 * GROUPS));
            assertEvenWithinZones(nodes);
            var leaders = Placement.among(groups).leaders();
            assertThat(leaders)
                    .allMatch(node -> Collections.frequency(leaders, node) <= Math.ceilDiv(GROUPS, nodes.size()));
        }
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(4).thorough(30).soak(1_000).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomLayoutsSettleWithEveryGroupSpread(long seed) {
        var random = new SeededRandom(seed);
        int regions = 1 + random.below(4);
        int zones = 1 + random.below(4);
        int copies = random.pick(List.of(3, 5));
        var nodes = new ArrayList<String>();
        for (int number = 7 + random.below(random.percent(50) ? 6 : 94); number > 0; number--) {
            nodes.add(random.below(regions) + "/" + random.below(zones) + "/" + number);
        }
        Collections.copy(groups, Placement.moved(groups, nodes, copies).nodes());
        for (int round = 0; round < 3; round++) {
            settle(nodes, copies, random.percent(50) ? List.of("0") : List.of());

            for (var group : groups) {
                assertThat(group).hasSize(copies).isSubsetOf(nodes);
                assertThat(distinct(group, ZonePlacementSimulationTest::region))
                        .isEqualTo(Math.min(copies, distinct(nodes, ZonePlacementSimulationTest::region)));
                assertThat(distinct(group, ZonePlacementSimulationTest::zone))
                        .isGreaterThanOrEqualTo(Math.min(3, distinct(nodes, ZonePlacementSimulationTest::zone)));
            }
            assertEvenWithinZones(nodes);
            nodes.remove(random.pick(random.pick(groups)));
        }
    }

    @Test
    void leaderRegionGetsTheMajorityOfTwoRegions() {
        settle(List.of("eu/a/1", "eu/b/2", "us/a/3", "us/b/4"), 3, List.of("us"));

        assertThat(groups).allMatch(group -> group.containsAll(List.of("us/a/3", "us/b/4")));
    }

    @Test
    void firstLabelledNodeAttractsNoReplicas() {
        var nodes = List.of("eu/a/1", "//2", "//3", "//4", "//5");
        Collections.copy(groups, Placement.moved(groups, nodes, 3).nodes());

        assertThat(settle(nodes, 3, List.of("eu"))).isZero();
    }

    /** Moves the first misplaced group and plans again, as the cluster does; returns the number of moves. */
    private int settle(List<String> nodes, int copies, List<String> leaderRegions) {
        var domains = new FailureDomains(
                nodes, ZonePlacementSimulationTest::region, node -> node.split("/", -1)[1], leaderRegions);
        for (int moves = 0; moves <= 4 * GROUPS; moves++) {
            var planned = BalancedReplicas.of(groups, nodes, copies, domains);
            int group = Arrays.mismatch(planned.toArray(), groups.toArray());
            if (group < 0) {
                return moves;
            }
            groups.set(group, planned.get(group));
        }
        throw new AssertionError("the placement does not settle: " + groups);
    }

    private void assertEvenWithinZones(List<String> nodes) {
        var loads = nodes.stream()
                .collect(Collectors.groupingBy(
                        ZonePlacementSimulationTest::zone, Collectors.summarizingInt(this::load)));
        assertThat(loads.values()).allMatch(zone -> zone.getMax() - zone.getMin() <= 1);
    }

    private int load(String node) {
        return (int) groups.stream().filter(group -> group.contains(node)).count();
    }

    private static long distinct(List<String> nodes, UnaryOperator<String> domain) {
        return nodes.stream().map(domain).distinct().count();
    }

    private static String region(String node) {
        return node.substring(0, node.indexOf('/'));
    }

    private static String zone(String node) {
        return node.substring(0, node.lastIndexOf('/'));
    }
}
