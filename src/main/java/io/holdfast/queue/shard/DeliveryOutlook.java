package io.holdfast.queue.shard;

import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueQueryResult.Availability;
import io.holdfast.queue.QueueQueryResult.Flow;
import io.holdfast.queue.QueueQueryResult.Waiting;
import io.holdfast.queue.WaitReason;
import org.jspecify.annotations.Nullable;

/** Reports how many messages a shard can deliver, and why the others wait. Changes nothing. */
final class DeliveryOutlook {

    private final ShardState state;
    private final long now;

    DeliveryOutlook(ShardState state, long now) {
        this.state = state;
        this.now = now;
    }

    /**
     * Evaluates rates at the current time instead of that of the last log entry. The log advances only every 50 ms while
     * it is idle, which would cost a rate with a small burst much of its throughput.
     */
    Availability availability() {
        if (state.room() == 0) {
            return new Availability(true, 0, 0);
        }
        int claimable = state.claimable();
        long recheck = throttledGroups() > 0 ? state.groupRates.nextOpening() : MessageSlab.NEVER;
        if (recheck <= now) {
            claimable++;
        }
        var rate = state.settings.rate();
        int allowed = rate == null ? claimable : rate.allowance(state.rate.schedule, now);
        if (rate != null && allowed < claimable) {
            long schedule = Math.max(state.rate.schedule, now * DeliveryRate.MICROS_PER_MILLI);
            return new Availability(true, allowed, remaining(rate.allowsAt(schedule, allowed + 1)));
        }
        return new Availability(true, claimable, remaining(recheck));
    }

    Flow flow() {
        int receivable = Math.min(state.room(), state.ungrouped + state.groups.deliverable);
        return new Flow(
                (long) state.inFlight.size() + receivable, throttledGroups(), state.deduplication.size(), ofShard());
    }

    private int throttledGroups() {
        return state.groups.withDeliverable - state.groups.turns.size();
    }

    /** Why no message can be received; null if the shard is open. */
    @Nullable
    Waiting ofShard() {
        if (state.isOpen()) {
            return null;
        }
        if (state.receivePause.active()) {
            return new Waiting(WaitReason.PAUSED, remaining(state.receivePause.ends()));
        }
        return state.room() == 0
                ? new Waiting(WaitReason.IN_FLIGHT_LIMIT, 0)
                : new Waiting(WaitReason.RATE, remaining(state.rate.opens));
    }

    /** Why the message cannot be received; null if it can, or if it is neither ready nor held. */
    @Nullable
    Waiting ofMessage(int row) {
        if (row != MessageSlab.NONE && state.runs.isHeld(row)) {
            return new Waiting(WaitReason.SCHEDULE_OVERLAP, 0);
        }
        if (row == MessageSlab.NONE || state.slab.state(row) != MessageState.READY) {
            return null;
        }
        var group = state.groups.of(row);
        if (group == null || state.receivePause.active()) {
            return ofShard();
        }
        var pause = state.groupPauses.receiving(group.name);
        if (pause.active()) {
            return new Waiting(WaitReason.GROUP_PAUSED, remaining(pause.ends()));
        }
        if (state.isBehindDelay(group, row)) {
            return new Waiting(WaitReason.GROUP_DELAY, remaining(state.slab.deadline(group.firstDelayed())));
        }
        if (group.deliverable == 0) {
            return new Waiting(
                    state.settings.hasOrderedGroups() ? WaitReason.GROUP_ORDER : WaitReason.GROUP_CONCURRENCY, 0);
        }
        return group.waiting
                ? ofShard()
                : new Waiting(WaitReason.GROUP_RATE, remaining(state.groupRates.opens(group.name)));
    }

    /** The time until a deadline; 0 if it has passed or is {@link MessageSlab#NEVER}. */
    long remaining(long until) {
        return until == MessageSlab.NEVER ? 0 : Math.max(0, until - now);
    }
}
