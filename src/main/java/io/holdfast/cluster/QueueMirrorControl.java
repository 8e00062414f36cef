package io.holdfast.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows and controls the mirror: a copy of all queues outside the cluster, for disaster recovery after the loss of
 * every node. The mirror is updated asynchronously and may lag behind; no guarantee depends on it.
 */
public interface QueueMirrorControl {

    /** The state of the mirror as one node sees it. */
    enum State {
        /** No mirror is configured. */
        OFF,
        /** The store is unreachable. The mirror catches up once the store is reachable again. */
        UNREACHABLE,
        /** The mirror is replicating this cluster's queues. */
        KEEPING,
        /** The store lacks queues or messages and is being filled, or this node could not check it recently. */
        INCOMPLETE,
        /**
         * The store holds the queues of another cluster. They are not changed until an operator restores or discards
         * them.
         */
        FOREIGN,
        /** This cluster is restoring the queues of another one. */
        RESTORING
    }

    /** Why a restore or a discard was refused. */
    enum Refusal {
        /** No mirror is configured. */
        OFF,
        /** The store is unreachable. */
        UNREACHABLE,
        /** The store holds no queues of another cluster. */
        NOTHING_LEFT,
        /** This cluster already has queues. */
        NOT_EMPTY,
        /** A restore is already running. */
        UNDER_WAY
    }

    /**
     * The status of the mirror.
     *
     * @param replica whether the store is unusable because it is a replica
     * @param cluster the id of the cluster whose queues the store holds; empty if there are none or this is unknown
     * @param added messages that this node has written to it since it started
     * @param removed messages that this node has removed from it since it started
     * @param restored null if this node has not restored anything since it started
     */
    record View(
            State state,
            boolean replica,
            String cluster,
            long added,
            long removed,
            @Nullable Restored restored) {}

    /**
     * The progress of a restore.
     *
     * @param refused messages that their queue rejected, for example because it was full
     * @param expired messages that had expired
     * @param failure why the restore was aborted; empty if it was not. A repeated restore continues where it ended
     * @param missing the parts that the mirror is known to have lacked; empty until the restore is done
     */
    record Restored(
            boolean done,
            long queues,
            long messages,
            long refused,
            long expired,
            String failure,
            List<String> missing) {

        public static final Restored NOT_STARTED = new Restored(false, 0, 0, 0, 0, "", List.of());
    }

    View view();

    /**
     * Starts restoring another cluster's queues into this cluster, which must have no queues. Returns null on success,
     * otherwise the reason for the refusal.
     */
    @Nullable
    Refusal restore();

    /**
     * Deletes another cluster's queues from the store and starts mirroring this cluster. Returns null on success,
     * otherwise the reason for the refusal.
     */
    @Nullable
    Refusal discard();

    /** The implementation for a node without a mirror. */
    QueueMirrorControl NONE = new QueueMirrorControl() {

        @Override
        public View view() {
            return new View(State.OFF, false, "", 0, 0, null);
        }

        @Override
        public Refusal restore() {
            return Refusal.OFF;
        }

        @Override
        public Refusal discard() {
            return Refusal.OFF;
        }
    };
}
