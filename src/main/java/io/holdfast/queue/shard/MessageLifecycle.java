package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement;
import org.jspecify.annotations.Nullable;

/** The state transitions of a message, from send to deletion. Each is written to storage. */
final class MessageLifecycle {

    private static final String NO_CONSUMER = "";

    final FailureNotes notes;

    private final ShardState state;
    private final MessageSlab slab;
    private final ShardStorage storage;

    MessageLifecycle(ShardState state) {
        this.state = state;
        this.slab = state.slab;
        this.storage = state.storage;
        this.notes = new FailureNotes(slab, storage);
    }

    void add(QueueStepContext step, long number, NewMessage newMessage, MessageExtras extras) {
        var group = newMessage.group() == null ? null : state.groups.named(newMessage.group());
        int size = newMessage.payload().bytes().length;
        int row = slab.take(number);
        slab.body(row, group == null ? MessageSlab.NONE : group.id, size);
        slab.priority(row, newMessage.priority());
        slab.sent(row, step.millis());
        if (!extras.equals(MessageExtras.NONE)) {
            slab.mark(row, MessageFlags.EXTRAS, true);
            storage.putExtras(number, extras);
        }
        long available = step.millis() + newMessage.delayMillis();
        long ttl = newMessage.ttlMillis() == 0 ? state.settings.ttlMillis() : newMessage.ttlMillis();
        slab.expires(row, ttl == 0 ? MessageSlab.NEVER : available + ttl);
        state.index.append(row);
        state.bytes += size;
        if (group != null) {
            state.groups.addMembers(group, 1);
        }
        if (newMessage.delayMillis() == 0) {
            markReady(row, available);
        } else {
            markDelayed(step, row, available);
        }
        state.link(row);
        storage.insertMessage(number, header(row, NO_CONSUMER), newMessage.payload());
        state.refresh(group);
        state.shardCounters.sent++;
    }

    /** Delivers a ready message. */
    MessageLease deliver(QueueStepContext step, int row, long lease, QueueCommand.Receive command) {
        long visibility =
                command.visibilityMillis() == 0 ? state.settings.visibilityMillis() : command.visibilityMillis();
        state.unlink(row);
        slab.state(row, MessageState.IN_FLIGHT);
        slab.mark(row, MessageFlags.LAPSED, false);
        slab.mark(row, MessageFlags.PREFETCHED, command.prefetches());
        slab.counts(row, slab.attempts(row) + 1, slab.failures(row));
        slab.lease(row, lease, command.nonce());
        slab.since(row, step.millis());
        slab.deadline(row, step.millis() + visibility);
        enter(row, command.consumer());
        state.shardCounters.delivered++;
        if (slab.attempts(row) > 1) {
            state.shardCounters.redelivered++;
        }
        var group = state.groups.of(row);
        return new MessageLease(
                slab.number(row),
                lease,
                command.nonce(),
                group == null ? null : group.name,
                slab.priority(row),
                slab.attempts(row),
                slab.failures(row),
                lease,
                step.millis() - slab.sent(row),
                visibility);
    }

    /** Extends the lease of a message in flight to this time from now, unless it is longer already. */
    void extend(QueueStepContext step, int row, long millis) {
        long until = step.millis() + millis;
        if (until <= slab.deadline(row)) {
            return;
        }
        state.deadlines.remove(row);
        slab.deadline(row, until);
        state.deadlines.add(row);
        long number = slab.number(row);
        write(row, MessageHeader.consumer(storage.header(number)));
    }

    /** Makes a prefetched lease an ordinary one. */
    void start(int row) {
        if (slab.is(row, MessageFlags.PREFETCHED)) {
            slab.mark(row, MessageFlags.PREFETCHED, false);
            write(row, MessageHeader.consumer(storage.header(slab.number(row))));
        }
    }

    /** Returns a message in flight to the queue after a delay, without a failure. */
    void release(QueueStepContext step, int row, long delayMillis) {
        // A consumer that repeatedly returns waiting messages must not make dead letters of them.
        boolean wasPrefetched = slab.is(row, MessageFlags.PREFETCHED);
        discountUnstartedAttempt(row);
        state.unlink(row);
        slab.lease(row, 0, 0);
        if (!wasPrefetched && slab.attempts(row) >= state.settings.attemptsMax()) {
            deadLetter(step, row, DeadLetterReason.ATTEMPTS, null);
        } else {
            comeBack(step, row, delayMillis);
        }
    }

