package io.holdfast.cache.web;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.catalog.CacheCatalogCommand.Delete;
import io.holdfast.cache.catalog.CacheCatalogResult;
import io.holdfast.cache.catalog.CacheCatalogResult.Defined;
import io.holdfast.cache.catalog.CacheCatalogResult.Deleted;
import io.holdfast.cache.catalog.CacheCatalogResult.Refused;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.Eviction;
import io.holdfast.cache.web.CacheResponses.CachePageView;
import io.holdfast.cache.web.CacheResponses.CacheView;
import io.holdfast.cache.web.CacheResponses.DeletedView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Command;
import io.holdfast.web.Api;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.JsonMergePatch;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.Precondition;
import io.holdfast.web.Preferences;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.Results;
import io.holdfast.web.json.SettingsPatches;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Operations on the cache catalog. Its mutations are handled by the leader of the coordination group; operations on the
 * contents of a cache are not.
 */
@RestController
@RequestMapping(path = Api.V1 + "/caches", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class CacheController {

    private final CoordinationGroup coordinationGroup;
    private final CacheRouter cacheRouter;
    private final CacheSummaries summaries;
    private final Eviction eviction;
    private final CacheDefinitionKind definitions;
    private final SettingsPatches patches;

    CacheController(
            CoordinationGroup coordinationGroup,
            CacheRouter cacheRouter,
            CacheSummaries summaries,
            Eviction eviction,
            CacheDefinitionKind definitions,
            SettingsPatches patches) {
        this.definitions = definitions;
        this.patches = patches;
        this.eviction = eviction;
        this.coordinationGroup = coordinationGroup;
        this.cacheRouter = cacheRouter;
        this.summaries = summaries;
    }

    @PutMapping(path = "/{cache}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "defineCache", summary = "Create a cache or replace its settings", description = """
            Replaces all settings: omitted fields get their defaults, even if the cache has other values now. The \
            lifetimes are defaults for later writes. With `If-None-Match: *`, the cache must not exist yet; with \
            `If-Match` and an ETag, it only changes the cache if it still has that version. `pendingGroups` lists \
            data groups that could not be reached and get the settings later. If `backing` is `redis`, changes are \
            written back to Redis, and missing entries are looked up there; a cluster without Redis answers 422 \
            `no-backing-store`. With `If-None-Match: *` and `Prefer: declare`, an existing cache keeps its settings; \
            the request is refused if the cache could lose entries that the declared one would not.""")
    ResponseEntity<CacheView> define(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "users") @PathVariable
                    String cache,
            @Parameter(description = "The ETag that the cache must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            @Parameter(description = "* if the cache must not exist")
                    @RequestHeader(name = HttpHeaders.IF_NONE_MATCH, required = false)
                    @Nullable
                    String ifNoneMatch,
            @RequestBody DefineCacheRequest body,
            HttpServletRequest request,
            CoordinationMutation mutation) {
        var name = name(cache);
        mutation.addToFingerprint(ifMatch + "/" + ifNoneMatch);
        var command = definitions.command(name, body, ifVersion(name, ifMatch, ifNoneMatch));
        return switch (mutation.submit(command, CacheCatalogResult.class)) {
            case Defined defined ->
                defined(new CacheDefinition(name, command.settings(), defined.birth(), defined.version()), defined);
            case Refused(var reason)
            when reason == CacheCatalogResult.Reason.VERSION_DIFFERS && Preferences.declares(request) -> {
                var existing = cacheRouter.current(name);
                body.requireFulfilledBy(existing);
                yield shown(existing);
            }
            case Refused(var reason) -> throw mutation.refuse(CacheProblems.refused(name, reason));
            case Deleted deleted -> throw Results.unexpected(deleted);
        };
    }

    @PatchMapping(
            path = "/{cache}",
            consumes = {MediaType.APPLICATION_JSON_VALUE, JsonMergePatch.MEDIA_TYPE})
    @Operation(operationId = "patchCache", summary = "Change some settings of a cache", description = """
            Applies a JSON merge patch (RFC 7396) with the fields of `PUT`: omitted settings keep their values, and \
            null restores a default. Concurrent patches of different settings all take effect. \
            Existing entries keep their lifetimes.""")
    @io.swagger.v3.oas.annotations.parameters.RequestBody(
            content = @Content(schema = @Schema(implementation = SettingsPatches.Body.class)))
    ResponseEntity<CacheView> patch(
            @PathVariable String cache,
            @Parameter(description = "The ETag to patch; by default the current settings")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            @RequestBody Map<String, Object> body,
            CoordinationMutation mutation) {
        var name = name(cache);
        mutation.addToFingerprint(String.valueOf(ifMatch));
        long required = Precondition.of(ifMatch, null);
        boolean isConditional = required > Command.NO_VERSION;
        var result = mutation.compareAndSet(
                () -> {
                    var current = cacheRouter.current(name);
                    var patched = patches.apply(definitions, CacheDefinitionKind.request(current.settings()), body);
                    long ifVersion = isConditional ? required : current.version();
                    return definitions.command(name, patched, ifVersion);
                },
                CacheCatalogResult.class,
                isConditional ? null : new Refused(CacheCatalogResult.Reason.VERSION_DIFFERS));
        return switch (result) {
            // The result may be a replay, so only the catalog knows which settings belong to a version.
            case Defined defined -> defined(cacheRouter.current(name), defined);
            case Refused(var reason) -> throw mutation.refuse(CacheProblems.refused(name, reason));
            case Deleted deleted -> throw Results.unexpected(deleted);
        };
    }

    private ResponseEntity<CacheView> defined(CacheDefinition cache, Defined defined) {
        var pending = cacheRouter.forEachGroup(group -> {
            cacheRouter.configure(cache, group);
            if (!defined.created()) {
                eviction.begin(cache.cache(), group);
            }
            return true;
        });
        var answer = defined.created()
                ? ResponseEntity.created(ResourcePath.of("caches", cache.cache()))
                : ResponseEntity.ok();
        return answer.eTag(WriteOptions.etag(cache.version())).body(CacheView.of(cache, pending));
    }

    /** The required version. For {@code If-Match: *} on a missing cache, returns a version that never matches. */
    private long ifVersion(CacheName cache, @Nullable String ifMatch, @Nullable String ifNoneMatch) {
        long version = Precondition.of(ifMatch, ifNoneMatch);
        if (version != Command.SOME_VERSION) {
            return version;
        }
        var known = cacheRouter.known(cache);
        return known == null ? Long.MAX_VALUE : known.version();
    }

    @DeleteMapping("/{cache}")
    @Operation(operationId = "deleteCache", summary = "Delete a cache and its entries", description = """
            A cache that is created later under the same name is a new one and starts empty. A writer can delete \
            only the caches that its principal has created.""")
    DeletedView delete(
            @PathVariable String cache,
            @Parameter(description = "The ETag that the cache must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            CoordinationMutation mutation) {
        var name = name(cache);
        mutation.addToFingerprint(String.valueOf(ifMatch));
        long ifVersion = CatalogQuotas.versionToDelete(
                "cache", name.value(), ifVersion(name, ifMatch, null), () -> cacheRouter.find(name));
        var command = new Delete(name, ifVersion);
        return switch (mutation.submit(command, CacheCatalogResult.class)) {
            case Deleted(long birth) -> {
                // Groups that cannot be reached now drop the cache later: their leader learns of this from the catalog.
                var pending = cacheRouter.forEachGroup(group -> {
                    cacheRouter.drop(name, birth, group);
                    return true;
                });
                yield new DeletedView(cache, "DELETED", pending);
            }
            case Refused(var reason) -> throw mutation.refuse(CacheProblems.refused(name, reason));
            case Defined defined -> throw Results.unexpected(defined);
        };
    }

    @GetMapping("/{cache}")
    @Operation(operationId = "getCache", summary = "Get the settings of a cache", description = """
            Linearizable on every node. For its size and counters, see `stats`.""")
    ResponseEntity<CacheView> get(@PathVariable String cache) {
        return shown(cacheRouter.current(name(cache)));
    }

    private static ResponseEntity<CacheView> shown(CacheDefinition cache) {
        return ResponseEntity.ok().eTag(WriteOptions.etag(cache.version())).body(CacheView.of(cache, null));
    }

    @GetMapping
    @Operation(operationId = "listCaches", summary = "List the caches", description = """
            Ordered by name. Pass the `cursor` of a page to get the next one. With `stats`, each cache includes \
            statistics, summed from the replicas on the responding node, which may lag slightly.""")
    CachePageView list(
            @ParameterObject ListQuery query,
            @Parameter(description = "Whether to include statistics; limits the page to 50 rows")
                    @RequestParam(defaultValue = "false")
                    boolean stats) {
        var prefix = query.start();
        var after = query.after(CacheName::new);
        int rows = stats ? query.rowsWithStats() : query.rows();
        var page = coordinationGroup.read(CACHES, (machine, _) -> machine.list(prefix, after, rows));
        return new CachePageView(
                page.stream()
                        .map(cache -> CacheView.of(cache, null, stats ? summaries.of(cache) : null))
                        .toList(),
                Page.cursorAfter(page.size() < rows ? null : page.getLast().cache()));
    }

    private static CacheName name(String cache) {
        return RequestInput.name(CacheName::new, cache);
    }
}
