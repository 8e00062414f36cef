package io.holdfast.web.event;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.EventReader.Choice;
import io.holdfast.web.event.EventReader.EventsView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping(Api.V1 + "/events")
@Tag(name = "Events")
class EventController {

    private final EventReader coordination;
    private final DataGroups groups;
    private final DataGroupFeeds dataFeeds;
    private final EventStreams streams;

    EventController(EventReader coordination, DataGroups groups, DataGroupFeeds dataFeeds, EventStreams streams) {
        this.coordination = coordination;
        this.groups = groups;
        this.dataFeeds = dataFeeds;
        this.streams = streams;
    }

    @GetMapping
    @Operation(operationId = "listEvents", summary = "Read or follow the event feed", description = """
            Without `since` the feed starts now, and `last` has the current position. Pass it as `since`, with \
            `wait`, to hold the request until a matching event occurs (long polling). With `Accept: \
            text/event-stream` the response is a stream of server-sent events, which a browser resumes by itself \
            with `Last-Event-ID`. Each Raft group has a feed of its own, whose ids are the same on all nodes. Events \
            are delivered at least once, in the order in which they were applied. The newest 10,000 are retained; a \
            request for older ones gets 410, and the client must read the state again. With `until`, the \
            response has the latest events that match, oldest first.""")
    @Nullable
    ResponseEntity<EventsView> list(
            @Parameter(description = "Only events of resources whose names start with this prefix")
                    @RequestParam(required = false)
                    @Nullable
                    String prefix,
            @Parameter(description = "Only events of these types, such as lock.granted,lock.lost")
                    @RequestParam(required = false)
                    @Nullable
                    String types,
            @Parameter(
                            description =
                                    "The Raft group: `coordination` (default), or a data group such as `data-0` for"
                                            + " queue shard events")
                    @RequestParam(required = false)
                    @Nullable
                    String group,
            @Parameter(description = "The event id to resume after, or `oldest` to start at the oldest retained event")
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
            @Parameter(description = "Maximum number of events: 1 to 500, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit,
            @Parameter(hidden = true) HttpServletRequest request,
            @Parameter(hidden = true) HttpServletResponse response)
            throws IOException {
        var eventReader = eventReader(group);
        var choice = choice(prefix, types);
        int max = RequestInput.limit(limit);
        if (until != null) {
            return EventStreams.answerHistory(() -> eventReader.history(until, choice, max), since, wait, request);
        }
        return streams.answer(
                from -> new GroupEventCursor(eventReader, choice, from), since, wait, max, request, response);
    }

    private EventReader eventReader(@Nullable String group) {
        if (group == null || group.isEmpty() || group.equals(CoordinationGroup.GROUP)) {
            return coordination;
        }
        for (int number = 0; number < groups.count(); number++) {
            if (groups.group(number).name().equals(group)) {
                return coordination.of(group, dataFeeds.open(number));
            }
        }
        throw ProblemException.badRequest("there is no group " + RequestInput.quoted(group)
                + "; the groups are coordination, data-0, data-1 and so on");
    }

    private Choice choice(@Nullable String prefix, @Nullable String types) {
        var chosen = coordination.types(types);
        var begin = RequestInput.prefix(prefix);
        return form -> form.name().startsWith(begin) && (chosen.isEmpty() || chosen.contains(form.type()));
    }
}
