package io.holdfast.raft.backup;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Redistribution;
import io.holdfast.core.Redistribution.NewGroups;
import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.disk.StoreDirectory;
import io.holdfast.disk.StoreFiles;
import io.holdfast.disk.StoreMemory;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.replica.Replica;
import io.holdfast.session.IdempotencyTable;
import io.holdfast.session.IdempotencyTable.Answered;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.wire.Codec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The data groups of a restored cluster whose number of data groups differs from the backup's. The snapshots of the
 * old groups are read one after another, each primitive moves its state to where it belongs now, and a snapshot of
 * each new group is written. All founders get the same state.
 *
 * <p>A retry may be routed to any new group, so each one keeps the stored results of all old groups, up to its
 * capacity.
 */
final class RestoredDataGroups implements AutoCloseable {

    /** A name from which {@link StoreFiles} derives the directory of the database files. */
    private static final String SNAPSHOT = "snapshot.saved";

    private final Path directory;
    private final List<Primitive<?, ?>> primitives;
    private final Codec codec;
    private final int count;
    private final SlotTable slots;
    private final StoreMemory memory;
    private final List<RocksStorage> stores = new ArrayList<>();
    private final TreeMap<Integer, Redistribution> redistributions = new TreeMap<>();
    private final List<Answered> answers = new ArrayList<>();
    private final Stamp last;

    private RestoredDataGroups(
            Path directory,
            List<Primitive<?, ?>> primitives,
            Codec codec,
            int count,
            SnapshotHeader position,
            long heapBytes) {
        this.memory = new StoreMemory(heapBytes);
        this.directory = directory;
        this.primitives = primitives;
        this.codec = codec;
        this.count = count;
        this.slots = SlotTable.striped(count);
        for (int group = 0; group < count; group++) {
            stores.add(store(directory.resolve("new-" + group)).open(null));
        }
        this.last = new Stamp(position.sequence(), position.millis());
        for (var primitive : primitives) {
            redistributions.put(primitive.number(), primitive.redistribution(new Groups(primitive.number())));
        }
    }

    /** The new groups, as one primitive sees them. */
    private final class Groups implements NewGroups {

        private final int primitive;

        private Groups(int primitive) {
            this.primitive = primitive;
        }

        @Override
        public Stamp last() {
            return last;
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public int groupOf(String name, int part) {
            return slots.group(HashSlots.of(name, part));
        }

        @Override
        public KeyValueStore store(int group) {
            return stores.get(group).of(primitive);
        }
    }

    /**
     * Replaces the old groups in an unpacked backup by new ones.
     *
     * @param saved the number of old groups
     * @param count the number of new groups
     * @param primitives the primitives that run in data groups
     */
    static void replace(
            Path staged, int saved, int count, List<Primitive<?, ?>> primitives, Codec codec, long heapBytes)
            throws IOException {
        var old = new ArrayList<Path>();
        var headers = new ArrayList<SnapshotHeader>();
        for (int number = 0; number < saved; number++) {
            var copy = staged.resolve(LocalGroups.dataGroup(number));
            var group = Files.createDirectories(staged.resolve("old-" + number));
            var snapshot = group.resolve(SNAPSHOT);
            Files.move(copy.resolve(SnapshotCopy.SNAPSHOT), snapshot);
            if (Files.exists(copy.resolve(SnapshotCopy.STORES))) {
                Files.move(copy.resolve(SnapshotCopy.STORES), StoreFiles.of(snapshot));
            }
            SnapshotCopy.deleteAll(copy);
            old.add(group);
            headers.add(SnapshotFile.read(snapshot).header());
        }
        var position = furthest(headers);
        try (var groups = new RestoredDataGroups(staged, primitives, codec, count, position, heapBytes)) {
            for (var group : old) {
                groups.add(group);
                SnapshotCopy.deleteAll(group);
            }
            var answers = groups.newestAnswers();
            for (int number = 0; number < count; number++) {
                groups.write(number, position, answers);
            }
        }
    }

    /** The log position from which every new group can continue. */
    private static SnapshotHeader furthest(List<SnapshotHeader> old) {
        var furthest = new SnapshotHeader(SnapshotFile.FORMAT, 0, 1, 0, FeatureBound.FIRST, 0);
        for (var header : old) {
            furthest = new SnapshotHeader(
                    SnapshotFile.FORMAT,
                    Math.max(furthest.index(), header.index()),
                    Math.max(furthest.term(), header.term()),
                    Math.max(furthest.sequence(), header.sequence()),
                    FeatureBound.FIRST,
                    Math.max(furthest.millis(), header.millis()));
        }
        return furthest;
    }

