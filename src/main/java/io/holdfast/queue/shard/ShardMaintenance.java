package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.RedriveOutcome;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.shard.GroupPauseTable.GroupPause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Objects;

/** A shard's timed and multi-step work: pauses, redrives, purges, dead-lettering of groups, and deadlines. */
final class ShardMaintenance {

    private final ShardState state;
    private final MessageLifecycle lifecycle;

    ShardMaintenance(ShardState state, MessageLifecycle lifecycle) {
        this.state = state;
        this.lifecycle = lifecycle;
    }

    /**
     * Performs the work that is due.
     *
     * @param most maximum number of messages to process; the rest stays due
     */
    void pass(QueueStepContext step, int most) {
        if (state.pauseEnds() <= step.millis()) {
            pause(step, state.sendPause.at(step.millis()), state.receivePause.at(step.millis()));
        }
        passGroupPauses(step, most);
        passRates(step, most);
        passIds(step, most);
        int left = most;
        var redrive = state.redrive;
        // A redrive needs all pending ids, so it waits for the conversion of a window.
        if (redrive != null && redrive.nextMillis <= step.millis() && state.oldestIdDue() > 0) {
            left -= step(step, redrive);
        }
        while (left > 0 && !state.burials.isEmpty()) {
            left -= 1
                    + new GroupDeadLetters(state, lifecycle).continueFirst(step, Math.min(left, QueueLimits.SWEEP_MAX));
        }
        int row = state.deadlines.first();
        while (left > 0 && row != MessageSlab.NONE && state.slab.due(row) <= step.millis()) {
            int inFlight = state.inFlight.size();
            lifecycle.handleDeadline(step, row);
            left -= state.follows(REVISED_RULES) ? Math.max(1, inFlight - state.inFlight.size()) : 1;
            row = state.deadlines.first();
        }
        for (; left > 0 && state.oldestDeadLetterDue() <= step.millis(); left--) {
            lifecycle.dropDeadLetter(state.dead.first());
        }
        for (int holds = most; holds > 0 && state.runs.hasDue(); holds--) {
            lifecycle.endHold(state.runs.firstDue());
        }
    }

    private void passGroupPauses(QueueStepContext step, int most) {
        for (int left = most; left > 0 && state.groupPauses.nextDue() <= step.millis(); left--) {
            state.refresh(state.groups.find(state.groupPauses.passOne(step.millis())));
        }
    }

    private void passRates(QueueStepContext step, int most) {
        state.rate.pass(step.millis());
        for (int left = most; left > 0 && state.groupRates.nextDue() <= step.millis(); left--) {
            var opened = state.groupRates.passOne(step.millis());
            if (opened != null) {
                state.refresh(state.groups.find(opened));
            }
        }
    }

    private void passIds(QueueStepContext step, int most) {
        for (int left = most; left > 0 && state.oldestIdDue() <= step.millis(); left--) {
            if (state.deduplicatesWhilePending()) {
                state.pendingIds.adopt(state.deduplication.oldest());
            }
            state.deduplication.removeOldest();
        }
    }

    QueueResult pause(QueueStepContext step, QueueCommand.Pause command) {
        if (command.group() != null) {
            return pauseGroup(step, command.group(), command);
        }
        pause(
                step,
                state.sendPause.after(command, Directions.SENDING, step.millis()),
                state.receivePause.after(command, Directions.RECEIVING, step.millis()));
        return new QueueResult.Paused(state.sendPause.active(), state.receivePause.active());
    }

    private QueueResult pauseGroup(QueueStepContext step, String group, QueueCommand.Pause command) {
        var pauses = state.groupPauses;
        var pause = new GroupPause(
                group,
                pauses.sending(group).after(command, Directions.SENDING, step.millis()),
                pauses.receiving(group).after(command, Directions.RECEIVING, step.millis()));
        if (!pauses.hasPlaceFor(pause)) {
            return new Refused(Reason.PAUSED_GROUPS_MAX);
        }
        pauses.put(pause);
        state.refresh(state.groups.find(group));
        return new QueueResult.Paused(
                pause.sending().active(), pause.receiving().active());
    }

    private void pause(QueueStepContext step, ShardPause sending, ShardPause receiving) {
        state.sendPause = sending;
        state.receivePause = receiving;
        step.emit(new QueueEvent.Paused(state.shard, sending.active(), receiving.active()));
    }

    QueueResult startRedrive(QueueStepContext step, QueueCommand.Redrive command) {
        if (state.redrive == null) {
            begin(step, command);
        } else if (!state.redrive.name.equals(command.task())) {
            return new Refused(Reason.REDRIVE_BUSY);
        }
        return new QueueResult.Redriving(command.task());
    }

    QueueResult cancelRedrive(QueueStepContext step, String name) {
        var task = state.redrive;
        if (task == null || !task.name.equals(name)) {
            return new Refused(Reason.NO_REDRIVE);
        }
        end(step, task, true);
        return new QueueResult.RedriveCancelled((int) task.redriven);
    }

