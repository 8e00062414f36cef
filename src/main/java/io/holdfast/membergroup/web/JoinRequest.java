package io.holdfast.membergroup.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberName;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The body of a request to join a group. */
record JoinRequest(
        @Schema(
                description = "The session that owns the membership; when it ends, the member leaves",
                requiredMode = REQUIRED)
        @Nullable
        String session,

        @Schema(description = "Data about the member for other clients, such as its address; at most 1,024 characters")
        @Nullable
        String value) {

    Join parse(MemberGroupName group, MemberName member) {
        var living = RequestInput.session(session);
        return RequestInput.valid(() -> new Join(group, member, living, value == null ? "" : value));
    }
}
