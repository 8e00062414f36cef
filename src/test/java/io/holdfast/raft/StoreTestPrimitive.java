package io.holdfast.raft;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Scope;
import io.holdfast.core.Stamp;
import io.holdfast.core.TypeTag;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** A primitive for tests with all its data in its key-value store; only the count is on the heap. */
final class StoreTestPrimitive extends Primitive<StoreTestPrimitive.StoreCommand, StoreTestPrimitive.StoreMachine> {

    static final StoreTestPrimitive STORE = new StoreTestPrimitive();

    private static final String LABEL = "pad ".repeat(100);

    private StoreTestPrimitive() {
        super(200, "store", StoreCommand.class);
    }

    sealed interface StoreCommand extends Command {}

    /**
     * Stores {@code count} values of this size, numbered from {@code first}; their content is derived from the seed.
     */
    record Fill(int first, int count, int bytes, long seed, String label) implements StoreCommand {

        /** Pads the command with a label, so that the log fills up and is purged sooner. */
        Fill(int first, int count, int bytes, long seed) {
            this(first, count, bytes, seed, LABEL);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /** Removes values one by one. */
    record Remove(int first, int count) implements StoreCommand {}

    /** Removes values all at once. */
    record Clear(int first, int count) implements StoreCommand {}

    record Size(int values) implements Result {}

    /** The part of the state on the heap. */
    record Count(int values) {}

    static final class StoreMachine implements Machine<StoreCommand> {

        private final KeyValueStore keyValueStore;
        private int values;
        private int reportingError;

        StoreMachine(KeyValueStore keyValueStore) {
            this.keyValueStore = keyValueStore;
        }

        @Override
        public CommandOutcome<?> apply(Stamp at, StoreCommand command) {
            switch (command) {
                case Fill fill -> fill(fill);
                case Remove remove -> {
                    for (int i = remove.first(); i < remove.first() + remove.count(); i++) {
                        if (keyValueStore.get(key(i)) != null) {
                            keyValueStore.remove(key(i));
                            values--;
                        }
                    }
                }
                case Clear clear -> {
                    values -= count(clear.first(), clear.count());
                    keyValueStore.removeRange(key(clear.first()), key(clear.first() + clear.count()));
                }
            }
            return CommandOutcome.of(new Size(values + reportingError));
        }

        /** Changes the row on the heap, outside the log. */
        void miscount() {
            values++;
        }

        /** Changes a value in the database, outside the log. */
        void corrupt(int value, byte content) {
            keyValueStore.put(key(value), new byte[] {content});
        }

        /** Corrupts subsequent results without changing the state. */
        void misreport() {
            reportingError = 1;
        }

        private void fill(Fill fill) {
            var random = new SplittableRandom(fill.seed());
            for (int i = fill.first(); i < fill.first() + fill.count(); i++) {
                values += keyValueStore.get(key(i)) == null ? 1 : 0;
                var value = new byte[fill.bytes()];
                random.nextBytes(value);
                keyValueStore.put(key(i), value);
            }
        }

        private int count(int first, int count) {
            var seen = new int[1];
            keyValueStore.scan(key(first), key(first + count), (_, _) -> {
                seen[0]++;
                return true;
            });
            return seen[0];
        }

        /** The number of values, and a checksum that changes if one of them does. */
        String inventory() {
            var hash = new int[] {1};
            keyValueStore.scan(key(0), key(Integer.MAX_VALUE), (key, value) -> {
                hash[0] = 31 * (31 * hash[0] + Arrays.hashCode(key)) + Arrays.hashCode(value);
                return true;
            });
            return values + " values, " + Integer.toHexString(hash[0]);
        }

        @Override
        public void save(RowSink rows) {
            rows.put(new Count(values));
        }

        @Override
        public void load(RowSource rows, int version) {
            values = rows.take(Count.class).values();
            int found = count(0, Integer.MAX_VALUE);
            if (found != values) {
                throw new IllegalStateException("the store has " + found + " values instead of " + values);
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Override
    public Scope scope() {
        return Scope.DATA;
    }

    @Override
    public StoreMachine newMachine(KeyValueStore keyValueStore) {
        return new StoreMachine(keyValueStore);
    }

    @Override
    public List<TypeTag<StoreCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, Fill.class), new TypeTag<>(2, 1, Remove.class), new TypeTag<>(3, 1, Clear.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(new TypeTag<>(1, 1, Size.class));
    }
}
