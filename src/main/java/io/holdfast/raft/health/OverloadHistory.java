package io.holdfast.raft.health;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Detects an overload that has moved to this node with the leadership. Used by one thread, with a monotonic time. */
final class OverloadHistory {

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Late or missing responses this soon after taking a group from a node that had them have probably come with its load. */
    private static final long INHERITANCE_MILLIS = 30_000;

    private final String self;
    private Set<String> overloaded = Set.of();
    private long otherOverloadedMillis = NEVER;
    private int ledGroups;
    private long gainedMillis = NEVER;
    private boolean isInherited;

    OverloadHistory(String self) {
        this.self = self;
    }

    /** @param groups the number of groups that this node leads */
    void record(Map<String, Impairment> verdicts, int groups, long nowMillis) {
        if (groups > ledGroups) {
            gainedMillis = nowMillis;
        }
        ledGroups = groups;
        var current = verdicts.entrySet().stream()
                .filter(verdict -> verdict.getValue().resemblesOverload())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        for (var node : current) {
            if (overloaded.contains(node)) {
                continue;
            }
            if (node.equals(self)) {
                isInherited = nowMillis - Math.min(otherOverloadedMillis, gainedMillis) < INHERITANCE_MILLIS;
            } else {
                otherOverloadedMillis = nowMillis;
            }
        }
        overloaded = current;
    }

    /** Whether the latest overload of this node has followed both that of another node and the gain of a group. */
    boolean isInherited() {
        return isInherited;
    }
}
