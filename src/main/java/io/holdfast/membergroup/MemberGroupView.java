package io.holdfast.membergroup;

import java.util.List;

/**
 * A snapshot of a group and some of its members.
 *
 * @param version the log sequence of the last change of its members or their values; never decreases
 * @param members one page of members, in the order in which they joined
 * @param memberCount the total number of members
 */
public record MemberGroupView(MemberGroupName group, long version, List<GroupMember> members, int memberCount) {}
