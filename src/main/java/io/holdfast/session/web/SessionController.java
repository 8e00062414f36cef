package io.holdfast.session.web;

import static io.holdfast.session.SessionPrimitive.SESSIONS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.core.AccessRole;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionResult.Ended;
import io.holdfast.session.SessionResult.Opened;
import io.holdfast.session.SessionView;
import io.holdfast.session.web.SessionResponses.EndedView;
import io.holdfast.session.web.SessionResponses.LivingView;
import io.holdfast.session.web.SessionResponses.OpenedView;
import io.holdfast.session.web.SessionResponses.PageView;
import io.holdfast.session.web.SessionResponses.StateView;
import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.holdfast.web.Page;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.SessionResources;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP operations of sessions: open, keep alive, end, get and list. */
@RestController
@RequestMapping(path = Api.V1 + "/sessions", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Sessions")
class SessionController {

    static final String EXAMPLE = "7f3b0f6c2f7d4d0f9c1a5e8b6d2c4a10";

    private static final String REMAINING =
            "Whether to ask the leader, so that the response includes `remainingMillis`";

    private final CoordinationGroup coordinationGroup;
    private final SessionLeases leases;
    private final RandomIds randomIds;
    private final List<SessionResources> contents;
    private final FeatureLevel featureLevel;

    SessionController(
            CoordinationGroup coordinationGroup,
            SessionLeases leases,
            RandomIds randomIds,
            List<SessionResources> contents,
            FeatureLevel featureLevel) {
        this.coordinationGroup = coordinationGroup;
        this.leases = leases;
        this.randomIds = randomIds;
        this.contents = contents;
        this.featureLevel = featureLevel;
    }

    @PostMapping(consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "openSession", summary = "Open a session", description = """
            A session owns locks, permits and other resources, and releases all of them when it ends: on request, or \
            when no keepalive has arrived for its whole ttl. Send one every third of the ttl.""")
    ResponseEntity<OpenedView> open(
            @RequestBody(required = false) @Nullable OpenSessionRequest body, CoordinationMutation mutation) {
        var command = (body == null ? OpenSessionRequest.DEFAULTS : body).parse(randomIds.session());
        mutation.admitSession();
        var opened = mutation.submit(command, Opened.class);
        var view = new OpenedView(
                opened.session().toString(),
                command.name(),
                opened.ttlMillis(),
                command.lockDelayMillis(),
                featureLevel.agreed());
        return ResponseEntity.created(URI.create(Api.V1 + "/sessions/" + view.session()))
                .body(view);
    }

    @PostMapping("/{session}/keepalive")
    @Operation(operationId = "keepSessionAlive", summary = "Keep a session alive", description = """
            Restarts the session's ttl. Returns 410 if the session has ended: everything it held is then lost, and all \
            work under it has to stop.""")
    LivingView keepAlive(@Parameter(description = "The session", example = EXAMPLE) @PathVariable String session) {
        var id = RequestInput.session(session);
        requireOwn(coordinationGroup.readLocal(SESSIONS, (sessions, _) -> sessions.find(id)));
        long remaining = leases.keepAlive(id).orElseThrow(() -> gone(id));
        var view = coordinationGroup.readLocal(SESSIONS, (sessions, _) -> sessions.find(id));
        if (view == null) {
            throw gone(id);
        }
        return new LivingView(session, view.ttlMillis(), remaining, featureLevel.agreed());
    }

    @DeleteMapping("/{session}")
    @Operation(operationId = "endSession", summary = "End a session", description = """
            Immediately releases everything the session holds, and cancels its waiting requests.""")
    EndedView end(
            @Parameter(description = "The session", example = EXAMPLE) @PathVariable String session,
            CoordinationMutation mutation) {
        var ended = mutation.submit(new EndSession(RequestInput.session(session)), Ended.class);
        return new EndedView(ended.session().toString(), "ENDED");
    }

    @GetMapping("/{session}")
    @Operation(operationId = "getSession", summary = "Get a session and what it owns", description = """
            Linearizable on every node. Only the leader knows the remaining ttl.""")
    StateView get(
            @Parameter(description = "The session", example = EXAMPLE) @PathVariable String session,
            @Parameter(description = REMAINING) @RequestParam(defaultValue = "false") boolean remaining) {
        var id = RequestInput.session(session);
        if (remaining) {
            coordinationGroup.requireLeader();
        }
        var view = coordinationGroup.read(SESSIONS, (sessions, _) -> sessions.find(id));
        if (view == null) {
            throw gone(id);
        }
        if (!seesAll()) {
            requireOwn(view);
        }
        return state(view);
    }

    @GetMapping
    @Operation(operationId = "listSessions", summary = "List sessions", description = """
            In no particular order, page by page: pass the `cursor` of one page to get the next. Shows only your own \
            sessions, unless your key has the role operator and no rules.""")
    PageView list(
            @Parameter(description = "Only sessions whose name starts with this prefix")
                    @RequestParam(defaultValue = "")
                    String prefix,
            @Parameter(description = "The maximum number of sessions on a page: 1 to 500, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit,
            @Parameter(description = "The `cursor` of the previous page") @RequestParam(required = false) @Nullable
                    String cursor,
            @Parameter(description = REMAINING) @RequestParam(defaultValue = "false") boolean remaining) {
        if (remaining) {
            coordinationGroup.requireLeader();
        }
        var row = Page.rowBefore(cursor);
        var after = row == null ? null : RequestInput.session(row);
        int rows = RequestInput.limit(limit);
        var caller = Caller.current();
        boolean all = seesAll();
        var page = coordinationGroup.read(
                SESSIONS,
                (sessions, _) -> sessions.list(
                        session -> session.name().startsWith(prefix) && (all || caller.owns(session.principal())),
                        after,
                        rows));
        return new PageView(
                page.stream().map(this::state).toList(),
                Page.cursorAfter(page.size() < rows ? null : page.getLast().session()));
    }

    static void requireOwn(@Nullable SessionView view) {
        if (view != null) {
            Caller.current().requireOwn(view.principal(), "session " + view.session());
        }
    }

    /** Whether the caller may see the sessions of other principals. */
    static boolean seesAll() {
        var access = Caller.current().access();
        return access.isEverywhere() && access.allows(AccessRole.OPERATOR);
    }

    private StateView state(SessionView view) {
        Map<String, List<?>> owned = new LinkedHashMap<>();
        contents.forEach(kind -> owned.put(kind.name(), kind.of(view.session())));
        Map<String, Integer> counts = new LinkedHashMap<>();
        contents.forEach(kind -> counts.put(kind.name(), kind.count(view.session())));
        var remaining = leases.remainingMillis(view.session());
        return StateView.of(view, remaining.isPresent() ? remaining.getAsLong() : null, counts, owned);
    }

    static ProblemException gone(SessionId session) {
        return new ProblemException(Problem.of(
                        ProblemType.SESSION_GONE,
                        "session " + session
                                + " has ended or never existed, and everything it held has been released; open"
                                + " another one")
                .with("session", session.toString()));
    }
}
