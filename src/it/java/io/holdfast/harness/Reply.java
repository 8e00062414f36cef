package io.holdfast.harness;

import java.net.URI;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The outcome of a request, as the client sees it. */
public sealed interface Reply {

    /** The request got a definite response: success or rejection. */
    record Answered(
            int status,
            JsonNode body,
            String node,
            @Nullable URI location) implements Reply {}

    /** The request had no effect and never will: no quorum, overload, or no connection. */
    record Unavailable(String why) implements Reply {}

    /** The outcome is unknown: the request may have taken effect, or may do so later. */
    record Unknown(String why) implements Reply {}
}
