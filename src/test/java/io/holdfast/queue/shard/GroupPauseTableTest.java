package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;
import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.InMemoryGroups;
import io.holdfast.testing.Rows;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limit of paused groups, and their redistribution. */
@Concurrent
class GroupPauseTableTest {

    private final QueueFixture queue = new QueueFixture();

    private QueueResult pause(String group, boolean active, long millis) {
        return queue.ask(new QueueCommand.Pause(JOBS, false, active, millis, Directions.BOTH, group));
    }

    @Test
    void fullTableRejectsOnlyAdditionalGroups() {
        queue.configure(settings().build());
        IntStream.range(0, QueueLimits.PAUSED_GROUPS_MAX).forEach(i -> pause("g" + i, true, 0));
        queue.reload();

        assertThat(pause("new", true, 0)).isEqualTo(new QueueResult.Refused(QueueResult.Reason.PAUSED_GROUPS_MAX));
        assertThat(pause("new", false, 0)).isEqualTo(new QueueResult.Paused(false, false));
        assertThat(pause("g0", true, 1_000)).isEqualTo(new QueueResult.Paused(false, true));
        queue.pass(1_000);
        assertThat(pause("new", true, 0)).isEqualTo(new QueueResult.Paused(false, true));
    }

    @Test
    void redistributionKeepsTheRemainingTime() {
        queue.configure(settings().build());
        pause("timed", true, 1_000);
        pause("endless", true, 0);
        var rows = new Rows();
        queue.machine().save(rows);
        var groups = InMemoryGroups.of(1, new Stamp(queue.sequence(), 5_000));
        var redistribution = new ShardRedistribution(groups);
        redistribution.add(new OldGroup(groups.last(), 5_000, queue.keyValueStore()), rows.source(), 1);
        var moved = new Rows();
        redistribution.save(0, moved);

        var machine = new QueueMachine(groups.stores().getFirst());
        machine.load(moved.source(), QueuePrimitive.QUEUES.snapshotVersion());

        assertThat(machine.nextDeadline()).hasValue(6_000);
    }
}