    /** Returns a message in flight to the queue as if it had not been delivered. */
    void undeliver(QueueStepContext step, int row) {
        state.unlink(row);
        slab.lease(row, 0, 0);
        slab.counts(row, Math.max(0, slab.attempts(row) - 1), slab.failures(row));
        comeBack(step, row, 0);
    }

    /**
     * Counts a failure that a consumer reported, and returns the message to the queue or makes it a dead letter.
     *
     * @param delayMillis delay until the next attempt; {@link Settlement#BY_QUEUE} for the queue's back-off
     */
    void fail(QueueStepContext step, int row, long delayMillis, @Nullable String reason) {
        var mates = GroupDeadLetters.deliveredWith(state, row);
        state.unlink(row);
        slab.lease(row, 0, 0);
        slab.mark(row, MessageFlags.FAILED_BY_LAPSE, false);
        notes.put(row, new FailureNote("", reason == null ? "" : reason));
        failed(step, row, delayMillis, mates);
    }

    /**
     * Counts an expired lease as a failure. The row keeps the lease, because its receipt can acknowledge or
     * dead-letter the message until the next delivery. Of a group's batch, only the first unsettled message fails: a
     * consumer that keeps the order has not reached the others. A prefetched lease does not fail either, so that a crash
     * does not dead-letter the messages that only waited in the consumer.
     */
    void expireLease(QueueStepContext step, int row) {
        if (slab.is(row, MessageFlags.PREFETCHED)) {
            returnUnreached(step, row);
        } else if (!state.follows(REVISED_RULES)
                || !state.settings.hasOrderedGroups()
                || state.settings.onFailure() == OnFailure.BURY_GROUP) {
            failByExpiry(step, row);
        } else if (GroupBatch.hasEarlier(state, row)) {
            returnUnreached(step, row);
        } else {
            long[] later = GroupBatch.later(state, row);
            failByExpiry(step, row);
            for (long number : later) {
                int mate = state.index.find(number);
                if (slab.deadline(mate) <= step.millis()) {
                    returnUnreached(step, mate);
                }
            }
        }
    }

    private void returnUnreached(QueueStepContext step, int row) {
        discountUnstartedAttempt(row);
        state.unlink(row);
        slab.mark(row, MessageFlags.LAPSED, true);
        state.shardCounters.lapsed++;
        comeBack(step, row, 0);
    }

    /** Only a first delivery may be processed without a reported start, so a later one was not an attempt. */
    private void discountUnstartedAttempt(int row) {
        if (slab.is(row, MessageFlags.PREFETCHED) && slab.attempts(row) > 1) {
            slab.counts(row, slab.attempts(row) - 1, slab.failures(row));
        }
    }

    private void failByExpiry(QueueStepContext step, int row) {
        var mates = GroupDeadLetters.deliveredWith(state, row);
        state.unlink(row);
        slab.mark(row, MessageFlags.LAPSED | MessageFlags.FAILED_BY_LAPSE, true);
        notes.put(row, FailureNote.NOTHING);
        state.shardCounters.lapsed++;
        failed(step, row, Settlement.BY_QUEUE, mates);
    }

    private void failed(QueueStepContext step, int row, long delayMillis, long[] mates) {
        int failures = slab.failures(row) + 1;
        slab.counts(row, slab.attempts(row), failures);
        var group = state.groups.of(row);
        if (group != null && state.settings.onFailure() == OnFailure.BURY_GROUP) {
            long number = slab.number(row);
            group.isBeingDeadLettered = true;
            deadLetter(step, row, DeadLetterReason.FAILURES, null);
            new GroupDeadLetters(state, this).begin(step, group, number, mates);
        } else if (failures >= state.settings.failuresMax()) {
            deadLetter(step, row, DeadLetterReason.FAILURES, null);
        } else if (slab.attempts(row) >= state.settings.attemptsMax()) {
            deadLetter(step, row, DeadLetterReason.ATTEMPTS, null);
        } else {
            comeBack(step, row, delayMillis < 0 ? Backoff.of(state.settings, slab.number(row), failures) : delayMillis);
        }
    }

