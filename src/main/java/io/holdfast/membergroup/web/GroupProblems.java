package io.holdfast.membergroup.web;

import io.holdfast.membergroup.MemberGroupLimits;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupResult.Reason;
import io.holdfast.membergroup.MemberName;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;

/** Maps refused group commands to problems. */
final class GroupProblems {

    static final ProblemType MEMBER_TAKEN =
            new ProblemType("member-taken", 409, "The member belongs to another session");
    static final ProblemType MEMBER_UNKNOWN = new ProblemType("member-unknown", 404, "There is no such member");
    static final ProblemType MEMBER_LIMIT = new ProblemType("member-limit", 429, "The group has too many members");
    static final ProblemType GROUP_LIMIT = new ProblemType("group-limit", 429, "There are too many groups");
    static final ProblemType SESSION_MEMBER_LIMIT =
            new ProblemType("session-member-limit", 429, "The session has too many memberships");

    private GroupProblems() {}

    static Problem refused(MemberGroupName group, MemberName member, Reason reason) {
        return switch (reason) {
            case TAKEN ->
                Problem.of(
                                MEMBER_TAKEN,
                                "member " + member + " of " + group
                                        + " belongs to another session until that session ends; use another name, or "
                                        + "end that session")
                        .with("group", group.value())
                        .with("member", member.value());
            case UNKNOWN_MEMBER -> Problem.of(MEMBER_UNKNOWN, "there is no member " + member + " in " + group);
            case MEMBERS_MAX ->
                limit(MEMBER_LIMIT, group + " has", MemberGroupLimits.MEMBERS_MAX, "members; use several groups");
            case GROUPS_MAX ->
                Problem.of(
                                GROUP_LIMIT,
                                "the limit of " + MemberGroupLimits.GROUPS_MAX
                                        + " groups with members, or your share of it, is reached; leave some")
                        .with("limit", MemberGroupLimits.GROUPS_MAX);
            case SESSION_ROWS_MAX ->
                limit(
                        SESSION_MEMBER_LIMIT,
                        "the session has",
                        MemberGroupLimits.SESSION_ROWS_MAX,
                        "memberships; use another session");
        };
    }

    private static Problem limit(ProblemType type, String what, int limit, String things) {
        return Problem.of(type, what + " " + limit + " " + things + ", which is the limit")
                .with("limit", limit);
    }
}
