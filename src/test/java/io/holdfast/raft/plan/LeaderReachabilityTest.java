package io.holdfast.raft.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.plan.LinkMatrix.Link;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leadership and readiness while links stay blocked. */
@Randomized
class LeaderReachabilityTest {

    /** The rounds to confirm a blocked link, and one each for a detour, the transfer, and the report of the new leader. */
    private static final int ROUNDS_TO_SERVE = Reachability.ROUNDS_TO_CONFIRM + 3;

    /** Longer than balancing waits after a transfer. */
    private static final int ROUNDS_TO_SETTLE = 20;

    static IntStream patternsOfThree() {
        return IntStream.range(0, 64);
    }

    @ParameterizedTest
    @MethodSource("patternsOfThree")
    void threeNodesServeThroughAllThatTheBestLeaderIsConnectedWith(int pattern) {
        Seeds.count(6).thorough(100).forEach(seed -> {
            var cluster = new LinkedCluster(3, new Random(seed));
            var links = cluster.links();
            cluster.block(IntStream.range(0, links.size())
                    .filter(bit -> (pattern >> bit & 1) == 1)
                    .mapToObj(links::get)
                    .collect(Collectors.toSet()));

            cluster.run(ROUNDS_TO_SERVE);

            if (mostPartners(cluster).size() >= 2) {
                assertServesAsManyAsPossible(cluster);
            }
            assertSettles(cluster);
        });
    }

    @Test
    void fiveNodesServeThroughAConnectedMajority() {
        Seeds.count(70).thorough(2_000).soak(50_000).forEach(seed -> {
            var random = new Random(seed);
            var cluster = new LinkedCluster(5, random);
            cluster.block(outsideAMajority(cluster, random));

            cluster.run(ROUNDS_TO_SERVE);

            assertServesAsManyAsPossible(cluster);
            assertSettles(cluster);
        });
    }

    /** Without a fully connected majority, the leadership may be unable to reach the best node. */
    @Test
    void anyPatternOfFiveNodesSettlesWithAReadyNodeIfEveryLeaderHasAMajority() {
        Seeds.count(70).thorough(2_000).soak(50_000).forEach(seed -> {
            var random = new Random(seed);
            var cluster = new LinkedCluster(5, random);
            cluster.block(someOf(cluster.links(), random));

            assertSettles(cluster);

            if (cluster.leaders().stream()
                    .allMatch(node -> cluster.partnersOf(node).size() >= 3)) {
                assertThat(cluster.ready()).as("%s", cluster).isNotEmpty().isEqualTo(cluster.serving());
            }
        });
    }

    @Test
    void flappingLinkStopsMovingLeaders() {
        // With the included seed, the link reveals an otherwise isolated node too briefly to confirm its other links.
        Seeds.count(20).thorough(600).soak(10_000).including(28_295_193).forEach(seed -> {
            var random = new Random(seed);
            var cluster = new LinkedCluster(seed % 2 == 0 ? 3 : 5, random);
            var down = outsideAMajority(cluster, random);
            var up = new HashSet<>(down);
            down.stream().min(Comparator.comparing(Link::toString)).ifPresent(up::remove);
            int downRounds = 1 + random.nextInt(12);
            int upRounds = 1 + random.nextInt(20);

            int lateTransfers = 0;
            for (int round = 0; round < 4 * Reachability.ROUNDS_REMEMBERED; round += downRounds + upRounds) {
                cluster.block(down);
                int transfers = cluster.run(downRounds);
                cluster.block(up);
                transfers += cluster.run(upRounds);
                lateTransfers += round > 2 * Reachability.ROUNDS_REMEMBERED ? transfers : 0;
            }

            assertThat(lateTransfers).as("%s", cluster).isZero();
        });
    }

    @Test
    void linksOfASlowFollowerThatFailInTurnMoveNoLeader() {
        Seeds.count(20).forEach(seed -> {
            var cluster = new LinkedCluster(3, new Random(seed));
            cluster.run(ROUNDS_TO_SETTLE);
            var leader = cluster.coordinationLeader();
            var lossy = leader.equals("n1") ? "n2" : "n1";
            cluster.impaired.add(lossy);

            for (var link : cluster.links()) {
                if (link.from().equals(lossy)) {
                    cluster.block(Set.of(link));
                    cluster.run(2 * Reachability.ROUNDS_REMEMBERED);
                    assertThat(cluster.coordinationLeader()).as("%s", cluster).isEqualTo(leader);
                }
            }
        });
    }

