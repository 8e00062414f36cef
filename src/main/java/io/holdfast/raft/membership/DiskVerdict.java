package io.holdfast.raft.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Tells from the {@link ActivityCounters} whether the disk of a restarted node is an older copy. The result depends on
 * the arguments alone. See docs/internals/membership.md.
 */
sealed interface DiskVerdict {

    /**
     * By how many steps another node may trail this node's counter, and still confirm its disk. Up to two are lost in
     * transit; the others allow nodes to stop one after another.
     */
    int TOLERANCE = 6;

    /** The node may vote. */
    record Confirmed() implements DiskVerdict {}

    /**
     * The node was active after the state on its disk.
     *
     * @param witness the node that knows this
     * @param gap how long it was active at least
     */
    record Outdated(String witness, Duration gap) implements DiskVerdict {}

    /**
     * The node may have acknowledged later entries to nodes that have not responded.
     *
     * @param awaited these nodes
     */
    record Unconfirmed(List<String> awaited) implements DiskVerdict {}

    /**
     * @param own this node's counter, as its disk has it
     * @param heard this node's counter as each responding node last heard it; 0 if that node never has
     * @param members the other members of this node's groups
     */
    static DiskVerdict of(long own, Map<String, Long> heard, Collection<String> members) {
        if (!heard.isEmpty()) {
            var latest = Collections.max(heard.entrySet(), Map.Entry.comparingByValue());
            if (latest.getValue() > own) {
                return new Outdated(latest.getKey(), ActivityCounters.STEP.multipliedBy(latest.getValue() - own));
            }
            if (latest.getValue() >= own - TOLERANCE) {
                return new Confirmed();
            }
        }
        var awaited = members.stream()
                .filter(member -> !heard.containsKey(member))
                .sorted()
                .toList();
        return awaited.isEmpty() ? new Confirmed() : new Unconfirmed(awaited);
    }
}
