package io.holdfast.queue.shard;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.ScheduleChanged;
import io.holdfast.queue.QueueResult.ScheduleRefusal;
import io.holdfast.queue.QueueResult.ScheduleRefused;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleCommand.Activity;
import io.holdfast.queue.ScheduleCommand.DefineSchedule;
import io.holdfast.queue.ScheduleCommand.DeleteSchedule;
import io.holdfast.queue.ScheduleCommand.FireSchedules;
import io.holdfast.queue.ScheduleCommand.Firing;
import io.holdfast.queue.ScheduleCommand.RunSchedule;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleHistory;
import io.holdfast.queue.ScheduleHistory.SkipReason;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.ScheduleStatus;
import io.holdfast.queue.Shard;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies one schedule command. */
final class ScheduleCommands {

    private final ScheduleTable table;
    private final Map<Shard, ShardState> shards;
    private final QueueStepContext step;

    /** The shards that may have received a message, or whose held messages may have become due. */
    final Set<Shard> touched = new TreeSet<>();

    ScheduleCommands(ScheduleTable table, Map<Shard, ShardState> shards, QueueStepContext step) {
        this.table = table;
        this.shards = shards;
        this.step = step;
    }

    QueueResult apply(ScheduleCommand command) {
        return switch (command) {
            case DefineSchedule define -> define(define);
            case DeleteSchedule delete -> delete(delete);
            case RunSchedule run -> run(run);
            case FireSchedules(var firings) -> {
                for (int i = 0; i < firings.size(); i++) {
                    fire(firings.get(i), step.number(i));
                }
                yield new QueueResult.SchedulesFired();
            }
        };
    }

    private QueueResult define(DefineSchedule command) {
        var shard = shards.get(command.id().shard());
        var old = table.find(command.id());
        if (shard == null) {
            return new ScheduleRefused(ScheduleRefusal.NO_SHARD);
        }
        if (!matches(old, command.ifVersion())) {
            return new ScheduleRefused(ScheduleRefusal.VERSION_DIFFERS);
        }
        if (old == null && shard.schedules >= ScheduleDefinition.PER_QUEUE_MAX) {
            return new ScheduleRefused(ScheduleRefusal.SCHEDULES_MAX);
        }
        if (old == null && table.principals.isExhausted(command.quota())) {
            return new ScheduleRefused(ScheduleRefusal.QUOTA);
        }
        var principal = command.quota() == null ? "" : command.quota().principal();
        var status = old == null
                ? restarted(command, principal, command.activity() == Activity.PAUSED, ScheduleHistory.EMPTY)
                : changed(old, command, principal);
        touched.add(shard.shard);
        table.put(shard, new ScheduleRow(command.id(), command.definition(), status));
        return new ScheduleChanged(old == null, status);
    }

    private ScheduleStatus changed(ScheduleRow row, DefineSchedule command, String caller) {
        var old = row.status();
        var blocked = old.blocked();
        boolean paused =
                command.activity() == Activity.UNCHANGED ? old.paused() : command.activity() == Activity.PAUSED;
        boolean isSame = row.definition().equals(command.definition());
        if (paused != old.paused()
                || !row.definition().timing().equals(command.definition().timing())) {
            var history = blocked == null ? old.history() : old.history().withSkips(blocked, 1, old.due());
            return restarted(command, isSame ? old.principal() : caller, paused, afterRepair(row, history));
        }
        return isSame
                ? old
                : new ScheduleStatus(step.at().sequence(), caller, paused, old.due(), 0, blocked, old.history());
    }

    private ScheduleStatus restarted(
            DefineSchedule command, String principal, boolean paused, ScheduleHistory history) {
        // The proposed occurrence may have fired while the command was in transit.
        long due = Math.max(command.next(), history.lastOccurrence() + 1);
        return new ScheduleStatus(step.at().sequence(), principal, paused, due, 0, null, history);
    }

    /** Ends a series of skips, so that its alert does not last until the next occurrence. */
    private ScheduleHistory afterRepair(ScheduleRow row, ScheduleHistory history) {
        return shardOf(row).follows(FeatureBound.SCHEDULE_RUNS) ? history.withoutConsecutiveSkips() : history;
    }

