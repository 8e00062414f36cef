package io.holdfast.harness;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads and corrupts the coordination group's files of a stopped node, without using production code. A segment is a
 * header followed by records, each with a length, a message and a checksum.
 */
public final class NodeLogFiles {

    private static final int HEADER_BYTES = 8;
    private static final int CHECKSUM_BYTES = 4;
    private static final int MARKER_SLOT_BYTES = 4_096;

    private final Path group;

    /** A record's offset in its segment, and its size including the length field and checksum. */
    public record Span(int start, int bytes) {

        int end() {
            return start + bytes;
        }

        public int middle() {
            return start + bytes / 2;
        }
    }

    private NodeLogFiles(Path group) {
        this.group = group;
    }

    public static NodeLogFiles of(ProcessCluster cluster, String node) {
        return new NodeLogFiles(raftDirectory(cluster, node).resolve(coordination(cluster, node)));
    }

    /** The id of the coordination group, which is derived from the cluster id. */
    private static String coordination(ProcessCluster cluster, String node) {
        var identity = new String(read(cluster.dataDirectory(node).resolve("identity.json")), StandardCharsets.UTF_8);
        var clusterId = identity.replaceFirst("(?s).*\"clusterId\" : \"([^\"]*)\".*", "$1");
        var name = clusterId + "/coordination";
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    public static Path raftDirectory(ProcessCluster cluster, String node) {
        return cluster.dataDirectory(node).resolve("raft");
    }

    public Path openSegment() {
        return only(listed(group.resolve("current"), "log_inprogress_*"));
    }

    /** The closed log segments, sorted by log index. */
    public List<Path> closedSegments() {
        return listed(group.resolve("current"), "log_[0-9]*-*").stream()
                .sorted(Comparator.comparingLong(file -> numberIn(file, "log_(\\d+)-.*")))
                .toList();
    }

    /** The snapshots, oldest first. */
    public List<Path> snapshots() {
        return listed(group.resolve("sm"), "snapshot.*").stream()
                .filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                .sorted(Comparator.comparingLong(file -> numberIn(file, "snapshot\\.\\d+_(\\d+)")))
                .toList();
    }

    /** The first index that is still in the log. A running node may be between two segments, and have none open. */
    public long logStart() {
        return listed(group.resolve("current"), "log_*").stream()
                .mapToLong(file -> numberIn(file, "log_(?:inprogress_)?(\\d+).*"))
                .min()
                .orElse(0);
    }

    /** Whether the log ends with a record in an open segment that is marked as acknowledged, and is in no snapshot. */
    public boolean endsWithRequiredRecord() {
        var open = listed(group.resolve("current"), "log_inprogress_*");
        if (open.isEmpty() || open.getFirst().toFile().length() < HEADER_BYTES) {
            return false;
        }
        int count = records(openSegment()).size();
        long last = numberIn(openSegment(), "log_inprogress_(\\d+)") + count - 1;
        return count > 0
                && last == durableIndex()
                && snapshots().stream().allMatch(file -> numberIn(file, "snapshot\\.\\d+_(\\d+)") < last);
    }

    /** The marker has two slots, each with a sequence number and an index; the later one counts. */
    private long durableIndex() {
        var marker = ByteBuffer.wrap(read(group.getParent().resolveSibling("durable-coordination")));
        int slot = marker.getLong(MARKER_SLOT_BYTES) > marker.getLong(0) ? MARKER_SLOT_BYTES : 0;
        return marker.getLong(slot + Long.BYTES);
    }

    public static List<Span> records(Path segment) {
        var bytes = ByteBuffer.wrap(read(segment)).position(HEADER_BYTES);
        List<Span> records = new ArrayList<>();
        while (bytes.hasRemaining() && bytes.get(bytes.position()) != 0) {
            int start = bytes.position();
            int end = (int) varint(bytes) + bytes.position() + CHECKSUM_BYTES;
            records.add(new Span(start, end - start));
            bytes.position(end);
        }
        return records;
    }

    /** Appends half a record, as a power cut during a write would. */
    public static void tear(Path openSegment) {
        var last = records(openSegment).getLast();
        var half = Arrays.copyOfRange(read(openSegment), last.start(), last.middle());
        write(openSegment, last.end(), half);
    }

    /**
     * Replaces a string with another of the same length in all logs of a stopped node, and recomputes the checksums.
     * This simulates memory corruption before the write. Returns the number of changed records.
     */
    public static int alter(ProcessCluster cluster, String node, String text, String replacement) {
        return alter(cluster, node, text, record -> record.replace(text, replacement));
    }

    /** Like {@link #alter}, but also recomputes the proposer's checksum, so that only a comparison reveals the change. */
    public static int alterUndetectably(ProcessCluster cluster, String node, String text, String replacement) {
        return alter(cluster, node, text, record -> withProposerChecksum(record.replace(text, replacement)));
    }

    /** That checksum is the lower half of the call id, whose highest bits keep the length of the record constant. */
    private static String withProposerChecksum(String record) {
        var bytes = new ByteArrayOutputStream();
        try {
            var entry = LogEntryProto.parseDelimitedFrom(
                    new ByteArrayInputStream(record.getBytes(StandardCharsets.ISO_8859_1)))
                    .toBuilder();
            var content = entry.getStateMachineLogEntryBuilder();
            var checksum = new CRC32C();
            checksum.update(content.getLogData().toByteArray());
            content.setCallId((content.getCallId() >>> Integer.SIZE << Integer.SIZE) | checksum.getValue());
            entry.build().writeDelimitedTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private static int alter(ProcessCluster cluster, String node, String text, UnaryOperator<String> change) {
        int altered = 0;
        for (var group : listed(raftDirectory(cluster, node), "*")) {
            for (var segment : listed(group.resolve("current"), "log_*")) {
                var content = new String(read(segment), StandardCharsets.ISO_8859_1);
                for (var span : records(segment)) {
                    var record = content.substring(span.start(), span.end() - CHECKSUM_BYTES);
                    if (record.contains(text)) {
                        var bytes = change.apply(record).getBytes(StandardCharsets.ISO_8859_1);
                        var checksum = new CRC32C();
                        checksum.update(bytes);
                        write(
                                segment,
                                span.start(),
                                ByteBuffer.allocate(span.bytes())
                                        .put(bytes)
                                        .putInt((int) checksum.getValue())
                                        .array());
                        altered++;
                    }
                }
            }
        }
        return altered;
    }

    public static void flipBit(Path file, int at) {
        write(file, at, new byte[] {(byte) (read(file)[at] ^ 0x10)});
    }

    private static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static long numberIn(Path file, String pattern) {
        return Long.parseLong(file.getFileName().toString().replaceFirst(pattern, "$1"));
    }

    private static Path only(List<Path> files) {
        if (files.size() != 1) {
            throw new AssertionError("one file expected: " + files);
        }
        return files.getFirst();
    }

    private static List<Path> listed(Path directory, String glob) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Path> listed = new ArrayList<>();
        try (var files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(listed::add);
            return listed;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, int at, byte[] bytes) {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
