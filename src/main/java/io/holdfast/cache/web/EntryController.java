package io.holdfast.cache.web;

import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.ReturnFill;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryReader;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.cache.web.CacheResponses.WrittenView;
import io.holdfast.web.Api;
import io.holdfast.web.Precondition;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Reads, writes and deletes single entries. */
@RestController
@RequestMapping(EntryController.PATH)
@Tag(name = "Caches")
class EntryController {

    static final String PATH = Api.V1 + "/caches/{cache}/entries/{key}";

    /** Placeholder schema for an arbitrary value in the API document. */
    @Schema(name = "CacheValue", description = "Any content, JSON or not")
    record ValueBody() {}

    private final CacheRouter cacheRouter;
    private final EntryReader entryReader;
    private final WriteReplies replies;
    private final ReadCounters readCounters;

    EntryController(CacheRouter cacheRouter, EntryReader entryReader, WriteReplies replies, ReadCounters readCounters) {
        this.cacheRouter = cacheRouter;
        this.entryReader = entryReader;
        this.replies = replies;
        this.readCounters = readCounters;
    }

    @GetMapping
    @Operation(operationId = "getCacheEntry", summary = "Read an entry", description = """
            Returns the value as it was written. Linearizable on every node. The `ETag` is the version; with \
            `If-None-Match`, the response is 304 if the entry still has it. `Cache-Status` (RFC 9211) tells how the \
            response was obtained. `Cache-Control` in the request changes how the entry is read: `no-cache` asks the \
            home even if this node has a copy; `only-if-cached` never asks the home (504 if this node has no copy); \
            `max-stale=N` accepts content that has been stale for up to N seconds; `stale-if-error=N` does so only if \
            the home cannot be reached. With `Prefer: wait=N`, the first client that misses an entry gets a \
            `Fill-Lease`, with which it can write the missing entry. Other clients wait for up to N seconds until the \
            entry is there, or until one of them gets the next lease. If an entry is stale, one of the clients that \
            send `Prefer` gets a lease with the response; with `Prefer: refresh-ahead=0.8`, it gets one as soon as \
            four fifths of the entry's lifetime have passed. Any node can serve the request.""")
    @Parameter(
            name = ReadHeaders.PREFER,
            in = ParameterIn.HEADER,
            description = "wait=N, refresh-ahead=0.8: how to handle misses and refreshes")
    @Parameter(
            name = HttpHeaders.CACHE_CONTROL,
            in = ParameterIn.HEADER,
            description = "no-cache, only-if-cached, max-stale=N, stale-if-error=N")
    @Parameter(
            name = HttpHeaders.IF_NONE_MATCH,
            in = ParameterIn.HEADER,
            description = "The ETag that the client has: 304 if it is still current")
    @ResponseSchema(ValueBody.class)
    @Nullable
    ResponseEntity<Void> get(
            @PathVariable String cache,
            @Parameter(description = "The key: up to 512 bytes, percent-encoded", example = "alice") @PathVariable
                    String key,
            @Parameter(hidden = true) HttpServletRequest request,
            @Parameter(hidden = true) HttpServletResponse response)
            throws IOException {
        var found = cacheRouter.cache(cache);
        var name = CacheRouter.key(found, key);
        var read = entryReader.read(found, name, ReadHeaders.parse(request));
        count(name, read);
        if (!read.isHit()) {
            throw missed(name, read);
        }
        var content = read.found().content();
        if (content == null) {
            throw absent(name, read);
        }
        EntryReply.show(
                read.found(),
                content,
                EntryHeaders.of(entryReader.node(), read, response::setHeader),
                request,
                response);
        return null;
    }

    private ProblemException missed(CacheKey key, EntryReader.Read read) {
        var state = read.found().state();
        if (state == ReadResult.State.UNKNOWN) {
            return missed(CacheProblems.notCached(key), read, "not-cached");
        }
        if (read.pendingMillis() > 0) {
            return missed(CacheProblems.nothing(key), read, "fill-pending");
        }
        if (read.lease() != null) {
            return missed(CacheProblems.nothing(key), read, "fill-lease");
        }
        return state == ReadResult.State.UNREACHED
                ? missed(CacheProblems.unreached(key), read, "store-unreachable")
                : missed(CacheProblems.nothing(key), read, "");
    }

    private ProblemException missed(Problem problem, EntryReader.Read read, String detail) {
        var headers = EntryHeaders.of(entryReader.node(), read, problem::header).miss(detail);
        if (read.pendingMillis() > 0) {
            headers.retryAfter(read.pendingMillis());
        }
        return new ProblemException(problem);
    }

    private ProblemException absent(CacheKey key, EntryReader.Read read) {
        var problem = CacheProblems.absent(key);
        EntryHeaders.of(entryReader.node(), read, problem::header).entry(read.found());
        return new ProblemException(problem);
    }

    private void count(CacheKey key, EntryReader.Read read) {
        var kind = read.waited() ? ReadCounters.Kind.FILL_WAIT : ReadCounters.Kind.ofShown(read.found());
        readCounters.count(key, read.isHit() ? kind : ReadCounters.Kind.MISS);
    }

