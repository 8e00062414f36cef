package io.holdfast.bench;

import java.io.IOException;

/**
 * Reads and writes random entries. The operations are generated in advance, so that this client spends no more CPU
 * time during the measurement than the clients it is compared with.
 */
final class EntryMix implements ClosedLoop.Client {

    static final double EXPONENT = 0.99;
    static final int WRITE_PERCENT = 10;
    static final Zipf POPULARITY = Zipf.of(CacheFixture.KEYS, EXPONENT, 42);

    /** The length of the generated sequence of operations, which then repeats. */
    private static final int DRAWN = 8_192;

    /** A connection to the entries of one system. */
    interface Store {

        void read(int key) throws IOException;

        void write(int key) throws IOException;

        void close();
    }

    private final Store store;
    private final int[] keys = new int[DRAWN];
    private final boolean[] writes = new boolean[DRAWN];
    private int next;

    EntryMix(Store store, Zipf zipf, int writePercent) {
        this.store = store;
        for (int draw = 0; draw < DRAWN; draw++) {
            keys[draw] = zipf.next();
            writes[draw] = zipf.percent(writePercent);
        }
    }

    @Override
    public ClosedLoop.OperationKind once() throws IOException {
        int draw = next;
        next = (next + 1) % DRAWN;
        if (writes[draw]) {
            store.write(keys[draw]);
            return ClosedLoop.OperationKind.WRITE;
        }
        store.read(keys[draw]);
        return ClosedLoop.OperationKind.READ;
    }

    @Override
    public void close() {
        store.close();
    }
}
