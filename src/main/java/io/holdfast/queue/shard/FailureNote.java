package io.holdfast.queue.shard;

/**
 * The reasons that consumers gave for failing or dead-lettering a message, stored beside its header.
 *
 * @param reason why a consumer dead-lettered the message; empty if none did, or if no reason was given
 * @param failure why the message failed last; empty if no reason was given
 */
record FailureNote(String reason, String failure) {

    static final FailureNote NOTHING = new FailureNote("", "");

    private static final byte VERSION = 1;

    boolean isEmpty() {
        return reason.isEmpty() && failure.isEmpty();
    }

    byte[] pack() {
        var bytes = new byte[1 + BigEndian.sizeOf(reason) + BigEndian.sizeOf(failure)];
        bytes[0] = VERSION;
        BigEndian.putText(bytes, BigEndian.putText(bytes, 1, reason), failure);
        return bytes;
    }

    static FailureNote unpack(byte[] bytes) {
        MessageHeader.expect(VERSION, bytes[0]);
        return new FailureNote(BigEndian.getText(bytes, 1), BigEndian.getText(bytes, BigEndian.endOfText(bytes, 1)));
    }
}