    @PutMapping
    @Operation(operationId = "putCacheEntry", summary = "Write an entry", description = """
            The body is the value: any content up to 1 MiB, stored with its `Content-Type`. `Cache-Control: \
            max-age=60, stale-while-revalidate=30, stale-if-error=600` sets how long the entry is fresh, how long it \
            is returned as stale after that, and how long it is kept for clients that accept stale content; omitted \
            directives default to the settings of the cache. `Cache-Tag: a b` sets tags by which the entry can be \
            purged. With `If-Match` or `If-None-Match: *`, it is a compare-and-set. With `Fill-Lease`, it is refused \
            if the key has changed since the miss. `absent=true` writes a negative entry: the key is known not to \
            exist. The response is sent when a majority has the entry on disk and no node has an older copy. Any node \
            accepts the request.""")
    @NewEntryHeaders
    @ConditionalWrite
    @Parameter(
            name = WriteOptions.FILL_LEASE,
            in = ParameterIn.HEADER,
            description = "The lease that was returned with the miss. A negative entry without a lifetime of its own"
                    + " then lasts no longer than a value: the cache's `ttl`, or a parameter such as `; value-ttl=5s`")
    @RequestBody(
            description = "The value: any content",
            content = @Content(mediaType = "application/json", schema = @Schema(implementation = ValueBody.class)))
    ResponseEntity<WrittenView> put(
            @PathVariable String cache,
            @Parameter(description = "The key: up to 512 bytes, percent-encoded", example = "alice") @PathVariable
                    String key,
            @Parameter(description = "Whether to write a negative entry: true or false")
                    @RequestParam(required = false)
                    @Nullable
                    String absent,
            @Parameter(description = EntryLifetime.TTL_DESCRIPTION, example = "5m")
                    @RequestParam(required = false)
                    @Nullable
                    String ttl,
            DataGroupMutation mutation) {
        var found = cacheRouter.cache(cache);
        boolean negative = RequestInput.flag("absent", absent);
        if (negative && !JsonInput.isEmpty(mutation.body())) {
            throw ProblemException.badRequest(
                    "\"absent\" creates a negative entry, which has no value; omit it, or send no body");
        }
        var content = negative ? null : content(mutation);
        var freshness = WriteOptions.freshness(mutation, found, negative, ttl);
        var tags = WriteOptions.tags(mutation);
        var newEntry = RequestInput.valid(() -> new NewEntry(content, freshness, tags));
        var name = CacheRouter.key(found, key);
        cacheRouter.requireToFit(found, name.key(), newEntry);
        return replies.write(name, newEntry, mutation);
    }

    private static io.holdfast.cache.EntryContent content(DataGroupMutation mutation) {
        var type = Optional.ofNullable(mutation.request().getContentType())
                .orElse(MediaType.APPLICATION_OCTET_STREAM_VALUE);
        mutation.addToFingerprint(type);
        return ValueCompression.content(type, mutation.body());
    }

    @DeleteMapping
    @Operation(operationId = "deleteCacheEntry", summary = "Delete an entry", description = """
            Afterwards, no node returns the entry. Succeeds even if the entry did not exist. Fill leases for the key \
            are invalidated. With `If-Match`, only that version is deleted.""")
    ResponseEntity<Void> delete(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key,
            @Parameter(description = "The ETag that the entry must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            DataGroupMutation mutation) {
        mutation.addToFingerprint(String.valueOf(ifMatch));
        return replies.delete(CacheRouter.key(cacheRouter.cache(cache), key), Precondition.of(ifMatch, null), mutation);
    }

    @DeleteMapping("/fill-lease")
    @Operation(operationId = "returnFillLease", summary = "Release a fill lease", description = """
            Call this if the entry cannot be loaded. The next waiting client is granted a lease immediately, instead \
            of when this lease expires. Succeeds even if the lease has already ended.""")
    @Parameter(
            name = WriteOptions.FILL_LEASE,
            in = ParameterIn.HEADER,
            required = true,
            description = "The lease that was returned with the miss")
    ResponseEntity<Void> returnFill(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key,
            DataGroupMutation mutation) {
        var fill = requiredLease(mutation);
        return replies.returnFill(new ReturnFill(CacheRouter.key(cacheRouter.cache(cache), key), fill), mutation);
    }

    @PostMapping("/fill-lease")
    @Operation(operationId = "renewFillLease", summary = "Renew a fill lease", description = """
            Restarts the `ttl` of the lease, so that no other client begins the same load. Call this every third of \
            the `ttl` while loading. A lease can be renewed for five minutes. If a renewal fails, finish the load \
            and write the entry, which may still succeed.""")
    @Parameter(
            name = WriteOptions.FILL_LEASE,
            in = ParameterIn.HEADER,
            required = true,
            description = "The lease that was returned with the miss")
    ResponseEntity<Void> renewFill(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key,
            DataGroupMutation mutation) {
        var fill = requiredLease(mutation);
        var renewal = entryReader.renewal(CacheRouter.key(cacheRouter.cache(cache), key), fill);
        return replies.renewFill(renewal, fill, mutation);
    }

    private static FillLease requiredLease(DataGroupMutation mutation) {
        var fill = WriteOptions.fill(mutation);
        if (fill == null) {
            throw ProblemException.badRequest(
                    WriteOptions.FILL_LEASE + " is missing; send the lease returned by the cache miss");
        }
        return fill;
    }
}