    private void begin(QueueStepContext step, QueueCommand.Redrive command) {
        var task = new RedriveTask(command, state.dead.size(), state.deaths);
        task.next = state.dead.first();
        task.nextMillis = step.millis() + task.firstPauseMillis(state.shard.number());
        state.redrive = task;
        step.emit(new QueueEvent.RedriveBegun(state.shard, task.name, task.total));
    }

    private void end(QueueStepContext step, RedriveTask task, boolean cancelled) {
        state.redrive = null;
        if (state.follows(REVISED_RULES)) {
            state.lastRedrive = new QueueQueryResult.EndedRedrive(task.view(), cancelled);
        }
        step.emit(new QueueEvent.RedriveEnded(state.shard, task.name, task.redriven, cancelled));
    }

    /** Does one step of the redrive; returns the number of messages it checked. */
    private int step(QueueStepContext step, RedriveTask task) {
        int looked = 0;
        int quota = task.quota();
        while (hasNext(task) && quota > 0 && looked < QueueLimits.SWEEP_MAX) {
            int row = task.next;
            task.next = state.slab.behind(row);
            task.seen++;
            looked++;
            if (matches(task, row) && state.pendingIds.regain(row)) {
                lifecycle.redrive(step, row);
                task.redriven++;
                quota--;
            }
        }
        if (hasNext(task)) {
            task.nextMillis = step.millis() + task.pauseMillis();
        } else {
            end(step, task, false);
        }
        return looked;
    }

    private boolean hasNext(RedriveTask task) {
        return task.next != MessageSlab.NONE && state.slab.lease(task.next) <= task.upTo;
    }

    QueueResult.Redriven redrive(QueueStepContext step, QueueCommand.RedriveMessages command) {
        var outcomes = new ArrayList<RedriveOutcome>();
        command.messages().forEach(message -> outcomes.add(redrive(step, message.value())));
        int redriven = Collections.frequency(outcomes, RedriveOutcome.REDRIVEN);
        if (redriven > 0) {
            step.emit(new QueueEvent.RedriveBegun(state.shard, command.task(), outcomes.size()));
            step.emit(new QueueEvent.RedriveEnded(state.shard, command.task(), redriven, false));
        }
        return new QueueResult.Redriven(outcomes);
    }

    private RedriveOutcome redrive(QueueStepContext step, long number) {
        int row = state.index.find(number);
        if (row == MessageSlab.NONE) {
            return state.paging.peek(number) == null ? RedriveOutcome.UNKNOWN : RedriveOutcome.NOT_DEAD;
        }
        if (state.slab.state(row) != MessageState.DEAD) {
            return RedriveOutcome.NOT_DEAD;
        }
        // While a window is being converted to pending ids, any id may turn out to be held.
        if (state.oldestIdDue() == 0 || !state.pendingIds.regain(row)) {
            return RedriveOutcome.ID_HELD;
        }
        lifecycle.redrive(step, row);
        return RedriveOutcome.REDRIVEN;
    }

    /** Does one step of a purge, from the greatest number down. */
    QueueResult.Purged purge(QueueStepContext step, QueueCommand.Purge command) {
        long number = command.upTo() == 0 ? Long.MAX_VALUE : command.upTo();
        int purged = 0;
        int row = nextToPurge(command, number);
        for (int looked = 0; row != MessageSlab.NONE && looked < QueueLimits.SCAN_MAX; looked++) {
            if (purged == QueueLimits.SWEEP_MAX) {
                break;
            }
            number = state.slab.number(row) - 1;
            boolean old = step.millis() - state.slab.sent(row) >= command.ageMillisMin();
            var group = state.groups.of(row);
            boolean ofGroup = command.group() == null || (group != null && group.name.equals(command.group()));
            if (old && ofGroup && command.states().contains(state.slab.state(row))) {
                lifecycle.forget(row);
                purged++;
            }
            row = nextToPurge(command, number);
        }
        state.shardCounters.purged += purged;
        if (purged > 0) {
            step.emit(new QueueEvent.Purged(state.shard, purged));
        }
        return new QueueResult.Purged(purged, row == MessageSlab.NONE ? 0 : number);
    }

    /** Includes paged-out messages even for a group: replicas have different pages, but must stop at the same place. */
    private int nextToPurge(QueueCommand.Purge command, long upTo) {
        boolean isGroupEmpty = command.group() != null && state.groups.find(command.group()) == null;
        return isGroupEmpty ? MessageSlab.NONE : state.paging.floor(upTo);
    }

    /** Whether the dead message matches the filter of the redrive. */
    private boolean matches(RedriveTask task, int row) {
        var group = state.groups.of(row);
        boolean ofGroup = task.group == null || (group != null && Objects.equals(group.name, task.group));
        return ofGroup
                && (task.reason == null
                        || lifecycle.notes.reasonOf(row).startsWith(task.reason)
                        || (state.follows(REVISED_RULES)
                                && lifecycle.notes.failureOf(row).startsWith(task.reason)));
    }
}
