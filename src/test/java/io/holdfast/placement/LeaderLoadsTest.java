package io.holdfast.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.placement.LeaderLoads.Leadership;
import io.holdfast.placement.LeaderLoads.Move;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderLoadsTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final LeaderLoads loads = new LeaderLoads();
    private final SeededRandom random = new SeededRandom(1);
    private final List<Leadership> groups = new ArrayList<>();
    private long now;

    @Test
    void twoBusyGroupsOnOneNodeAreSeparatedOnceAfterFiveMinutes() {
        lead("n1", "n1", "n2", "n3");
        var rates = List.of(1_000.0, 1_000.0, 500.0, 50.0);

        assertThat(run(4, rates)).isEmpty();
        assertThat(run(2, rates)).extracting(Move::node).containsExactly("n3");
        assertThat(run(600, rates)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"500, 500, 1000, 1000", "1000, 1000, 1000, 1000", "30, 30, 0, 0", "9000, 10, 10, 10"})
    void balancedLowOrIndivisibleLoadMovesNoLeader(double first, double second, double third, double fourth) {
        lead("n1", "n1", "n2", "n3");

        assertThat(run(600, List.of(first, second, third, fourth))).isEmpty();
    }

    @Test
    void groupWithoutCandidatesCountsButStays() {
        groups.add(new Leadership("n1", List.of()));
        lead("n1", "n2", "n3");

        assertThat(run(60, List.of(2_000.0, 500.0, 100.0, 500.0)))
                .extracting(Move::group)
                .containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"3", "5", "9", "16", "48", "100"})
    void skewedNoisyLoadSettlesAtALowerPeak(int size) {
        var nodes = IntStream.range(0, size).mapToObj(number -> "n" + number).toList();
        var placement = Placement.moved(Collections.nCopies(16, List.<String>of()), nodes, 3);
        groups.add(new Leadership(placement.leaders().getFirst(), List.of()));
        for (int group = 0; group < 16; group++) {
            groups.add(new Leadership(
                    placement.leaders().get(group), placement.nodes().get(group)));
        }
        var rates = IntStream.rangeClosed(1, groups.size())
                .mapToObj(rank -> 10_000.0 / rank)
                .toList();
        double before = peak(rates);

        assertThat(run(24 * 60, rates)).hasSizeBetween(1, 8).doesNotHaveDuplicates();
        assertThat(peak(rates)).isLessThan(before);
    }

    private double peak(List<Double> rates) {
        var byNode = new TreeMap<String, Double>();
        IntStream.range(0, groups.size())
                .forEach(group -> byNode.merge(groups.get(group).leader(), rates.get(group), Double::sum));
        return Collections.max(byNode.values());
    }

    private void lead(String... leaders) {
        Stream.of(leaders).forEach(leader -> groups.add(new Leadership(leader, NODES)));
    }

    /** Samples the rates every ten seconds with up to 30 % of noise, and carries out the moves. */
    private List<Move> run(int minutes, List<Double> rates) {
        var moves = new ArrayList<Move>();
        for (long end = now + minutes * 60_000L; now < end; now += 10_000) {
            var move = loads.sample(
                    groups,
                    rates.stream()
                            .map(rate -> rate * (70 + random.below(61)) / 100)
                            .toList(),
                    now);
            if (move != null) {
                moves.add(move);
                groups.set(
                        move.group(),
                        new Leadership(move.node(), groups.get(move.group()).candidates()));
            }
        }
        return moves;
    }
}
