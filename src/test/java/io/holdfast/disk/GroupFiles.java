package io.holdfast.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Writes a group's directory in the format of Ratis, so that a test controls its exact contents. */
public final class GroupFiles {

    static final int HEADER_BYTES = 8;
    private static final String HEADER = "RaftLog1";
    private static final int TERM = 2;

    final Path group;
    final Path current;
    final Path snapshots;

    public GroupFiles(Path group) throws IOException {
        this.group = group;
        this.current = Files.createDirectories(group.resolve("current"));
        this.snapshots = Files.createDirectories(group.resolve("sm"));
        vote(TERM);
        configuration();
    }

    void vote(long term) throws IOException {
        Files.writeString(
                current.resolve("raft-meta"), "#\n#Sat Jul 11 10:00:00 UTC 2026\nterm=" + term + "\nvotedFor=n1\n");
    }

    void configuration() throws IOException {
        Files.write(current.resolve("raft-meta.conf"), new byte[] {0x08, 0x01, 0x22, 0x02, 0x0a, 0x00});
    }

    Path closed(long start, long end) throws IOException {
        return segment("log_" + start + "-" + end, start, end, 0);
    }

    /** The open segment, with this many preallocated bytes. */
    public Path open(long start, long end, int allocated) throws IOException {
        return segment("log_inprogress_" + start, start, end, allocated);
    }

    private Path segment(String name, long start, long end, int allocated) throws IOException {
        var out = new ByteArrayOutputStream();
        out.write(HEADER.getBytes(StandardCharsets.US_ASCII));
        for (long index = start; index <= end; index++) {
            out.write(record(TERM, index));
        }
        out.write(new byte[allocated]);
        var file = current.resolve(name);
        Files.write(file, out.toByteArray());
        return file;
    }

    /** A framed log entry. The length of its body depends on its index, so that records differ in length. */
    static byte[] record(long term, long index) {
        var body = ByteString.copyFromUtf8("Z".repeat((int) (8 + index % 200)));
        var entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(body))
                .build();
        var framed = new ByteArrayOutputStream();
        try {
            entry.writeDelimitedTo(framed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var crc = new CRC32C();
        crc.update(framed.toByteArray());
        framed.writeBytes(
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
        return framed.toByteArray();
    }

    /** Returns the offset of the record with this index in a segment that starts at {@code start}. */
    static int offset(long start, long index) {
        int offset = HEADER_BYTES;
        for (long i = start; i < index; i++) {
            offset += record(TERM, i).length;
        }
        return offset;
    }

    Path snapshot(long index) throws IOException {
        var file = snapshots.resolve("snapshot." + TERM + "_" + index);
        SnapshotFile.write(
                file,
                new SnapshotHeader(SnapshotFile.FORMAT, index, TERM, index, 1, index),
                sections -> sections.section(0, 1));
        Files.writeString(md5(file), "d41d8cd98f00b204e9800998ecf8427e *" + file.getFileName() + "\n");
        return file;
    }

    static Path md5(Path snapshot) {
        return snapshot.resolveSibling(snapshot.getFileName() + ".md5");
    }

    static void flipBit(Path file, long at) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[(int) at] ^= 1;
        Files.write(file, bytes);
    }
}