    @Test
    void unconfirmedLinksBetweenOtherNodesDoNotDelayATransfer() {
        var cluster = new LinkedCluster(5, new Random(1));
        var permanent = new Link("n1", "n3");
        cluster.run(ROUNDS_TO_SETTLE);
        cluster.impaired.addAll(List.of("n2", "n4", "n5"));
        cluster.block(Set.of(permanent));
        cluster.run(ROUNDS_TO_SERVE);
        assertThat(cluster.leaders()).containsAnyOf("n1", "n3");

        cluster.impaired.clear();
        cluster.block(Set.of(permanent, new Link("n4", "n5")));
        cluster.run(Reachability.ROUNDS_TO_CONFIRM - 1);

        assertThat(cluster.leaders()).doesNotContain("n1", "n3");
    }

    @Test
    void leadersSpreadAgainAfterTheRepair() {
        var cluster = new LinkedCluster(3, new Random(1));
        cluster.block(Set.of(new Link("n1", "n3")));
        cluster.run(ROUNDS_TO_SERVE);
        assertThat(cluster.leaders()).containsExactly("n2");

        cluster.block(Set.of());
        cluster.run(Reachability.ROUNDS_REMEMBERED + ROUNDS_TO_SETTLE);

        assertThat(cluster.leaders()).hasSize(3);
    }

    @Test
    void nodeOnProbationWorksAroundABlockedLinkButIsNotChosenForBalance() {
        var cluster = new LinkedCluster(3, new Random(1));
        cluster.declining.addAll(List.of("n1", "n2", "n3"));
        cluster.block(Set.of(new Link("n1", "n3")));
        cluster.run(ROUNDS_TO_SERVE);
        assertThat(cluster.leaders()).containsExactly("n2");

        cluster.block(Set.of());
        cluster.run(Reachability.ROUNDS_REMEMBERED + ROUNDS_TO_SETTLE);

        assertThat(cluster.leaders()).containsExactly("n2");
    }

    @Test
    void impairedNodeLeadsOnlyIfNoOtherCanServe() {
        Seeds.count(10).thorough(30).forEach(seed -> {
            var cluster = new LinkedCluster(3, new Random(seed));
            cluster.run(ROUNDS_TO_SETTLE);
            cluster.impaired.addAll(List.of("n1", "n2"));

            cluster.block(Set.of(new Link("n1", "n3")));
            assertThat(cluster.run(ROUNDS_TO_SETTLE)).isZero();

            cluster.block(Set.of(new Link("n1", "n3"), new Link("n2", "n3")));
            cluster.run(ROUNDS_TO_SERVE);
            assertThat(cluster.serving()).containsExactly("n1", "n2");
        });
    }

    private static void assertServesAsManyAsPossible(LinkedCluster cluster) {
        assertThat(cluster.ready())
                .as("%s", cluster)
                .isEqualTo(cluster.serving())
                .hasSameSizeAs(mostPartners(cluster));
    }

    private static void assertSettles(LinkedCluster cluster) {
        cluster.run(ROUNDS_TO_SETTLE);
        assertThat(cluster.run(ROUNDS_TO_SETTLE)).as("%s", cluster).isZero();
    }

    private static List<String> mostPartners(LinkedCluster cluster) {
        return cluster.nodes.stream()
                .map(cluster::partnersOf)
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
    }

    private static Set<Link> outsideAMajority(LinkedCluster cluster, Random random) {
        var majority = random.ints(0, cluster.nodes.size())
                .distinct()
                .limit(cluster.nodes.size() / 2 + 1)
                .mapToObj(cluster.nodes::get)
                .toList();
        return someOf(
                cluster.links().stream()
                        .filter(link -> !majority.containsAll(List.of(link.from(), link.to())))
                        .toList(),
                random);
    }

    private static Set<Link> someOf(List<Link> links, Random random) {
        double share = random.nextDouble();
        return links.stream().filter(_ -> random.nextDouble() < share).collect(Collectors.toSet());
    }
}
