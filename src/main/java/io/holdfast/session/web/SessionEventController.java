package io.holdfast.session.web;

import static io.holdfast.session.SessionPrimitive.SESSIONS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionView;
import io.holdfast.web.Api;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.EventReader.EventsView;
import io.holdfast.web.event.SessionEvents;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The events of one session. */
@RestController
@RequestMapping(Api.V1 + "/sessions/{session}/events")
@Tag(name = "Sessions")
class SessionEventController {

    private final CoordinationGroup coordinationGroup;
    private final SessionEvents events;

    SessionEventController(CoordinationGroup coordinationGroup, SessionEvents events) {
        this.coordinationGroup = coordinationGroup;
        this.events = events;
    }

    @GetMapping
    @Operation(operationId = "listSessionEvents", summary = "Follow the events of a session", description = """
            Returns the events of the session and of its locks, permits, elections and memberships, so that a client \
            learns at once that a lock was lost, or that its release was requested. The feed works like `/events`, \
            and has the same ids: without `since`, it starts now; for long polling, pass `last` as `since`, with \
            `wait`; with `Accept: text/event-stream`, it is a stream that can be resumed with `Last-Event-ID`. When \
            the session has ended and its last events were read, the response is 410 `session-gone`. With \
            `until`, it has the latest 100 events, also of an ended session.""")
    @Nullable
    ResponseEntity<EventsView> list(
            @Parameter(description = "The session", example = SessionController.EXAMPLE) @PathVariable String session,
            @Parameter(
                            description = "Only events of these types, such as lock.lost,semaphore.lost, and those of"
                                    + " the session itself")
                    @RequestParam(required = false)
                    @Nullable
                    String types,
            @Parameter(
                            description =
                                    "Whether to omit locks and permits that were granted without a wait, and waits that ended"
                                            + " during the `poll` of a batch")
                    @RequestParam(defaultValue = "false")
                    boolean waited,
            @Parameter(description = "The event id to resume after, or `oldest` for the oldest retained event")
                    @RequestParam(required = false)
                    @Nullable
                    String since,
            @Parameter(description = "Returns past events instead: the latest ones up to this id, or up to `newest`")
                    @RequestParam(required = false)
                    @Nullable
                    String until,
            @Parameter(description = "Long-poll timeout: 0s to 60s; values above 45s are treated as 45s")
                    @RequestParam(defaultValue = "0s")
                    String wait,
            @Parameter(hidden = true) HttpServletRequest request,
            @Parameter(hidden = true) HttpServletResponse response)
            throws IOException {
        var id = RequestInput.session(session);
        // This node's replica may lag behind and lack the session.
        boolean isOpen = isKnown(id) || coordinationGroup.read(SESSIONS, (sessions, _) -> sessions.find(id)) != null;
        requireAccess(id);
        return events.tell(
                id,
                new SessionEvents.Selection(types, waited),
                () -> isOpen && isKnown(id) ? null : SessionController.gone(id),
                since,
                until,
                wait,
                request,
                response);
    }

    /**
     * Rejects the request unless the caller may see the session. The owner of an ended session is no longer known, so
     * its last events require permission to see all sessions.
     */
    private void requireAccess(SessionId session) {
        if (SessionController.seesAll()) {
            return;
        }
        var view = local(session);
        if (view == null) {
            throw SessionController.gone(session);
        }
        SessionController.requireOwn(view);
    }

    private boolean isKnown(SessionId session) {
        return local(session) != null;
    }

    private @Nullable SessionView local(SessionId session) {
        return coordinationGroup.readLocal(SESSIONS, (sessions, _) -> sessions.find(session));
    }
}
