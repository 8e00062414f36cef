package io.holdfast.cache.web;

import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.catalog.CacheCatalogEvent;
import io.holdfast.cache.partition.NodeLeaseEvent;
import io.holdfast.core.Event;
import io.holdfast.web.event.ApiEvent;
import io.holdfast.web.event.EventMapping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Converts cache events for the API. Events of the catalog appear in the feed of the coordination group, and those of
 * entries in the feed of their data group. Renewals of leases are left out.
 */
@Component
final class CacheEventMapping implements EventMapping {

    @Override
    public @Nullable ApiEvent of(Event event) {
        return switch (event) {
            case CacheCatalogEvent caches -> map(caches);
            case CacheEvent cache -> map(cache);
            case NodeLeaseEvent node -> map(node);
            default -> null;
        };
    }

    @Override
    public List<String> types() {
        return List.of(
                "cache.created",
                "cache.changed",
                "cache.deleted",
                "cache.part-made",
                "cache.part-dropped",
                "cache.written",
                "cache.removed",
                "cache.purged",
                "cache.cleared",
                "cache.expired",
                "cache.evicted",
                "cache.store-lost",
                "cache-node.opened",
                "cache-node.expired");
    }

    private static ApiEvent map(CacheCatalogEvent event) {
        return switch (event) {
            case CacheCatalogEvent.Defined(var cache, long version, boolean created) ->
                ApiEvent.of(created ? "cache.created" : "cache.changed", cache.value())
                        .with("version", Long.toString(version));
            case CacheCatalogEvent.Deleted(var cache, long birth) ->
                ApiEvent.of("cache.deleted", cache.value()).with("birth", Long.toString(birth));
        };
    }

    private static @Nullable ApiEvent map(CacheEvent event) {
        var name = event.cache().value();
        return switch (event) {
            case CacheEvent.PartMade made ->
                ApiEvent.of("cache.part-made", name).with("birth", Long.toString(made.birth()));
            case CacheEvent.PartDropped dropped ->
                ApiEvent.of("cache.part-dropped", name).with("birth", Long.toString(dropped.birth()));
            case CacheEvent.Written(var key, long version, int size) ->
                ApiEvent.of("cache.written", name)
                        .with("key", key.key())
                        .with("version", Long.toString(version))
                        .with("bytes", size < 0 ? null : size);
            case CacheEvent.Deleted(var key, long version) ->
                ApiEvent.of("cache.removed", name).with("key", key.key()).with("version", Long.toString(version));
            case CacheEvent.Purged purged ->
                ApiEvent.of("cache.purged", name)
                        .with("tags", purged.tags())
                        .with("mode", purged.soft() ? "soft" : "hard")
                        .with("version", Long.toString(purged.version()));
            case CacheEvent.Cleared cleared ->
                ApiEvent.of("cache.cleared", name).with("version", Long.toString(cleared.version()));
            case CacheEvent.Expired expired ->
                ApiEvent.of("cache.expired", name).with("entries", expired.entries());
            case CacheEvent.Evicted evicted ->
                ApiEvent.of("cache.evicted", name).with("entries", evicted.entries());
            case CacheEvent.StoreLost lost ->
                ApiEvent.of("cache.store-lost", name).with("epoch", Long.toString(lost.epoch()));
            // Lease renewals are omitted: they are frequent and have no visible effect.
            case CacheEvent.Cleaned _, CacheEvent.FillReturned _ -> null;
        };
    }

    private static @Nullable ApiEvent map(NodeLeaseEvent event) {
        return switch (event) {
            case NodeLeaseEvent.Opened opened ->
                ApiEvent.of("cache-node.opened", opened.node())
                        .with("incarnation", Long.toString(opened.incarnation()));
            case NodeLeaseEvent.Renewed _ -> null;
            case NodeLeaseEvent.Expired expired ->
                ApiEvent.of("cache-node.expired", expired.node())
                        .with("incarnation", Long.toString(expired.incarnation()));
        };
    }
}
