package io.holdfast.cache.web;

import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheCatalogResult;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.core.Bounds;
import io.holdfast.web.Durations;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The settings of a cache; omitted fields get their defaults. */
@Schema(name = "DefineCacheRequest")
record DefineCacheRequest(
        @Schema(description = "Size limit in bytes, where each entry counts 200 bytes extra: by default 1 GiB")
        @Nullable
        Long maxBytes,

        @Schema(
                description =
                        "How long entries without a lifetime of their own are fresh; with 0s, the default, they never expire",
                example = "5m")
        @Nullable
        String ttl,

        @Schema(
                description =
                        "How long a stale entry is still returned, marked as stale, while a client refreshes it: by default 0s")
        @Nullable
        String staleWhileRevalidate,

        @Schema(description = "How long a stale entry is kept for clients that accept stale content: by default 0s")
        @Nullable
        String staleIfError,

        @Schema(description = "Maximum percentage by which each lifetime is randomly shortened: 0 to 50") @Nullable
        Integer jitter,

        @Schema(description = "How long negative entries are fresh: by default 1m") @Nullable
        String negativeTtl,

        @Schema(description = "The backing store: none, the default, or redis. It cannot be changed later") @Nullable
        String backing,

        @Schema(
                description =
                        "Whether clients may keep copies: by default false. A client that fails then delays the next write of its keys by up to 1.5 s")
        @Nullable
        Boolean clientCopies,

        @Schema(
                description =
                        "What a full cache evicts first: with use, the default, unused entries; with written, the least recently written."
                                + " With none, which is fixed at creation, it refuses to grow instead")
        @Nullable
        String eviction,

        @Schema(
                description =
                        "Which nodes keep copies: all, the default, or leader-region, so that writes do not wait for other regions")
        @Nullable
        String copies) {

    CacheSettings parse() {
        var other = CacheSettings.DEFAULT;
        return RequestInput.valid(() -> new CacheSettings(
                maxBytes == null ? other.bytesMax() : maxBytes,
                new Freshness(
                        Durations.millis("ttl", ttl, other.windows().freshMillis()),
                        Durations.millis(
                                "staleWhileRevalidate",
                                staleWhileRevalidate,
                                other.windows().staleMillis()),
                        Durations.millis(
                                "staleIfError", staleIfError, other.windows().errorMillis())),
                jitter == null ? other.jitterPercent() : jitter,
                Durations.millis("negativeTtl", negativeTtl, other.negativeMillis()),
                RequestInput.choice("backing", backing, other.backing()),
                Boolean.TRUE.equals(clientCopies),
                RequestInput.choice("eviction", eviction, other.eviction()),
                RequestInput.choice("copies", copies, other.copies())));
    }

    /**
     * Checks an existing cache against the settings that this request names. Sizes and lifetimes do not conflict, unless
     * entries must be kept for ever.
     *
     * @throws ProblemException if the cache could lose entries that the declared one would not
     */
    void requireFulfilledBy(CacheDefinition cache) {
        var wanted = parse();
        var actual = cache.settings();
        if (backing != null && wanted.backing() != actual.backing()) {
            throw new ProblemException(CacheProblems.refused(cache.cache(), CacheCatalogResult.Reason.BACKING_FIXED));
        }
        if (!wanted.evicts() && actual.evicts()) {
            throw new ProblemException(CacheProblems.evicts(cache.cache()));
        }
        long lifetime = actual.windows().freshMillis();
        if (!wanted.evicts() && ttl != null && wanted.windows().freshMillis() == 0 && lifetime > 0) {
            throw new ProblemException(Problem.of(
                    ProblemType.SETTING_CONFLICT,
                    cache.cache() + " exists with \"ttl\" " + Bounds.duration(lifetime)
                            + ", so it would lose entries; change that with update or holdfast cache set,"
                            + " or omit the setting"));
        }
    }
}