    /** Makes the message a dead letter at the request of a consumer. */
    void bury(QueueStepContext step, int row, @Nullable String reason) {
        state.unlink(row);
        deadLetter(step, row, DeadLetterReason.BURIED, reason);
    }

    /** Makes the message a dead letter because an earlier one of its group failed. */
    void buryWithGroup(QueueStepContext step, int row) {
        state.unlink(row);
        deadLetter(step, row, DeadLetterReason.GROUP, null);
    }

    /**
     * Handles a deadline of the message: its time to live, its delay, its lease, or the time for which dead messages
     * are kept.
     */
    void handleDeadline(QueueStepContext step, int row) {
        switch (slab.state(row)) {
            case READY -> expire(step, row);
            case DELAYED -> {
                if (slab.expires(row) <= step.millis()) {
                    expire(step, row);
                } else {
                    state.unlink(row);
                    becomeReady(row, slab.deadline(row));
                }
            }
            case IN_FLIGHT -> expireLease(step, row);
            case DEAD -> {
                if (state.follows(REVISED_RULES)) {
                    clearDeadline(row);
                } else {
                    state.unlink(row);
                    drop(row);
                }
            }
        }
    }

    /** Deletes a dead letter whose retention period has ended. */
    void dropDeadLetter(int row) {
        state.unlink(row);
        end(row);
        state.shardCounters.deadExpired++;
        state.dropped++;
    }

    /**
     * Removes the deadline that a dead letter got under the rules before feature level 4; its position among the dead
     * letters is kept.
     */
    private void clearDeadline(int row) {
        state.deadlines.remove(row);
        slab.deadline(row, MessageSlab.NEVER);
        write(row, NO_CONSUMER);
    }

    /** Ends a message whose time to live has expired. */
    void expire(QueueStepContext step, int row) {
        state.unlink(row);
        expired(step, row);
    }

    private void expired(QueueStepContext step, int row) {
        if (state.settings.expiry() == Expiry.BURY) {
            deadLetter(step, row, DeadLetterReason.EXPIRED, null);
        } else {
            drop(row);
        }
    }

    private void drop(int row) {
        end(row);
        state.shardCounters.expired++;
        state.dropped++;
    }

    /** Redrives a dead letter: requeues it as if it were new, but keeps its number. */
    void redrive(QueueStepContext step, int row) {
        state.runs.adopt(slab.number(row));
        state.unlink(row);
        notes.put(row, FailureNote.NOTHING);
        slab.flags(
                row,
                slab.flags(row)
                        & ~(MessageFlags.CAUSE << MessageFlags.CAUSE_SHIFT
                                | MessageFlags.FAILED_BY_LAPSE
                                | MessageFlags.LAPSED));
        slab.counts(row, 0, 0);
        slab.lease(row, 0, 0);
        long own = state.extrasOf(row).ttlMillis();
        long ttl = own == 0 ? state.settings.ttlMillis() : own;
        slab.expires(row, ttl == 0 ? MessageSlab.NEVER : step.millis() + ttl);
        becomeReady(row, step.millis());
        state.shardCounters.redriven++;
    }

    /** Changes the delay or the priority of a ready or delayed message. Its time to live moves with the delay. */
    void reschedule(QueueStepContext step, int row, long delayMillis, int priority) {
        boolean delayed = slab.state(row) == MessageState.DELAYED && !state.runs.isHeld(row);
        if (priority < 0 && (delayMillis < 0 || (delayMillis == 0 && !delayed))) {
            return;
        }
        long before = delayed ? slab.deadline(row) : slab.since(row);
        state.unlink(row);
        if (priority >= 0) {
            slab.priority(row, priority);
        }
        boolean moves = delayMillis > 0 || (delayMillis == 0 && delayed);
        long available = moves ? step.millis() + delayMillis : before;
        if (moves && slab.expires(row) != MessageSlab.NEVER) {
            slab.expires(row, slab.expires(row) - before + available);
        }
        if (moves ? delayMillis == 0 : !delayed) {
            becomeReady(row, available);
        } else {
            becomeDelayed(step, row, available);
        }
    }

