package io.holdfast.cache.web;

import io.holdfast.cache.service.CacheRouter;
import io.holdfast.web.Api;
import io.holdfast.web.event.EventReader.EventsView;
import io.holdfast.web.event.ResourceEvents;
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

/** The events of one cache. */
@RestController
@RequestMapping(Api.V1 + "/caches/{cache}/events")
@Tag(name = "Caches")
class CacheEventController {

    private final CacheRouter cacheRouter;
    private final ResourceEvents story;

    CacheEventController(CacheRouter cacheRouter, ResourceEvents story) {
        this.cacheRouter = cacheRouter;
        this.story = story;
    }

    @GetMapping
    @Operation(operationId = "listCacheEvents", summary = "Follow the events of a cache", description = """
            Returns the events of this cache from all data groups; each event names its `group`. The feed works like \
            `/events`: without `since`, it starts now; for long polling, pass `last` as `since`, with `wait`; with \
            `Accept: text/event-stream`, it is a stream that can be resumed with `Last-Event-ID`. An id contains a \
            position for each group, so it is valid only for this feed, but on any node. Events of one group are in \
            the order in which they were applied; there is no order between groups.""")
    @Nullable
    ResponseEntity<EventsView> list(
            @PathVariable String cache,
            @Parameter(description = "The event id to resume after, or `oldest` for the oldest retained event")
                    @RequestParam(required = false)
                    @Nullable
                    String since,
            @Parameter(description = "Long-poll timeout: 0s to 60s; values above 45s are treated as 45s")
                    @RequestParam(defaultValue = "0s")
                    String wait,
            @Parameter(hidden = true) HttpServletRequest request,
            @Parameter(hidden = true) HttpServletResponse response)
            throws IOException {
        return story.tell("cache", cacheRouter.cache(cache).cache().value(), since, wait, request, response);
    }
}
