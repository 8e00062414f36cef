package io.holdfast.cache.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryInspection;
import io.holdfast.cache.service.EntryWriter;
import io.holdfast.cache.service.RelayedEntries;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.cache.web.CacheResponses.WrittenView;
import io.holdfast.web.Api;
import io.holdfast.web.Precondition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Reads and edits an entry for interactive tools, through a node of the caller's choice. */
@RestController
@RequestMapping(path = Api.V1 + "/caches/{cache}/entries", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class EntryEditController {

    /** The stored value, its plain form, and that in base64 as bytes, as a string and in the response. */
    private static final long VALUE_COPIES = 6;

    /** The result of a read. */
    @Schema(name = "CacheProbe")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ProbeView(
            @Schema(description = "The version that was read; 0 if there is no entry")
            String version,

            @Schema(description = "Whether the node's own copy has answered")
            boolean hit,

            @Schema(description = "The state of the node's copy after the read: M, E, S or I; null without `node`")
            @Nullable
            String copy,

            @Schema(description = "The exact bytes of the value; null if a plain read returns none") @Nullable
            String base64,

            @Nullable String contentType) {}

    /** The parts of an entry to change. */
    @Schema(name = "CacheEditRequest")
    record EditRequest(
            @Schema(example = "alice") String key,

            @Schema(description = "The version to replace; without it, there must be no entry") @Nullable
            String ifMatch,

            @Schema(description = "The node that performs the write; by default the one that receives the request")
            @Nullable
            String node,

            @Schema(description = "The value, in base64; required for a new entry", example = "NDI=") @Nullable
            String base64,

            @Nullable String contentType,

            @Schema(description = "How long the entry is fresh from now; with 0s, it never expires") @Nullable
            String ttl,

            @Nullable String staleWhileRevalidate,
            @Nullable String staleIfError,
            @Nullable List<String> tags) {}

    private final CacheRouter cacheRouter;
    private final RelayedEntries entries;
    private final EntryWriter writer;
    private final EntryInspection inspection;

    EntryEditController(
            CacheRouter cacheRouter, RelayedEntries entries, EntryWriter writer, EntryInspection inspection) {
        this.cacheRouter = cacheRouter;
        this.entries = entries;
        this.writer = writer;
        this.inspection = inspection;
    }

    @GetMapping("/{key}/probe")
    @Operation(operationId = "probeCacheEntry", summary = "Read an entry through a chosen node", description = """
            With `node`, that node reads the entry as for a client of its own, and may keep a copy. It first obtains \
            its lease, which takes up to two seconds. Without `node`, the entry is read from its home, and no node \
            gets a copy. Meant for inspection; applications should use a plain read.""")
    ProbeView probe(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key,
            @Parameter(description = "The node that performs the read") @RequestParam(required = false) @Nullable
                    String node) {
        var name = located(cacheRouter.existing(cache), key, node);
        var read = entries.read(node, name);
        requireReached(name, read.state());
        var content = read.state() == ReadResult.State.PRESENT ? read.content() : null;
        return new ProbeView(
                Long.toString(read.version()),
                read.hit(),
                node == null ? null : read.copyState(),
                content == null ? null : base64(content),
                content == null ? null : content.type());
    }

    private static String base64(EntryContent content) {
        var value = ValueCompression.plain(content);
        RequestMemory.current().reserve(VALUE_COPIES * value.remaining());
        return StandardCharsets.US_ASCII
                .decode(Base64.getEncoder().encode(value))
                .toString();
    }

    @PostMapping("/edit")
    @Operation(operationId = "editCacheEntry", summary = "Change only the given parts of an entry", description = """
            Replaces the version `ifMatch`, and keeps what the request omits: value, content type, tags, stale \
            periods and the time of expiry. A stale entry stays stale, unless it gets a new value: then the \
            lifetime with which it was written starts again. Without `ifMatch`, a new entry is created with the \
            settings of the cache. With `node`, that node obtains its lease and performs the write, so that it may \
            keep a copy.""")
    WrittenView edit(@PathVariable String cache, @RequestBody EditRequest body, DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        var name = located(found, RequestInput.required("key", body.key()), body.node());
        mutation.check();
        var result = body.ifMatch() == null
                ? write(found, name, body, null, mutation)
                : replace(found, name, body, mutation);
        return new WrittenView(name.key(), Long.toString(WriteReplies.version(name, result, mutation)));
    }

    private CacheResult replace(CacheDefinition cache, CacheKey key, EditRequest body, DataGroupMutation mutation) {
        long version = Precondition.of(body.ifMatch(), null);
        if (version <= CacheCommand.NO_VERSION) {
            throw ProblemException.badRequest("\"ifMatch\" must be the version of the entry");
        }
        var old = entries.readAtHome(key);
        requireReached(key, old.state());
        if (old.version() == version && old.content() != null) {
            return write(cache, key, body, old, mutation);
        }
        // The other version may be the result of this request's first attempt.
        var stored = mutation.isRepeatable() ? writer.storedResult(key, "", mutation) : null;
        return stored != null ? stored : new CacheResult.Refused(CacheResult.Reason.VERSION_DIFFERS, old.version());
    }

    private CacheResult write(
            CacheDefinition cache,
            CacheKey key,
            EditRequest body,
            @Nullable ReadResult old,
            DataGroupMutation mutation) {
        var content = content(body, old == null ? null : old.content());
        var freshness = freshness(cache, body, old);
        var tags = body.tags() != null
                ? EntryTags.read(RequestInput.elements("tags", body.tags()))
                : old == null ? List.<String>of() : old.tags();
        var entry = RequestInput.valid(() -> new NewEntry(content, freshness, tags));
        cacheRouter.requireToFit(cache, key.key(), entry);
        var command = new Write(key, entry, old == null ? CacheCommand.NO_VERSION : old.version(), null);
        return entries.write(body.node(), command, mutation);
    }

    private static EntryContent content(EditRequest body, @Nullable EntryContent old) {
        var type = Objects.requireNonNullElse(
                body.contentType(), old == null ? MediaType.APPLICATION_OCTET_STREAM_VALUE : old.type());
        if (old == null || body.base64() != null) {
            return ValueCompression.content(
                    type, JsonValues.octets("base64", RequestInput.required("base64", body.base64())));
        }
        var plain = ValueCompression.plain(old);
        RequestMemory.current().reserve(VALUE_COPIES * plain.remaining());
        var value = new byte[plain.remaining()];
        plain.get(value);
        return ValueCompression.content(type, value);
    }

    private static Freshness freshness(CacheDefinition cache, EditRequest body, @Nullable ReadResult old) {
        var given = WriteOptions.freshness(
                cache,
                false,
                new EntryLifetime(
                        EntryLifetime.window("ttl", body.ttl()),
                        EntryLifetime.window("staleWhileRevalidate", body.staleWhileRevalidate()),
                        EntryLifetime.window("staleIfError", body.staleIfError())));
        if (old == null) {
            return given;
        }
        boolean restarts = body.ttl() != null || (old.isStale() && body.base64() != null);
        var kept = restarts ? old.windows() : old.remainingWindows();
        // An edit of a stale entry has replaced its own lifetime by the shortest one.
        boolean hasLostLifetime = restarts && kept.freshMillis() == 1;
        return new Freshness(
                (body.ttl() == null && !hasLostLifetime ? kept : given).freshMillis(),
                (body.staleWhileRevalidate() == null ? kept : given).staleMillis(),
                (body.staleIfError() == null ? kept : given).errorMillis());
    }

    /** Returns the name of the entry, once its partition exists and the node is known to serve it. */
    private CacheKey located(CacheDefinition cache, String key, @Nullable String node) {
        var name = CacheRouter.key(cache, key);
        int group = cacheRouter.homeOf(name);
        if (node != null) {
            var nodes = inspection.nodes(cacheRouter.group(group).name());
            if (!nodes.contains(node)) {
                throw ProblemException.badRequest(
                        "\"node\" must be one of " + String.join(", ", nodes) + ", not " + RequestInput.quoted(node));
            }
        }
        cacheRouter.ensurePartition(cache, group);
        return name;
    }

    private static void requireReached(CacheKey key, ReadResult.State state) {
        if (state == ReadResult.State.UNREACHED) {
            throw new ProblemException(CacheProblems.unreached(key));
        }
    }
}
