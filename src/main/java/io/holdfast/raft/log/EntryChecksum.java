package io.holdfast.raft.log;

import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The result of checking a log entry against the checksum of its proposer. Ratis' own checksum is computed by each node
 * as it writes, so it misses earlier damage; this one identifies a damaged copy without a comparison.
 *
 * <p>It is stored in the entry's call id, which every release replicates unchanged: bit 62 marks its presence, 30 bits
 * number the call, and the lower 32 bits are the CRC32C of the content.
 */
public enum EntryChecksum {
    /** The content is as proposed, or the entry is one of Ratis' own. */
    VALID,
    INVALID,
    /** The entry was proposed by a node below feature level 6. */
    ABSENT;

    private static final long PRESENT = 1L << 62;
    private static final long NUMBER_MASK = (1L << 30) - 1;

    /** The number may wrap around, because Ratis remembers only recent calls. */
    static long callId(long number, ByteString content) {
        return PRESENT | ((number & NUMBER_MASK) << Integer.SIZE) | crc(content);
    }

    public static EntryChecksum of(LogEntryProto logged) {
        if (!logged.hasStateMachineLogEntry()) {
            return VALID;
        }
        var entry = logged.getStateMachineLogEntry();
        if ((entry.getCallId() & PRESENT) == 0) {
            return ABSENT;
        }
        return (int) entry.getCallId() == (int) crc(entry.getLogData()) ? VALID : INVALID;
    }

    private static long crc(ByteString content) {
        var crc = new CRC32C();
        crc.update(content.asReadOnlyByteBuffer());
        return crc.getValue();
    }
}
