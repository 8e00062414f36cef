package io.holdfast.cache.web;

import static io.holdfast.cache.catalog.CacheCatalogMachine.CACHES_MAX;
import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.InventorySource;
import java.util.List;
import org.springframework.stereotype.Component;

/** Counts the entries of every cache. */
@Component
final class CacheInventory implements InventorySource {

    private final CoordinationGroup coordinationGroup;
    private final CacheSummaries summaries;

    CacheInventory(CoordinationGroup coordinationGroup, CacheSummaries summaries) {
        this.coordinationGroup = coordinationGroup;
        this.summaries = summaries;
    }

    @Override
    public String section() {
        return "caches";
    }

    @Override
    public List<Row> rows() {
        return coordinationGroup.readLocal(CACHES, (catalog, _) -> catalog.list("", null, CACHES_MAX)).stream()
                .map(this::row)
                .toList();
    }

    private Row row(CacheDefinition cache) {
        var summary = summaries.of(cache);
        return new Row(
                cache.cache().toString(),
                summary.entries(),
                summary.bytes(),
                summary.unavailableGroups().isEmpty());
    }
}
