package io.holdfast.cache.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.web.CacheSummaries.SummaryView;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The JSON representations of caches and entries. */
final class CacheResponses {

    private CacheResponses() {}

    /** A cache with its settings. */
    @Schema(name = "Cache")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record CacheView(
            String cache,

            @Schema(description = "Changes whenever the settings change; also the ETag")
            String version,

            @Schema(description = "The version at which the cache was created")
            String birth,

            @Schema(description = "The principal that created the cache, and may delete it as a writer") @Nullable
            String creator,

            long maxBytes,

            @Schema(description = "How long entries without a lifetime of their own are fresh; 0 if they never expire")
            long ttlMillis,

            long staleWhileRevalidateMillis,
            long staleIfErrorMillis,
            int jitterPercent,
            long negativeTtlMillis,
            String backing,

            @Schema(description = "Whether clients may keep copies")
            boolean clientCopies,

            @Schema(description = "The order of eviction: use, written or none")
            String eviction,

            @Schema(description = "Which nodes keep copies: all or leader-region")
            String copies,

            @Schema(
                    description =
                            "Data groups that could not be reached; they get the settings when they are available again")
            @Nullable
            List<String> pendingGroups,

            @Schema(description = "Present only in lists requested with `stats`") @Nullable
            SummaryView stats) {

        static CacheView of(CacheDefinition cache, @Nullable List<String> pending) {
            return of(cache, pending, null);
        }

        static CacheView of(CacheDefinition cache, @Nullable List<String> pending, @Nullable SummaryView stats) {
            var settings = cache.settings();
            return new CacheView(
                    cache.cache().value(),
                    Long.toString(cache.version()),
                    Long.toString(cache.birth()),
                    cache.creator(),
                    settings.bytesMax(),
                    settings.windows().freshMillis(),
                    settings.windows().staleMillis(),
                    settings.windows().errorMillis(),
                    settings.jitterPercent(),
                    settings.negativeMillis(),
                    RequestInput.word(settings.backing()),
                    settings.clientCopies(),
                    RequestInput.word(settings.eviction()),
                    RequestInput.word(settings.copies()),
                    pending,
                    stats);
        }
    }

    /** A page of caches. */
    @Schema(name = "CachePage")
    record CachePageView(
            List<CacheView> caches,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor) {}

    /** A deleted cache. */
    @Schema(name = "DeletedCache")
    record DeletedView(
            String cache,
            String state,

            @Schema(
                    description =
                            "Data groups that could not be reached: they may return old entries until they are available again")
            List<String> pendingGroups) {}

    /** The result of writing an entry. */
    @Schema(name = "CacheWritten")
    record WrittenView(
            String key,

            @Schema(description = "Also the ETag") String version) {}

    /** The result of an increment. */
    @Schema(name = "CacheCount")
    record CountView(
            String key,

            @Schema(description = "The new value: a 64-bit number, as a string because JSON numbers are less precise")
            String value,

            String version) {}

    /** The result of a purge or clear. */
    @Schema(name = "CachePurge")
    record PurgeView(
            String cache,

            @Schema(description = "Empty if the whole cache was cleared")
            List<String> tags,

            @Schema(description = "hard: entries were removed; soft: entries became stale")
            String mode) {}

