package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;
import java.util.List;

/**
 * The messages of a shard in memory: a row of ten longs for each, in chunks, without an object per message. Row ids
 * are local: a replica may have the same message in another row, and messages move to other rows when many are free.
 *
 * <p>{@code since} is when the message entered its state: when it became ready, was delivered or was dead-lettered.
 * {@code deadline} is when that state times out. {@code lease} and {@code nonce} are those of the delivery that can
 * still settle the message; for a dead message {@code lease} is its dead-letter sequence number, which orders dead
 * messages.
 */
final class MessageSlab {

    /** No row, or no position. */
    static final int NONE = -1;

    static final long NEVER = Long.MAX_VALUE;

    private static final int NUMBER = 0;
    private static final int SENT = 1;
    private static final int SINCE = 2;
    private static final int DEADLINE = 3;
    private static final int EXPIRES = 4;
    private static final int LEASE = 5;
    private static final int NONCE = 6;
    /**
     * 32 bits each: the previous and the next row of a linked list. For a row in a heap by number, the first is its
     * position there.
     */
    private static final int LINKS = 7;
    /** From the highest bit: 28 bits for the group id plus one, 21 for the payload size, 15 for {@link MessageFlags}. */
    private static final int BODY = 8;
    /**
     * From the highest bit: 32 bits for the position in the heap of deadlines, 14 for attempts, 14 for failures, 4 unused.
     */
    private static final int COUNTS = 9;

    private static final int WORDS = 10;

    private static final int GROUP_SHIFT = 36;
    private static final int SIZE_SHIFT = 15;
    private static final int SIZE_MASK = (1 << 21) - 1;
    private static final int FLAGS_MASK = (1 << 15) - 1;
    private static final int ATTEMPTS_SHIFT = 18;
    private static final int FAILURES_SHIFT = 4;
    private static final int COUNT_MASK = (1 << 14) - 1;
    private static final long LOW = 0xffff_ffffL;

    private static final List<MessageState> STATES = List.of(MessageState.values());

    private final RowAllocator chunks = new RowAllocator(WORDS, NUMBER, LINKS);

    private final RowHeap.Ranking byNumber = new RowHeap.Ranking() {
        @Override
        public boolean isBefore(int row, int other) {
            return number(row) < number(other);
        }

        @Override
        public int positionOf(int row) {
            return before(row);
        }

        @Override
        public void put(int row, int position) {
            before(row, position);
        }
    };

    private final RowHeap.Ranking byDue = new RowHeap.Ranking() {
        @Override
        public boolean isBefore(int row, int other) {
            long due = due(row);
            long others = due(other);
            return due != others ? due < others : number(row) < number(other);
        }

        @Override
        public int positionOf(int row) {
            return (int) (get(row, COUNTS) >> 32);
        }

        @Override
        public void put(int row, int position) {
            set(row, COUNTS, (long) position << 32 | (get(row, COUNTS) & LOW));
        }
    };

    RowHeap.Ranking byNumber() {
        return byNumber;
    }

    RowHeap.Ranking byDue() {
        return byDue;
    }

    /** Approximate heap use of all rows in bytes, free ones included. */
    long heapBytes() {
        return (long) (chunks.used() + chunks.room()) * WORDS * Long.BYTES;
    }

    int used() {
        return chunks.used();
    }

    /** Number of free rows in allocated chunks. */
    int room() {
        return chunks.room();
    }

    /** Takes an empty row, which is in no list and no heap. */
    int take(long number) {
        int row = chunks.take();
        set(row, NUMBER, number);
        set(row, DEADLINE, NEVER);
        set(row, EXPIRES, NEVER);
        set(row, LINKS, -1);
        set(row, COUNTS, (long) NONE << 32);
        return row;
    }

    void free(int row) {
        chunks.free(row);
    }

    /** A used row to move, so that its chunk can be released; {@link #NONE} if there is none. */
    int rowToMove() {
        return chunks.rowToMove();
    }

    /** Copies the row, its links and positions included. */
    int copy(int row) {
        return chunks.copy(row);
    }

