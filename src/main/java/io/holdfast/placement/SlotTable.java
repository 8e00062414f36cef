package io.holdfast.placement;

import java.util.ArrayList;
import java.util.List;

/**
 * The mapping from hash slots to data groups.
 *
 * @param epoch the version of this table; a later one has a greater number
 * @param groups the group number of each slot
 */
public record SlotTable(long epoch, List<Integer> groups) {

    public SlotTable {
        if (groups.size() != HashSlots.COUNT) {
            throw new IllegalArgumentException(
                    "a slot table must have " + HashSlots.COUNT + " slots, not " + groups.size());
        }
        groups = List.copyOf(groups);
    }

    /**
     * The first table of a cluster with this many groups: adjacent slots are in different groups, and all groups have
     * about the same number of slots.
     */
    public static SlotTable striped(int groups) {
        if (groups < 1) {
            throw new IllegalArgumentException("a slot table requires at least one group");
        }
        var striped = new ArrayList<Integer>(HashSlots.COUNT);
        for (int slot = 0; slot < HashSlots.COUNT; slot++) {
            striped.add(slot % groups);
        }
        return new SlotTable(1, striped);
    }

    public int group(int slot) {
        return groups.get(slot);
    }
}
