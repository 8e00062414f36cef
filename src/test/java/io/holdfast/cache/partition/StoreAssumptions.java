package io.holdfast.cache.partition;

import java.util.EnumSet;
import java.util.Set;

/** The configuration of a simulation run: the disabled rules, and any additional assumptions. */
record StoreAssumptions(Set<StoreRule> without, Set<Assumption> assuming) {

    /** Enables all rules and makes no additional assumptions. */
    static final StoreAssumptions WHOLE = new StoreAssumptions(Set.of(), Set.of());

    /** A guarantee that no real system gives; a run may rely on it instead of a rule. */
    enum Assumption {
        /** The store keeps tombstones for longer than any write is delayed. */
        TOMBSTONES_OUTLIVE_ATTEMPTS,
        /** An abandoned write-back attempt never takes effect after the same leader has sent its next attempt. */
        LEADERS_SEND_IN_ORDER
    }

    static StoreAssumptions without(StoreRule first, StoreRule... more) {
        return new StoreAssumptions(EnumSet.of(first, more), Set.of());
    }

    StoreAssumptions assuming(Assumption assumption) {
        return new StoreAssumptions(without, EnumSet.of(assumption));
    }

    boolean keep(StoreRule rule) {
        return !without.contains(rule);
    }

    boolean isAssumed(Assumption assumption) {
        return assuming.contains(assumption);
    }
}
