package io.holdfast.queue.shard;

import java.util.Arrays;

/**
 * An allocator of rows of longs, in chunks of 64 rows. A chunk without used rows is released, and the last used rows of
 * a chunk can be moved to others, so that memory shrinks as well as grows with the number of used rows.
 */
final class RowAllocator {

    private static final int BITS = 6;
    private static final int ROWS = 1 << BITS;
    private static final long[] NOTHING = {};

    /** Metadata of each chunk: number of used rows, first free row, and the previous and next chunk with free rows. */
    private static final int USED = 0;

    private static final int FREE = 1;
    private static final int BEFORE = 2;
    private static final int BEHIND = 3;
    private static final int FIELDS = 4;

    private final int width;
    /** Index of the word that marks a row as allocated; that word is nonzero in every allocated row. */
    private final int mark;
    /** Index of the word that links a free row to the next free row. */
    private final int link;

    private long[][] chunks = new long[1][];
    private int[] metadata = new int[FIELDS];
    private int created;
    private int allocated;
    private int used;
    private final IntStore released = new IntStore();
    /** List of the chunks with free rows. New rows are taken from the first, which has had free rows for longest. */
    private int firstWithRoom = MessageSlab.NONE;

    private int lastWithRoom = MessageSlab.NONE;

    /** The chunk that is being emptied, and the row at which the search for its used rows continues. */
    private int emptying = MessageSlab.NONE;

    private int emptyingAt;

    RowAllocator(int width, int mark, int link) {
        this.width = width;
        this.mark = mark;
        this.link = link;
    }

    int used() {
        return used;
    }

    int room() {
        return allocated * ROWS - used;
    }

    long get(int row, int word) {
        return chunks[row >>> BITS][(row & (ROWS - 1)) * width + word];
    }

    void set(int row, int word, long value) {
        chunks[row >>> BITS][(row & (ROWS - 1)) * width + word] = value;
    }

    int take() {
        if (firstWithRoom == MessageSlab.NONE) {
            add();
        }
        int chunk = firstWithRoom;
        int row = field(chunk, FREE);
        field(chunk, FREE, (int) get(row, link));
        field(chunk, USED, field(chunk, USED) + 1);
        if (field(chunk, USED) == ROWS) {
            unlink(chunk);
        }
        used++;
        int start = (row & (ROWS - 1)) * width;
        Arrays.fill(chunks[chunk], start, start + width, 0);
        return row;
    }

    int copy(int row) {
        int copy = take();
        System.arraycopy(
                chunks[row >>> BITS],
                (row & (ROWS - 1)) * width,
                chunks[copy >>> BITS],
                (copy & (ROWS - 1)) * width,
                width);
        return copy;
    }

    void free(int row) {
        int chunk = row >>> BITS;
        set(row, mark, 0);
        set(row, link, field(chunk, FREE));
        field(chunk, FREE, row);
        int left = field(chunk, USED) - 1;
        field(chunk, USED, left);
        used--;
        if (left == ROWS - 1) {
            link(chunk);
        }
        if (left == 0 && room() >= 2 * ROWS) {
            release(chunk);
        }
    }

    /**
     * Returns a used row of the chunk that is being emptied, for the caller to move; {@link MessageSlab#NONE} if there
     * is none. The chunk is the second in the list of those with free rows: its other rows were freed long ago, and
     * new rows are allocated from the first chunk.
     */
    int rowToMove() {
        int chunk = firstWithRoom == MessageSlab.NONE ? MessageSlab.NONE : field(firstWithRoom, BEHIND);
        if (chunk == MessageSlab.NONE) {
            return MessageSlab.NONE;
        }
        if (chunk != emptying) {
            emptying = chunk;
            emptyingAt = chunk << BITS;
        }
        for (; emptyingAt < (chunk + 1) << BITS; emptyingAt++) {
            if (get(emptyingAt, mark) != 0) {
                return emptyingAt;
            }
        }
        emptying = MessageSlab.NONE;
        if (field(chunk, USED) == 0) {
            release(chunk);
        }
        return MessageSlab.NONE;
    }

    private void add() {
        int chunk;
        if (released.size() > 0) {
            chunk = released.pop();
        } else {
            chunk = created++;
            if (chunk == chunks.length) {
                chunks = Arrays.copyOf(chunks, chunk * 2);
                metadata = Arrays.copyOf(metadata, chunk * 2 * FIELDS);
            }
        }
        chunks[chunk] = new long[ROWS * width];
        allocated++;
        int first = chunk << BITS;
        for (int row = first; row < first + ROWS; row++) {
            set(row, link, row + 1);
        }
        field(chunk, FREE, first);
        field(chunk, USED, 0);
        link(chunk);
    }

    private void release(int chunk) {
        unlink(chunk);
        chunks[chunk] = NOTHING;
        released.push(chunk);
        allocated--;
    }

    private void link(int chunk) {
        field(chunk, BEFORE, lastWithRoom);
        field(chunk, BEHIND, MessageSlab.NONE);
        if (lastWithRoom == MessageSlab.NONE) {
            firstWithRoom = chunk;
        } else {
            field(lastWithRoom, BEHIND, chunk);
        }
        lastWithRoom = chunk;
    }

    private void unlink(int chunk) {
        int before = field(chunk, BEFORE);
        int behind = field(chunk, BEHIND);
        if (before == MessageSlab.NONE) {
            firstWithRoom = behind;
        } else {
            field(before, BEHIND, behind);
        }
        if (behind == MessageSlab.NONE) {
            lastWithRoom = before;
        } else {
            field(behind, BEFORE, before);
        }
    }

    private int field(int chunk, int what) {
        return metadata[chunk * FIELDS + what];
    }

    private void field(int chunk, int what, int value) {
        metadata[chunk * FIELDS + what] = value;
    }
}
