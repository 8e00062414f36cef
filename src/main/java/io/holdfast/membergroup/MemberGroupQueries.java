package io.holdfast.membergroup;

import io.holdfast.core.PrefixScan;
import io.holdfast.core.Ranges;
import io.holdfast.core.SessionId;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Read-only queries of member groups. Results are copies; call it on the thread that may read the state machine. */
public final class MemberGroupQueries {

    /** Maximum number of memberships of a session in one result. */
    public static final int SHOWN_MAX = 100;

    private final MemberGroupMachine machine;
    private final TreeMap<MemberGroupName, MemberGroup> groups;

    MemberGroupQueries(MemberGroupMachine machine, TreeMap<MemberGroupName, MemberGroup> groups) {
        this.machine = machine;
        this.groups = groups;
    }

    /**
     * Returns a group with some of its members. A group without members has a version too.
     *
     * @param after only members that joined after this log sequence; 0 returns all
     * @param limit the largest number of members
     */
    public MemberGroupView inspect(MemberGroupName name, long after, int limit) {
        var group = groups.get(name);
        return group == null
                ? new MemberGroupView(name, machine.version(name), List.of(), 0)
                : new MemberGroupView(
                        name,
                        group.version,
                        Ranges.stream(group.byAge.tailMap(after, false).values())
                                .limit(limit)
                                .toList(),
                        group.size());
    }

    /** Lists groups that have members by name, after {@code after}, without their members. */
    public List<MemberGroupView> list(String prefix, @Nullable MemberGroupName after, int limit) {
        return PrefixScan.of(groups, prefix, after, MemberGroupName::new)
                .limit(limit)
                .map(group -> new MemberGroupView(group.name, group.version, List.of(), group.size()))
                .toList();
    }

    /** A group and one of its members. */
    public record Membership(MemberGroupName group, GroupMember member) {}

    /** The memberships of a session, ordered by group name. */
    public List<Membership> of(SessionId session) {
        return machine.membershipsOf(session, SHOWN_MAX);
    }
}
