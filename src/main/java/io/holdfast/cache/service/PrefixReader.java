package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery.OfPrefix;
import io.holdfast.cache.CacheQueryResult.PrefixEntries;
import io.holdfast.cache.CacheQueryResult.PrefixEntry;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.core.Text;
import io.holdfast.web.ProblemException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

/** Reads the entries of a prefix linearizably from all data groups that may have some. */
@Component
final class PrefixReader {

    /** Bounds the memory for results, because one clear makes all watchers of a cache read again. */
    private static final int CONCURRENT_READS_MAX = 16;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(10);

    private final CacheRouter cacheRouter;
    private final Semaphore permits = new Semaphore(CONCURRENT_READS_MAX, true);
    private final Counter reads;

    PrefixReader(CacheRouter cacheRouter, MeterRegistry meters) {
        this.cacheRouter = cacheRouter;
        this.reads = Counter.builder("holdfast.cache.view.reads")
                .description("Reads of a prefix by this node, each shared by all its watchers")
                .register(meters);
    }

    /** The data groups that may have keys with this prefix: only one if it contains a hash tag. */
    List<Integer> groups(OfPrefix query) {
        var key = query.prefix().isEmpty() ? null : new CacheKey(query.cache(), query.prefix());
        return key == null || key.hashTag() == null ? cacheRouter.groups() : List.of(cacheRouter.homeOf(key));
    }

    PrefixView read(OfPrefix query) throws InterruptedException {
        if (!permits.tryAcquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new OverloadedException("too many views are being read on this node");
        }
        try {
            reads.increment();
            return readUntilValid(query);
        } finally {
            permits.release();
        }
    }

    /** Repeats the read while the cache is being recreated. */
    private PrefixView readUntilValid(OfPrefix query) throws InterruptedException {
        long start = System.nanoTime();
        do {
            var cache = cacheRouter.current(query.cache());
            if (cache.settings().backing() != CacheSettings.Backing.NONE) {
                throw ProblemException.badRequest("a view of " + query.cache()
                        + " would lack the entries that only Redis has; use a cache without backing");
            }
            var bytes = new AtomicLong();
            var parts = cacheRouter.each(groups(query), group -> {
                cacheRouter.ensurePartition(cache, group);
                return withinLimit(readSettled(() -> cacheRouter.group(group).ask(query), start), bytes);
            });
            if (parts.stream().allMatch(part -> part.birth() == cache.birth())) {
                return merge(query.prefix(), parts);
            }
            Thread.sleep(RETRY_INTERVAL);
        } while (System.nanoTime() - start < TIMEOUT.toNanos());
        throw new NoLeaderException(query.cache() + " is repeatedly deleted and created again");
    }

    /** Discards the entries of a part as soon as all parts together are too large. */
    private static PrefixEntries withinLimit(PrefixEntries part, AtomicLong bytes) {
        long size = part.entries().stream()
                .mapToLong(entry -> entry.content().size())
                .sum();
        return bytes.addAndGet(size) > CacheLimits.VIEW_BYTES_MAX
                ? new PrefixEntries(part.birth(), List.of(), true, part.validMillis())
                : part;
    }

    /**
     * Reads one group until its log has recorded every expiry up to the start of the view. Entries that have become due
     * since then are included, because they existed during the request.
     */
    static PrefixEntries readSettled(Supplier<PrefixEntries> group, long startNanos) {
        while (true) {
            long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            var part = group.get();
            if (part.validMillis() > -elapsedMillis) {
                return part;
            }
            if (elapsedMillis >= TIMEOUT.toMillis()) {
                throw new NoLeaderException("the log has not recorded yet which entries have expired");
            }
            try {
                Thread.sleep(RETRY_INTERVAL);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new NoLeaderException("this node is stopping");
            }
        }
    }

    private static PrefixView merge(String prefix, List<PrefixEntries> parts) {
        var entries = parts.stream()
                .flatMap(part -> part.entries().stream())
                .sorted(Comparator.comparing(PrefixEntry::key))
                .toList();
        if (parts.stream().anyMatch(PrefixEntries::tooLarge) || isTooLarge(entries)) {
            throw new ProblemException(CacheProblems.viewTooLarge(prefix));
        }
        long validMillis =
                parts.stream().mapToLong(PrefixEntries::validMillis).min().orElseThrow();
        return new PrefixView(parts.getFirst().birth(), entries, validMillis);
    }

    /** A data group knows only its own entries, and only their compressed sizes. */
    private static boolean isTooLarge(List<PrefixEntry> entries) {
        long bytes = 0;
        for (var entry : entries) {
            bytes += Text.bytesOf(entry.key())
                    + ValueCompression.plain(entry.content()).remaining();
            if (bytes > CacheLimits.VIEW_BYTES_MAX) {
                return true;
            }
        }
        return entries.size() > CacheLimits.VIEW_ENTRIES_MAX;
    }
}
