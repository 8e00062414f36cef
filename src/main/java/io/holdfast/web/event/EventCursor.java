package io.holdfast.web.event;

import io.holdfast.web.ProblemException;
import io.holdfast.web.event.EventReader.EventView;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The position of one client in the event feed. */
interface EventCursor {

    /** Opens a cursor. */
    interface Factory {

        /** @param since the id of the event after which to start; null starts now */
        EventCursor after(@Nullable String since);
    }

    /**
     * The next events that match the filter; waits until the timeout if there are none yet.
     *
     * @throws ProblemException if some of them are no longer retained
     */
    List<EventView> next(int max, Duration timeout);

    /** The id after which to continue. */
    String last();

    /**
     * The current time on the clock that stamped the events; null if they come from several groups, which have
     * separate clocks.
     */
    default @Nullable Long nowMillis() {
        return null;
    }

    /** Whether the feed has ended: the node is stopping, or no longer receives the events of a group. */
    boolean isClosed();
}
