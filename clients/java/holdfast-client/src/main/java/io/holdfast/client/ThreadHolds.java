package io.holdfast.client;

import java.util.HashMap;
import java.util.Map;

/** The locks that one thread holds, by name. Only that thread uses it. */
final class ThreadHolds {

    private static final int SWEEP_SIZE_MIN = 256;

    final LockOwner owner;
    private final Map<String, ThreadHold> byName = new HashMap<>();
    private int sweepSize = SWEEP_SIZE_MIN;

    ThreadHolds(LockOwner owner) {
        this.owner = owner;
    }

    ThreadHold get(String lock) {
        return byName.get(lock);
    }

    /** Adds a hold. Expired leases that were never unlocked are dropped from time to time, to bound the memory. */
    void add(String lock, ThreadHold added) {
        if (byName.size() >= sweepSize) {
            byName.values().removeIf(entry -> entry.hold.isLeaseExpired());
            sweepSize = Math.max(SWEEP_SIZE_MIN, 2 * byName.size());
        }
        var replaced = byName.put(lock, added);
        if (replaced != null && !replaced.isLossReported) {
            replaced.expired = null;
            added.expired = replaced;
        }
    }

    /** Removes a hold, and restores the expired one that it had replaced. */
    void remove(String lock) {
        byName.computeIfPresent(lock, (name, removed) -> removed.expired);
    }
}
