package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps only the front of a long backlog in memory. Behind the front, messages that are still as they were sent and
 * have no group, priority, delay or time to live are paged out: all their state is in their headers in storage. A page
 * is read back when its messages are next to be delivered, and for the duration of a step that accesses one of them.
 *
 * <p>Replicas may have different pages, because pages depend on the history of a node; the results of commands do not
 * depend on them. The counters of the shard include paged-out messages.
 */
final class BacklogPaging {

    /**
     * @param resident ready messages that stay in memory; more are paged out
     * @param page messages per page
     */
    record Size(int resident, int page) {

        static final Size USUAL = new Size(32_768, 4_096);
    }

    /** A message that is paged out. */
    record Paged(long number, byte[] header) {}

    /**
     * The messages in this range of numbers that are in storage and not in memory.
     *
     * @param since when the first of them became ready
     */
    private record Page(long from, long to, int count, long since) {}

    private static final int PAGE_HEAP_BYTES = 100;

    private final ShardState state;
    private final Size size;
    private final ReadyList readyList;
    /** Pages by their first number. Their ranges do not overlap. */
    private final TreeMap<Long, Page> pages = new TreeMap<>();

    /** Pages that this step read back only to access one of their messages. */
    private final List<Page> visited = new ArrayList<>();

    private int messages;
    /** Length of the ready list at which paging out is tried again, after an attempt that found too few messages. */
    private int waitsUntil;

    BacklogPaging(ShardState state, Size size) {
        this.state = state;
        this.size = size;
        this.readyList = state.readyLists[0];
    }

    /** Number of messages that are paged out. */
    int messages() {
        return messages;
    }

    long heapBytes() {
        return (long) pages.size() * PAGE_HEAP_BYTES;
    }

    /** When the oldest paged-out message became ready; {@link MessageSlab#NEVER} if none is. */
    long oldest() {
        return pages.values().stream().mapToLong(Page::since).min().orElse(MessageSlab.NEVER);
    }

    /**
     * The row of the message with this number, whose page is read back if necessary; {@link MessageSlab#NONE} if there
     * is none.
     */
    int find(long number) {
        int row = state.index.find(number);
        var page = row == MessageSlab.NONE ? pageAt(number) : null;
        if (page == null || number > page.to()) {
            return row;
        }
        visit(page);
        return state.index.find(number);
    }

    /** Like {@link #find}, but reads back only this message. The caller must make it ineligible for paging. */
    int takeOut(long number) {
        int row = state.index.find(number);
        var page = row == MessageSlab.NONE ? pageAt(number) : null;
        if (page == null || number > page.to()) {
            return row;
        }
        state.storage.scanHeaders(number, number, (_, header) -> {
            load(number, header);
            messages--;
            pages.remove(page.from());
            if (page.count() > 1) {
                pages.put(page.from(), new Page(page.from(), page.to(), page.count() - 1, page.since()));
            }
            return false;
        });
        return state.index.find(number);
    }

    /** The row of the last message up to this number, whose page is read back if necessary. */
    int floor(long number) {
        while (true) {
            int row = state.index.floor(number);
            var page = pageAt(number);
            if (page == null || (row != MessageSlab.NONE && state.slab.number(row) >= Math.min(page.to(), number))) {
                return row;
            }
            visit(page);
        }
    }

    /** The last page that begins at this number or before. */
    private @Nullable Page pageAt(long number) {
        var entry = pages.floorEntry(number);
        return entry == null ? null : entry.getValue();
    }

    private void visit(Page page) {
        readBack(page);
        visited.add(page);
    }

    /** Ensures that the first message without a group or priority is in memory. */
    void bringFront() {
        while (!pages.isEmpty() && !isBeforeAll(pages.firstKey())) {
            readBack(pages.firstEntry().getValue());
        }
    }

    /** Whether the first ready message in memory has a lower number than this. */
    private boolean isBeforeAll(long number) {
        int first = readyList.first();
        return first != MessageSlab.NONE && state.slab.number(first) < number;
    }

