package io.holdfast.raft.storage;

import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.RowSink;
import io.holdfast.core.Stamp;
import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.disk.StoreFile;
import io.holdfast.replica.Replica;
import io.holdfast.wire.Codec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** Writes a replica's state to snapshot files and reads it back, in the directory where Ratis looks for them. */
public final class ReplicaSnapshots {

    private static final int FORMAT = 1;

    /** The number of the section with the id of the last event. */
    private static final int LAST_EVENT_SECTION = 252;

    private record LastEvent(long index, int place) implements FeatureBound {
        @Override
        public int featureLevel() {
            return FeatureBound.REVISED_RULES;
        }
    }

    /** The metadata of a snapshot: its position, and the last event of the entries up to there. */
    public record Loaded(TermIndex at, EventId lastEvent) {}

    private final Codec codec;
    private final SnapshotStorage storage;
    private final RunningHash runningHash;
    private final Supplier<EventId> lastEvent;

    public ReplicaSnapshots(Codec codec, SnapshotStorage storage, Supplier<EventId> lastEvent) {
        this.lastEvent = lastEvent;
        this.codec = codec;
        this.storage = storage;
        this.runningHash = new RunningHash(codec);
    }

    /** The hash that is saved and loaded with the state. */
    public RunningHash runningHash() {
        return runningHash;
    }

    /** The heap state of a replica at one point of the log, in immutable rows. */
    public record Capture(SnapshotHeader header, List<Section> sections) {

        /** Collects the rows of one section. Rows added in bulk are not iterated yet. */
        static final class Section implements RowSink {

            private final int number;
            private final int version;
            private final List<Iterable<? extends Record>> runs = new ArrayList<>();
            private List<Record> lastRun = new ArrayList<>();

            private Section(int number, int version) {
                this.number = number;
                this.version = version;
            }

            @Override
            public void put(Record row) {
                lastRun.add(row);
            }

            @Override
            public void putAll(Iterable<? extends Record> rows) {
                runs.add(lastRun);
                runs.add(rows);
                lastRun = new ArrayList<>();
            }

            int number() {
                return number;
            }

            void writeTo(RowSink sink) {
                runs.forEach(sink::putAll);
                sink.putAll(lastRun);
            }
        }
    }

    /** Captures the heap state of a replica. It is not encoded yet, because applying entries is blocked meanwhile. */
    public Capture capture(Replica replica, TermIndex at) {
        var sections = sectionsOf(replica);
        sections.add(new Capture.Section(RunningHash.SECTION, RunningHash.SECTION_VERSION));
        sections.getLast().put(runningHash.save());
        var event = lastEvent.get();
        sections.add(new Capture.Section(LAST_EVENT_SECTION, 1));
        sections.getLast().put(new LastEvent(event.index(), event.place()));
        return new Capture(header(replica, at), sections);
    }

    /** Captures the whole state for a full check; the stores are null if they are on the heap. */
    public FullCheck beginFullCheck(Replica replica, @Nullable RocksStorage stores, TermIndex at) {
        var heap = new Capture(header(replica, at), sectionsOf(replica));
        return new FullCheck(codec, heap, stores == null ? null : stores.view());
    }

    private static List<Capture.Section> sectionsOf(Replica replica) {
        var sections = new ArrayList<Capture.Section>();
        replica.save((number, version) -> {
            var section = new Capture.Section(number, version);
            sections.add(section);
            return section;
        });
        return sections;
    }

    private void write(Capture capture, SnapshotFile.SectionWriter sections) {
        for (var section : capture.sections()) {
            section.writeTo(codec.rowSink(sections.section(section.number, section.version), sections::needs));
        }
    }

    /**
     * Writes the main file of a snapshot whose store files are on disk already; the snapshot is valid as soon as this
     * file exists. Returns the hash of the state.
     */
    public String write(Capture capture, TermIndex at, List<StoreFile> stores) throws IOException {
        var file = fileOf(at);
        var digest = SnapshotFile.write(file, capture.header(), stores, sections -> write(capture, sections));
        publish(file, at);
        return digest;
    }

    public Path fileOf(TermIndex at) {
        return storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
    }

    /**
     * The header starts at the lowest feature level, which rises with the rows that are written: a node of level 1
     * can read a snapshot without new kinds of names.
     */
    private static SnapshotHeader header(Replica replica, TermIndex at) {
        var last = replica.last();
        return new SnapshotHeader(
                FORMAT, at.getIndex(), at.getTerm(), last.sequence(), FeatureBound.FIRST, last.millis());
    }

    private void publish(Path file, TermIndex at) {
        var md5 = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        storage.updateLatestSnapshot(info(file, md5, at));
    }

    private static SingleFileSnapshotInfo info(Path file, MD5Hash md5, TermIndex at) {
        return new SingleFileSnapshotInfo(new FileInfo(file, md5), at.getTerm(), at.getIndex());
    }

    /**
     * Syncs the newest snapshot and its directory to disk. Ratis does not do so after it has moved a received one into
     * place.
     */
    public void force() {
        var latest = storage.getLatestSnapshot();
        if (latest != null) {
            SnapshotFile.force(latest.getFile().getPath());
        }
    }

    /** Reads a snapshot into a new replica. */
    public Loaded read(Path file, Replica replica) throws IOException {
        var contents = SnapshotFile.read(file);
        var header = contents.header();
        if (header.featureLevel() > FeatureBound.CURRENT) {
            throw new IOException(
                    file + " has feature level " + header.featureLevel() + ", but this version supports up to "
                            + FeatureBound.CURRENT + "; run the version that wrote it, or a later one");
        }
        replica.restore(new Stamp(header.sequence(), header.millis()));
        RunningHash.Saved hash = null;
        var latest = EventId.endOf(header.index());
        for (var section : contents.sections()) {
            var rows = codec.rowSource(new ByteArrayInputStream(section.bytes()));
            if (section.number() == RunningHash.SECTION && section.version() == RunningHash.SECTION_VERSION) {
                hash = rows.take(RunningHash.Saved.class);
            } else if (section.number() == LAST_EVENT_SECTION) {
                var event = rows.take(LastEvent.class);
                latest = new EventId(event.index(), event.place());
            } else {
                replica.load(section.number(), section.version(), rows);
            }
        }
        runningHash.load(header, hash);
        return new Loaded(TermIndex.valueOf(header.term(), header.index()), latest);
    }
}
