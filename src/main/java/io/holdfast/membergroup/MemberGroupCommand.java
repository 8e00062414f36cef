package io.holdfast.membergroup;

import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.Text;

/** Commands to the state machine of member groups. */
public sealed interface MemberGroupCommand extends Command {

    /** Joins a group until the session ends; if the session is this member already, updates the member's value. */
    record Join(MemberGroupName group, MemberName member, SessionId session, String value)
            implements MemberGroupCommand {

        public Join {
            if (value.length() > MemberGroupLimits.VALUE_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a value must have at most " + MemberGroupLimits.VALUE_LENGTH_MAX + " characters");
            }
            Text.check("a value", value);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /** Leaves a group. */
    record Leave(MemberGroupName group, MemberName member, SessionId session) implements MemberGroupCommand {}
}
