package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.SCHEDULE_RUNS;

import io.holdfast.core.HeapSize;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleRow;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which messages of a shard come from which schedule, so that a schedule with {@code overlap: skip} never runs
 * twice at once, whatever has made several of its messages ready.
 *
 * <p>A receive that reaches such a message while another one is in flight <i>holds</i> it: the message becomes delayed
 * without a deadline. It is due to become ready again when it is the oldest unfinished message of its schedule, and none
 * is in flight. Like a message of an ordered group, it thus waits only for deliveries and for older messages, which
 * excludes deadlocks between schedules and groups.
 *
 * <p>A message belongs to the name of its schedule, so it is also covered if the schedule is changed or recreated.
 */
final class ScheduleRuns {

    private static final int MESSAGE_HEAP_BYTES = 140;
    private static final int SCHEDULE_HEAP_BYTES = 250;

    /** The messages of one schedule. */
    private static final class Runs {
        final String schedule;
        /** The messages that are not dead. */
        final TreeSet<Long> unfinished = new TreeSet<>();

        final TreeSet<Long> held = new TreeSet<>();
        int inFlight;
        /** Includes dead letters. */
        int messages;
        /** This schedule's entry in {@link #due}. */
        @Nullable
        Long next;

        Runs(String schedule) {
            this.schedule = schedule;
        }
    }

    private final ShardState state;
    private final Map<String, ScheduleRow> schedules = new TreeMap<>();
    private final Map<String, Runs> bySchedule = new TreeMap<>();
    private final Map<Long, Runs> byMessage = new TreeMap<>();
    /** The held messages of all schedules. */
    private final TreeSet<Long> held = new TreeSet<>();
    /** The held messages that are due to become ready, at most one of each schedule. */
    private final TreeSet<Long> due = new TreeSet<>();

    private long runsHeapBytes;

    ScheduleRuns(ShardState state) {
        this.state = state;
    }

    /** @param row null if the schedule was removed */
    void define(String schedule, @Nullable ScheduleRow row) {
        schedules.compute(schedule, (_, _) -> row);
        var runs = bySchedule.get(schedule);
        if (runs != null) {
            refresh(runs);
        }
    }

    /** Assigns a message to a schedule, unless it has one or no longer exists. */
    void assign(long number, String schedule) {
        int row = state.follows(SCHEDULE_RUNS) && !contains(number) ? state.paging.takeOut(number) : MessageSlab.NONE;
        if (row != MessageSlab.NONE) {
            state.storage.putSchedule(number, schedule);
            track(number, schedule);
            count(row, 1);
        }
    }

    /** Assigns a dead letter from before this feature level by its attribute, together with the latest message. */
    void adopt(long number) {
        if (schedules.isEmpty() || !state.follows(SCHEDULE_RUNS) || contains(number)) {
            return;
        }
        var name = ScheduleAttribute.of(
                Objects.requireNonNull(state.storage.payload(number)).bytes());
        var schedule = name == null ? null : schedules.get(name);
        if (schedule != null) {
            assign(number, schedule.id().name());
            assign(schedule.status().history().lastMessage(), schedule.id().name());
        }
    }

    /** Reads the assignments from storage, before the messages are linked. */
    void load() {
        state.storage.scanSchedules((schedule, number) -> track(number, schedule));
    }

    private void track(long number, String schedule) {
        var runs = bySchedule.computeIfAbsent(schedule, Runs::new);
        byMessage.put(number, runs);
        if (runs.messages++ == 0) {
            runsHeapBytes += SCHEDULE_HEAP_BYTES + HeapSize.of(schedule);
        }
    }

    /** Forgets a message that is unlinked and about to be deleted. */
    void remove(long number) {
        var runs = runsOf(number);
        if (runs == null) {
            return;
        }
        byMessage.remove(number);
        state.storage.removeSchedule(number);
        if (--runs.messages == 0) {
            bySchedule.remove(runs.schedule);
            runsHeapBytes -= SCHEDULE_HEAP_BYTES + HeapSize.of(runs.schedule);
        }
    }

    /** @param change 1 when the row is linked, and -1 when it is unlinked */
    void count(int row, int change) {
        long number = state.slab.number(row);
        var runs = runsOf(number);
        if (runs == null || state.slab.state(row) == MessageState.DEAD) {
            return;
        }
        runs.inFlight += state.slab.state(row) == MessageState.IN_FLIGHT ? change : 0;
        if (change < 0) {
            runs.unfinished.remove(number);
            runs.held.remove(number);
            held.remove(number);
        } else {
            runs.unfinished.add(number);
            if (isHeld(row)) {
                runs.held.add(number);
                held.add(number);
            }
        }
        refresh(runs);
    }

    private void refresh(Runs runs) {
        if (runs.next != null) {
            due.remove(runs.next);
        }
        boolean isDue = !runs.held.isEmpty()
                && (!isExclusive(runs) || (runs.inFlight == 0 && runs.held.contains(runs.unfinished.first())));
        runs.next = isDue ? runs.held.first() : null;
        if (isDue) {
            due.add(runs.held.first());
        }
    }

    private boolean isExclusive(Runs runs) {
        var row = schedules.get(runs.schedule);
        return row != null && row.definition().overlap() == ScheduleDefinition.Overlap.SKIP;
    }

    private @Nullable Runs runsOf(long number) {
        return byMessage.isEmpty() ? null : byMessage.get(number);
    }

    boolean contains(long number) {
        return runsOf(number) != null;
    }

    boolean hasUnfinished(String schedule) {
        var runs = bySchedule.get(schedule);
        return runs != null && !runs.unfinished.isEmpty();
    }

    /** Whether delivering this ready message would violate {@code overlap: skip}. */
    boolean wouldOverlap(int row) {
        var runs = runsOf(state.slab.number(row));
        return runs != null && runs.inFlight > 0 && isExclusive(runs);
    }

    boolean isHeld(int row) {
        return state.slab.state(row) == MessageState.DELAYED && state.slab.deadline(row) == MessageSlab.NEVER;
    }

    /** When the first held message began to wait; {@link MessageSlab#NEVER} if there is none. */
    long heldSince() {
        return held.isEmpty() ? MessageSlab.NEVER : state.slab.since(state.index.find(held.first()));
    }

    boolean hasDue() {
        return !due.isEmpty();
    }

    /** The row of the oldest held message that is due to become ready. */
    int firstDue() {
        return state.index.find(due.first());
    }

    long heapBytes() {
        return runsHeapBytes + ((long) byMessage.size() + held.size()) * MESSAGE_HEAP_BYTES;
    }
}
