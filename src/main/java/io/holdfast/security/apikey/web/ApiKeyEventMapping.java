package io.holdfast.security.apikey.web;

import io.holdfast.core.Event;
import io.holdfast.security.apikey.ApiKeyEvent;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.ApiEvent;
import io.holdfast.web.event.EventMapping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Converts API key events to JSON. */
@Component
final class ApiKeyEventMapping implements EventMapping {

    @Override
    public @Nullable ApiEvent of(Event event) {
        return event instanceof ApiKeyEvent keyEvent ? toApi(keyEvent) : null;
    }

    @Override
    public List<String> types() {
        return List.of("key.created", "key.ended");
    }

    private static ApiEvent toApi(ApiKeyEvent event) {
        return switch (event) {
            case ApiKeyEvent.Created(var key, var principal) ->
                ApiEvent.of("key.created", principal).with("key", key.toString());
            case ApiKeyEvent.Ended(var key, var principal, var cause) ->
                ApiEvent.of("key.ended", principal).with("key", key.toString()).with("cause", RequestInput.word(cause));
        };
    }
}
