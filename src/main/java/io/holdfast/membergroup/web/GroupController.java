package io.holdfast.membergroup.web;

import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.membergroup.MemberGroupCommand.Leave;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupResult;
import io.holdfast.membergroup.MemberGroupResult.Joined;
import io.holdfast.membergroup.MemberGroupResult.Left;
import io.holdfast.membergroup.MemberGroupResult.Refused;
import io.holdfast.membergroup.MemberGroupResult.Updated;
import io.holdfast.membergroup.MemberName;
import io.holdfast.membergroup.web.GroupResponses.JoinedView;
import io.holdfast.membergroup.web.GroupResponses.LeftView;
import io.holdfast.membergroup.web.GroupResponses.PageView;
import io.holdfast.membergroup.web.GroupResponses.RowView;
import io.holdfast.membergroup.web.GroupResponses.StateView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.Results;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping(path = Api.V1 + "/groups", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Groups")
class GroupController {

    private static final String SESSION = "d1e2f3a4b5c6079808f9e0d1c2b3a4f5";

    private final CoordinationGroup coordinationGroup;
    private final GroupWatch groupWatch;

    GroupController(CoordinationGroup coordinationGroup, GroupWatch groupWatch) {
        this.coordinationGroup = coordinationGroup;
        this.groupWatch = groupWatch;
    }

    @PutMapping(path = "/{group}/members/{member}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "joinGroup", summary = "Join a group, or update the member's value", description = """
            The membership ends with its session. Until then the name is taken: another session gets 409 \
            `member-taken`. The same session can update the value, and keeps its position in the order of members.""")
    ResponseEntity<JoinedView> join(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "workers") @PathVariable
                    String group,
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "w1") @PathVariable
                    String member,
            @RequestBody JoinRequest body,
            CoordinationMutation mutation) {
        var command = body.parse(group(group), member(member));
        return switch (mutation.submit(command, MemberGroupResult.class)) {
            case Joined(long joined, long version) ->
                ResponseEntity.created(ResourcePath.of("groups", group)).body(JoinedView.of(command, joined, version));
            case Updated(long joined, long version) -> ResponseEntity.ok(JoinedView.of(command, joined, version));
            case Refused(var reason) ->
                throw mutation.refuse(GroupProblems.refused(command.group(), command.member(), reason));
            case MemberGroupResult other -> throw Results.unexpected(other);
        };
    }

    @DeleteMapping("/{group}/members/{member}")
    @Operation(operationId = "leaveGroup", summary = "Leave a group", description = """
            Only the session that owns the membership can remove the member. Ending that session also removes it.""")
    LeftView leave(
            @Parameter(description = "The group", example = "workers") @PathVariable String group,
            @Parameter(description = "The member", example = "w1") @PathVariable String member,
            @Parameter(description = "The session that owns the membership", example = SESSION) @RequestParam
                    String session,
            CoordinationMutation mutation) {
        var command = new Leave(group(group), member(member), RequestInput.session(session));
        return switch (mutation.submit(command, MemberGroupResult.class)) {
            case Left(long version) -> new LeftView(group, member, "LEFT", Long.toString(version));
            case Refused(var reason) ->
                throw mutation.refuse(GroupProblems.refused(command.group(), command.member(), reason));
            case MemberGroupResult other -> throw Results.unexpected(other);
        };
    }

    @GetMapping("/{group}")
    @Operation(operationId = "getGroup", summary = "Show or watch the members of a group", description = """
            Linearizable on every node. Members are listed in the order in which they joined, page by page: pass the \
            `cursor` of one page to get the next. With `after`, the request is held for up to `wait` until the \
            group's version is greater. Groups need not be created: one without members is returned as empty.""")
    StateView get(
            @Parameter(description = "The group", example = "workers") @PathVariable String group,
            @Parameter(description = "The last version that the client has seen")
                    @RequestParam(required = false)
                    @Nullable
                    String after,
            @Parameter(description = "Long-poll timeout: 0s (default) to 60s; values above 45s are treated as 45s")
                    @RequestParam(defaultValue = "0s")
                    String wait,
            @Parameter(description = "Maximum number of members per page: 1 to 500, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit,
            @Parameter(description = "The `cursor` of the previous page") @RequestParam(required = false) @Nullable
                    String cursor) {
        var row = Page.rowBefore(cursor);
        var rows = new GroupWatch.Rows(row == null ? 0 : RequestInput.number("cursor", row), RequestInput.limit(limit));
        var timeout = PollTimeout.parse("wait", wait);
        return after == null
                ? groupWatch.watch(group(group), rows, -1, Duration.ZERO)
                : groupWatch.watch(group(group), rows, RequestInput.number("after", after), timeout);
    }

    @GetMapping
    @Operation(operationId = "listGroups", summary = "List the groups with members", description = """
            Ordered by name and paginated: pass the `cursor` of one page to get the next.""")
    PageView list(@ParameterObject ListQuery query) {
        var prefix = query.start();
        var after = query.after(MemberGroupName::new);
        int rows = query.rows();
        var page = coordinationGroup.read(GROUPS, (all, _) -> all.queries().list(prefix, after, rows));
        return new PageView(
                page.stream().map(RowView::of).toList(),
                Page.cursorAfter(page.size() < rows ? null : page.getLast().group()));
    }

    private static MemberGroupName group(String name) {
        return RequestInput.name(MemberGroupName::new, name);
    }

    private static MemberName member(String name) {
        return RequestInput.name(MemberName::new, name);
    }
}
