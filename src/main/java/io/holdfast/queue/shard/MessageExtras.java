package io.holdfast.queue.shard;

/**
 * Optional message metadata, stored next to the header.
 *
 * @param ttlMillis the time to live that the message was sent with, for a redrive; 0 for the queue's setting
 * @param pendingId its deduplication id in {@link PendingIds}. Version 1 of the row has only the key
 */
record MessageExtras(long ttlMillis, PendingIds.Id pendingId) {

    static final MessageExtras NONE = new MessageExtras(0, PendingIds.Id.NONE);

    private static final byte KEY_ONLY_VERSION = 1;
    private static final byte VERSION = 2;
    private static final int TTL = 1;
    private static final int KEY = 9;
    private static final int HASH = 17;
    private static final int FINGERPRINT = 25;
    private static final int SIZE = 33;

    byte[] pack() {
        boolean isKeyOnly = pendingId.hash() == PendingIds.Id.UNKNOWN;
        var bytes = new byte[isKeyOnly ? HASH : SIZE];
        bytes[0] = isKeyOnly ? KEY_ONLY_VERSION : VERSION;
        BigEndian.putLong(bytes, TTL, ttlMillis);
        BigEndian.putLong(bytes, KEY, pendingId.key());
        if (!isKeyOnly) {
            BigEndian.putLong(bytes, HASH, pendingId.hash());
            BigEndian.putLong(bytes, FINGERPRINT, pendingId.fingerprint());
        }
        return bytes;
    }

    static MessageExtras unpack(byte[] bytes) {
        long ttlMillis = BigEndian.getLong(bytes, TTL);
        long key = BigEndian.getLong(bytes, KEY);
        if (bytes[0] == KEY_ONLY_VERSION) {
            return new MessageExtras(ttlMillis, PendingIds.Id.ofKey(key));
        }
        MessageHeader.expect(VERSION, bytes[0]);
        return new MessageExtras(
                ttlMillis,
                new PendingIds.Id(key, BigEndian.getLong(bytes, HASH), BigEndian.getLong(bytes, FINGERPRINT)));
    }
}
