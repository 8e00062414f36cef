package io.holdfast.membergroup;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one group with members, indexed by name and by the order of joining. */
final class MemberGroup {

    final MemberGroupName name;
    /** Members by the log sequence at which they joined; it is unique, because a log entry lets at most one join. */
    final TreeMap<Long, GroupMember> byAge = new TreeMap<>();

    private final Map<MemberName, GroupMember> byName = new TreeMap<>();
    long version;

    MemberGroup(MemberGroupName name, long version) {
        this.name = name;
        this.version = version;
    }

    @Nullable
    GroupMember member(MemberName member) {
        return byName.get(member);
    }

    /** Adds a member, or replaces the one with the same name and join sequence. */
    void put(GroupMember member) {
        byAge.put(member.joined(), member);
        byName.put(member.member(), member);
    }

    void remove(GroupMember member) {
        byAge.remove(member.joined());
        byName.remove(member.member());
    }

    int size() {
        return byAge.size();
    }
}