    private static boolean matches(@Nullable ScheduleRow row, long ifVersion) {
        return ifVersion == Command.ANY_VERSION
                || (ifVersion == Command.SOME_VERSION && row != null)
                || ifVersion == (row == null ? Command.NO_VERSION : row.status().version());
    }

    private QueueResult delete(DeleteSchedule command) {
        var row = table.find(command.id());
        if (row == null || !matches(row, command.ifVersion())) {
            return new ScheduleRefused(row == null ? ScheduleRefusal.NO_SCHEDULE : ScheduleRefusal.VERSION_DIFFERS);
        }
        touched.add(row.id().shard());
        table.remove(shardOf(row), row.id());
        return new ScheduleChanged(false, row.status());
    }

    private QueueResult run(RunSchedule command) {
        var row = table.find(command.id());
        if (row == null || overlaps(row)) {
            return new ScheduleRefused(row == null ? ScheduleRefusal.NO_SCHEDULE : ScheduleRefusal.OVERLAP);
        }
        var sent = sender(row).send(step, new QueueCommand.Send(row.id().shard(), List.of(command.message())));
        var acceptance = sent.messages().getFirst();
        if (acceptance.fate() == SendOutcome.SENT) {
            var status = row.status();
            var history = afterRepair(row, status.history().withManualRun(acceptance.message(), command.at()));
            shardOf(row).runs.assign(acceptance.message(), row.id().name());
            table.put(shardOf(row), row.withProgress(status.due(), status.retryAt(), status.blocked(), history));
        }
        return sent;
    }

    private void fire(Firing firing, long number) {
        var row = table.find(firing.id());
        if (row != null
                && row.status().version() == firing.version()
                && row.status().due() == firing.expected()) {
            table.put(shardOf(row), advance(row, firing.plan(), firing.message(), number));
        }
    }

    private ScheduleRow advance(ScheduleRow row, ScheduleCommand.Plan plan, @Nullable NewMessage message, long number) {
        var history = row.status().history();
        if (plan.missed() > 0) {
            var reason = Objects.requireNonNullElse(row.status().blocked(), SkipReason.MISSED);
            history = history.withSkips(reason, plan.missed(), plan.lastMissed());
        }
        if (plan.occurrence() == 0) {
            return row.withProgress(plan.next(), plan.retryAt(), null, history);
        }
        if (overlaps(row)) {
            return row.withProgress(plan.next(), 0, null, history.withSkips(SkipReason.OVERLAP, 1, plan.occurrence()));
        }
        var blocked = SkipReason.QUEUE_FULL;
        if (message != null) {
            var sender = sender(row);
            var acceptance = sender.check(step, number, message, null);
            if (acceptance.fate() == SendOutcome.SENT) {
                sender.commit(step, message, acceptance);
                shardOf(row).runs.assign(number, row.id().name());
                return row.withProgress(plan.next(), 0, null, history.withSent(number, plan.occurrence()));
            }
            if (acceptance.fate() == SendOutcome.PAUSED || acceptance.fate() == SendOutcome.GROUP_PAUSED) {
                blocked = SkipReason.QUEUE_PAUSED;
            }
        }
        return row.withProgress(plan.occurrence(), plan.retryAt(), blocked, history);
    }

    private boolean overlaps(ScheduleRow row) {
        var shard = shardOf(row);
        return row.definition().overlap() == ScheduleDefinition.Overlap.SKIP
                && (shard.runs.hasUnfinished(row.id().name())
                        || isUnfinished(shard, row.status().history().lastMessage()));
    }

    /** Covers the latest message of a schedule if it was sent before the shard tracked them. */
    private static boolean isUnfinished(ShardState shard, long previous) {
        if (previous == 0) {
            return false;
        }
        int found = shard.index.find(previous);
        // A message that is only in storage belongs to a ready backlog.
        return found == MessageSlab.NONE
                ? shard.paging.messages() > 0 && shard.storage.payload(previous) != null
                : shard.slab.state(found) != MessageState.DEAD;
    }

    private SendCommands sender(ScheduleRow row) {
        var shard = shardOf(row);
        touched.add(shard.shard);
        return new SendCommands(shard, new MessageLifecycle(shard));
    }

    private ShardState shardOf(ScheduleRow row) {
        return Objects.requireNonNull(shards.get(row.id().shard()));
    }
}
