package io.holdfast.membergroup;

import io.holdfast.core.Result;

/** The result of a {@link MemberGroupCommand}. */
public sealed interface MemberGroupResult extends Result {

    /**
     * The session has joined as this member.
     *
     * @param joined the log sequence at which it joined
     * @param version the version of the group after the join
     */
    record Joined(long joined, long version) implements MemberGroupResult {}

    /** The session was this member already; its value is now the given one. */
    record Updated(long joined, long version) implements MemberGroupResult {}

    record Left(long version) implements MemberGroupResult {}

    record Refused(Reason reason) implements MemberGroupResult {

        @Override
        public boolean isTemporary() {
            return reason == Reason.MEMBERS_MAX || reason == Reason.SESSION_ROWS_MAX || reason == Reason.GROUPS_MAX;
        }
    }

    /** Why a command was refused. The order is part of the wire format: add new reasons at the end. */
    enum Reason {
        /** The member belongs to another session. */
        TAKEN,
        /** There is no such member. */
        UNKNOWN_MEMBER,
        MEMBERS_MAX,
        GROUPS_MAX,
        SESSION_ROWS_MAX
    }
}
