package io.holdfast.membergroup.web;

import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;

import io.holdfast.core.Command;
import io.holdfast.membergroup.MemberGroupEvent.GroupTopic;
import io.holdfast.membergroup.MemberGroupMachine;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupView;
import io.holdfast.membergroup.web.GroupResponses.StateView;
import io.holdfast.web.Page;
import io.holdfast.web.ticket.AwaitedTicket;
import io.holdfast.web.ticket.SeenVersion;
import io.holdfast.web.ticket.TicketWaits;
import io.holdfast.web.ticket.TicketWaits.TicketQuery;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads a group, or waits until its version changes (long polling). */
@Component
final class GroupWatch {

    /** A group's state for a long poll, which keeps waiting while the client's version is current. */
    private record Watched(MemberGroupView group, long nowMillis, long after) implements AwaitedTicket {

        @Override
        public boolean isWaiting() {
            return group.version() <= after;
        }

        @Override
        public @Nullable Command claim() {
            return null;
        }
    }

    /**
     * The page of members to return.
     *
     * @param joinedAfter only members that joined after this log sequence
     */
    record Rows(long joinedAfter, int limit) {}

    private final TicketWaits ticketWaits;

    GroupWatch(TicketWaits ticketWaits) {
        this.ticketWaits = ticketWaits;
    }

    /** Returns the group as soon as its version is greater than {@code after}, or its current state after the timeout. */
    StateView watch(MemberGroupName name, Rows rows, long after, Duration timeout) {
        var seen = new SeenVersion(after);
        TicketQuery<MemberGroupMachine, Watched> ticketQuery = new TicketQuery<>(
                GROUPS,
                (groups, now) -> {
                    var group = groups.queries().inspect(name, rows.joinedAfter(), rows.limit());
                    return new Watched(group, now, seen.atMost(group.version()));
                },
                new GroupTopic(name));
        var watched = ticketWaits.poll(ticketQuery, timeout);
        var members = watched.group().members();
        var cursor = Page.cursorAfter(
                members.size() < rows.limit() ? null : members.getLast().joined());
        return StateView.of(watched.group(), watched.nowMillis(), cursor);
    }
}
