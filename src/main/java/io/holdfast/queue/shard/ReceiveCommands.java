package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.REVISED_RULES;
import static io.holdfast.core.FeatureBound.SCHEDULE_RUNS;

import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies receives. Messages are delivered in this order:
 *
 * <ol>
 * <li>messages without a group, with priority 9 down to 1: strictly by priority, then by number;
 * <li>then alternately the first message of the next group in {@link MessageGroupRotation}, and the first message
 * without a group and with priority 0, so that neither kind has to wait until the other has nothing left;
 * <li>when nothing else is left and the receive is not full, further messages of the same groups, one of each per
 * round as far as their order allows, so that a long group can fill a receive. A message that has failed is delivered
 * without the rest of its group, which would otherwise use up its attempts with it. {@link Receive#onePerGroup}
 * omits this step.
 * </ol>
 * A group joins the end of the rotation when it has a message to deliver and none in flight, so a group with a long
 * backlog gets one turn like any other. Expired messages are not delivered, even if they have not been removed yet.
 *
 * <p>An unordered group moves to the end of the rotation after each message, as long as it has free places, and takes no
 * part in the third step. It delivers by priority, then by number. A group that is paused, or whose rate is
 * exhausted, is not in the rotation.
 */
final class ReceiveCommands {

    private final ShardState state;
    private final MessageLifecycle lifecycle;
    private final QueueStepContext step;
    private final Receive command;

    private final List<MessageLease> leases = new ArrayList<>();
    private final int most;
    private long bytes;
    private int sweepsLeft = QueueLimits.SWEEP_MAX;
    private boolean full;

    private ReceiveCommands(ShardState state, MessageLifecycle lifecycle, QueueStepContext step, Receive command) {
        this.state = state;
        this.lifecycle = lifecycle;
        this.step = step;
        this.command = command;
        this.most = Math.min(command.max(), state.room());
    }

    /** The result of any receive while the shard cannot deliver a message; null if it can. */
    static @Nullable QueueResult unavailable(ShardState state) {
        if (state.receivePause.active()) {
            return new Refused(Reason.PAUSED);
        }
        if (state.claimable() == 0 || state.rate.isExhausted()) {
            return new Delivered(List.of());
        }
        return state.inFlight.size() >= state.inFlightMax() ? new Refused(Reason.TOO_MANY_IN_FLIGHT) : null;
    }

    static QueueResult receive(ShardState state, MessageLifecycle lifecycle, QueueStepContext step, Receive command) {
        var unavailable = unavailable(state);
        if (unavailable != null) {
            return unavailable;
        }
        var receiveCommands = new ReceiveCommands(state, lifecycle, step, command);
        receiveCommands.handOut();
        return new Delivered(receiveCommands.leases);
    }

    private void handOut() {
        for (int priority = QueueLimits.PRIORITY_MAX; priority > 0; priority--) {
            takeAll(state.readyLists[priority]);
        }
        var groups = takeTurns();
        boolean more = !groups.isEmpty() && !command.onePerGroup();
        while (more) {
            more = false;
            for (var group : groups) {
                more |= take(firstOf(group));
            }
        }
    }

    private void takeAll(ReadyList readyList) {
        boolean more = readyList.size() > 0;
        while (more) {
            more = take(firstOf(readyList));
        }
    }

    private List<MessageGroup> takeTurns() {
        var groups = new ArrayList<MessageGroup>(0);
        boolean more = true;
        while (more && isWanted()) {
            var group = nextGroup();
            int alone = firstOf(state.readyLists[0]);
            if (group != null && (state.groupsTurn || alone == MessageSlab.NONE)) {
                boolean goesAlone = state.follows(REVISED_RULES) && state.slab.failures(group.firstReady()) > 0;
                more = take(group.firstReady());
                if (more) {
                    if (group.waiting) {
                        state.groups.turns.leave(group);
                        state.groups.turns.join(group);
                    }
                    if (!goesAlone && state.settings.hasOrderedGroups()) {
                        groups.add(group);
                    }
                    state.groupsTurn = false;
                }
            } else {
                more = take(alone);
                if (more) {
                    state.groupsTurn = true;
                }
            }
        }
        return groups;
    }

    private boolean isWanted() {
        return !full && leases.size() < most && !state.rate.isExhausted();
    }

    private boolean take(int row) {
        if (row == MessageSlab.NONE || !isWanted()) {
            return false;
        }
        bytes += state.slab.size(row);
        if (bytes > command.bytesMax() && !leases.isEmpty()) {
            full = true;
            return false;
        }
        charge(row);
        leases.add(lifecycle.deliver(step, row, step.number(leases.size()), command));
        return true;
    }

    private void charge(int row) {
        var rate = state.settings.rate();
        if (rate != null) {
            state.rate.take(rate, step.millis());
        }
        var groupRate = state.settings.groupRate();
        var group = state.groups.of(row);
        if (groupRate != null && group != null) {
            state.groupRates.take(groupRate, group.name, step.millis());
        }
    }

    private int firstOf(ReadyList readyList) {
        state.paging.bringFront();
        int row = isWanted() ? readyList.first() : MessageSlab.NONE;
        while (row != MessageSlab.NONE && isSetAside(row)) {
            // Otherwise the next message could be paged out, and replicas with different pages would diverge.
            if (state.follows(SCHEDULE_RUNS)) {
                state.paging.bringFront();
            }
            row = readyList.first();
        }
        return full ? MessageSlab.NONE : row;
    }

    private @Nullable MessageGroup nextGroup() {
        var group = state.groups.turns.first();
        while (group != null && (isSetAside(group.firstReady()) || isDeferred(group))) {
            group = state.groups.turns.first();
        }
        return full ? null : group;
    }

    /** Moves the group out of the rotation if its rate cannot be tracked now; returns whether it did. */
    private boolean isDeferred(MessageGroup group) {
        if (full || state.groupRates.hasPlaceFor(group.name) || !maySweep()) {
            return false;
        }
        state.groupRates.line.add(group.name);
        state.refresh(group);
        return true;
    }

    private int firstOf(MessageGroup group) {
        int row = isWanted() && !state.groupRates.holdsBack(group.name) ? state.firstOf(group) : MessageSlab.NONE;
        while (row != MessageSlab.NONE && isSetAside(row)) {
            row = state.firstOf(group);
        }
        return full ? MessageSlab.NONE : row;
    }

    /**
     * Expires the message if its time to live has expired, or holds it if it would overlap another run of its schedule;
     * returns whether it did. A receive ends after {@link QueueLimits#SWEEP_MAX} such messages.
     */
    private boolean isSetAside(int row) {
        boolean hasExpired = state.slab.expires(row) <= step.millis();
        if (full || !(hasExpired || state.runs.wouldOverlap(row)) || !maySweep()) {
            return false;
        }
        if (hasExpired) {
            lifecycle.expire(step, row);
        } else {
            lifecycle.hold(row);
        }
        return true;
    }

    private boolean maySweep() {
        full = sweepsLeft-- == 0;
        return !full;
    }
}
