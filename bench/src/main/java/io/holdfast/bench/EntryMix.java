package io.holdfast.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Reads and writes random entries, and fails on a stale read. The draws are made in advance, so they are not timed. */
final class EntryMix implements ClosedLoop.Operation {

    static final List<String> KEYS =
            IntStream.range(0, 10_000).mapToObj(key -> "k" + key).toList();
    static final byte[] VALUE = "v".repeat(1_024).getBytes(StandardCharsets.US_ASCII);

    private static final Zipf POPULARITY = Zipf.of(KEYS.size(), 0.99, 42);

    /** The length of the generated sequence of operations, which then repeats. */
    private static final int DRAWN = 8_192;

    private final Driver.Cache cache;
    private final AtomicLongArray written;
    private final int[] keys = new int[DRAWN];
    private final boolean[] writes = new boolean[DRAWN];
    private int next;

    /** @param written for each key, the highest version whose write has returned, in any thread */
    EntryMix(Driver.Cache cache, AtomicLongArray written, long seed, int writePercent) {
        this.cache = cache;
        this.written = written;
        var zipf = POPULARITY.seeded(seed);
        for (int draw = 0; draw < DRAWN; draw++) {
            keys[draw] = zipf.next();
            writes[draw] = zipf.percent(writePercent);
        }
    }

    @Override
    public void run() throws IOException {
        int key = keys[next];
        if (writes[next]) {
            written.accumulateAndGet(key, cache.put(KEYS.get(key), VALUE), Math::max);
        } else {
            read(KEYS.get(key), written.get(key));
        }
        next = (next + 1) % DRAWN;
    }

    private void read(String key, long expected) throws IOException {
        var entry = cache.get(key);
        if (entry.size() != VALUE.length) {
            throw new IOException("unexpected value of " + key);
        }
        if (entry.version() < expected) {
            throw new IOException("stale read of " + key + ": version " + entry.version() + " after " + expected);
        }
    }
}
