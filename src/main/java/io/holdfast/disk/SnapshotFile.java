package io.holdfast.disk;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads snapshot files. The layout is magic number, header, sections, end mark. The header, each section and
 * the end mark have their own checksums, and the end mark counts the sections, so that damage anywhere in the file is
 * detected before any of it is used.
 *
 * <p>A file is written under a temporary name and renamed when it is on disk: a crash leaves the older snapshots as
 * they were.
 */
public final class SnapshotFile {

    public static final int FORMAT = 1;

    private static final byte[] MAGIC = "HOLDFAST".getBytes(StandardCharsets.US_ASCII);
    private static final int SECTION_NUMBER_MAX = 253;

    /**
     * The section with the names and sizes of the database files. It is not part of the state and differs between
     * nodes.
     */
    private static final int DATABASE_SECTION = 254;

    private static final int DATABASE_VERSION = 1;

    /** Sections with higher numbers describe the replica, and are not part of the digest of its state. */
    private static final int STATE_SECTION_MAX = 250;

    private static final int SECTION_VERSION_MAX = 0xffff;
    private static final int SECTION_HEAD_BYTES = 1 + Short.BYTES + Integer.BYTES;
    private static final int END_MARK = 255;
    private static final int END_BYTES = 1 + Integer.BYTES;

    /** Opens the sections, one after another. */
    public interface SectionWriter {

        /** Completes the previous section, starts a new one and returns its output stream. */
        OutputStream section(int number, int version);

        /** Records that a node needs this feature level to read the snapshot. */
        void needs(int featureLevel);
    }

    /** One section as it was written. */
    public record Section(int number, int version, byte[] bytes) {}

    /**
     * A whole snapshot, verified.
     *
     * @param databaseFiles the database files that belong to it; none if all of the group's state is on the heap
     */
    public record Contents(
            SnapshotHeader header, List<Section> sections, List<StoreFile> databaseFiles, String digest) {}

    private SnapshotFile() {}

    /** Writes the snapshot of a group whose state is all on the heap, and returns the digest of the state. */
    public static String write(Path file, SnapshotHeader header, Consumer<SectionWriter> sections) {
        return write(file, header, List.of(), sections);
    }

    /**
     * Writes a snapshot and returns the digest of its sections.
     *
     * @param databaseFiles the database files that belong to it, which are on disk already
     * @throws UncheckedIOException if it cannot be written; a file that was at this path before is unchanged
     */
    public static String write(
            Path file, SnapshotHeader header, List<StoreFile> databaseFiles, Consumer<SectionWriter> sections) {
        try {
            var digest = new StateDigest(header);
            var level = new AtomicInteger(header.featureLevel());
            AtomicFile.write(
                    file,
                    out -> {
                        var body = new DataOutputStream(out);
                        body.write(MAGIC);
                        writeChecked(body, headerBytes(header));
                        var open = new OpenSection(body, digest, level);
                        sections.accept(open);
                        open.databaseFiles(databaseFiles);
                        open.finish();
                        writeChecked(
                                body,
                                ByteBuffer.allocate(END_BYTES)
                                        .put((byte) END_MARK)
                                        .putInt(open.count)
                                        .array());
                    },
                    written -> writeHeader(written, header.withFeatureLevel(level.get())));
            return digest.hex();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write snapshot " + file, e);
        }
    }

    /** Overwrites the first header: the feature level is known only after all sections have been written. */
    private static void writeHeader(FileChannel written, SnapshotHeader header) throws IOException {
        var bytes = new ByteArrayOutputStream();
        writeChecked(new DataOutputStream(bytes), headerBytes(header));
        var left = ByteBuffer.wrap(bytes.toByteArray());
        while (left.hasRemaining()) {
            written.write(left, MAGIC.length + left.position());
        }
    }

    /** Reads the header at the beginning of a snapshot; null if the data is not a snapshot. */
    public static @Nullable SnapshotHeader header(InputStream in) throws IOException {
        var bytes = in.readNBytes(MAGIC.length + SnapshotHeader.BYTES + Integer.BYTES);
        var buffer = ByteBuffer.wrap(bytes);
        var magic = new byte[MAGIC.length];
        var header = new byte[SnapshotHeader.BYTES];
        if (bytes.length == magic.length + header.length + Integer.BYTES) {
            buffer.get(magic).get(header);
        }
        if (!Arrays.equals(magic, MAGIC) || buffer.getInt() != crc(header)) {
            return null;
        }
        return SnapshotHeader.of(header);
    }

