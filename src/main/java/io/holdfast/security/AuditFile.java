package io.holdfast.security;

import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A tamper-evident log file: each line has the hash of the line before, so changed or deleted lines are detected. A
 * full file is rotated, and the hash chain continues in the next one. Not thread-safe.
 */
final class AuditFile implements AutoCloseable, UsageSource {

    static final String NAME = "audit.jsonl";

    /** The value used as the previous hash in the first line. */
    static final String BEGINNING = "0".repeat(64);

    /** The number of bytes that are searched for a line break at a time. */
    static final int BLOCK_BYTES = 64 * 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    private final Path directory;
    private final String node;
    private final long bytesMax;
    private final int filesMax;
    private FileChannel channel;

    /** Identifies the open file; null if the file system has no such keys. */
    private @Nullable Object fileKey;

    private String previous = BEGINNING;
    private long number;

    /** Whether the last call has written its lines, and then failed to rotate the file. */
    private boolean isRotationDue;

    /**
     * @param bytesMax the size at which a file is rotated
     * @param filesMax the number of rotated files that are kept
     */
    AuditFile(Path directory, String node, long bytesMax, int filesMax) throws IOException {
        this.directory = directory;
        this.node = node;
        this.bytesMax = bytesMax;
        this.filesMax = filesMax;
        channel = open();
        recover();
    }

    private Path file() {
        return directory.resolve(NAME);
    }

    /** Opens the file at its end, after truncating a torn line. */
    private FileChannel open() throws IOException {
        PrivateFiles.createDirectories(directory);
        var opened =
                FileChannel.open(file(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            // The directory may be a shared one, such as /var/log.
            PrivateFiles.restrict(file());
            fileKey = Files.readAttributes(file(), BasicFileAttributes.class).fileKey();
            opened.truncate(startOfLine(opened, opened.size()));
            return opened.position(opened.size());
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Whether the open file was deleted, replaced or truncated. Writes to it would still succeed. */
    private boolean isLost() throws IOException {
        try {
            var found = Files.readAttributes(file(), BasicFileAttributes.class);
            return !Objects.equals(found.fileKey(), fileKey) || found.size() < channel.position();
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /** Continues the chain after the last complete line. */
    private void recover() throws IOException {
        var source = channel.size() == 0 && Files.exists(numbered(1)) ? numbered(1) : file();
        try (var last = FileChannel.open(source, StandardOpenOption.READ)) {
            long end = startOfLine(last, last.size());
            if (end > 0) {
                var line = new String(read(last, startOfLine(last, end - 1), end), StandardCharsets.UTF_8);
                previous = hash(line);
                number = numberOf(line);
            }
        }
    }

    /** Returns the position that follows the last line break before the given position, or 0 if there is none. */
    private static long startOfLine(FileChannel file, long position) throws IOException {
        for (long to = position; to > 0; to -= BLOCK_BYTES) {
            long from = Math.max(0, to - BLOCK_BYTES);
            // A block can begin within a character, so it is decoded with one character for each byte.
            int lineBreak = new String(read(file, from, to), StandardCharsets.ISO_8859_1).lastIndexOf('\n');
            if (lineBreak >= 0) {
                return from + lineBreak + 1;
            }
        }
        return 0;
    }

    private static byte[] read(FileChannel file, long from, long to) throws IOException {
        var bytes = ByteBuffer.allocate(Math.toIntExact(to - from));
        while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
            // read until the buffer is full
        }
        return bytes.array();
    }

    private static long numberOf(String line) {
        int at = line.indexOf("\"number\":");
        int from = at + "\"number\":".length();
        int to = line.indexOf(',', from);
        return at < 0 || to < 0 ? 0 : Long.parseLong(line, from, to, 10);
    }

    /**
     * Writes these lines to the file without forcing them to disk; opens the file again if it was closed or lost.
     * After a failure, the call must be repeated with the same lines.
     */
    void append(List<AuditLine> lines) throws IOException {
        if (channel.isOpen() && isLost()) {
            LOG.warn(
                    "{} was deleted, replaced or truncated, and is opened again after line {}; remove only rotated files",
                    file(),
                    number);
            channel.close();
        }
        if (!channel.isOpen()) {
            channel = open();
        }

        if (!isRotationDue) {
            write(lines);
        }
        isRotationDue = channel.position() >= bytesMax;
        if (isRotationDue) {
            rotate();
            isRotationDue = false;
        }
    }

    private void write(List<AuditLine> lines) throws IOException {
        var text = new StringBuilder();
        var last = previous;
        long count = number;
        for (var line : lines) {
            var written = line.write(node, last, ++count);
            last = hash(written);
            text.append(written);
        }
        // The position moves only after a complete write, so that a repetition overwrites a partial one.
        long start = channel.position();
        var bytes = ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes, start + bytes.position());
        }
        channel.position(start + bytes.limit());
        previous = last;
        number = count;
    }

    private void rotate() throws IOException {
        channel.force(true);
        channel.close();
        // Only the files before the first free number move, so that a repetition after a failure deletes no further
        // file.
        int free = 1;
        while (free < filesMax && Files.exists(numbered(free))) {
            free++;
        }
        for (int i = free - 1; i >= 1; i--) {
            Files.move(numbered(i), numbered(i + 1), StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(file(), numbered(1), StandardCopyOption.ATOMIC_MOVE);
        channel = open();
    }

    /** The age of the last line of the file that the next rotation deletes; infinite if there is none. Thread-safe. */
    double retentionSeconds(long nowMillis) {
        long writtenMillis = numbered(filesMax).toFile().lastModified();
        return writtenMillis == 0 ? Double.POSITIVE_INFINITY : (nowMillis - writtenMillis) / 1e3;
    }

    /** Thread-safe. */
    @Override
    public void reportUsage(UsageReport report) {
        long rotatedBytes = IntStream.rangeClosed(1, filesMax)
                .mapToLong(index -> numbered(index).toFile().length())
                .takeWhile(bytes -> bytes > 0)
                .sum();
        report.add(Limit.AUDIT_TRAIL, rotatedBytes + file().toFile().length(), (filesMax + 1L) * bytesMax);
    }

    private Path numbered(int index) {
        return directory.resolve("audit." + index + ".jsonl");
    }

    /** The hash of a line including its line break, as {@code sha256sum} prints it. */
    static String hash(String line) {
        return DigestUtils.sha256Hex(line);
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            channel.force(true);
            channel.close();
        }
    }
}
