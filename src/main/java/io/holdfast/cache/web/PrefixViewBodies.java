package io.holdfast.cache.web;

import io.holdfast.cache.CacheQueryResult.PrefixEntry;
import io.holdfast.cache.service.PrefixView;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.json.ResponseContent;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Encodes the view of a prefix as JSON. */
@Component
final class PrefixViewBodies {

    /** All entries of a prefix. */
    @Schema(name = "CachePrefixView")
    record Body(
            @Schema(description = "Identifies these entries and versions on any node; pass it as `after`")
            String state,

            @Schema(description = "Ordered by key") List<Item> entries) {}

    /** An entry of a view. */
    @Schema(name = "CachePrefixEntry")
    record Item(
            String key,
            String version,
            @Schema(implementation = Object.class) JsonNode value,
            @Schema(description = "json, text or base64") String valueEncoding,
            String contentType,

            @Schema(description = "Whether the entry is in its stale period; this does not affect the state")
            boolean stale) {}

    private final JsonMapper mapper;
    private final JsonValues values;

    PrefixViewBodies(JsonMapper mapper) {
        this.mapper = mapper;
        this.values = new JsonValues(mapper);
    }

    byte[] of(PrefixView view, boolean isBase64) {
        return view.body(isBase64, () -> {
            var items = view.entries().stream().map(entry -> item(entry, isBase64));
            var content = ResponseContent.json(mapper, new Body(view.state(), items.toList()));
            // The request that encodes the body reserves memory for all that share it, and for the entries.
            RequestMemory.current().reserve(2 * content.length());
            return content.toBytes();
        });
    }

    private Item item(PrefixEntry entry, boolean isBase64) {
        var type = entry.content().type();
        var encoded = values.encode(ValueCompression.plain(entry.content()), type, isBase64);
        return new Item(
                entry.key(), Long.toString(entry.version()), encoded.value(), encoded.encoding(), type, entry.stale());
    }
}
