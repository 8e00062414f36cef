package io.holdfast.queue.shard;

import io.holdfast.queue.DeliveryRate;

/** The state of a queue's {@link DeliveryRate}. */
final class ShardRate {

    long schedule;

    /** When the exhausted rate allows the next delivery; {@link MessageSlab#NEVER} while it is not exhausted. */
    long opens = MessageSlab.NEVER;

    boolean isExhausted() {
        return opens != MessageSlab.NEVER;
    }

    void take(DeliveryRate rate, long nowMillis) {
        schedule = rate.advance(schedule, nowMillis);
        opens = rate.allowsAt(schedule, 1);
        pass(nowMillis);
    }

    void pass(long nowMillis) {
        if (opens <= nowMillis) {
            opens = MessageSlab.NEVER;
        }
    }
}
