package io.holdfast.client;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Checks the history of registers that one writer sets to increasing numbers, across processes and without clocks. A
 * file in shared memory has the highest number of each register that a completed read or write has returned. The history
 * is linearizable if no read returns less than that number was when the read began.
 */
final class ReadFloors {

    static final int KEYS = 6;

    private static final int READERS_MAX = 16;
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ByteBuffer memory;

    ReadFloors(Path file) throws IOException {
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, 8 * (KEYS + 1 + READERS_MAX));
        }
    }

    long floor(int key) {
        return (long) LONGS.getVolatile(memory, 8 * key);
    }

    void raise(int key, long number) {
        long floor = floor(key);
        while (floor < number && !LONGS.compareAndSet(memory, 8 * key, floor, number)) {
            floor = floor(key);
        }
    }

    /** Records a read that began when the key had the given floor. */
    void read(int reader, int key, long floor, long number) {
        if (number < floor) {
            LONGS.getAndAdd(memory, 8 * KEYS, 1L);
        }
        raise(key, number);
        LONGS.getAndAdd(memory, 8 * (KEYS + 1 + reader), 1L);
    }

    long staleReads() {
        return floor(KEYS);
    }

    long reads(int reader) {
        return floor(KEYS + 1 + reader);
    }
}
