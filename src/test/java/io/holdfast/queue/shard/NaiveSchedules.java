package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.ScheduleChanged;
import io.holdfast.queue.QueueResult.ScheduleRefusal;
import io.holdfast.queue.QueueResult.ScheduleRefused;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleCommand.DefineSchedule;
import io.holdfast.queue.ScheduleCommand.DeleteSchedule;
import io.holdfast.queue.ScheduleCommand.FireSchedules;
import io.holdfast.queue.ScheduleCommand.Firing;
import io.holdfast.queue.ScheduleCommand.RunSchedule;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleHistory;
import io.holdfast.queue.ScheduleHistory.SkipReason;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.ScheduleStatus;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A reference model of schedules, which keeps the outcome of every occurrence in a list. */
final class NaiveSchedules {

    private static final class Entry {
        ScheduleDefinition definition;
        long version;
        String principal;
        boolean paused;
        long due;
        long retryAt;
        SkipReason blocked;
        long message;
        long messageAt;
        /** The number of outcomes before the latest manual run or restart. */
        int repairedAt;

        /** Null stands for a sent message. */
        final List<SkipReason> outcomes = new ArrayList<>();

        final List<Long> instants = new ArrayList<>();

        void add(@Nullable SkipReason outcome, long instant) {
            outcomes.add(outcome);
            instants.add(instant);
        }

        ScheduleStatus status() {
            int skip = outcomes.size() - 1;
            while (skip >= 0 && outcomes.get(skip) == null) {
                skip--;
            }
            var history = new ScheduleHistory(
                    Collections.frequency(outcomes, null),
                    new ScheduleHistory.Skips(
                            Collections.frequency(outcomes, SkipReason.OVERLAP),
                            Collections.frequency(outcomes, SkipReason.MISSED),
                            Collections.frequency(outcomes, SkipReason.QUEUE_FULL),
                            Collections.frequency(outcomes, SkipReason.QUEUE_PAUSED),
                            skip < 0 ? null : outcomes.get(skip),
                            skip < 0 ? 0 : instants.get(skip)),
                    outcomes.size() - Math.max(repairedAt, outcomes.lastIndexOf(null) + 1),
                    instants.isEmpty() ? 0 : instants.getLast(),
                    message,
                    messageAt);
            return new ScheduleStatus(version, principal, paused, due, retryAt, blocked, history);
        }
    }

    private final Map<Shard, NaiveShard> shards;
    private final TreeMap<ScheduleId, Entry> entries = new TreeMap<>();

    NaiveSchedules(Map<Shard, NaiveShard> shards) {
        this.shards = shards;
    }

    List<ScheduleRow> rows() {
        var rows = new ArrayList<ScheduleRow>();
        entries.forEach((id, entry) -> rows.add(new ScheduleRow(id, entry.definition, entry.status())));
        return rows;
    }

    void drop(Shard shard) {
        entries.keySet().removeIf(id -> id.shard().equals(shard));
    }

    QueueResult apply(long sequence, ScheduleCommand command) {
        return switch (command) {
            case DefineSchedule define -> define(sequence, define);
            case DeleteSchedule(var id, long ifVersion) -> {
                if (!entries.containsKey(id)) {
                    yield new ScheduleRefused(ScheduleRefusal.NO_SCHEDULE);
                }
                if (!matches(id, ifVersion)) {
                    yield new ScheduleRefused(ScheduleRefusal.VERSION_DIFFERS);
                }
                shards.get(id.shard()).exclusive.remove(id.name());
                yield new ScheduleChanged(false, entries.remove(id).status());
            }
            case RunSchedule run -> run(sequence * 1024, run);
            case FireSchedules(var firings) -> {
                for (int i = 0; i < firings.size(); i++) {
                    fire(sequence * 1024 + i, firings.get(i));
                }
                yield new QueueResult.SchedulesFired();
            }
        };
    }

    private boolean matches(ScheduleId id, long ifVersion) {
        return entries.containsKey(id)
                ? ifVersion < 0 || ifVersion == entries.get(id).version
                : ifVersion == Command.ANY_VERSION || ifVersion == Command.NO_VERSION;
    }

