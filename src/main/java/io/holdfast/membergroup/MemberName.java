package io.holdfast.membergroup;

import io.holdfast.core.NameSyntax;
import io.holdfast.core.ResourceName;

/** The validated name of a group member. */
public record MemberName(String value) implements ResourceName<MemberName> {

    public MemberName {
        NameSyntax.check("a member's name", value);
    }

    @Override
    public String toString() {
        return value;
    }
}
