package io.holdfast.cache.web;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Clear;
import io.holdfast.cache.CacheCommand.Purge;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.PrefixDeletion;
import io.holdfast.cache.web.CacheResponses.PurgeView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Invalidates many entries at once. */
@RestController
@RequestMapping(path = Api.V1 + "/caches/{cache}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class PurgeController {

    /** The tags to purge. */
    @Schema(name = "CachePurgeRequest")
    record PurgeRequest(
            @Schema(description = "1 to 32 tags: entries with any of them are purged", example = "[\"people\"]")
            List<String> tags,

            @Schema(description = "hard, the default: removes entries; soft: makes them stale") @Nullable
            String mode) {}

    /** The result of a deletion by prefix. */
    @Schema(name = "CachePrefixDeletion")
    record PrefixDeletionView(
            String cache,
            String prefix,

            @Schema(description = "The number of entries that this request has deleted")
            long deleted,

            @Schema(description = "Whether entries may be left for another request")
            boolean more) {}

    private enum Mode {
        HARD,
        SOFT
    }

    private final CacheRouter cacheRouter;
    private final PrefixDeletion prefixDeletion;

    PurgeController(CacheRouter cacheRouter, PrefixDeletion prefixDeletion) {
        this.cacheRouter = cacheRouter;
        this.prefixDeletion = prefixDeletion;
    }

    @PostMapping("/purge")
    @Operation(operationId = "purgeCache", summary = "Purge entries by tag", description = """
            Removes all entries that have one of these tags and were written before this request, on every node; \
            with `soft`, they become stale instead. The cost does not depend on the number of entries. Each data \
            group applies the purge on its own, in one step: after a 503 or 504, repeat the request with the same \
            idempotency key.""")
    PurgeView purge(@PathVariable String cache, @RequestBody PurgeRequest body, DataGroupMutation mutation) {
        var tags = RequestInput.elements("tags", body.tags());
        return purged(cacheRouter.cache(cache), tags, body.mode(), mutation);
    }

    @PostMapping("/tags/{tag}/purge")
    @Operation(operationId = "purgeCacheTag", summary = "Purge entries by a single tag", description = """
            Works like `purge` with one tag.""")
    PurgeView purgeTag(
            @PathVariable String cache,
            @Parameter(description = "The tag", example = "people") @PathVariable String tag,
            @Parameter(description = "hard, the default: removes entries; soft: makes them stale")
                    @RequestParam(required = false)
                    @Nullable
                    String mode,
            DataGroupMutation mutation) {
        return purged(cacheRouter.cache(cache), List.of(tag), mode, mutation);
    }

    private PurgeView purged(
            CacheDefinition cache, List<String> given, @Nullable String text, DataGroupMutation mutation) {
        var tags = EntryTags.read(given);
        var mode = RequestInput.choice("mode", text, Mode.HARD);
        var command =
                RequestInput.valid(() -> new Purge(cache.cache(), tags, mode == Mode.SOFT, /* summarizes= */ true));
        return everywhere(command, new PurgeView(cache.cache().value(), tags, RequestInput.word(mode)), mutation);
    }

    @DeleteMapping("/entries")
    @Operation(operationId = "deleteCachePrefix", summary = "Delete the entries of a prefix", description = """
            Deletes up to 1,000 entries in each data group. While `more` is true, repeat the request with a new \
            idempotency key. Entries that are created meanwhile may remain. The cache must not have a backing \
            store.""")
    PrefixDeletionView deletePrefix(
            @PathVariable String cache,
            @Parameter(description = "The beginning of the keys; must not be empty", example = "guest.") @RequestParam
                    String prefix,
            DataGroupMutation mutation) {
        if (prefix.isEmpty()) {
            throw ProblemException.badRequest("\"prefix\" must not be empty; to remove all entries, POST .../clear");
        }
        var outcome = prefixDeletion.delete(cacheRouter.cache(cache), prefix, mutation);
        return new PrefixDeletionView(cache, prefix, outcome.deleted(), outcome.more());
    }

    @PostMapping("/clear")
    @Operation(operationId = "clearCache", summary = "Clear a cache", description = """
            Removes all entries that were written before this request, on every node. The cost does not depend on \
            the number of entries. Each data group applies this on its own, in one step.""")
    PurgeView clear(@PathVariable String cache, DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        return everywhere(
                new Clear(found.cache()), new PurgeView(cache, List.of(), RequestInput.word(Mode.HARD)), mutation);
    }

    private PurgeView everywhere(CacheCommand command, PurgeView view, DataGroupMutation mutation) {
        mutation.check();
        var dataGroupReplies = cacheRouter.each(
                cacheRouter.groups(), group -> cacheRouter.submit(mutation, "g" + group, group, command));
        if (dataGroupReplies.stream().allMatch(dataGroupReply -> dataGroupReply.replayed())) {
            mutation.replayed();
        }
        for (var dataGroupReply : dataGroupReplies) {
            if (dataGroupReply.result() instanceof Refused refused) {
                throw mutation.refuse(CacheProblems.refused(view.cache(), refused.reason(), 0));
            }
            if (!(dataGroupReply.result() instanceof CacheResult.Purged)) {
                throw Results.unexpected(dataGroupReply.result());
            }
        }
        return view;
    }
}