    private QueueResult define(long sequence, DefineSchedule command) {
        var id = command.id();
        if (!shards.containsKey(id.shard())) {
            return new ScheduleRefused(ScheduleRefusal.NO_SHARD);
        }
        if (!matches(id, command.ifVersion())) {
            return new ScheduleRefused(ScheduleRefusal.VERSION_DIFFERS);
        }
        boolean isNew = !entries.containsKey(id);
        var quota = command.quota();
        var own = entries.values().stream().filter(entry -> entry.principal.equals(quota.principal()));
        if (isNew && own.count() >= quota.max()) {
            return new ScheduleRefused(ScheduleRefusal.QUOTA);
        }
        var entry = entries.computeIfAbsent(id, _ -> new Entry());
        boolean toggles = command.activity()
                == (entry.paused ? ScheduleCommand.Activity.ACTIVE : ScheduleCommand.Activity.PAUSED);
        if (isNew
                || toggles
                || !entry.definition.timing().equals(command.definition().timing())) {
            if (entry.blocked != null) {
                entry.add(entry.blocked, entry.due);
            }
            repair(id);
            entry.paused ^= toggles;
            entry.blocked = null;
            entry.retryAt = 0;
            entry.due = command.next();
            entry.instants.forEach(instant -> entry.due = Math.max(entry.due, instant + 1));
            entry.version = sequence;
        }
        if (!command.definition().equals(entry.definition)) {
            entry.definition = command.definition();
            entry.principal = quota.principal();
            entry.retryAt = 0;
            entry.version = sequence;
        }
        var exclusive = shards.get(id.shard()).exclusive;
        exclusive.remove(id.name());
        if (entry.definition.overlap() == ScheduleDefinition.Overlap.SKIP) {
            exclusive.add(id.name());
        }
        return new ScheduleChanged(isNew, entry.status());
    }

    private void repair(ScheduleId id) {
        if (shards.get(id.shard()).level >= FeatureBound.SCHEDULE_RUNS) {
            entries.get(id).repairedAt = entries.get(id).outcomes.size();
        }
    }

    private void assign(long number, ScheduleId id) {
        var shard = shards.get(id.shard());
        if (shard.level >= FeatureBound.SCHEDULE_RUNS) {
            shard.messages.get(number).schedule = id.name();
        }
    }

    private boolean overlaps(ScheduleId id) {
        var entry = entries.get(id);
        var previous = shards.get(id.shard()).messages.get(entry.message);
        return entry.definition.overlap() == ScheduleDefinition.Overlap.SKIP
                && ((previous != null && previous.state != MessageState.DEAD)
                        || shards.get(id.shard())
                                .unfinished(id.name())
                                .findAny()
                                .isPresent());
    }

    private QueueResult run(long number, RunSchedule command) {
        var entry = entries.get(command.id());
        if (entry == null || overlaps(command.id())) {
            return new ScheduleRefused(entry == null ? ScheduleRefusal.NO_SCHEDULE : ScheduleRefusal.OVERLAP);
        }
        var acceptance = shards.get(command.id().shard()).accept(number, command.message());
        if (acceptance.fate() == SendOutcome.SENT) {
            entry.message = number;
            entry.messageAt = command.at();
            assign(number, command.id());
            repair(command.id());
        }
        return new QueueResult.Sent(List.of(acceptance));
    }

    private void fire(long number, Firing firing) {
        var entry = entries.get(firing.id());
        if (entry == null || entry.version != firing.version() || entry.due != firing.expected()) {
            return;
        }
        var plan = firing.plan();
        for (long i = 0; i < plan.missed(); i++) {
            entry.add(entry.blocked == null ? SkipReason.MISSED : entry.blocked, plan.lastMissed());
        }
        entry.due = plan.next();
        entry.retryAt = plan.occurrence() == 0 ? plan.retryAt() : 0;
        entry.blocked = null;
        if (plan.occurrence() == 0) {
            return;
        }
        assertThat(entry.instants).as("earlier occurrences").allMatch(instant -> instant < plan.occurrence());
        if (overlaps(firing.id())) {
            entry.add(SkipReason.OVERLAP, plan.occurrence());
            return;
        }
        var shard = shards.get(firing.id().shard());
        var fate = firing.message() == null
                ? SendOutcome.QUEUE_FULL
                : shard.check(number, firing.message()).fate();
        if (fate == SendOutcome.SENT) {
            entry.message = shard.accept(number, firing.message()).message();
            entry.messageAt = plan.occurrence();
            assign(number, firing.id());
            entry.add(null, plan.occurrence());
        } else {
            entry.blocked = fate.name().endsWith("PAUSED") ? SkipReason.QUEUE_PAUSED : SkipReason.QUEUE_FULL;
            entry.due = plan.occurrence();
            entry.retryAt = plan.retryAt();
        }
    }
}
