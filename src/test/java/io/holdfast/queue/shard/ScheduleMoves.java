package io.holdfast.queue.shard;

import io.holdfast.core.Command;
import io.holdfast.core.Quota;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleCommand.Activity;
import io.holdfast.queue.ScheduleCommand.FireSchedules;
import io.holdfast.queue.ScheduleCommand.Firing;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.service.ScheduleCalendar;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/** Generates schedule commands, including those of deposed leaders and of nodes with a wrong clock. */
final class ScheduleMoves {

    private static final long EPOCH = 1_800_000_000_000L;

    private final List<FireSchedules> proposed = new ArrayList<>();

    /** Inserts schedule moves into a sequence. */
    static List<QueueMove> mix(SeededRandom random, List<QueueMove> others) {
        var moves = new ArrayList<QueueMove>();
        for (var move : others) {
            moves.add(move);
            if (random.percent(60)) {
                moves.add(new QueueMove.ScheduleMove(random.below(Integer.MAX_VALUE)));
            }
        }
        return moves;
    }

    ScheduleCommand command(QueueMove.ScheduleMove move, List<ScheduleRow> rows, long clusterMillis) {
        var random = new SeededRandom(move.seed());
        long now = EPOCH + clusterMillis + random.below(4_000);
        var id = new ScheduleId(random.pick(QueueMove.SHARDS), random.pick(List.of("s", "t")));
        long known = rows.isEmpty() ? 1 : random.pick(rows).status().version();
        long ifVersion = random.percent(70)
                ? Command.ANY_VERSION
                : random.pick(List.of(Command.NO_VERSION, Command.SOME_VERSION, known));
        return switch (random.below(15)) {
            case 0, 1, 2, 3 -> define(random, id, ifVersion, now);
            case 4 -> new ScheduleCommand.DeleteSchedule(id, ifVersion);
            case 5 -> new ScheduleCommand.RunSchedule(id, now, QueueFixture.newMessage(null));
            default -> {
                proposed.add(new FireSchedules(rows.stream()
                        .filter(row -> row.status().wakesAt() <= now)
                        .map(row -> firing(row, now, random.percent(90)))
                        .toList()));
                yield proposed.reversed().get(random.percent(70) ? 0 : random.below(Math.min(4, proposed.size())));
            }
        };
    }

    private static ScheduleCommand define(SeededRandom random, ScheduleId id, long ifVersion, long now) {
        var timing = new ScheduleDefinition.Timing(null, random.percent(70) ? 1_000 : 3_000, "UTC");
        return new ScheduleCommand.DefineSchedule(
                id,
                new ScheduleDefinition(
                        timing,
                        random.pick(List.of(ScheduleDefinition.Overlap.values())),
                        2_000,
                        QueueFixture.newMessage(random.percent(80) ? null : "g", 0, random.percent(80) ? 0 : 500)),
                random.percent(60) ? Activity.UNCHANGED : random.pick(List.of(Activity.values())),
                new ScheduleCalendar(timing).after(now),
                ifVersion,
                new Quota(random.pick(List.of("alice", "bob")), 2));
    }

    private static Firing firing(ScheduleRow row, long now, boolean hasRoom) {
        var definition = row.definition();
        long due = row.status().due();
        var plan = new ScheduleCalendar(definition.timing()).plan(due, now, definition.catchUpMillis());
        return new Firing(row.id(), row.status().version(), due, plan, hasRoom ? definition.message() : null);
    }
}
