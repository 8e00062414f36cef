package io.holdfast.cluster;

/** Gives components other than the coherence protocol a {@link NodeMessenger} of their own. */
public interface NodeChannels {

    /** The recipients of messages. */
    enum Channel {
        HISTORY(-1),
        EVENTS(-2),
        CAPACITY(-3),
        CLOCK(-4),
        RECEIVE_WAITERS(-5),
        CONSUMERS(-6),
        QUEUE_RANKING(-7),
        DIAGNOSIS(-8);

        private final byte tag;

        Channel(int tag) {
            this.tag = (byte) tag;
        }

        /** The first byte of each request. It is negative, unlike that of a coherence message. */
        public byte tag() {
            return tag;
        }
    }

    NodeMessenger channel(Channel channel);
}
