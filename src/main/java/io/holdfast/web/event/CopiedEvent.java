package io.holdfast.web.event;

import io.holdfast.core.Event;
import io.holdfast.core.Topic;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * An event in a {@link FeedCopy}. Internal events have no wire format, so nodes exchange the API's form. It is retained
 * as JSON, which takes less memory than a map of its fields.
 *
 * @param json empty if the event is not public
 */
record CopiedEvent(String json) implements Event {

    private record Content(String type, String name, Map<String, Object> fields) {}

    /** No request waits for a copied event by its topic. */
    private record NoTopic() implements Topic {}

    static CopiedEvent of(@Nullable ApiEvent form) {
        return new CopiedEvent(
                form == null
                        ? ""
                        : JsonMapper.shared().writeValueAsString(new Content(form.type(), form.name(), form.fields())));
    }

    @Nullable
    ApiEvent form() {
        if (json.isEmpty()) {
            return null;
        }
        var content = JsonMapper.shared().readValue(json, Content.class);
        var form = ApiEvent.of(content.type(), content.name());
        content.fields().forEach(form::with);
        return form;
    }

    @Override
    public Topic topic() {
        return new NoTopic();
    }
}
