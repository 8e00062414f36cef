package io.holdfast.membergroup;

import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;

/** Events of member groups: a member joined, changed its value or left. */
public sealed interface MemberGroupEvent extends Event {

    MemberGroupName group();

    @Override
    default Topic topic() {
        return new GroupTopic(group());
    }

    record Joined(MemberGroupName group, MemberName member, SessionId session, String value)
            implements MemberGroupEvent {}

    record Updated(MemberGroupName group, MemberName member, SessionId session, String value)
            implements MemberGroupEvent {}

    record Left(MemberGroupName group, MemberName member, SessionId session, Cause cause) implements MemberGroupEvent {}

    enum Cause {
        REQUESTED,
        SESSION_ENDED
    }

    /** The topic on which changes of a group's version are published. */
    record GroupTopic(MemberGroupName group) implements Topic {}
}
