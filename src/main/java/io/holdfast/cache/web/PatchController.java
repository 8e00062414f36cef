package io.holdfast.cache.web;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Increment;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Touch;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryWriter;
import io.holdfast.cache.web.CacheResponses.CountView;
import io.holdfast.cache.web.CacheResponses.WrittenView;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.web.JsonMergePatch;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;

/** Changes a part of an entry, and keeps the rest. */
@RestController
@RequestMapping(EntryController.PATH)
@Tag(name = "Caches")
class PatchController {

    /** How many times to retry the compare-and-set if other clients write the same entry. */
    private static final int ATTEMPTS_MAX = 20;

    /** Placeholder schema for an arbitrary patch in the API document. */
    @Schema(name = "MergePatch", description = "A merge patch (RFC 7396)")
    record PatchBody() {}

    /** The amount to add. */
    @Schema(name = "IncrementRequest")
    record IncrementRequest(
            @Schema(description = "The amount to add, negative to subtract: by default 1", example = "5") @Nullable
            Long by) {}

    private final CacheRouter cacheRouter;
    private final EntryWriter writer;
    private final WriteReplies replies;
    private final MergePatch mergePatch;

    PatchController(CacheRouter cacheRouter, EntryWriter writer, WriteReplies replies, MergePatch mergePatch) {
        this.cacheRouter = cacheRouter;
        this.writer = writer;
        this.replies = replies;
        this.mergePatch = mergePatch;
    }

    @PostMapping("/increment")
    @Operation(operationId = "incrementCacheEntry", summary = "Add to a number", description = """
            The entry is a 64-bit decimal number as text; a missing or stale entry counts as zero. Increments are \
            atomic, so none is lost. An existing entry keeps its lifetimes and tags; those in the request apply only \
            if the entry is created.""")
    @NewEntryHeaders
    @ConditionalWrite
    ResponseEntity<CountView> increment(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "hits") @PathVariable String key,
            @Parameter(description = EntryLifetime.TTL_DESCRIPTION, example = "5m")
                    @RequestParam(required = false)
                    @Nullable
                    String ttl,
            @RequestBody(required = false) @Nullable IncrementRequest body,
            DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        long by = body == null || body.by() == null ? 1 : body.by();
        var name = CacheRouter.key(found, key);
        var freshness = WriteOptions.freshness(mutation, found, false, ttl);
        long condition = WriteOptions.condition(mutation);
        var tags = WriteOptions.tags(mutation);
        var command = RequestInput.valid(
                () -> new Increment(name, by, freshness, condition, /* restartsStale= */ true, tags));
        return replies.count(command, mutation);
    }

    @PostMapping("/touch")
    @Operation(operationId = "touchCacheEntry", summary = "Restart the lifetime of an entry", description = """
            Gives a fresh entry the lifetime that a write would give it, and a new version. Its value and tags stay. \
            A stale or negative entry counts as missing.""")
    @Parameter(name = HttpHeaders.IF_MATCH, in = ParameterIn.HEADER, description = "The ETag that the entry must have")
    @ResponseSchema({})
    ResponseEntity<WrittenView> touch(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "hits") @PathVariable String key,
            @Parameter(
                            description =
                                    "How long the entry is fresh from now; with 0s, it never expires; defaults to the cache's setting",
                            example = "5m")
                    @RequestParam(required = false)
                    @Nullable
                    String ttl,
            DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        var freshness = WriteOptions.freshness(mutation, found, false, ttl);
        long given = WriteOptions.condition(mutation);
        // With a condition, the leader can refuse a missing entry without a log entry.
        long condition = given == CacheCommand.ANY_VERSION ? CacheCommand.SOME_VERSION : given;
        return replies.touch(new Touch(CacheRouter.key(found, key), freshness, condition), mutation);
    }

    @PatchMapping(consumes = {JsonMergePatch.MEDIA_TYPE, "application/json"})
    @Operation(operationId = "patchCacheEntry", summary = "Change parts of a JSON entry", description = """
            Applies a JSON merge patch (RFC 7396): each field in the patch replaces the field of the same name, and \
            null removes it. The entry is read from its home, patched, and written if it has not changed in the \
            meantime; otherwise the operation is retried. The entry keeps its remaining lifetime and its tags.""")
    @io.swagger.v3.oas.annotations.parameters.RequestBody(
            description = "The merge patch",
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = PatchBody.class),
                            examples = @ExampleObject(name = "change-mail", value = """
                                                    {"mail": "alice@example.org", "phone": null}""")))
    @Parameter(
            name = HttpHeaders.IF_MATCH,
            in = ParameterIn.HEADER,
            description = "The ETag that the entry must have, or * for any")
    @ResponseSchema({})
    ResponseEntity<WrittenView> patch(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key,
            DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        var name = CacheRouter.key(found, key);
        long condition = WriteOptions.condition(mutation);
        var change = mutation.json(JsonNode.class);
        mutation.check();
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            var part = "p" + attempt;
            var before = mutation.isRepeatable() ? writer.storedResult(name, part, mutation) : null;
            var result =
                    before == null ? writer.change(name, part, patched(name, condition, change), mutation) : before;
            boolean overtaken = result instanceof Refused refused && refused.reason() == Reason.VERSION_DIFFERS;
            if (!overtaken || condition >= CacheCommand.NO_VERSION) {
                return WriteReplies.written(name, result, mutation);
            }
        }
        throw new OverloadedException("too many concurrent writes to " + name.key());
    }

    private Write patched(CacheKey key, long condition, JsonNode change) {
        var readResult = mergePatch.read(key);
        if (readResult.state() == ReadResult.State.UNREACHED) {
            throw new ProblemException(CacheProblems.unreached(key));
        }
        if (readResult.state() != ReadResult.State.PRESENT || readResult.content() == null) {
            throw new ProblemException(CacheProblems.nothing(key));
        }
        var content = mergePatch.merge(key, readResult.content(), change);
        long version = condition >= CacheCommand.NO_VERSION ? condition : readResult.version();
        var patched = new NewEntry(content, readResult.remainingWindows(), readResult.tags());
        cacheRouter.requireToFit(cacheRouter.cache(key.cache().value()), key.key(), patched);
        return new Write(key, patched, version, null);
    }
}
