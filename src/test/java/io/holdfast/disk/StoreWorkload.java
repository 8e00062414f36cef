package io.holdfast.disk;

import io.holdfast.core.KeyValueStore;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** Seeded writes with the key patterns of queues and caches. Equal seeds give equal writes. */
final class StoreWorkload {

    private static final int IDLE_MESSAGES = 2_500;
    private static final int CACHE_KEYS = 400;

    /** On both sides of the size from which values go to blob files. */
    private static final int[] VALUE_BYTES = {0, 40, 511, 512, 3_000};

    private static final long CACHE = 1;
    private static final long BUSY_QUEUE = 2;
    private static final long IDLE_QUEUE = 3;

    private final SplittableRandom random;
    private long replyQueue = IDLE_QUEUE + 1;
    private long head;
    private long tail;
    private boolean isConsuming;

    StoreWorkload(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Writes about as much as a write buffer of {@link StoreStress} holds. */
    void step(KeyValueStore store) {
        if (tail == 0) {
            for (int number = 0; number < IDLE_MESSAGES; number++) {
                send(store, IDLE_QUEUE, number, 400);
            }
        }
        useBusyQueue(store);
        useCache(store);
        if (random.nextInt(3) == 0) {
            if (random.nextInt(4) == 0) {
                send(store, replyQueue, 0, anySize());
            }
            delete(store, replyQueue++);
        }
    }

    private void useBusyQueue(KeyValueStore store) {
        for (int i = 0; i < 20; i++) {
            send(store, BUSY_QUEUE, tail++, 2_000);
        }
        isConsuming ^= random.nextInt(25) == 0;
        for (int i = 0; isConsuming && i < 30 && head < tail; i++, head++) {
            // A few messages remain as dead letters, which keep old blob files in use.
            if (random.nextInt(50) == 0) {
                store.put(key(BUSY_QUEUE, 'h', head), bytes(7));
            } else {
                store.remove(key(BUSY_QUEUE, 'h', head));
                store.remove(key(BUSY_QUEUE, 'p', head));
            }
        }
    }

    private void useCache(KeyValueStore store) {
        for (int i = 0; i < 10; i++) {
            store.put(key(CACHE, 'v', random.nextInt(CACHE_KEYS)), bytes(anySize()));
        }
        store.remove(key(CACHE, 'v', random.nextInt(CACHE_KEYS)));
        if (random.nextInt(60) == 0) {
            delete(store, CACHE);
        }
    }

    private void send(KeyValueStore store, long queue, long number, int size) {
        store.insert(key(queue, 'h', number), bytes(7));
        store.insert(key(queue, 'p', number), bytes(size));
    }

    private static void delete(KeyValueStore store, long owner) {
        store.removeRange(key(owner, 'a', 0), key(owner, 'z', 0));
    }

    private static byte[] key(long owner, char kind, long number) {
        return ByteBuffer.allocate(17)
                .putLong(owner)
                .put((byte) kind)
                .putLong(number)
                .array();
    }

    private int anySize() {
        return VALUE_BYTES[random.nextInt(VALUE_BYTES.length)];
    }

    private byte[] bytes(int size) {
        var bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }
}
