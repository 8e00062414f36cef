package io.holdfast.queue.shard;

import io.holdfast.queue.DeliveryRate;
import org.jspecify.annotations.Nullable;

/** The state of a queue's {@link DeliveryRate}. */
final class ShardRate {

    long schedule;

    /** When the exhausted rate allows the next delivery; {@link MessageSlab#NEVER} while it is not exhausted. */
    long opens = MessageSlab.NEVER;

    boolean isExhausted() {
        return opens != MessageSlab.NEVER;
    }

    void take(DeliveryRate rate, long nowMillis) {
        set(rate, rate.advance(schedule, nowMillis), nowMillis);
    }

    /** Continues with another rate. The state is reset if either rate is null. */
    void change(@Nullable DeliveryRate previous, @Nullable DeliveryRate next, long nowMillis) {
        if (previous == null || next == null) {
            schedule = 0;
            opens = MessageSlab.NEVER;
        } else {
            set(next, next.carryOver(previous, schedule, nowMillis), nowMillis);
        }
    }

    private void set(DeliveryRate rate, long nextSchedule, long nowMillis) {
        schedule = nextSchedule;
        opens = rate.allowsAt(schedule, 1);
        pass(nowMillis);
    }

    void pass(long nowMillis) {
        if (opens <= nowMillis) {
            opens = MessageSlab.NEVER;
        }
    }
}
