package io.holdfast.queue.shard;

import org.jspecify.annotations.Nullable;

/**
 * The stored form of a message without its payload: its row of the {@link MessageSlab} without what can be derived, and
 * the names of its group and its consumer. The layout must not change; a new layout needs a new version.
 */
final class MessageHeader {

    private static final byte VERSION = 1;
    private static final int FLAGS = 1;
    private static final int ATTEMPTS = 3;
    private static final int FAILURES = 5;
    private static final int SIZE = 7;
    private static final int SENT = 11;
    private static final int SINCE = 19;
    private static final int DEADLINE = 27;
    private static final int EXPIRES = 35;
    private static final int LEASE = 43;
    private static final int NONCE = 51;
    /** The consumer, then the group if there is one. */
    private static final int TEXTS = 59;

    private MessageHeader() {}

    static byte[] pack(MessageSlab slab, int row, @Nullable MessageGroup group, String consumer) {
        int end = TEXTS + BigEndian.sizeOf(consumer);
        var bytes = new byte[group == null ? end : end + BigEndian.sizeOf(group.name)];
        bytes[0] = VERSION;
        BigEndian.putShort(bytes, FLAGS, slab.flags(row) & ~MessageFlags.RETURNED);
        BigEndian.putShort(bytes, ATTEMPTS, slab.attempts(row));
        BigEndian.putShort(bytes, FAILURES, slab.failures(row));
        BigEndian.putInt(bytes, SIZE, slab.size(row));
        BigEndian.putLong(bytes, SENT, slab.sent(row));
        BigEndian.putLong(bytes, SINCE, slab.since(row));
        BigEndian.putLong(bytes, DEADLINE, slab.deadline(row));
        BigEndian.putLong(bytes, EXPIRES, slab.expires(row));
        BigEndian.putLong(bytes, LEASE, slab.lease(row));
        BigEndian.putLong(bytes, NONCE, slab.nonce(row));
        BigEndian.putText(bytes, TEXTS, consumer);
        if (group != null) {
            BigEndian.putText(bytes, end, group.name);
        }
        return bytes;
    }

    /** Fills a new row. */
    static void unpack(byte[] bytes, MessageSlab slab, int row, MessageGroups groups) {
        expect(VERSION, bytes[0]);
        slab.flags(row, BigEndian.getShort(bytes, FLAGS));
        slab.counts(row, BigEndian.getShort(bytes, ATTEMPTS), BigEndian.getShort(bytes, FAILURES));
        slab.sent(row, BigEndian.getLong(bytes, SENT));
        slab.since(row, BigEndian.getLong(bytes, SINCE));
        slab.deadline(row, BigEndian.getLong(bytes, DEADLINE));
        slab.expires(row, BigEndian.getLong(bytes, EXPIRES));
        slab.lease(row, BigEndian.getLong(bytes, LEASE), BigEndian.getLong(bytes, NONCE));
        int end = BigEndian.endOfText(bytes, TEXTS);
        int group = end == bytes.length ? MessageSlab.NONE : groups.named(BigEndian.getText(bytes, end)).id;
        slab.body(row, group, BigEndian.getInt(bytes, SIZE));
    }

    /** Shifts all timestamps of a header. */
    static void postpone(byte[] bytes, long millis) {
        expect(VERSION, bytes[0]);
        for (int at = SENT; at <= EXPIRES; at += Long.BYTES) {
            BigEndian.putLong(bytes, at, later(BigEndian.getLong(bytes, at), millis));
        }
    }

    /** Shifts a timestamp; {@link MessageSlab#NEVER} is unchanged. */
    static long later(long at, long millis) {
        return at == MessageSlab.NEVER ? at : at + millis;
    }

    static String consumer(byte[] bytes) {
        return BigEndian.getText(bytes, TEXTS);
    }

    static void expect(byte version, byte found) {
        if (found != version) {
            throw new IllegalStateException(
                    "a stored row has version " + found + "; this node reads version " + version);
        }
    }
}
