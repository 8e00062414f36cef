package io.holdfast.membergroup;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.membergroup.MemberGroupEvent.Cause;
import io.holdfast.membergroup.MemberGroupQueries.Membership;
import io.holdfast.membergroup.MemberGroupResult.Reason;
import io.holdfast.membergroup.MemberGroupResult.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** A naive reference implementation of member groups: one list of members, without limits and without dropping anything. */
final class NaiveMemberGroups {

    private final List<Membership> all = new ArrayList<>();
    private final TreeMap<MemberGroupName, Long> versions = new TreeMap<>();

    CommandOutcome<MemberGroupResult> apply(Stamp at, MemberGroupCommand command) {
        return switch (command) {
            case MemberGroupCommand.Join(var group, var member, var session, var value) ->
                join(at, group, member, session, value);
            case MemberGroupCommand.Leave(var group, var member, var session) -> leave(at, group, member, session);
        };
    }

    private CommandOutcome<MemberGroupResult> join(
            Stamp at, MemberGroupName group, MemberName member, SessionId session, String value) {
        var present = find(group, member);
        if (present == null) {
            all.add(new Membership(
                    group, new GroupMember(member, session, value, at.sequence(), at.sequence(), at.millis())));
            versions.put(group, at.sequence());
            return CommandOutcome.of(
                    new MemberGroupResult.Joined(at.sequence(), at.sequence()),
                    new MemberGroupEvent.Joined(group, member, session, value));
        }
        var old = present.member();
        if (!old.session().equals(session)) {
            return CommandOutcome.of(new Refused(Reason.TAKEN));
        }
        if (old.value().equals(value)) {
            return CommandOutcome.of(new MemberGroupResult.Updated(old.joined(), versions.get(group)));
        }
        all.set(
                all.indexOf(present),
                new Membership(
                        group,
                        new GroupMember(member, session, value, old.joined(), at.sequence(), old.sinceMillis())));
        versions.put(group, at.sequence());
        return CommandOutcome.of(
                new MemberGroupResult.Updated(old.joined(), at.sequence()),
                new MemberGroupEvent.Updated(group, member, session, value));
    }

    private CommandOutcome<MemberGroupResult> leave(
            Stamp at, MemberGroupName group, MemberName member, SessionId session) {
        var present = find(group, member);
        if (present == null) {
            return CommandOutcome.of(new Refused(Reason.UNKNOWN_MEMBER));
        }
        if (!present.member().session().equals(session)) {
            return CommandOutcome.of(new Refused(Reason.TAKEN));
        }
        all.remove(present);
        versions.put(group, at.sequence());
        return CommandOutcome.of(
                new MemberGroupResult.Left(at.sequence()),
                new MemberGroupEvent.Left(group, member, session, Cause.REQUESTED));
    }

    List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        for (var membership : of(session)) {
            all.remove(membership);
            versions.put(membership.group(), at.sequence());
            events.add(new MemberGroupEvent.Left(
                    membership.group(), membership.member().member(), session, Cause.SESSION_ENDED));
        }
        return events;
    }

    private Membership find(MemberGroupName group, MemberName member) {
        return all.stream()
                .filter(each ->
                        each.group().equals(group) && each.member().member().equals(member))
                .findFirst()
                .orElse(null);
    }

    MemberGroupView inspect(MemberGroupName group, long after, int limit) {
        var members = all.stream()
                .filter(each -> each.group().equals(group))
                .map(Membership::member)
                .sorted(Comparator.comparing(GroupMember::joined))
                .toList();
        var shown = members.stream()
                .filter(member -> member.joined() > after)
                .limit(limit)
                .toList();
        return new MemberGroupView(group, versions.getOrDefault(group, 0L), shown, members.size());
    }

    List<Membership> of(SessionId session) {
        return all.stream()
                .filter(each -> each.member().session().equals(session))
                .sorted(Comparator.comparing(Membership::group)
                        .thenComparing(each -> each.member().member()))
                .toList();
    }

    int memberCount() {
        return all.size();
    }

    long groupCount() {
        return all.stream().map(Membership::group).distinct().count();
    }
}