    private StoreDirectory store(Path group) {
        return new StoreDirectory(group, directory, memory, _ -> {});
    }

    private void add(Path group) {
        var snapshot = group.resolve(SNAPSHOT);
        var contents = SnapshotFile.read(snapshot);
        var header = contents.header();
        var at = new Stamp(header.sequence(), header.millis());
        long laterMillis = last.millis() - at.millis();
        try (var stored = store(group).open(snapshot)) {
            for (var section : contents.sections()) {
                var rows = codec.rowSource(new ByteArrayInputStream(section.bytes()));
                if (section.number() == Replica.IDEMPOTENCY_SECTION) {
                    remember(rows, laterMillis);
                } else if (section.number() != SessionPrimitive.SESSIONS.number()
                        && section.number() < Replica.IDEMPOTENCY_SECTION) {
                    var old = new OldGroup(at, laterMillis, stored.of(section.number()));
                    redistribution(section).add(old, rows, section.version());
                }
            }
        }
    }

    private Redistribution redistribution(SnapshotFile.Section section) {
        for (var primitive : primitives) {
            int newest = primitive.snapshotVersion();
            if (primitive.number() == section.number()
                    && section.version() <= newest
                    && section.version() >= newest - 1) {
                return Objects.requireNonNull(redistributions.get(section.number()));
            }
        }
        throw new IllegalArgumentException(
                "unknown snapshot section " + section.number() + " version " + section.version());
    }

    private void remember(RowSource rows, long laterMillis) {
        while (rows.hasNext()) {
            var row = rows.take(Answered.class);
            if (redistributions.values().stream().allMatch(one -> one.isStillAnswer(row.result()))) {
                answers.add(new Answered(
                        row.key(), row.fingerprint(), row.sequence(), row.atMillis() + laterMillis, row.result()));
            }
        }
        answers.sort(Comparator.comparingLong(Answered::atMillis));
        answers.subList(0, Math.max(0, answers.size() - IdempotencyTable.ROWS_MAX))
                .clear();
    }

    /**
     * The stored results that fit into one group. If several old groups have a result for the same key, the last one
     * is kept.
     */
    private IdempotencyTable newestAnswers() {
        var byKey = new LinkedHashMap<IdempotencyKey, Answered>();
        answers.forEach(answer -> byKey.putLast(answer.key(), answer));
        var table = new IdempotencyTable(codec);
        for (var answer : byKey.values()) {
            table.remember(
                    new Stamp(answer.sequence(), answer.atMillis()),
                    answer.key(),
                    answer.fingerprint(),
                    answer.result());
        }
        answers.clear();
        return table;
    }

    /** Loads the state of a new group, which verifies it, and writes its snapshot as the group itself would. */
    private void write(int group, SnapshotHeader position, IdempotencyTable answered) throws IOException {
        var stored = stores.get(group);
        var replica = new Replica(primitives, codec, stored::of);
        replica.restore(last);
        for (var primitive : primitives) {
            var rows = new Rows();
            Objects.requireNonNull(redistributions.get(primitive.number())).save(group, rows);
            replica.load(primitive.number(), primitive.snapshotVersion(), rows);
        }
        var answers = new Rows();
        answered.save(answers);
        replica.load(Replica.IDEMPOTENCY_SECTION, Replica.IDEMPOTENCY_VERSION, answers);
        var copy = Files.createDirectories(directory.resolve(LocalGroups.dataGroup(group)));
        var files = copy.resolve(SnapshotCopy.STORES);
        stored.freeze();
        stored.writeTo(files);
        SnapshotFile.write(
                copy.resolve(SnapshotCopy.SNAPSHOT),
                position,
                StoreFiles.list(files),
                sections -> replica.save(
                        (number, version) -> codec.rowSink(sections.section(number, version), sections::needs)));
    }

    /** Buffers rows that are transferred from one state machine to another. */
    private static final class Rows implements RowSink, RowSource {

        private final ArrayDeque<Record> rows = new ArrayDeque<>();

        @Override
        public void put(Record row) {
            rows.add(row);
        }

        @Override
        public boolean hasNext() {
            return !rows.isEmpty();
        }

        @Override
        public <T extends Record> T take(Class<T> type) {
            return type.cast(rows.remove());
        }
    }

    @Override
    public void close() {
        stores.forEach(RocksStorage::close);
        memory.close();
    }
}
