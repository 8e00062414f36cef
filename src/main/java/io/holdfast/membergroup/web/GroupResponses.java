package io.holdfast.membergroup.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.membergroup.GroupMember;
import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupQueries.Membership;
import io.holdfast.membergroup.MemberGroupView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON responses of the group operations. Versions and other 64-bit numbers are strings. */
final class GroupResponses {

    private GroupResponses() {}

    /** The response to a join or an update. */
    @Schema(name = "JoinedMember")
    record JoinedView(
            String group,
            String member,
            String session,
            String value,

            @Schema(description = "An increasing number that distinguishes successive members of this name")
            String joined,

            @Schema(description = "The version of the group after the change")
            String version) {

        static JoinedView of(Join asked, long joined, long version) {
            return new JoinedView(
                    asked.group().value(),
                    asked.member().value(),
                    asked.session().toString(),
                    asked.value(),
                    Long.toString(joined),
                    Long.toString(version));
        }
    }

    /** The response to leaving a group. */
    @Schema(name = "LeftMember")
    record LeftView(
            String group,
            String member,
            @Schema(allowableValues = "LEFT") String state,
            String version) {}

    /** A member of a group. */
    @Schema(name = "GroupMember")
    record MemberView(String member, String session, String value, String joined, long memberMillis) {

        static MemberView of(GroupMember member, long nowMillis) {
            return new MemberView(
                    member.member().value(),
                    member.session().toString(),
                    member.value(),
                    Long.toString(member.joined()),
                    Math.max(0, nowMillis - member.sinceMillis()));
        }
    }

    /** A group with one page of its members. */
    @Schema(name = "Group")
    record StateView(
            String group,

            @Schema(description = "Increases with each change of the members or their values")
            String version,

            int memberCount,

            @Schema(description = "In the order in which they joined")
            List<MemberView> members,

            @Schema(description = "Cursor for the next page of members; null on the last page") @JsonInclude @Nullable
            String cursor) {

        static StateView of(MemberGroupView group, long nowMillis, @Nullable String cursor) {
            return new StateView(
                    group.group().value(),
                    Long.toString(group.version()),
                    group.memberCount(),
                    group.members().stream()
                            .map(member -> MemberView.of(member, nowMillis))
                            .toList(),
                    cursor);
        }
    }

    /** A row in the list of groups. */
    @Schema(name = "GroupRow")
    record RowView(String group, String version, int memberCount) {

        static RowView of(MemberGroupView group) {
            return new RowView(group.group().value(), Long.toString(group.version()), group.memberCount());
        }
    }

    /** A page of groups. */
    @Schema(name = "GroupPage")
    record PageView(
            List<RowView> groups,

            @Schema(description = "Cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}

    /** A membership in the description of a session. */
    @Schema(name = "SessionMembership")
    record SessionMembershipView(String group, String member, String value) {

        static SessionMembershipView of(Membership membership) {
            return new SessionMembershipView(
                    membership.group().value(),
                    membership.member().member().value(),
                    membership.member().value());
        }
    }
}
