package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Purged;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueuePurgeTest {

    private static final Shard SHARD = new Shard(new QueueName("jobs"), 2);
    private static final Purge ALL = new Purge(SHARD, List.of(MessageState.DEAD), 60_000, 0);

    private final List<Purge> steps = new ArrayList<>();

    /** Scans a hundred numbers per step, from 300 down, and deletes one message in each. */
    private Purged step(Purge purge, int number) {
        assertThat(number).isEqualTo(steps.size());
        steps.add(purge);
        long from = purge.upTo() == 0 ? 300 : purge.upTo();
        return new Purged(1, from - 100);
    }

    @Test
    void aPurgeRepeatsUntilNothingIsLeft() {
        var sum = QueuePurge.inSteps(ALL, this::step, () -> false);

        assertThat(sum).isEqualTo(new QueuePurge.Sum(3, List.of()));
        assertThat(steps).extracting(Purge::upTo).containsExactly(0L, 200L, 100L);
        assertThat(steps)
                .allMatch(step -> step.ageMillisMin() == 60_000 && step.states().equals(ALL.states()));
    }

    @Test
    void purgeReturnsACursorAtTheTimeLimit() {
        var sum = QueuePurge.inSteps(ALL, this::step, () -> steps.size() == 2);

        assertThat(sum).isEqualTo(new QueuePurge.Sum(2, List.of(new MessageId(2, 100))));
    }

    /** One step runs even after the time limit, so that a repeated request makes progress. */
    @Test
    void aPurgeDoesAtLeastOneStep() {
        var ends = Stream.iterate(
                        QueuePurge.inSteps(ALL, this::step, () -> true),
                        sum -> !sum.upTo().isEmpty(),
                        sum -> {
                            long from = sum.upTo().getFirst().number();
                            return QueuePurge.inSteps(
                                    new Purge(SHARD, ALL.states(), 0, from),
                                    (purge, _) -> step(purge, steps.size()),
                                    () -> true);
                        })
                .flatMap(sum -> sum.upTo().stream())
                .map(MessageId::number);

        assertThat(ends).containsExactly(200L, 100L);
    }
}
