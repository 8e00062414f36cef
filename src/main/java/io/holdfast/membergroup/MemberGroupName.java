package io.holdfast.membergroup;

import io.holdfast.core.NameSyntax;
import io.holdfast.core.ResourceName;

/** The validated name of a member group. */
public record MemberGroupName(String value) implements ResourceName<MemberGroupName> {

    public MemberGroupName {
        NameSyntax.check("a group's name", value);
    }

    @Override
    public String toString() {
        return value;
    }
}
