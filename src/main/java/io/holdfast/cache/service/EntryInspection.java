package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cluster.CoordinationGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks the nodes for their copies of an entry. */
public final class EntryInspection {

    private final CoordinationGroup coordinationGroup;
    private final CoherenceInspector views;

    EntryInspection(CoordinationGroup coordinationGroup, CoherenceInspector views) {
        this.coordinationGroup = coordinationGroup;
        this.views = views;
    }

    public CoherenceInspector.Views of(CacheKey key, String group) {
        return views.of(key, nodes(group));
    }

    /** The number of copies on each of these nodes that answers in time. */
    public Map<String, List<CoherenceInspector.CopyCounts>> copyCountsByNode(Set<String> nodes) {
        return views.copyCountsByNode(nodes);
    }

    /** How often a lease of this node expired while it had copies under it. */
    public long leaseLapses() {
        return views.leaseLapses();
    }

    /** The number of copies that this node has of the cache's entries, by state. */
    public Map<String, Long> lines(CacheName cache) {
        return views.lines(cache);
    }

    /** Counters of the invalidations that this node has sent as a home. */
    public CoherenceInspector.InvalidationCounts invalidationCounts(CacheName cache) {
        return views.invalidationCounts(cache);
    }

    /** Counters of this node's requests for the new values of invalidated copies. */
    public CoherenceInspector.RefreshCounts refreshCounts(CacheName cache) {
        return views.refreshCounts(cache);
    }

    /** The nodes that may keep copies of the group's entries. */
    public List<String> nodes(String group) {
        var view = coordinationGroup.view();
        var named = view.groups().stream()
                .filter(one -> one.group().equals(group))
                .findFirst()
                .orElse(view.coordination());
        return view.servingNodes(named);
    }
}
