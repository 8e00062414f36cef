package io.holdfast.cache.web;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.web.ProblemException;
import io.holdfast.web.routing.StoredJson;
import java.time.Duration;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Applies merge patches to JSON entries (RFC 7396). */
@Component
final class MergePatch {

    private static final ReadConsistency AT_THE_HOME = new ReadConsistency(true, false, Duration.ZERO, Duration.ZERO);

    private final EntryAccess entryAccess;
    private final JsonMapper mapper;

    MergePatch(EntryAccess entryAccess, JsonMapper mapper) {
        this.entryAccess = entryAccess;
        this.mapper = mapper;
    }

    ReadResult read(CacheKey key) {
        return entryAccess.read(key, AT_THE_HOME);
    }

    EntryContent merge(CacheKey key, EntryContent content, JsonNode change) {
        var target = StoredJson.parse(mapper, ValueCompression.plain(content));
        if (target == null) {
            throw new ProblemException(CacheProblems.notJson(key));
        }
        return ValueCompression.content(content.type(), mapper.writeValueAsBytes(merge(target, change)));
    }

    private static JsonNode merge(JsonNode target, JsonNode patch) {
        if (!(patch instanceof ObjectNode changes)) {
            return patch;
        }
        var merged = target instanceof ObjectNode object ? object.deepCopy() : JsonNodeFactory.instance.objectNode();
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
