package io.holdfast.session;

import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;

/** The events of sessions. */
public sealed interface SessionEvent extends Event {

    @Override
    SessionId session();

    record Opened(SessionId session, long ttlMillis) implements SessionEvent {}

    record Ended(SessionId session, Cause cause) implements SessionEvent {}

    enum Cause {
        REQUESTED,
        EXPIRED,
        UNUSED,
        /** A primitive ended the session, as its owner had requested. */
        GIVEN_UP
    }

    @Override
    default Topic topic() {
        return new SessionTopic(session());
    }

    /** The topic of all events of one session. */
    record SessionTopic(SessionId session) implements Topic {}
}