    /** Changes a snapshot's log position and syncs the file to disk. */
    public static void reposition(Path file, SnapshotHeader position) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            writeHeader(channel, position);
            channel.force(true);
        }
    }

    /**
     * Forces a snapshot that the consensus library has written to disk, with its database files and its directory
     * entry.
     */
    public static void force(Path file) {
        try {
            var databaseFiles = StoreFiles.of(file);
            if (Files.isDirectory(databaseFiles)) {
                FileTree.force(databaseFiles);
            }
            FileTree.forceFile(file);
            AtomicFile.forceDirectoryOf(file);
            var directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                AtomicFile.forceDirectoryOf(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync snapshot " + file, e);
        }
    }

    private static byte[] headerBytes(SnapshotHeader header) {
        return ByteBuffer.allocate(SnapshotHeader.BYTES)
                .putInt(header.format())
                .putLong(header.index())
                .putLong(header.term())
                .putLong(header.sequence())
                .putInt(header.featureLevel())
                .putLong(header.millis())
                .array();
    }

    private static void writeChecked(DataOutputStream out, byte[] bytes) throws IOException {
        out.write(bytes);
        out.writeInt(crc(bytes));
    }

    private static int crc(byte[]... parts) {
        var crc = new CRC32C();
        for (var part : parts) {
            crc.update(part);
        }
        return (int) crc.getValue();
    }

    /** The section being written. Its length comes before its bytes, so it is buffered until it is complete. */
    private static final class OpenSection implements SectionWriter {

        private final DataOutputStream out;
        private final StateDigest digest;
        private final AtomicInteger level;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private int number = -1;
        private int version;
        private int count;

        private OpenSection(DataOutputStream out, StateDigest digest, AtomicInteger level) {
            this.out = out;
            this.digest = digest;
            this.level = level;
        }

        @Override
        public void needs(int featureLevel) {
            level.accumulateAndGet(featureLevel, Math::max);
        }

        @Override
        public OutputStream section(int nextNumber, int nextVersion) {
            if (nextNumber <= number || nextNumber > SECTION_NUMBER_MAX) {
                throw new IllegalArgumentException("section " + nextNumber + " cannot follow section " + number);
            }
            if (nextVersion < 0 || nextVersion > SECTION_VERSION_MAX) {
                throw new IllegalArgumentException("version out of range: " + nextVersion);
            }
            return begin(nextNumber, nextVersion);
        }

        private void databaseFiles(List<StoreFile> files) throws IOException {
            if (!files.isEmpty()) {
                begin(DATABASE_SECTION, DATABASE_VERSION).write(StoreFiles.encode(files));
            }
        }

        private OutputStream begin(int nextNumber, int nextVersion) {
            finish();
            number = nextNumber;
            version = nextVersion;
            count++;
            return bytes;
        }

        private void finish() {
            if (number < 0) {
                return;
            }
            var content = bytes.toByteArray();
            bytes.reset();
            var head = ByteBuffer.allocate(SECTION_HEAD_BYTES)
                    .put((byte) number)
                    .putShort((short) version)
                    .putInt(content.length)
                    .array();
            if (number <= STATE_SECTION_MAX) {
                digest.add(head, content);
            }
            try {
                out.write(head);
                out.write(content);
                out.writeInt(crc(head, content));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Reads a snapshot and verifies all of it.
     *
     * @throws DamagedSnapshotException if the content is not what was written
     * @throws UncheckedIOException if the file cannot be read at all
     */
    public static Contents read(Path file) {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return new Parser(file, in, Files.size(file)).contents();
        } catch (EOFException e) {
            throw new DamagedSnapshotException(file, "it is truncated");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read snapshot " + file, e);
        }
    }

    private record Parser(Path file, DataInputStream in, long size) {

        private Contents contents() throws IOException {
            if (!Arrays.equals(read(MAGIC.length), MAGIC)) {
                throw damaged("it has no valid snapshot header");
            }
            var header = header(readChecked(SnapshotHeader.BYTES, "header"));
            var digest = new StateDigest(header);
            var sections = new ArrayList<Section>();
            var databaseFiles = List.<StoreFile>of();
            int count = 0;
            for (int number = in.readUnsignedByte(); number != END_MARK; number = in.readUnsignedByte()) {
                count++;
                var section = section(number, digest);
                if (number != DATABASE_SECTION) {
                    sections.add(section);
                } else if (section.version() == DATABASE_VERSION) {
                    databaseFiles = StoreFiles.decode(section.bytes());
                } else {
                    throw damaged("the list of its database files has version " + section.version());
                }
            }
            var counted = read(Integer.BYTES);
            if (in.readInt() != crc(new byte[] {(byte) END_MARK}, counted)
                    || ByteBuffer.wrap(counted).getInt() != count) {
                throw damaged("its end marker is invalid");
            }
            if (in.read() >= 0) {
                throw damaged("it has trailing data");
            }
            return new Contents(header, List.copyOf(sections), databaseFiles, digest.hex());
        }

        private SnapshotHeader header(byte[] bytes) {
            var header = SnapshotHeader.of(bytes);
            if (header.format() != FORMAT) {
                throw damaged("its format is " + header.format() + "; this node reads " + FORMAT);
            }
            return header;
        }

        private Section section(int number, StateDigest digest) throws IOException {
            int version = in.readUnsignedShort();
            int length = in.readInt();
            if (length < 0 || length > size) {
                throw damaged("section " + number + " has an invalid length");
            }
            var head = ByteBuffer.allocate(SECTION_HEAD_BYTES)
                    .put((byte) number)
                    .putShort((short) version)
                    .putInt(length)
                    .array();
            var bytes = read(length);
            if (in.readInt() != crc(head, bytes)) {
                throw damaged("the checksum of section " + number + " does not match");
            }
            if (number <= STATE_SECTION_MAX) {
                digest.add(head, bytes);
            }
            return new Section(number, version, bytes);
        }

        private byte[] readChecked(int length, String what) throws IOException {
            var bytes = read(length);
            if (in.readInt() != crc(bytes)) {
                throw damaged("the checksum of its " + what + " does not match");
            }
            return bytes;
        }

        private byte[] read(int length) throws IOException {
            var bytes = new byte[length];
            in.readFully(bytes);
            return bytes;
        }

        private DamagedSnapshotException damaged(String reason) {
            return new DamagedSnapshotException(file, reason);
        }
    }
}