    /** The result for one entry of a batch. */
    @Schema(name = "CacheItem")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ItemView(
            String key,

            @Schema(description = "The status that a request for this entry alone would have")
            int status,

            @Schema(description = "The code of the problem, if there is one") @Nullable
            String code,

            @Schema(description = "What is wrong with the item, and what to do about it") @Nullable
            String detail,

            @Schema(description = "0 if there is no entry") String version,

            @Schema(implementation = Object.class) @Nullable JsonNode value,

            @Schema(description = "json, text or base64") @Nullable
            String valueEncoding,

            @Nullable String contentType,
            @Nullable List<String> tags,
            @Nullable Long ageMillis,

            @Schema(description = "Remaining time for which the entry is fresh; null if it never expires") @Nullable
            Long remainingMillis,

            @Schema(
                    description =
                            "How long the client may read its copy, counted from when it sent the request, and only while its lease lasts; omitted if it must not keep one")
            @Nullable
            Long copyMillis) {

        /** Limits the lifetime of a copy to a number that every client can represent. */
        static @Nullable Long copyMillis(long lifetime) {
            return lifetime == 0 ? null : Math.min(lifetime, CacheLimits.WINDOW_MILLIS_MAX);
        }

        static ItemView missing(String key, ProblemType why, long lifetime) {
            return new ItemView(
                    key, why.status(), why.code(), null, "0", null, null, null, null, null, null, copyMillis(lifetime));
        }

        static ItemView of(String key, int status, @Nullable String code, long version) {
            return new ItemView(
                    key, status, code, null, Long.toString(version), null, null, null, null, null, null, null);
        }

        /** @param version 0 if there is no entry */
        static ItemView refused(String key, Problem problem, long version) {
            var type = problem.type();
            return new ItemView(
                    key,
                    type.status(),
                    type.code(),
                    problem.detail(),
                    Long.toString(version),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
        }
    }

    /** The results of a batch, in the order of the request. */
    @Schema(name = "CacheItems")
    record ItemsView(List<ItemView> items) {}

    /** A key in a listing. */
    @Schema(name = "CacheKey")
    record KeyView(
            String key,
            String version,

            @Schema(description = "present, kept or absent") String state,

            int bytes,

            @Schema(description = "Whether the entry's freshness has ended")
            boolean stale) {}

    /** A page of keys. */
    @Schema(name = "CacheKeyPage")
    record KeyPageView(
            List<KeyView> keys,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor) {}

    /** The size and counters of a cache. */
    @Schema(name = "CacheStats")
    record StatsView(
            String cache,
            long entries,

            @Schema(description = "Negative entries: keys that are known not to exist")
            long absent,

            @Schema(description = "Entries that are kept only for clients that accept stale content")
            long kept,

            long bytes,
            long maxBytes,
            long dirty,
            long dirtyBytes,
            long oldestDirtyMillis,

            @Schema(description = "Counters since the cache was created")
            Map<String, Long> counts,

            @Schema(description = "Hits and misses of reads on the responding node since it started")
            Map<String, Long> gets,

            @Schema(description = "Hit ratio on the responding node; null if it has served no reads")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            Double hitRatio,

            @Schema(description = "Copies in the memory of the responding node, by state")
            Map<String, Long> lines,

            InvalidationCountsView invalidations,
            RefreshCountsView wishes,

            @Schema(
                    description =
                            "How often a lease of the responding node expired while it had copies of any cache, since it started")
            long leaseLapses,

            List<PartView> groups,

            @Schema(description = "Data groups that could not be reached; the sums do not include them")
            List<String> unavailableGroups) {}

    /** Counters of the invalidations that the responding node has sent as a home, since it started. */
    @Schema(name = "CacheInvalidations")
    record InvalidationCountsView(
            @Schema(description = "Invalidations sent, including retries")
            long sent,

            long acknowledged,

            @Schema(description = "Average time for a node to acknowledge invalidations")
            double acknowledgementMillis,

            @Schema(description = "How often changes had to wait until a node's lease expired")
            long leaseWaits) {

        static InvalidationCountsView of(CoherenceInspector.InvalidationCounts invalidationCounts) {
            return new InvalidationCountsView(
                    invalidationCounts.sent(),
                    invalidationCounts.acknowledged(),
                    Math.round(invalidationCounts.meanMillis() * 1_000) / 1e3,
                    invalidationCounts.leaseWaits());
        }
    }

    /** Counters of the responding node's requests for the new values of invalidated copies, since it started. */
    @Schema(name = "CacheWishes")
    record RefreshCountsView(
            @Schema(description = "Refresh requests whose new value the node cached")
            long kept,

            @Schema(description = "Refresh requests whose new value was not received or not cached")
            long vain) {

        static RefreshCountsView of(CoherenceInspector.RefreshCounts refreshCounts) {
            return new RefreshCountsView(refreshCounts.kept(), refreshCounts.vain());
        }
    }

    /** The partition of a cache in one data group. */
    @Schema(name = "CachePart")
    record PartView(
            String group,
            @Nullable String leader,
            long entries,
            long bytes,
            long tombstones,
            int purgesRemembered,
            boolean sweeping) {

        static PartView of(String group, @Nullable String leader, CacheQueryResult.PartView part) {
            return new PartView(
                    group,
                    leader,
                    part.present() + part.absent() + part.kept(),
                    part.bytes(),
                    part.tombstones(),
                    part.floors(),
                    part.sweeping());
        }
    }
}