    /** Ends a step: pages out again what was read back only for access, and the end of a long ready list. */
    void settle() {
        for (var page : visited) {
            if (isBeforeAll(page.from())) {
                pageOut(page.from(), page.to());
            }
        }
        visited.clear();
        bringFront();
        int fresh = readyList.fresh().size();
        if (fresh < size.resident()) {
            waitsUntil = 0;
        } else if (fresh >= Math.max(size.resident() + size.page(), waitsUntil)) {
            int before = messages;
            pageOutEnd();
            waitsUntil = messages - before < size.page() / 2 ? fresh + size.page() : 0;
        }
    }

    /**
     * Pages out the end of the ready list. Messages that became ready late and are in the range of an existing page
     * stay in memory, because ranges must not overlap.
     */
    private void pageOutEnd() {
        long behind =
                pages.isEmpty() ? Long.MIN_VALUE : pages.lastEntry().getValue().to();
        int last = readyList.fresh().last();
        int first = MessageSlab.NONE;
        int row = last;
        for (int i = 0; i < size.page() && row != MessageSlab.NONE && state.slab.number(row) > behind; i++) {
            first = row;
            row = state.slab.before(row);
        }
        if (first != MessageSlab.NONE) {
            pageOut(state.slab.number(first), state.slab.number(last));
        }
    }

    private void pageOut(long from, long to) {
        int count = 0;
        long first = 0;
        long last = 0;
        long since = MessageSlab.NEVER;
        int row = state.index.higher(from - 1);
        while (row != MessageSlab.NONE && state.slab.number(row) <= to) {
            long number = state.slab.number(row);
            if (isPlain(row)) {
                since = Math.min(since, state.slab.since(row));
                first = count == 0 ? number : first;
                last = number;
                count++;
                readyList.remove(row);
                state.free(row);
            }
            row = state.index.higher(number);
        }
        if (count > 0) {
            pages.put(first, new Page(first, last, count, since));
            messages += count;
        }
    }

    /**
     * Whether the message is unchanged since it was sent, without a group, a schedule, a delivery or a deadline, so
     * that its header has all its state.
     */
    private boolean isPlain(int row) {
        var slab = state.slab;
        return (slab.flags(row) & ~MessageFlags.RETURNED) == MessageState.READY.ordinal()
                && slab.group(row) == MessageSlab.NONE
                && !state.runs.contains(slab.number(row))
                && slab.attempts(row) == 0
                && slab.lease(row) == 0
                && slab.due(row) == MessageSlab.NEVER;
    }

    private void readBack(Page page) {
        pages.remove(page.from());
        messages -= page.count();
        int before = state.slab.used();
        state.storage.scanHeaders(page.from(), page.to(), (number, header) -> {
            if (state.index.find(number) == MessageSlab.NONE) {
                load(number, header);
            }
            return true;
        });
        if (state.slab.used() - before != page.count()) {
            throw new IllegalStateException("%d messages of %s were paged out, and %d are in storage"
                    .formatted(page.count(), state.shard, state.slab.used() - before));
        }
    }

    private void load(long number, byte[] header) {
        int row = state.slab.take(number);
        MessageHeader.unpack(header, state.slab, row, state.groups);
        state.index.insert(row);
        readyList.add(row);
    }

    /** Returns the paged-out message with this number; null if there is none. Changes nothing. */
    @Nullable
    Paged peek(long number) {
        var next = after(number - 1, 1);
        return !next.isEmpty() && next.getFirst().number() == number ? next.getFirst() : null;
    }

    /** Returns up to {@code most} paged-out messages with greater numbers than this, in order. Changes nothing. */
    List<Paged> after(long number, int most) {
        var found = new ArrayList<Paged>();
        var start = pageAt(number);
        for (var page :
                pages.tailMap(start == null ? number : start.from(), true).values()) {
            if (found.size() == most) {
                break;
            }
            state.storage.scanHeaders(Math.max(page.from(), number + 1), page.to(), (each, header) -> {
                if (state.index.find(each) == MessageSlab.NONE) {
                    found.add(new Paged(each, header));
                }
                return found.size() < most;
            });
        }
        return found;
    }
}
