package io.holdfast.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a segment file. The file has a header, then records of a length, a message and a checksum,
 * then zeros in the preallocated rest.
 *
 * @param entries the number of intact records, counted from the first
 * @param lastTerm the term of the last of them; -1 without one
 * @param soundBytes the end of the last of them in the file
 * @param bytes the length of the file
 * @param damage the damage at that position; null if there is none
 * @param configuration the last intact record with a configuration of the group; null if there is none
 */
record SegmentScan(
        long entries,
        long lastTerm,
        long soundBytes,
        long bytes,
        @Nullable String damage,
        byte @Nullable [] configuration) {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    static SegmentScan of(Segment segment) throws IOException {
        return of(segment, _ -> {});
    }

    /** @param visitor receives the entry of each intact record */
    static SegmentScan of(Segment segment, Consumer<LogEntryProto> visitor) throws IOException {
        try (var channel = FileChannel.open(segment.file(), StandardOpenOption.READ);
                var arena = Arena.ofConfined()) {
            var mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            return new Scanner(segment, mapped.asByteBuffer(), visitor).scan();
        }
    }

    /** Parses a log entry; null if it is malformed. */
    static @Nullable LogEntryProto parse(ByteBuffer message) {
        try {
            return LogEntryProto.parseFrom(message);
        } catch (InvalidProtocolBufferException _) {
            return null;
        }
    }

    private static final class Scanner {

        private final Segment segment;
        private final ByteBuffer in;
        private final Consumer<LogEntryProto> visitor;
        private long entries;
        private long lastTerm = -1;
        private int sound;
        private byte @Nullable [] configuration;

        private Scanner(Segment segment, ByteBuffer in, Consumer<LogEntryProto> visitor) {
            this.segment = segment;
            this.in = in;
            this.visitor = visitor;
        }

        private SegmentScan scan() {
            var damage = scanHeader();
            while (damage == null && hasMore()) {
                damage = scanRecord();
            }
            return new SegmentScan(entries, lastTerm, sound, in.limit(), damage, configuration);
        }

        /**
         * A partly written header is the result of a crash and does not count as damage, as long as nothing follows.
         */
        private @Nullable String scanHeader() {
            int matching = 0;
            while (matching < HEADER.length && matching < in.limit() && in.get(matching) == HEADER[matching]) {
                matching++;
            }
            in.position(matching);
            if (matching == HEADER.length) {
                sound = matching;
                return null;
            }
            return zerosRemain() ? null : "its header is damaged";
        }

        /**
         * Whether to continue reading. Bytes after the last entry of a closed segment remain from the time when it was
         * open, and are never read.
         */
        private boolean hasMore() {
            boolean complete = segment.end() != null && nextIndex() > segment.end();
            return in.hasRemaining() && !complete && !zerosRemain();
        }

        private long nextIndex() {
            return segment.start() + entries;
        }

        private boolean zerosRemain() {
            // A range that equals itself shifted by one byte is uniform; this is a vectorized comparison.
            int at = in.position();
            int rest = in.remaining() - 1;
            return rest < 0 || (in.get(at) == 0 && in.slice(at, rest).equals(in.slice(at + 1, rest)));
        }

        private @Nullable String scanRecord() {
            if (in.get(in.position()) == 0) {
                return "it has trailing data";
            }
            long length = readLength();
            if (length <= 0 || length > in.remaining() - Integer.BYTES) {
                return "a record is incomplete";
            }
            var message = in.slice(in.position(), (int) length);
            in.position(in.position() + (int) length);
            var checksum = new CRC32C();
            checksum.update(in.slice(sound, in.position() - sound));
            if ((int) checksum.getValue() != in.getInt()) {
                return "the checksum of a record does not match";
            }
            var entry = parse(message.duplicate());
            if (entry == null || entry.getIndex() != nextIndex() || entry.getTerm() < Math.max(lastTerm, 0)) {
                return "a record does not contain the expected log entry";
            }
            entries++;
            lastTerm = entry.getTerm();
            sound = in.position();
            visitor.accept(entry);
            if (entry.hasConfigurationEntry()) {
                configuration = new byte[message.remaining()];
                message.get(0, configuration);
            }
            return null;
        }

        /** Reads the length of a message; -1 if it is malformed. */
        private long readLength() {
            var varint = CodedInputStream.newInstance(in.slice());
            try {
                long length = varint.readRawVarint64();
                in.position(in.position() + varint.getTotalBytesRead());
                return length;
            } catch (IOException _) {
                return -1;
            }
        }
    }
}
