package io.holdfast.queue.shard;

import java.util.Arrays;

/**
 * The deduplication ids of a shard, oldest first, with a hash table over 128-bit hashes. The ids themselves are not
 * stored: a collision is less likely than a memory error. Ids older than the queue's window are not found any more, and
 * are removed by later sends or by the shard's timer.
 */
final class Deduplication {

    /** Maximum number of expired ids that one sent message removes. */
    private static final int EXPIRED_PER_SEND_MAX = 100;

    private static final byte VERSION = 1;
    private static final int ENTRY_SIZE = 41;

    private static final int CHUNK_BITS = 8;
    private static final int CHUNK_SIZE = 1 << CHUNK_BITS;
    private static final int SLOTS_MIN = 16;
    private static final int WORDS = 5;
    private static final int LEFT = 0;
    private static final int RIGHT = 1;
    private static final int NUMBER = 2;
    private static final int FINGERPRINT = 3;
    private static final int AT = 4;
    private static final int OCCUPIED = Integer.MIN_VALUE;
    private static final long[] NOTHING = {};

    private final ShardStorage storage;
    /** Ring buffer of chunks; its length is a power of two. */
    private long[][] chunks = {NOTHING};

    private long first;
    private long end;
    /** Hash table with open addressing: the low bits of a position, with the highest bit set; 0 is a free slot. */
    private int[] slots = new int[SLOTS_MIN];

    Deduplication(ShardStorage storage) {
        this.storage = storage;
    }

    /** Approximate heap use in bytes. */
    long heapBytes() {
        return (long) size() * WORDS * Long.BYTES + (long) slots.length * Integer.BYTES;
    }

    int size() {
        return (int) (end - first);
    }

    /** Returns the position of the newest entry of this id after the given time; -1 if there is none. */
    long find(String id, long sinceMillis) {
        long left = leftHash(id);
        long right = rightHash(id);
        long found = -1;
        for (int slot = slot(left); slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
            long position = position(slots[slot]);
            boolean same = get(position, LEFT) == left && get(position, RIGHT) == right;
            if (same && position > found && get(position, AT) > sinceMillis) {
                found = position;
            }
        }
        return found;
    }

    /** The position of the oldest entry. */
    long oldest() {
        return first;
    }

    long oldestMillis() {
        return get(first, AT);
    }

    PendingIds.Id asPendingId(long position) {
        return PendingIds.Id.of(get(position, LEFT), get(position, RIGHT), fingerprint(position));
    }

    long number(long position) {
        return get(position, NUMBER);
    }

    long fingerprint(long position) {
        return get(position, FINGERPRINT);
    }

    /** Adds the id of a message, whose number must be greater than those of earlier entries. */
    void add(String id, long number, long fingerprint, long atMillis) {
        var entry = new byte[ENTRY_SIZE];
        entry[0] = VERSION;
        BigEndian.putLong(entry, 1 + 8 * LEFT, leftHash(id));
        BigEndian.putLong(entry, 1 + 8 * RIGHT, rightHash(id));
        BigEndian.putLong(entry, 1 + 8 * NUMBER, number);
        BigEndian.putLong(entry, 1 + 8 * FINGERPRINT, fingerprint);
        BigEndian.putLong(entry, 1 + 8 * AT, atMillis);
        storage.putDeduplication(number, entry);
        put(entry);
    }

    /** Shifts the timestamp of a stored entry. */
    static void postpone(byte[] entry, long millis) {
        MessageHeader.expect(VERSION, entry[0]);
        BigEndian.putLong(entry, 1 + 8 * AT, BigEndian.getLong(entry, 1 + 8 * AT) + millis);
    }

    private void put(byte[] entry) {
        MessageHeader.expect(VERSION, entry[0]);
        makeRoom();
        for (int word = 0; word < WORDS; word++) {
            chunk(end)[word(end, word)] = BigEndian.getLong(entry, 1 + 8 * word);
        }
        occupy(end++);
    }

    private void makeRoom() {
        int chunksNeeded = (int) ((end >>> CHUNK_BITS) - (first >>> CHUNK_BITS)) + 1;
        if (chunksNeeded > chunks.length) {
            var more = new long[chunks.length * 2][];
            Arrays.fill(more, NOTHING);
            for (long position = first; position < end; position = (position | (CHUNK_SIZE - 1)) + 1) {
                more[chunkOf(position, more.length)] = chunk(position);
            }
            chunks = more;
        }
        if (chunk(end).length == 0) {
            chunks[chunkOf(end, chunks.length)] = new long[CHUNK_SIZE * WORDS];
        }
        if ((size() + 1) * 2 > slots.length) {
            rehash(slots.length * 2);
        }
    }

    private void rehash(int length) {
        slots = new int[length];
        for (long position = first; position < end; position++) {
            occupy(position);
        }
    }

    /** Removes a bounded number of the entries recorded up to this time. */
    void forget(long untilMillis) {
        for (int i = 0; i < EXPIRED_PER_SEND_MAX && first < end && get(first, AT) <= untilMillis; i++) {
            removeOldest();
        }
    }

    void removeOldest() {
        storage.removeDeduplication(get(first, NUMBER));
        vacate(first);
        first++;
        if ((first & (CHUNK_SIZE - 1)) == 0) {
            chunks[chunkOf(first - 1, chunks.length)] = NOTHING;
        }
        if (slots.length > SLOTS_MIN && size() * 8 < slots.length) {
            rehash(slots.length / 2);
        }
    }

    void load() {
        storage.scanDeduplications((entry, number) -> put(entry));
    }

    private void occupy(long position) {
        int slot = slot(get(position, LEFT));
        while (slots[slot] != 0) {
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = (int) position | OCCUPIED;
    }

    /** Frees a slot, and moves up later entries that collided with it. */
    private void vacate(long gone) {
        int free = slot(get(gone, LEFT));
        while (position(slots[free]) != gone) {
            free = (free + 1) & (slots.length - 1);
        }
        int next = free;
        while (true) {
            next = (next + 1) & (slots.length - 1);
            if (slots[next] == 0) {
                slots[free] = 0;
                return;
            }
            int wanted = slot(get(position(slots[next]), LEFT));
            if (((next - wanted) & (slots.length - 1)) >= ((next - free) & (slots.length - 1))) {
                slots[free] = slots[next];
                free = next;
            }
        }
    }

    private int slot(long left) {
        return (int) (left >>> 32) & (slots.length - 1);
    }

    private long position(int slot) {
        return first + ((slot - (int) first) & ~OCCUPIED);
    }

    private static int chunkOf(long position, int length) {
        return (int) (position >>> CHUNK_BITS) & (length - 1);
    }

    private long[] chunk(long position) {
        return chunks[chunkOf(position, chunks.length)];
    }

    private static int word(long position, int word) {
        return (int) (position & (CHUNK_SIZE - 1)) * WORDS + word;
    }

    private long get(long position, int word) {
        return chunk(position)[word(position, word)];
    }

    static long leftHash(String id) {
        return hash(id, 0x9e37_79b9_7f4a_7c15L);
    }

    static long rightHash(String id) {
        return hash(id, 0xc2b2_ae3d_27d4_eb4fL);
    }

    private static long hash(String id, long seed) {
        long hash = seed ^ id.length() * 0xff51_afd7_ed55_8ccdL;
        for (int i = 0; i < id.length(); i++) {
            hash = BitMixer.of(hash ^ id.charAt(i)) + seed;
        }
        return hash;
    }
}
