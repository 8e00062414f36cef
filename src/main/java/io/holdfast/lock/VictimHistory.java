package io.holdfast.lock;

import io.holdfast.core.Owner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the age of recent deadlock victims. An owner that retries keeps its age, so that in the end it is the
 * oldest, is no longer chosen as the victim, and gets its locks (Rosenkrantz, Stearns and Lewis, System level
 * concurrency control, 1978).
 */
final class VictimHistory {

    /** @param born the owner's age when it first became a victim, as a log sequence */
    record VictimRecord(Owner owner, long born, int times, long atMillis) {}

    private final Map<Owner, VictimRecord> byOwner = new LinkedHashMap<>();

    /**
     * The age that the owner retains from its last deadlock, or {@code otherwise} if that is older or there is none.
     */
    long born(Owner owner, long now, long otherwise) {
        var defeat = byOwner.get(owner);
        return defeat == null || isOver(defeat, now) ? otherwise : Math.min(defeat.born, otherwise);
    }

    /** Records a victim; returns how many times in a row the owner has been one. */
    int note(Owner owner, long born, long now) {
        var before = byOwner.remove(owner);
        int times = before == null || isOver(before, now) ? 1 : before.times + 1;
        add(new VictimRecord(owner, born, times, now));
        var oldest = byOwner.values().iterator();
        while (oldest.hasNext() && isOver(oldest.next(), now)) {
            oldest.remove();
        }
        return times;
    }

    private static boolean isOver(VictimRecord defeat, long now) {
        return now - defeat.atMillis > LockLimits.AGE_KEPT_MILLIS;
    }

    void add(VictimRecord defeat) {
        byOwner.put(defeat.owner, defeat);
        if (byOwner.size() > LockLimits.ENDED_TICKETS_MAX) {
            var oldest = byOwner.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** All recorded victims, oldest first. */
    Collection<VictimRecord> all() {
        return byOwner.values();
    }
}
