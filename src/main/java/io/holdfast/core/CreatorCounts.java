package io.holdfast.core;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts definitions by the principal that created them. A null creator has no {@link Quota}. */
public final class CreatorCounts {

    private final Map<String, Integer> counts = new TreeMap<>();

    public void add(@Nullable String creator) {
        change(creator, 1);
    }

    public void remove(@Nullable String creator) {
        change(creator, -1);
    }

    private void change(@Nullable String creator, int difference) {
        var principal = Objects.requireNonNullElse(creator, "");
        if (counts.merge(principal, difference, Integer::sum) == 0) {
            counts.remove(principal);
        }
    }

    /** Whether the quota forbids another definition. */
    public boolean isExhausted(@Nullable Quota quota) {
        return quota != null && counts.getOrDefault(quota.principal(), 0) >= quota.max();
    }

    /** The principal that has created the most definitions. */
    public LimitConsumer largest() {
        return LimitConsumer.largestPrincipal(counts);
    }
}
