package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.REVISED_RULES;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueResult;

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

    QueueResult.Paused pause(QueueStepContext step, QueueCommand.Pause command) {
        long ends = command.forMillis() > 0 ? step.millis() + command.forMillis() : MessageSlab.NEVER;
        pause(
                step,
                command.directions() == Directions.RECEIVING ? state.sendPause : ShardPause.of(command.sending(), ends),
                command.directions() == Directions.SENDING
                        ? state.receivePause
                        : ShardPause.of(command.receiving(), ends));
        return new QueueResult.Paused(state.sendPause.active(), state.receivePause.active());
    }

    private void pause(QueueStepContext step, ShardPause sending, ShardPause receiving) {
        state.sendPause = sending;
        state.receivePause = receiving;
        step.emit(new QueueEvent.Paused(state.shard, sending.active(), receiving.active()));
    }

    void begin(QueueStepContext step, QueueCommand.Redrive command) {
        var task = new RedriveTask(command, state.dead.size(), state.deaths);
        task.next = state.dead.first();
        task.nextMillis = step.millis() + task.firstPauseMillis(state.shard.number());
        state.redrive = task;
        step.emit(new QueueEvent.RedriveBegun(state.shard, task.name, task.total));
    }

    void end(QueueStepContext step, RedriveTask task, boolean cancelled) {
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
            if (lifecycle.matches(task, row) && state.pendingIds.regain(row)) {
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

    /** Does one step of a purge, from the greatest number down. */
    QueueResult.Purged purge(QueueStepContext step, QueueCommand.Purge command) {
        long number = command.upTo() == 0 ? Long.MAX_VALUE : command.upTo();
        int purged = 0;
        int row = state.paging.floor(number);
        for (int looked = 0; row != MessageSlab.NONE && looked < QueueLimits.SCAN_MAX; looked++) {
            if (purged == QueueLimits.SWEEP_MAX) {
                break;
            }
            number = state.slab.number(row) - 1;
            boolean old = step.millis() - state.slab.sent(row) >= command.ageMillisMin();
            if (old && command.states().contains(state.slab.state(row))) {
                lifecycle.forget(row);
                purged++;
            }
            row = state.paging.floor(number);
        }
        state.shardCounters.purged += purged;
        if (purged > 0) {
            step.emit(new QueueEvent.Purged(state.shard, purged));
        }
        return new QueueResult.Purged(purged, row == MessageSlab.NONE ? 0 : number);
    }
}
