package io.holdfast.queue.shard;

import io.holdfast.core.Payload;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.Settlement;
import java.util.Arrays;

/**
 * A ring buffer of the last settled leases with their verdicts, which distinguishes a repeated settlement from a stale
 * receipt. An entry has twelve bytes: the lease with its verdict, and a 32-bit hash of message and nonce.
 */
final class RecentSettlements {

    private static final int FIRST_CAPACITY = 64;
    private static final int VERDICT_BITS = 3;
    private static final int ENTRY_SIZE = 12;

    private long[] leases = new long[FIRST_CAPACITY];
    private int[] marks = new int[FIRST_CAPACITY];
    /** Hash table with open addressing: each slot holds a buffer index plus one; 0 is a free slot. */
    private char[] slots = new char[FIRST_CAPACITY * 2];

    private int size;
    private int next;

    /** Approximate heap use in bytes. */
    long heapBytes() {
        return (long) leases.length * ENTRY_SIZE + (long) slots.length * Character.BYTES;
    }

    int size() {
        return size;
    }

    void add(Settlement settlement) {
        add(packed(settlement), mark(settlement));
    }

    private void add(long lease, int mark) {
        if (size == leases.length && size < QueueLimits.SETTLED_MAX) {
            grow();
        }
        if (size == leases.length) {
            vacate(next);
        } else {
            size++;
        }
        leases[next] = lease;
        marks[next] = mark;
        occupy(next);
        next = next + 1 == leases.length ? 0 : next + 1;
    }

    /** Whether this receipt was settled with the same verdict. */
    boolean has(Settlement settlement) {
        long lease = packed(settlement);
        for (int slot = slot(lease); slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
            int place = slots[slot] - 1;
            if (leases[place] == lease) {
                return marks[place] == mark(settlement);
            }
        }
        return false;
    }

    private static long packed(Settlement settlement) {
        return settlement.lease() << VERDICT_BITS | settlement.verdict().ordinal();
    }

    private static int mark(Settlement settlement) {
        return (int) BitMixer.of(settlement.nonce() ^ BitMixer.of(settlement.message()));
    }

    /** Doubles the capacity. The buffer has never wrapped around before, so its entries begin at index 0. */
    private void grow() {
        int capacity = Math.min(QueueLimits.SETTLED_MAX, leases.length * 2);
        leases = Arrays.copyOf(leases, capacity);
        marks = Arrays.copyOf(marks, capacity);
        slots = new char[slots.length * 2];
        for (int place = 0; place < size; place++) {
            occupy(place);
        }
        next = size;
    }

    private void occupy(int place) {
        int slot = slot(leases[place]);
        while (slots[slot] != 0) {
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = (char) (place + 1);
    }

    /** Frees the hash slot of a buffer index, and moves up later entries that collided with it. */
    private void vacate(int place) {
        int free = slot(leases[place]);
        while (slots[free] != place + 1) {
            free = (free + 1) & (slots.length - 1);
        }
        int next = free;
        while (true) {
            next = (next + 1) & (slots.length - 1);
            if (slots[next] == 0) {
                slots[free] = 0;
                return;
            }
            int wanted = slot(leases[slots[next] - 1]);
            if (((next - wanted) & (slots.length - 1)) >= ((next - free) & (slots.length - 1))) {
                slots[free] = slots[next];
                free = next;
            }
        }
    }

    private int slot(long lease) {
        return (int) BitMixer.of(lease) & (slots.length - 1);
    }

    /** Encodes the entries, oldest first. */
    Payload pack() {
        var bytes = new byte[size * ENTRY_SIZE];
        int oldest = size == leases.length ? next : 0;
        for (int i = 0; i < size; i++) {
            int place = (oldest + i) % leases.length;
            BigEndian.putLong(bytes, i * ENTRY_SIZE, leases[place]);
            BigEndian.putInt(bytes, i * ENTRY_SIZE + 8, marks[place]);
        }
        return new Payload(bytes);
    }

    void unpack(Payload payload) {
        var bytes = payload.bytes();
        for (int at = 0; at < bytes.length; at += ENTRY_SIZE) {
            add(BigEndian.getLong(bytes, at), BigEndian.getInt(bytes, at + 8));
        }
    }
}
