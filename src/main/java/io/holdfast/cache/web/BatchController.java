package io.holdfast.cache.web;

import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.web.CacheResponses.ItemsView;
import io.holdfast.web.Api;
import io.holdfast.web.json.JsonInput;
import io.holdfast.web.json.OpaqueJson;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;

/** Reads or changes many entries in one request. */
@RestController
@RequestMapping(path = Api.V1 + "/caches/{cache}/entries", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class BatchController {

    /** The entries to read. */
    @Schema(name = "CacheBatchGetRequest")
    record GetRequest(
            @Schema(description = "1 to 1,000 keys", example = "[\"alice\", \"bob\"]")
            List<String> keys,

            @Schema(
                    description =
                            "Whether to return all values in base64, which preserves the exact bytes of JSON values")
            @Nullable
            Boolean base64,

            @Schema(description = "With `lease`: the name of the client that wants to keep copies") @Nullable
            String client,

            @Schema(description = "With `client`: the id of its lease") @Nullable
            String lease)
            implements JsonInput.Itemized {}

    /** The entries to write. */
    @Schema(name = "CacheBatchPutRequest")
    record PutRequest(
            @Schema(description = "1 to 1,000 entries, each key once")
            List<PutItem> items,

            @Schema(
                    description =
                            "Whether to write all entries in one step or none; their keys must be in one data group")
            @Nullable
            Boolean atomic)
            implements JsonInput.Itemized {}

    /** An entry to write. */
    @Schema(name = "CachePutItem")
    record PutItem(
            String key,

            @Schema(description = "The value: JSON, or a string in the given encoding", implementation = Object.class)
            @JsonDeserialize(using = OpaqueJson.class)
            @Nullable
            JsonNode value,

            @Schema(description = "json, text or base64. The default is text for a string, else json") @Nullable
            String valueEncoding,

            @Nullable String contentType,

            @Schema(description = "Whether to write a negative entry") @Nullable
            Boolean absent,

            @Schema(description = "How long the entry is fresh: defaults to the cache's setting", example = "1m")
            @Nullable
            String ttl,

            @Nullable String staleWhileRevalidate,
            @Nullable String staleIfError,
            @Nullable List<String> tags,

            @Schema(description = "The version that the entry must have, or * for any") @Nullable
            String ifMatch,

            @Schema(description = "* if there must be no entry") @Nullable
            String ifNoneMatch) {}

    /** The entries to delete. */
    @Schema(name = "CacheBatchDeleteRequest")
    record DeleteRequest(
            @Schema(description = "1 to 1,000 entries, each key once")
            List<DeleteItem> items,

            @Schema(
                    description =
                            "Whether to delete all entries in one step or none; their keys must be in one data group")
            @Nullable
            Boolean atomic)
            implements JsonInput.Itemized {}

    /** An entry to delete. */
    @Schema(name = "CacheDeleteItem")
    record DeleteItem(
            String key,

            @Schema(description = "The version that the entry must have, or * for any") @Nullable
            String ifMatch) {}

    private final CacheRouter cacheRouter;
    private final BatchReplies replies;

    BatchController(CacheRouter cacheRouter, BatchReplies replies) {
        this.cacheRouter = cacheRouter;
        this.replies = replies;
    }

    @PostMapping("/batch-get")
    @Operation(operationId = "getCacheEntries", summary = "Read several entries", description = """
            Each read is linearizable, but the batch is not a consistent snapshot. When the values exceed 4 MiB in \
            total, the rest are omitted with status 413: read those entries individually. With `client` and `lease`, \
            the client may keep a copy of each item that has `copyMillis`.""")
    @ResponseSchema(ItemsView.class)
    ResponseEntity<?> get(@PathVariable String cache, @RequestBody GetRequest body) {
        return ResponseEntity.ok(replies.get(cacheRouter.cache(cache), body));
    }

    @PostMapping("/batch-put")
    @Operation(operationId = "putCacheEntries", summary = "Write several entries", description = """
            The response includes the status of each entry as if it had been written alone. With `atomic`, all \
            entries are written in one step, or none if the condition of any entry fails: the failed ones have \
            status 412, and the others 424. An atomic batch must be in one data group. Keys that share a part in \
            braces are in the same group, such as `{alice}/name` and `{alice}/mail`; keys in different groups are \
            rejected with 422 `keys-apart`. A retry with the same idempotency key does not write any entry twice.""")
    ItemsView put(@PathVariable String cache, @RequestBody PutRequest body, DataGroupMutation mutation) {
        boolean atomic = Boolean.TRUE.equals(body.atomic());
        return new ItemsView(replies.put(cacheRouter.cache(cache), body.items(), atomic, mutation));
    }

    @PostMapping("/batch-delete")
    @Operation(operationId = "deleteCacheEntries", summary = "Delete several entries", description = """
            Works like `batch-put`: entries are deleted independently, or all or none if `atomic` is set.""")
    ItemsView delete(@PathVariable String cache, @RequestBody DeleteRequest body, DataGroupMutation mutation) {
        boolean atomic = Boolean.TRUE.equals(body.atomic());
        return new ItemsView(replies.delete(cacheRouter.cache(cache), body.items(), atomic, mutation));
    }
}
