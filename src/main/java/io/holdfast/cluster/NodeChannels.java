package io.holdfast.cluster;

/**
 * Gives components other than the coherence protocol a {@link NodeMessenger} of their own. Nodes below {@link
 * io.holdfast.core.FeatureBound#TOPOLOGY} have no channels, so check the {@link FeatureLevel} before sending.
 */
public interface NodeChannels {

    /** The recipients of messages. */
    enum Channel {
        HISTORY(-1),
        EVENTS(-2),
        /** Requires {@link io.holdfast.core.FeatureBound#RECLAMATION}. */
        CAPACITY(-3),
        /** Requires {@link io.holdfast.core.FeatureBound#SCHEDULES}. */
        CLOCK(-4),
        /** This and the next two channels require {@link io.holdfast.core.FeatureBound#ISOLATION}. */
        RECEIVE_WAITERS(-5),
        CONSUMERS(-6),
        QUEUE_RANKING(-7),
        /** Requires {@link io.holdfast.core.FeatureBound#DIAGNOSIS}. */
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
