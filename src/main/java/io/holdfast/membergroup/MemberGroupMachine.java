package io.holdfast.membergroup;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.SharedTable;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupCommand.Leave;
import io.holdfast.membergroup.MemberGroupQueries.Membership;
import io.holdfast.membergroup.MemberGroupResult.Reason;
import io.holdfast.membergroup.MemberGroupResult.Refused;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of member groups: each member stays as long as its session lives.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 a member belongs to exactly one session, and that session lives;
 * <li>INV-2 members are ordered by the time they joined; a new value does not move them;
 * <li>INV-3 a group's version never decreases, and increases with each change of its members, also when the last one
 * leaves.
 * </ul>
 */
public final class MemberGroupMachine implements Machine<MemberGroupCommand>, SharedTable {

    /** A membership, in the index by session. */
    private record Entry(MemberGroupName group, MemberName member) implements Comparable<Entry> {

        @Override
        public int compareTo(Entry other) {
            int byGroup = group.compareTo(other.group);
            return byGroup != 0 ? byGroup : member.compareTo(other.member);
        }
    }

    /** @param floor the greatest version of an empty group whose own version is no longer stored */
    private record Head(int groups, int empty, long floor) {}

    /** A snapshot row of a group, followed by the rows of its members. */
    private record GroupRow(MemberGroupName group, long version, int members) {}

    private record EmptyRow(MemberGroupName group, long version) {}

    /** Estimated heap size of a group and of a member with short names, without the member's value. */
    private static final int GROUP_HEAP_BYTES = 350;

    private static final int MEMBER_HEAP_BYTES = 370;

    private final TreeMap<MemberGroupName, MemberGroup> groups = new TreeMap<>();
    /** Versions of empty groups, oldest first, so that watching clients learn that the last member has left. */
    private final Map<MemberGroupName, Long> empty = new LinkedHashMap<>();

    private final SessionIndex<Entry, MemberGroup> sessionIndex = new SessionIndex<>();
    private long floor;
    private int members;
    private long valueBytes;

    @Override
    public CommandOutcome<MemberGroupResult> apply(Stamp at, MemberGroupCommand command) {
        return switch (command) {
            case Join join -> join(at, join);
            case Leave leave -> leave(at, leave);
        };
    }

    private CommandOutcome<MemberGroupResult> join(Stamp at, Join command) {
        var group = groups.get(command.group());
        var present = group == null ? null : group.member(command.member());
        if (group != null && present != null) {
            return update(at, command, group, present);
        }
        if (sessionIndex.count(command.session()) >= MemberGroupLimits.SESSION_ROWS_MAX) {
            return refused(Reason.SESSION_ROWS_MAX);
        }
        if (group == null && groups.size() >= MemberGroupLimits.GROUPS_MAX) {
            return refused(Reason.GROUPS_MAX);
        }
        if (group != null && group.size() >= MemberGroupLimits.MEMBERS_MAX) {
            return refused(Reason.MEMBERS_MAX);
        }
        var joined = group == null ? begin(command.group()) : group;
        add(
                joined,
                new GroupMember(
                        command.member(),
                        command.session(),
                        command.value(),
                        at.sequence(),
                        at.sequence(),
                        at.millis()));
        joined.version = at.sequence();
        return CommandOutcome.of(
                new MemberGroupResult.Joined(at.sequence(), at.sequence()),
                new MemberGroupEvent.Joined(command.group(), command.member(), command.session(), command.value()));
    }

    private MemberGroup begin(MemberGroupName name) {
        var group = new MemberGroup(name, version(name));
        empty.remove(name);
        groups.put(name, group);
        return group;
    }

    private void add(MemberGroup group, GroupMember member) {
        group.put(member);
        sessionIndex.addHold(member.session(), new Entry(group.name, member.member()), group);
        members++;
        valueBytes += member.value().length();
    }

    /** Updates the value of a member. An equal value changes no version and emits no event, so no watcher wakes. */
    private CommandOutcome<MemberGroupResult> update(Stamp at, Join command, MemberGroup group, GroupMember present) {
        if (!present.session().equals(command.session())) {
            return refused(Reason.TAKEN);
        }
        if (present.value().equals(command.value())) {
            return CommandOutcome.of(new MemberGroupResult.Updated(present.joined(), group.version));
        }
        group.put(new GroupMember(
                present.member(),
                present.session(),
                command.value(),
                present.joined(),
                at.sequence(),
                present.sinceMillis()));
        group.version = at.sequence();
        valueBytes += command.value().length() - present.value().length();
        return CommandOutcome.of(
                new MemberGroupResult.Updated(present.joined(), group.version),
                new MemberGroupEvent.Updated(group.name, present.member(), present.session(), command.value()));
    }

    private CommandOutcome<MemberGroupResult> leave(Stamp at, Leave command) {
        var group = groups.get(command.group());
        var member = group == null ? null : group.member(command.member());
        if (group == null || member == null) {
            return refused(Reason.UNKNOWN_MEMBER);
        }
        if (!member.session().equals(command.session())) {
            return refused(Reason.TAKEN);
        }
        remove(at, group, member);
        return CommandOutcome.of(
                new MemberGroupResult.Left(at.sequence()), left(group, member, MemberGroupEvent.Cause.REQUESTED));
    }

