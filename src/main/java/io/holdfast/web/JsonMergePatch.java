package io.holdfast.web;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The merge algorithm of RFC 7396. */
public final class JsonMergePatch {
    public static final String MEDIA_TYPE = "application/merge-patch+json";

    private JsonMergePatch() {}

    /** Returns the patched document. The arguments are not modified, and share their unchanged parts with it. */
    public static JsonNode merge(JsonNode target, JsonNode patch) {
        if (!(patch instanceof ObjectNode changes)) {
            return patch;
        }
        var merged = JsonNodeFactory.instance.objectNode();
        if (target instanceof ObjectNode object) {
            merged.setAll(object);
        }
        changes.properties().forEach(change -> {
            if (change.getValue().isNull()) {
                merged.remove(change.getKey());
            } else {
                var old = merged.get(change.getKey());
                merged.set(
                        change.getKey(),
                        merge(old == null ? JsonNodeFactory.instance.objectNode() : old, change.getValue()));
            }
        });
        return merged;
    }
}
