package io.holdfast.session.web;

import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.web.Durations;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON body of a request to open a session. */
record OpenSessionRequest(
        @Schema(description = "A label for the session; need not be unique") @Nullable
        String name,

        @Schema(description = "How long the session lives without a keepalive: 2s to 1h, by default 15s") @Nullable
        String ttl,

        @Schema(
                description =
                        "The default lock-delay: how long a lock stays unavailable to others after the session lost it"
                                + " without releasing it; 0s (the default) to 60s. An acquire can set its own")
        @Nullable
        String lockDelay,

        @Schema(description = "Anything that helps to identify the client, such as host and pid; at most 16 entries")
        @Nullable
        Map<String, @Nullable String> metadata) {

    private static final long TTL_MILLIS_DEFAULT = 15_000;

    static final OpenSessionRequest DEFAULTS = new OpenSessionRequest(null, null, null, null);

    OpenSession parse(SessionId session) {
        long ttlMillis = Durations.millis("ttl", ttl, TTL_MILLIS_DEFAULT);
        long lockDelayMillis = Durations.millis("lockDelay", lockDelay, 0);
        var entries = new TreeMap<String, String>();
        if (metadata != null) {
            metadata.forEach((key, value) -> entries.put(key, RequestInput.required("metadata." + key, value)));
        }
        return RequestInput.valid(
                () -> new OpenSession(session, name == null ? "" : name, ttlMillis, lockDelayMillis, entries));
    }
}
