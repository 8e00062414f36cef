package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the state machine's results, events and views with those of {@link NaiveShard} after each random operation.
 * A failure reports its seed and a minimal failing sequence.
 */
@Randomized
@Concurrent
class QueueModelTest {

    private static final int MOVES = 250;
    private static final Seeds SEEDS = Seeds.count(20).thorough(200).soak(200_000);

    @Test
    void machineMatchesTheReferenceModel() {
        SEEDS.forEach(seed -> play(seed, BacklogPaging.Size.USUAL));
    }

    /** Keeps so few messages in memory that nearly every message is paged out at some point. */
    @Test
    void pagingDoesNotChangeResults() {
        Seeds.count(16)
                .thorough(50)
                .soak(200_000)
                .forEach(seed -> play(seed, new BacklogPaging.Size((int) (seed & 3), 1 + (int) (seed >> 2 & 3))));
    }

    @Test
    void topicsAndLimitsMatchTheReferenceModel() {
        Seeds.count(12).thorough(400).soak(200_000).forEach(seed -> {
            var paging = seed % 2 == 0 ? BacklogPaging.Size.USUAL : new BacklogPaging.Size(1, 2);
            CommandShrinker.run(
                    ExtendedMoves.draw(new SeededRandom(seed), MOVES), moves -> QueueRun.play(moves, paging));
        });
    }

    @Test
    void operationsOnGroupsMatchTheReferenceModel() {
        Seeds.count(12).thorough(200).soak(200_000).forEach(seed -> {
            var paging = seed % 2 == 0 ? BacklogPaging.Size.USUAL : new BacklogPaging.Size(1, 2);
            CommandShrinker.run(GroupMoves.draw(new SeededRandom(seed), MOVES), moves -> QueueRun.play(moves, paging));
        });
    }

    @Test
    void schedulesMatchTheReferenceModel() {
        // Seed 31 skips an overlapping occurrence whose message would not fit.
        Seeds.count(12).including(31).thorough(200).soak(200_000).forEach(seed -> {
            var random = new SeededRandom(seed);
            var paging = seed % 2 == 0 ? BacklogPaging.Size.USUAL : new BacklogPaging.Size(0, 1);
            CommandShrinker.run(
                    ScheduleMoves.mix(random, GroupMoves.draw(random, MOVES)), moves -> QueueRun.play(moves, paging));
        });
    }

    /** Most messages come from schedules. In every fourth sequence, the shards are upgraded halfway. */
    @Test
    void scheduleThatSkipsOverlapsNeverRunsTwiceAtOnce() {
        var holds = new AtomicLong();
        // Seed 73 holds a message whose successor is paged out.
        Seeds.count(12).including(73).thorough(400).soak(200_000).forEach(seed -> {
            var random = new SeededRandom(seed);
            var paging = seed % 2 == 0 ? BacklogPaging.Size.USUAL : new BacklogPaging.Size(0, 1);
            var drawn = new ArrayList<>(GroupMoves.draw(random, MOVES));
            drawn.subList(seed % 4 == 3 ? MOVES / 2 : 0, drawn.size())
                    .replaceAll(move -> atLevel(move, FeatureBound.SCHEDULE_RUNS));
            drawn.replaceAll(move ->
                    (move instanceof QueueMove.SendMove || move instanceof QueueMove.PublishMove) && random.percent(85)
                            ? new QueueMove.ScheduleMove(random.below(Integer.MAX_VALUE))
                            : move);
            CommandShrinker.run(
                    ScheduleMoves.mix(random, drawn), moves -> holds.addAndGet(QueueRun.play(moves, paging)));
        });
        assertThat(holds).as("held messages").hasPositiveValue();
    }

    @Test
    void prefetchedDeliveriesMatchTheReferenceModel() {
        Seeds.count(12).thorough(200).soak(200_000).forEach(seed -> {
            var random = new SeededRandom(seed);
            var drawn = seed % 2 == 0 ? QueueMove.draw(random, MOVES) : GroupMoves.draw(random, MOVES);
            var paging = seed % 4 < 2 ? BacklogPaging.Size.USUAL : new BacklogPaging.Size(1, 2);
            CommandShrinker.run(
                    drawn.stream()
                            .map(move -> atLevel(move, FeatureBound.PREFETCH))
                            .toList(),
                    moves -> QueueRun.play(moves, paging));
        });
    }

    /** {@link QueueRun} prefetches from the shards whose feature level allows it. */
    private static QueueMove atLevel(QueueMove move, int level) {
        return move instanceof QueueMove.ConfigureMove make
                ? new QueueMove.ConfigureMove(make.shard(), make.births(), make.newer(), make.settings(), level)
                : move;
    }

    private static void play(long seed, BacklogPaging.Size paging) {
        CommandShrinker.run(QueueMove.draw(new SeededRandom(seed), MOVES), moves -> QueueRun.play(moves, paging));
    }

    @Test
    void generatorCoversEveryOperationType() {
        var kinds = ScheduleMoves.mix(new SeededRandom(1), GroupMoves.draw(new SeededRandom(1), 2_000)).stream()
                .map(Object::getClass)
                .collect(Collectors.toSet());
        var all = Arrays.stream(QueueMove.class.getPermittedSubclasses()).collect(Collectors.toSet());

        assertThat(kinds).isEqualTo(all);
    }
}