    /** Delays a ready message without a deadline, see {@link ScheduleRuns}. It keeps the time of its wait. */
    void hold(int row) {
        state.unlink(row);
        slab.state(row, MessageState.DELAYED);
        enter(row, NO_CONSUMER);
    }

    /** Makes a held message ready again. */
    void endHold(int row) {
        state.unlink(row);
        becomeReady(row, slab.since(row));
    }

    /** Deletes the message, whatever its state. */
    void forget(int row) {
        state.unlink(row);
        end(row);
    }

    private void comeBack(QueueStepContext step, int row, long delayMillis) {
        if (slab.expires(row) <= step.millis()) {
            expired(step, row);
        } else if (delayMillis <= 0) {
            becomeReady(row, step.millis());
        } else {
            becomeDelayed(step, row, step.millis() + delayMillis);
        }
    }

    private void becomeReady(int row, long since) {
        markReady(row, since);
        enter(row, NO_CONSUMER);
    }

    private void markReady(int row, long since) {
        slab.state(row, MessageState.READY);
        slab.since(row, since);
        slab.deadline(row, MessageSlab.NEVER);
    }

    private void becomeDelayed(QueueStepContext step, int row, long until) {
        markDelayed(step, row, until);
        enter(row, NO_CONSUMER);
    }

    private void markDelayed(QueueStepContext step, int row, long until) {
        slab.state(row, MessageState.DELAYED);
        slab.since(row, step.millis());
        slab.deadline(row, until);
    }

    private void deadLetter(QueueStepContext step, int row, DeadLetterReason deadLetterReason, @Nullable String said) {
        long kept = state.follows(REVISED_RULES) ? 0 : state.settings.deadMillis();
        // The consumer may still finish the work, and acknowledge it.
        boolean keepsReceipt = state.follows(REVISED_RULES)
                && slab.is(row, MessageFlags.LAPSED)
                && deadLetterReason != DeadLetterReason.BURIED;
        var group = state.groups.of(row);
        slab.state(row, MessageState.DEAD);
        slab.mark(row, MessageFlags.LAPSED, keepsReceipt);
        slab.mark(row, deadLetterReason.ordinal() << MessageFlags.CAUSE_SHIFT, true);
        slab.lease(row, ++state.deaths, keepsReceipt ? slab.nonce(row) : 0);
        slab.since(row, step.millis());
        slab.deadline(row, kept == 0 ? MessageSlab.NEVER : step.millis() + kept);
        slab.expires(row, MessageSlab.NEVER);
        if (said != null && !said.isEmpty()) {
            notes.put(row, new FailureNote(said, notes.of(row).failure()));
        }
        enter(row, NO_CONSUMER);
        state.shardCounters.buried++;
        var reason = said == null || said.isEmpty() ? deadLetterReason.reason : said;
        step.emit(new QueueEvent.Buried(state.shard, slab.number(row), group == null ? null : group.name, reason));
    }

    private void enter(int row, String consumer) {
        state.link(row);
        write(row, consumer);
        state.refresh(state.groups.of(row));
    }

    private void write(int row, String consumer) {
        storage.putHeader(slab.number(row), header(row, consumer));
    }

    private byte[] header(int row, String consumer) {
        return MessageHeader.pack(slab, row, state.groups.of(row), consumer);
    }

    private void end(int row) {
        var group = state.groups.of(row);
        if (slab.is(row, MessageFlags.EXTRAS)) {
            state.pendingIds.remove(state.extrasOf(row).pendingId().key(), slab.number(row));
            storage.removeExtras(slab.number(row));
        }
        storage.removeMessage(slab.number(row), slab.is(row, MessageFlags.NOTED));
        state.runs.remove(slab.number(row));
        state.bytes -= slab.size(row);
        state.free(row);
        if (group != null) {
            state.groups.addMembers(group, -1);
            state.refresh(group);
        }
    }
}
