package io.holdfast.session.web;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.session.SessionView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The JSON responses of the session operations. Durations are in milliseconds. */
final class SessionResponses {

    private static final String FEATURE_LEVEL = "The feature level that all nodes support. From 4 on, each of them"
            + " accepts batches of lock operations, and `waited` on the session's event feed";

    private SessionResponses() {}

    /** A session that was just opened. */
    @Schema(name = "OpenedSession")
    record OpenedView(
            String session,
            String name,
            long ttlMillis,
            long lockDelayMillis,
            @Schema(description = FEATURE_LEVEL) int featureLevel) {}

    /** A session after a keepalive. */
    @Schema(name = "LivingSession")
    record LivingView(
            String session,
            long ttlMillis,
            long remainingMillis,
            @Schema(description = FEATURE_LEVEL) int featureLevel) {}

    /** A session that was ended. */
    @Schema(name = "EndedSession")
    record EndedView(
            String session,
            @Schema(allowableValues = "ENDED") String state) {}

    /**
     * A session and what it owns.
     *
     * @param contents by type: held locks, waiting tickets and so on
     */
    @Schema(name = "Session")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StateView(
            String session,
            String name,
            long ttlMillis,

            @Schema(description = "The remaining ttl; only the leader knows it") @Nullable
            Long remainingMillis,

            @Schema(
                    description =
                            "The default lock-delay: how long a lock stays unavailable to others after the session lost it")
            long lockDelayMillis,

            @Schema(
                    description =
                            "Whether the session was opened implicitly; if so, it ends once it has no holds or waits")
            boolean implicit,

            Map<String, String> metadata,

            @Schema(
                    description =
                            "Total length of each list in this response, by name; lists are truncated to 100 items")
            Map<String, Integer> counts,

            @JsonAnyGetter @Schema(hidden = true) Map<String, List<?>> contents) {

        static StateView of(
                SessionView session,
                @Nullable Long remainingMillis,
                Map<String, Integer> counts,
                Map<String, List<?>> contents) {
            return new StateView(
                    session.session().toString(),
                    session.name(),
                    session.ttlMillis(),
                    remainingMillis,
                    session.lockDelayMillis(),
                    session.implicit(),
                    session.metadata(),
                    counts,
                    contents);
        }
    }

    /** A page of sessions. */
    @Schema(name = "SessionPage")
    record PageView(
            List<StateView> sessions,

            @Schema(description = "Cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}
}
