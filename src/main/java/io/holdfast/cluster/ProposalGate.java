package io.holdfast.cluster;

import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Holds back proposals to a data group's log on its leader until they may be appended. */
public interface ProposalGate {

    /** Admits every request at once. */
    ProposalGate OPEN = new ProposalGate() {
        @Override
        public @Nullable Pass admit(Request request, Payload note) {
            return null;
        }
    };

    /**
     * Returns once the request may be proposed; blocks until then.
     *
     * @param note a message to the gate from the node that first received the request; empty if there is none
     * @return a callback for the outcome of the request; null if none is needed
     * @throws ClusterException the request must not be proposed; nothing was changed
     */
    @Nullable
    Pass admit(Request request, Payload note);

    /**
     * Called on the applying thread when this node has applied all entries of earlier terms, before it proposes
     * anything as the leader of this term.
     *
     * @param replica reads the local replica, even if it has been taken out of service since the election
     */
    default void leading(long term, Function<RemoteQuery<?>, RemoteQueryResult> replica) {}

    /** Called when this node loses leadership; all passes issued earlier become invalid. */
    default void steppedDown() {}

    /** Called on the applying thread of every node after each entry that caused events. */
    default void applied(List<Event> events) {}

    /**
     * A permission to propose one request. Exactly one of {@link #applied}, {@link #withdrawn} and {@link #lost} is
     * called in the end.
     */
    interface Pass {

        /**
         * Whether the permission is still valid for an entry of this term. Called under locks of the log, so it must
         * not block.
         */
        boolean isValidIn(long term);

        /**
         * Called on the applying thread when the request has been applied.
         *
         * @param replayed whether it was a retry, which changed nothing
         */
        void applied(boolean replayed);

        /**
         * A message to the node that first received the request, read after the request was applied; empty if there is
         * none.
         */
        default Payload note() {
            return Payload.NONE;
        }

        /** The request is not in the log and never will be. */
        void withdrawn();

        /** It is unknown whether the request will be applied. */
        void lost();
    }
}