    private long get(int row, int word) {
        return chunks.get(row, word);
    }

    private void set(int row, int word, long value) {
        chunks.set(row, word, value);
    }

    long number(int row) {
        return get(row, NUMBER);
    }

    long sent(int row) {
        return get(row, SENT);
    }

    void sent(int row, long millis) {
        set(row, SENT, millis);
    }

    long since(int row) {
        return get(row, SINCE);
    }

    void since(int row, long millis) {
        set(row, SINCE, millis);
    }

    long deadline(int row) {
        return get(row, DEADLINE);
    }

    void deadline(int row, long millis) {
        set(row, DEADLINE, millis);
    }

    /** When the time to live of the message ends; {@link #NEVER} if it has none. */
    long expires(int row) {
        return get(row, EXPIRES);
    }

    void expires(int row, long millis) {
        set(row, EXPIRES, millis);
    }

    long lease(int row) {
        return get(row, LEASE);
    }

    long nonce(int row) {
        return get(row, NONCE);
    }

    void lease(int row, long lease, long nonce) {
        set(row, LEASE, lease);
        set(row, NONCE, nonce);
    }

    int before(int row) {
        return (int) (get(row, LINKS) >> 32);
    }

    void before(int row, int other) {
        set(row, LINKS, (long) other << 32 | (get(row, LINKS) & LOW));
    }

    int behind(int row) {
        return (int) get(row, LINKS);
    }

    void behind(int row, int other) {
        set(row, LINKS, (get(row, LINKS) & ~LOW) | (other & LOW));
    }

    /** The id of the message group; {@link #NONE} if there is none. */
    int group(int row) {
        return (int) (get(row, BODY) >>> GROUP_SHIFT) - 1;
    }

    int size(int row) {
        return (int) (get(row, BODY) >>> SIZE_SHIFT) & SIZE_MASK;
    }

    void body(int row, int group, int size) {
        set(row, BODY, (long) (group + 1) << GROUP_SHIFT | (long) size << SIZE_SHIFT | (get(row, BODY) & FLAGS_MASK));
    }

    int flags(int row) {
        return (int) get(row, BODY) & FLAGS_MASK;
    }

    void flags(int row, int flags) {
        set(row, BODY, (get(row, BODY) & ~(long) FLAGS_MASK) | flags);
    }

    MessageState state(int row) {
        return STATES.get(flags(row) & MessageFlags.STATE);
    }

    void state(int row, MessageState state) {
        flags(row, (flags(row) & ~MessageFlags.STATE) | state.ordinal());
    }

    boolean is(int row, int flag) {
        return (flags(row) & flag) != 0;
    }

    void mark(int row, int flag, boolean on) {
        int flags = flags(row);
        flags(row, on ? flags | flag : flags & ~flag);
    }

    int priority(int row) {
        return flags(row) >>> MessageFlags.PRIORITY_SHIFT & MessageFlags.PRIORITY;
    }

    void priority(int row, int priority) {
        int rest = flags(row) & ~(MessageFlags.PRIORITY << MessageFlags.PRIORITY_SHIFT);
        flags(row, rest | priority << MessageFlags.PRIORITY_SHIFT);
    }

    int attempts(int row) {
        return (int) (get(row, COUNTS) >>> ATTEMPTS_SHIFT) & COUNT_MASK;
    }

    int failures(int row) {
        return (int) (get(row, COUNTS) >>> FAILURES_SHIFT) & COUNT_MASK;
    }

    void counts(int row, int attempts, int failures) {
        long position = get(row, COUNTS) & ~LOW;
        set(row, COUNTS, position | (long) attempts << ATTEMPTS_SHIFT | (long) failures << FAILURES_SHIFT);
    }

    boolean hasDeadline(int row) {
        return byDue.positionOf(row) != NONE;
    }

    /** The next deadline of the message; {@link #NEVER} if it has none. */
    long due(int row) {
        return switch (state(row)) {
            case READY -> expires(row);
            case DELAYED -> Math.min(deadline(row), expires(row));
            case IN_FLIGHT, DEAD -> deadline(row);
        };
    }
}
