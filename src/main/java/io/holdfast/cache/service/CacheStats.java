package io.holdfast.cache.service;

import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheQueryResult.Tally;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.ClusterException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Combines the statistics of a cache from all data groups. */
@Component
public final class CacheStats {

    static final Map<String, ToLongFunction<Tally>> COUNTS = counts();

    /** The statistics of the cache's partition in one data group. */
    public record Partition(String group, @Nullable String leader, PartView view) {}

    /** The partitions that could be read, and the names of the data groups that could not. */
    public record Report(List<Partition> partitions, List<String> unavailableGroups) {}

    /** The reply of one data group, or why there is none. */
    private record GroupReply(
            int group, @Nullable PartView part, @Nullable ClusterException failure) {}

    private final CacheRouter cacheRouter;

    CacheStats(CacheRouter cacheRouter) {
        this.cacheRouter = cacheRouter;
    }

    private static Map<String, ToLongFunction<Tally>> counts() {
        var counts = new LinkedHashMap<String, ToLongFunction<Tally>>();
        counts.put("written", Tally::written);
        counts.put("deleted", Tally::deleted);
        counts.put("expired", Tally::expired);
        counts.put("swept", Tally::swept);
        counts.put("evicted", Tally::evicted);
        counts.put("evictedBytes", Tally::evictedBytes);
        counts.put("purges", Tally::purges);
        counts.put("clears", Tally::clears);
        counts.put("fills", Tally::fills);
        counts.put("fillsVoid", Tally::fillsVoid);
        counts.put("refused", Tally::refused);
        counts.put("writtenBack", Tally::writtenBack);
        counts.put("reloaded", Tally::reloaded);
        counts.put("presumedPurged", Tally::presumedPurged);
        return Collections.unmodifiableMap(counts);
    }

    /** @throws ClusterException if no data group can be reached */
    public Report of(CacheDefinition cache) {
        var replies = cacheRouter.each(cacheRouter.groups(), group -> ask(group, cache));
        var partitions = new ArrayList<Partition>();
        var unavailable = new ArrayList<String>();
        for (var reply : replies) {
            var group = cacheRouter.group(reply.group());
            if (reply.part() == null) {
                unavailable.add(group.name());
                continue;
            }
            var leader = group.leader();
            partitions.add(new Partition(group.name(), leader == null ? null : leader.node(), reply.part()));
        }
        if (partitions.isEmpty() && replies.getFirst().failure() != null) {
            throw replies.getFirst().failure();
        }
        return new Report(List.copyOf(partitions), List.copyOf(unavailable));
    }

    private GroupReply ask(int group, CacheDefinition cache) {
        try {
            cacheRouter.ensurePartition(cache, group);
            return new GroupReply(group, cacheRouter.group(group).ask(new OfPart(cache.cache())), null);
        } catch (ClusterException e) {
            return new GroupReply(group, null, e);
        }
    }

    private static long most(List<PartView> parts, ToLongFunction<Tally> count) {
        return parts.stream()
                .mapToLong(part -> count.applyAsLong(part.tally()))
                .max()
                .orElse(0);
    }

    public static long sum(List<PartView> parts, ToLongFunction<PartView> count) {
        return parts.stream().mapToLong(count).sum();
    }

    public static Map<String, Long> totals(List<PartView> parts) {
        var totals = new LinkedHashMap<String, Long>();
        COUNTS.forEach((name, count) -> totals.put(name, sum(parts, part -> count.applyAsLong(part.tally()))));
        // These commands go to all groups, so the sum would count them several times.
        totals.put("purges", most(parts, Tally::purges));
        totals.put("clears", most(parts, Tally::clears));
        return totals;
    }

    public static Map<String, Long> named(Map<ReadCounters.Kind, Long> counted) {
        var named = new LinkedHashMap<String, Long>();
        counted.forEach((kind, count) -> named.put(kind.name().toLowerCase(Locale.ROOT), count));
        return named;
    }

    public static @Nullable Double hitRatio(Map<ReadCounters.Kind, Long> counted) {
        long all = counted.values().stream().mapToLong(Long::longValue).sum();
        long misses = counted.getOrDefault(ReadCounters.Kind.MISS, 0L)
                + counted.getOrDefault(ReadCounters.Kind.FILL_WAIT, 0L);
        return all == 0 ? null : (all - misses) / (double) all;
    }
}
