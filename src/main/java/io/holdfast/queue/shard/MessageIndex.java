package io.holdfast.queue.shard;

import java.util.Arrays;

/**
 * The rows of a shard by message number: a list of sorted blocks, with the number at which each begins. New messages
 * always have the greatest number, so they are appended; only messages that were paged out are inserted. Sparse blocks
 * are merged, so that a few messages that stay for long take little memory.
 */
final class MessageIndex {

    private static final int BLOCK = 512;
    private static final int FIRST_BLOCK = 8;
    /**
     * A block with fewer than {@code THIN} rows is merged with a neighbour if together they have at most {@code
     * JOINED_MAX}.
     */
    private static final int THIN = BLOCK / 4;

    private static final int JOINED_MAX = BLOCK * 3 / 4;

    private final MessageSlab slab;
    private int[][] blocks = new int[4][];
    private int[] sizes = new int[4];
    /** Lower bound of the numbers in each block, and greater than all numbers in the block before. */
    private long[] starts = new long[4];

    private int from;
    private int to;
    private long last;

    MessageIndex(MessageSlab slab) {
        this.slab = slab;
    }

    /** The greatest number that was ever in use. */
    long last() {
        return last;
    }

    /** Marks numbers up to this as used, although their messages may no longer exist. */
    void wasUpTo(long number) {
        last = Math.max(last, number);
    }

    void append(int row) {
        long number = slab.number(row);
        if (number <= last) {
            throw new IllegalStateException("message " + number + " comes after " + last);
        }
        last = number;
        if (from == to || sizes[to - 1] == BLOCK) {
            addBlock(number);
        }
        int block = to - 1;
        if (sizes[block] == blocks[block].length) {
            blocks[block] = Arrays.copyOf(blocks[block], Math.min(BLOCK, sizes[block] * 2));
        }
        blocks[block][sizes[block]++] = row;
    }

    /** Adds a row whose number is not greater than that of the last one ever appended. */
    void insert(int row) {
        long number = slab.number(row);
        if (from == to) {
            addBlock(number);
        }
        int block = Math.max(from, blockOf(number));
        if (sizes[block] == BLOCK) {
            split(block);
            block = Math.max(from, blockOf(number));
        }
        int size = sizes[block];
        if (size == blocks[block].length) {
            blocks[block] = Arrays.copyOf(blocks[block], Math.min(BLOCK, size * 2));
        }
        int position = positionOf(block, number) + 1;
        System.arraycopy(blocks[block], position, blocks[block], position + 1, size - position);
        blocks[block][position] = row;
        sizes[block]++;
        starts[block] = Math.min(starts[block], number);
    }

    /** Moves the second half of a full block into one of its own. */
    private void split(int block) {
        int distance = block - from;
        addBlock(last);
        int full = from + distance;
        int behind = to - 1 - (full + 1);
        System.arraycopy(blocks, full + 1, blocks, full + 2, behind);
        System.arraycopy(sizes, full + 1, sizes, full + 2, behind);
        System.arraycopy(starts, full + 1, starts, full + 2, behind);
        int half = BLOCK / 2;
        blocks[full + 1] = new int[BLOCK];
        System.arraycopy(blocks[full], half, blocks[full + 1], 0, BLOCK - half);
        sizes[full + 1] = BLOCK - half;
        sizes[full] = half;
        starts[full + 1] = slab.number(blocks[full + 1][0]);
    }

    private void addBlock(long number) {
        if (to == blocks.length) {
            int count = to - from;
            int length = Math.max(4, count * 2);
            blocks = moved(blocks, new int[length][]);
            sizes = moved(sizes, new int[length]);
            starts = moved(starts, new long[length]);
            from = 0;
            to = count;
        }
        blocks[to] = new int[from == to ? FIRST_BLOCK : BLOCK];
        sizes[to] = 0;
        starts[to] = number;
        to++;
    }

    private <T> T moved(T array, T longer) {
        System.arraycopy(array, from, longer, 0, to - from);
        return longer;
    }

    /** The row of this number; {@link MessageSlab#NONE} if there is none. */
    int find(long number) {
        int row = floor(number);
        return row != MessageSlab.NONE && slab.number(row) == number ? row : MessageSlab.NONE;
    }

    /** The row with the greatest number up to this one; {@link MessageSlab#NONE} if there is none. */
    int floor(long number) {
        for (int block = blockOf(number); block >= from; block--) {
            int position = positionOf(block, number);
            if (position >= 0) {
                return blocks[block][position];
            }
        }
        return MessageSlab.NONE;
    }

    /** The row with the lowest number above this one; {@link MessageSlab#NONE} if there is none. */
    int higher(long number) {
        int block = Math.max(from, blockOf(number));
        for (; block < to; block++) {
            int position = positionOf(block, number) + 1;
            if (position < sizes[block]) {
                return blocks[block][position];
            }
        }
        return MessageSlab.NONE;
    }

    /** The last block that begins at or before this number. */
    private int blockOf(long number) {
        int low = from;
        int high = to - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (starts[middle] <= number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** The last position in the block with a number up to this one; -1 if there is none. */
    private int positionOf(int block, long number) {
        var rows = blocks[block];
        int low = 0;
        int high = sizes[block] - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (slab.number(rows[middle]) <= number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Points the number to another row, to which the message was moved. */
    void replace(long number, int row) {
        int block = blockOf(number);
        blocks[block][positionOf(block, number)] = row;
    }

    void remove(long number) {
        int block = blockOf(number);
        int position = positionOf(block, number);
        int size = --sizes[block];
        System.arraycopy(blocks[block], position + 1, blocks[block], position, size - position);
        if (size == 0) {
            removeBlock(block);
        } else if (size < THIN) {
            if (block + 1 < to && size + sizes[block + 1] <= JOINED_MAX) {
                joinWithNext(block);
            } else if (block > from && size + sizes[block - 1] <= JOINED_MAX) {
                joinWithNext(block - 1);
            }
        }
    }

    private void joinWithNext(int block) {
        int size = sizes[block];
        int more = sizes[block + 1];
        if (size + more > blocks[block].length) {
            blocks[block] = Arrays.copyOf(blocks[block], BLOCK);
        }
        System.arraycopy(blocks[block + 1], 0, blocks[block], size, more);
        sizes[block] = size + more;
        removeBlock(block + 1);
    }

    private void removeBlock(int block) {
        if (block == from) {
            blocks[from++] = new int[0];
            return;
        }
        int behind = to - block - 1;
        System.arraycopy(blocks, block + 1, blocks, block, behind);
        System.arraycopy(sizes, block + 1, sizes, block, behind);
        System.arraycopy(starts, block + 1, starts, block, behind);
        blocks[--to] = new int[0];
    }
}