    private static MemberGroupEvent left(MemberGroup group, GroupMember member, MemberGroupEvent.Cause cause) {
        return new MemberGroupEvent.Left(group.name, member.member(), member.session(), cause);
    }

    /**
     * Removes a member; all memberships end through this method. If the group becomes empty, only its version is kept.
     */
    private void remove(Stamp at, MemberGroup group, GroupMember member) {
        group.remove(member);
        group.version = at.sequence();
        members--;
        valueBytes -= member.value().length();
        sessionIndex.removeHold(member.session(), new Entry(group.name, member.member()));
        if (group.size() == 0) {
            groups.remove(group.name);
            empty.put(group.name, group.version);
            dropOldestVersion();
        }
    }

    private void dropOldestVersion() {
        if (empty.size() > MemberGroupLimits.EMPTY_MAX) {
            var oldest = empty.entrySet().iterator();
            floor = Math.max(floor, oldest.next().getValue());
            oldest.remove();
        }
    }

    private static CommandOutcome<MemberGroupResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        new TreeMap<>(sessionIndex.holds(session)).forEach((entry, group) -> {
            var member = group.member(entry.member());
            if (member == null) {
                throw new IllegalStateException("INV-1: a session without its member: " + entry);
            }
            remove(at, group, member);
            events.add(left(group, member, MemberGroupEvent.Cause.SESSION_ENDED));
        });
        return events;
    }

    @Override
    public boolean uses(SessionId session) {
        return sessionIndex.has(session);
    }

    /**
     * The version of a group, with or without members. For an unknown group it is at least that of every group that was
     * dropped.
     */
    long version(MemberGroupName name) {
        var group = groups.get(name);
        return group != null ? group.version : empty.getOrDefault(name, floor);
    }

    /** Read-only queries. */
    public MemberGroupQueries queries() {
        return new MemberGroupQueries(this, groups);
    }

    List<Membership> membershipsOf(SessionId session, int limit) {
        var found = new ArrayList<Membership>();
        sessionIndex.holds(session).forEach((entry, group) -> {
            var member = group.member(entry.member());
            if (member != null && found.size() < limit) {
                found.add(new Membership(entry.group(), member));
            }
        });
        return found;
    }

    /** The number of groups with members. */
    public int groupCount() {
        return groups.size();
    }

    public int memberCount() {
        return members;
    }

    @Override
    public SessionIndex<?, ?> sessionIndex() {
        return sessionIndex;
    }

    @Override
    public @Nullable Result refusalBeyondShare(Command command, String principal) {
        return command instanceof Join join
                        && sessionIndex.hasFullShare(principal, groups.size(), MemberGroupLimits.GROUPS_MAX)
                        && !groups.containsKey(join.group())
                ? new Refused(Reason.GROUPS_MAX)
                : null;
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.GROUPS, sessionIndex.largestPrincipal(), groups.size(), MemberGroupLimits.GROUPS_MAX);
        report.add(Limit.VACANT_VERSIONS, empty.size(), MemberGroupLimits.EMPTY_MAX);
        sessionIndex.reportUsage(report, MemberGroupLimits.SESSION_ROWS_MAX, heapBytes());
    }

    @Override
    public boolean growsBy(MemberGroupCommand command) {
        if (!(command instanceof Join join)) {
            return true;
        }
        var group = groups.get(join.group());
        var present = group == null ? null : group.member(join.member());
        return present == null
                || !present.session().equals(join.session())
                || join.value().length() > present.value().length();
    }

    @Override
    public long heapBytes() {
        return (long) groups.size() * GROUP_HEAP_BYTES + (long) members * MEMBER_HEAP_BYTES + valueBytes;
    }

    @Override
    public void save(RowSink sink) {
        sink.put(new Head(groups.size(), empty.size(), floor));
        for (var group : groups.values()) {
            sink.put(new GroupRow(group.name, group.version, group.size()));
            group.byAge.values().forEach(sink::put);
        }
        empty.forEach((name, version) -> sink.put(new EmptyRow(name, version)));
    }

    @Override
    public void load(RowSource source, int version) {
        var head = source.take(Head.class);
        floor = head.floor();
        for (int left = head.groups(); left > 0; left--) {
            var row = source.take(GroupRow.class);
            var group = new MemberGroup(row.group(), row.version());
            groups.put(group.name, group);
            for (int more = row.members(); more > 0; more--) {
                add(group, source.take(GroupMember.class));
            }
        }
        for (int left = head.empty(); left > 0; left--) {
            var row = source.take(EmptyRow.class);
            empty.put(row.group(), row.version());
        }
    }

    /** The number of the session's memberships. */
    public int membershipCount(SessionId session) {
        return sessionIndex.holds(session).size();
    }
}
