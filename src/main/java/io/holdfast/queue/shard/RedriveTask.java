package io.holdfast.queue.shard;

import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQueryResult;
import org.jspecify.annotations.Nullable;

/** A running redrive: its filter, its progress, and the time of its next step. */
final class RedriveTask {

    private static final int STEPS_PER_SECOND = 10;
    private static final long SECOND = 1_000;

    final String name;
    final @Nullable String group;
    final @Nullable String reason;
    final int perSecond;
    final int sharedBy;
    final long total;
    /** The number of the latest dead letter when the task began; later ones are not checked. */
    final long upTo;

    long seen;
    long redriven;
    long nextMillis;
    /** The row to check next; {@link MessageSlab#NONE} if there is none. */
    int next = MessageSlab.NONE;

    RedriveTask(QueueCommand.Redrive command, long total, long upTo) {
        this.name = command.task();
        this.group = command.group();
        this.reason = command.reason();
        this.perSecond = command.perSecond();
        this.sharedBy = command.sharedBy();
        this.total = total;
        this.upTo = upTo;
    }

    /** Maximum number of messages that one step redrives. */
    int quota() {
        return perSecond == 0
                ? QueueLimits.SWEEP_MAX
                : Math.max(1, Math.min(QueueLimits.SWEEP_MAX, perSecond / shards() / STEPS_PER_SECOND));
    }

    /** The delay between steps that enforces the rate limit. */
    long pauseMillis() {
        return perSecond == 0 ? 0 : Math.ceilDiv(quota() * SECOND * shards(), perSecond);
    }

    /** Delay before the first step: shards that share the rate take turns. */
    long firstPauseMillis(int shard) {
        return pauseMillis() * (shard % shards()) / shards();
    }

    private int shards() {
        return Math.max(1, sharedBy);
    }

    QueueQueryResult.RedriveView view() {
        return new QueueQueryResult.RedriveView(name, total, seen, redriven, perSecond);
    }
}
