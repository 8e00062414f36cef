package io.holdfast.cache.web;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.service.PrefixView;
import io.holdfast.cache.service.ViewRequests;
import io.holdfast.core.Text;
import io.holdfast.web.Api;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DisconnectDetection;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Reads and watches all entries of a prefix. */
@RestController
@RequestMapping(path = Api.V1 + "/caches/{cache}/view", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class PrefixViewController {

    private static final Pattern STATE = Pattern.compile("[0-9a-f]{" + PrefixView.STATE_LENGTH + "}");

    private final ViewRequests views;
    private final PrefixViewBodies bodies;

    PrefixViewController(ViewRequests views, PrefixViewBodies bodies) {
        this.views = views;
        this.bodies = bodies;
    }

    @GetMapping
    @Operation(operationId = "getCacheView", summary = "Read or watch the entries of a prefix", description = """
            Returns all fresh and stale entries whose keys begin with `prefix`: at most 1,000 entries and 2 MiB. To \
            watch them, pass `state` as `after`, with `wait`: the request returns when the state differs, or with the \
            same state when the wait ends. It may skip intermediate states, but never the latest. Each data group is \
            read linearizably; a prefix with a part in braces, such as `{billing}/`, gives one atomic snapshot. The \
            cache must not have a backing store.""")
    @ResponseSchema(PrefixViewBodies.Body.class)
    ResponseEntity<byte[]> view(
            @PathVariable String cache,
            @Parameter(description = "Only keys with this prefix") @RequestParam(defaultValue = "") String prefix,
            @Parameter(description = "The state of the previous view") @RequestParam(required = false) @Nullable
                    String after,
            @Parameter(description = "Long-poll timeout: 0s to 60s; values above 45s are treated as 45s")
                    @RequestParam(defaultValue = "0s")
                    String wait,
            @Parameter(description = "Whether to return all values in base64, which preserves their exact bytes")
                    @RequestParam(defaultValue = "false")
                    boolean base64,
            @Parameter(hidden = true) HttpServletRequest request) {
        if (Text.bytesOf(prefix) > CacheLimits.KEY_BYTES_MAX) {
            throw ProblemException.badRequest(
                    "\"prefix\" must have at most " + CacheLimits.KEY_BYTES_MAX + " bytes, like a key");
        }
        if (after != null && !after.isEmpty() && !STATE.matcher(after).matches()) {
            throw ProblemException.badRequest(
                    "\"after\" must be the state of an earlier view, not " + RequestInput.quoted(after));
        }
        var view = views.read(
                cache,
                prefix,
                after,
                PollTimeout.parse("wait", wait),
                () -> DisconnectDetection.isClientThere(request));
        return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(bodies.of(view, base64));
    }
}
