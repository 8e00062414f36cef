package io.holdfast.membergroup;

import io.holdfast.core.SessionId;

/**
 * A member of a group, with the session that owns it.
 *
 * @param joined the log sequence at which it joined; distinguishes successive members of the same name
 * @param updated the log sequence at which it set its current value
 * @param sinceMillis the cluster time at which it joined
 */
public record GroupMember(
        MemberName member, SessionId session, String value, long joined, long updated, long sinceMillis) {}
