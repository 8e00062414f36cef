package io.holdfast.membergroup.web;

import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.membergroup.MemberGroupEvent;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberName;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.ApiEvent;
import io.holdfast.web.event.EventMapping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Maps events of member groups to API events. */
@Component
final class GroupEventMapping implements EventMapping {

    @Override
    public @Nullable ApiEvent of(Event event) {
        return event instanceof MemberGroupEvent happened ? tell(happened) : null;
    }

    @Override
    public List<String> types() {
        return List.of("group.joined", "group.updated", "group.left");
    }

    private static ApiEvent tell(MemberGroupEvent event) {
        return switch (event) {
            case MemberGroupEvent.Joined(var group, var member, var session, var value) ->
                of("group.joined", group, member, session).with("value", value);
            case MemberGroupEvent.Updated(var group, var member, var session, var value) ->
                of("group.updated", group, member, session).with("value", value);
            case MemberGroupEvent.Left(var group, var member, var session, var cause) ->
                of("group.left", group, member, session).with("cause", RequestInput.word(cause));
        };
    }

    private static ApiEvent of(String type, MemberGroupName group, MemberName member, SessionId session) {
        return ApiEvent.of(type, group.value()).with("member", member.value()).with("session", session.toString());
    }
}
