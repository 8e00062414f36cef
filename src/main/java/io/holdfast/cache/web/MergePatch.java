package io.holdfast.cache.web;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.web.JsonMergePatch;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.json.StoredJson;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Applies merge patches to JSON entries (RFC 7396). */
@Component
final class MergePatch {

    /** The old value, the new one, and the entry for the log. */
    private static final long VALUE_COPIES = 3;

    private final EntryAccess entryAccess;
    private final JsonMapper mapper;

    MergePatch(EntryAccess entryAccess, JsonMapper mapper) {
        this.entryAccess = entryAccess;
        this.mapper = mapper;
    }

    ReadResult read(CacheKey key) {
        return entryAccess.read(key, ReadConsistency.FROM_HOME);
    }

    EntryContent merge(CacheKey key, EntryContent content, JsonNode change) {
        var merged = StoredJson.withTree(
                mapper,
                ValueCompression.plain(content),
                RequestMemory.current(),
                target -> mapper.writeValueAsBytes(JsonMergePatch.merge(target, change)));
        if (merged == null) {
            throw new ProblemException(CacheProblems.notJson(key));
        }
        RequestMemory.current().reserveAtLeast(VALUE_COPIES * merged.length);
        return ValueCompression.content(content.type(), merged);
    }
}
