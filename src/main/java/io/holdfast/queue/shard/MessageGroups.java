package io.holdfast.queue.shard;

import io.holdfast.queue.QueueQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The message groups of a shard, by name and by the id that message rows have. */
final class MessageGroups {

    /** Heap use of a group with a name of usual length, its entries in all collections included. */
    private static final int GROUP_HEAP_BYTES = 210;

    /** Additional heap use of a group that has priorities. */
    private static final int PRIORITIES_HEAP_BYTES = 560;

    private final MessageSlab slab;
    private final TreeMap<String, MessageGroup> byName = new TreeMap<>();
    private final List<@Nullable MessageGroup> byId = new ArrayList<>();
    private final IntStore freeIds = new IntStore();
    final MessageGroupRotation turns = new MessageGroupRotation();

    /** The few groups with enough messages to dominate a backlog, by name. */
    final SortedMap<String, MessageGroup> large = new TreeMap<>();
    /** Number of groups with messages that are not dead. */
    int alive;

    /** The sum of {@link MessageGroup#places}, and the part of it that is in the rotation. */
    int deliverable;

    int offered;

    /** Number of groups that have places. */
    int withDeliverable;

    /** Number of groups that have reached {@code groupMessagesMax}. */
    int full;

    private long membersMax;
    private int withPriorities;

    MessageGroups(MessageSlab slab) {
        this.slab = slab;
    }

    /** The group of this name, which is created if it does not exist. */
    MessageGroup named(String name) {
        var group = byName.get(name);
        if (group == null) {
            int id = freeIds.size() > 0 ? freeIds.pop() : byId.size();
            group = new MessageGroup(name, id, slab);
            byName.put(name, group);
            if (id == byId.size()) {
                byId.add(group);
            } else {
                byId.set(id, group);
            }
        }
        return group;
    }

    @Nullable
    MessageGroup of(int row) {
        int id = slab.group(row);
        return id == MessageSlab.NONE ? null : Objects.requireNonNull(byId.get(id));
    }

    @Nullable
    MessageGroup find(String name) {
        return byName.get(name);
    }

    /**
     * Sets the places of a group, and adds it to the rotation or takes it out.
     *
     * @return the change of {@link #offered}
     */
    int offer(MessageGroup group, int free, boolean takesTurns) {
        int more = (takesTurns ? free : 0) - (group.waiting ? group.deliverable : 0);
        offered += more;
        deliverable += free - group.deliverable;
        withDeliverable += Integer.signum(free) - Integer.signum(group.deliverable);
        group.deliverable = free;
        if (takesTurns && !group.waiting) {
            turns.join(group);
        } else if (!takesTurns && group.waiting) {
            turns.leave(group);
        }
        return more;
    }

    /** The group's list for this priority, which is created if it does not exist. */
    ReadyList readyList(MessageGroup group, int priority) {
        if (priority > 0 && !group.hasPriorities()) {
            group.addPriorities(slab);
            withPriorities++;
        }
        return group.readyList(priority);
    }

    /** @param limit the most messages of one group, dead letters included; 0 for no limit */
    void limit(long limit) {
        if (limit != membersMax) {
            membersMax = limit;
            full = (int) byName.values().stream().filter(this::isFull).count();
        }
    }

    boolean isFull(MessageGroup group) {
        return membersMax > 0 && group.members >= membersMax;
    }

    void addMembers(MessageGroup group, int count) {
        full -= isFull(group) ? 1 : 0;
        boolean wasLarge = isLarge(group);
        group.members += count;
        if (isLarge(group) && !wasLarge) {
            large.put(group.name, group);
        } else if (wasLarge && !isLarge(group)) {
            large.remove(group.name);
        }
        full += isFull(group) ? 1 : 0;
    }

    private static boolean isLarge(MessageGroup group) {
        return group.members > QueueQuery.Groups.DOMINATED_BACKLOG_MIN / 2;
    }

    void remove(MessageGroup group) {
        withPriorities -= group.hasPriorities() ? 1 : 0;
        byName.remove(group.name);
        byId.set(group.id, null);
        freeIds.push(group.id);
    }

    /** Approximate heap use in bytes. */
    long heapBytes() {
        return (long) byName.size() * GROUP_HEAP_BYTES + (long) withPriorities * PRIORITIES_HEAP_BYTES;
    }

    /** The groups after this name, in order of name. */
    SortedMap<String, MessageGroup> after(String name) {
        return byName.tailMap(name, false);
    }

    Iterable<MessageGroup> all() {
        return byName.values();
    }
}
