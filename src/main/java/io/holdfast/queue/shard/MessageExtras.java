package io.holdfast.queue.shard;

/**
 * Optional message metadata, stored next to the header.
 *
 * @param ttlMillis the time to live that the message was sent with, for a redrive; 0 for the queue's setting
 * @param pendingId the key of the deduplication id that it holds in {@link PendingIds}; 0 if it holds none
 */
record MessageExtras(long ttlMillis, long pendingId) {

    static final MessageExtras NONE = new MessageExtras(0, 0);

    private static final byte VERSION = 1;
    private static final int TTL = 1;
    private static final int PENDING_ID = 9;
    private static final int SIZE = 17;

    byte[] pack() {
        var bytes = new byte[SIZE];
        bytes[0] = VERSION;
        BigEndian.putLong(bytes, TTL, ttlMillis);
        BigEndian.putLong(bytes, PENDING_ID, pendingId);
        return bytes;
    }

    static MessageExtras unpack(byte[] bytes) {
        MessageHeader.expect(VERSION, bytes[0]);
        return new MessageExtras(BigEndian.getLong(bytes, TTL), BigEndian.getLong(bytes, PENDING_ID));
    }
}
