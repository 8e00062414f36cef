package io.holdfast.cache.web;

import io.holdfast.cache.CacheQuery.Keys;
import io.holdfast.cache.CacheQuery.Nodes;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.KeyMark;
import io.holdfast.cache.CacheQueryResult.NodeLease;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryInspection;
import io.holdfast.cache.service.EntryReader;
import io.holdfast.cache.web.CacheNodeResponses.HomeLineView;
import io.holdfast.cache.web.CacheNodeResponses.LineView;
import io.holdfast.cache.web.CacheNodeResponses.NodeLineView;
import io.holdfast.cache.web.CacheNodeResponses.NodeView;
import io.holdfast.cache.web.CacheNodeResponses.NodesView;
import io.holdfast.cache.web.CacheResponses.KeyPageView;
import io.holdfast.cache.web.CacheResponses.KeyView;
import io.holdfast.cache.web.CacheResponses.StatsView;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.web.Api;
import io.holdfast.web.Page;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Inspects caches: statistics, keys and copies. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class CacheInspectionController {

    private final CacheRouter cacheRouter;
    private final EntryReader entryReader;
    private final CacheStatsViews stats;
    private final EntryInspection inspection;

    CacheInspectionController(
            CacheRouter cacheRouter, EntryReader entryReader, CacheStatsViews stats, EntryInspection inspection) {
        this.cacheRouter = cacheRouter;
        this.entryReader = entryReader;
        this.stats = stats;
        this.inspection = inspection;
    }

    @GetMapping("/caches/{cache}/stats")
    @Operation(operationId = "getCacheStats", summary = "Get the size and counters of a cache", description = """
            Entries and bytes are sums over the data groups, each of which is read linearizably. `gets` counts the \
            reads on the responding node.""")
    StatsView stats(@PathVariable String cache) {
        return stats.of(cacheRouter.existing(cache));
    }

    @GetMapping("/caches/{cache}/entries")
    @Operation(operationId = "listCacheEntries", summary = "List the keys of a cache", description = """
            Ordered by key, in pages. Each data group is read linearizably. A page can have fewer rows than `limit` \
            although there are more pages.""")
    KeyPageView keys(
            @PathVariable String cache,
            @Parameter(description = "Maximum number of rows per page: 1 to 500, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit,
            @Parameter(description = "The cursor of the previous page") @RequestParam(required = false) @Nullable
                    String cursor,
            @Parameter(description = "Only keys with this prefix") @RequestParam(defaultValue = "") String prefix,
            @Parameter(description = "Only entries with this tag") @RequestParam(required = false) @Nullable
                    String tag) {
        var found = cacheRouter.existing(cache);
        var row = Page.rowBefore(cursor);
        int rows = RequestInput.limit(limit);
        Page.reserve(rows * cacheRouter.groups().size());
        boolean marksStale = cacheRouter.supports(FeatureBound.SAFE_DEFAULTS);
        var asked = new Keys(
                found.cache(),
                row == null ? "" : row,
                rows,
                prefix.isEmpty() ? null : prefix,
                marksStale,
                tag == null ? null : EntryTags.read(tag));
        if (tag != null && !marksStale) {
            throw new FeatureMissingException("\"tag\" is accepted once every node of the cluster runs this version");
        }
        var pages = cacheRouter.each(cacheRouter.groups(), group -> {
            cacheRouter.ensurePartition(found, group);
            return cacheRouter.group(group).ask(asked);
        });
        return page(pages, rows);
    }

    /**
     * Merges the pages of all groups, up to the first point where a group's page ended: the keys of that group after it
     * are not known.
     */
    private static KeyPageView page(List<CacheQueryResult.KeyPage> pages, int rows) {
        var all = new ArrayList<KeyMark>();
        String end = null;
        for (var page : pages) {
            all.addAll(page.keys());
            var next = page.next();
            end = next != null && (end == null || next.compareTo(end) < 0) ? next : end;
        }
        all.sort(Comparator.comparing(KeyMark::key));
        var last = end;
        var shown = all.stream()
                .filter(key -> last == null || key.key().compareTo(last) <= 0)
                .limit(rows)
                .toList();
        boolean cut = shown.size() < all.size();
        var cursor = !cut
                ? last
                : shown.size() == rows || last == null ? shown.getLast().key() : last;
        return new KeyPageView(
                shown.stream().map(CacheInspectionController::view).toList(), Page.cursorAfter(cursor));
    }

    private static KeyView view(KeyMark mark) {
        return new KeyView(
                mark.key(), Long.toString(mark.version()), RequestInput.word(mark.kind()), mark.size(), mark.stale());
    }

    @GetMapping("/caches/{cache}/entries/{key}/line")
    @Operation(operationId = "getCacheLine", summary = "Locate an entry and its copies", description = """
            Returns the entry's state, read linearizably; what its home knows about copies; and the copy on each node \
            as that node reports it. These reports are not a consistent snapshot. A node that does not answer within \
            half a second has the state `UNKNOWN`. For ten minutes after this request, each node records the \
            transitions of its copy, which later requests return. It does so for up to 32 entries per data group.""")
    LineView line(
            @PathVariable String cache,
            @Parameter(description = "The key", example = "alice") @PathVariable String key) {
        var name = CacheRouter.key(cacheRouter.existing(cache), key);
        var group = cacheRouter.group(cacheRouter.homeOf(name));
        var entryLookup = group.ask(new OfEntry(name));
        var leader = group.leader();
        var seen = inspection.of(name, group.name());
        return new LineView(
                key,
                state(entryLookup.kind()),
                Long.toString(entryLookup.version()),
                group.name(),
                leader == null ? null : leader.node(),
                entryLookup.dirty(),
                entryLookup.ageMillis(),
                entryLookup.version() == 0 || entryLookup.freshMillis() == CacheQueryResult.NEVER_EXPIRES
                        ? null
                        : entryLookup.freshMillis(),
                entryLookup.windows().staleMillis(),
                entryLookup.windows().errorMillis(),
                entryLookup.tags(),
                localState(seen),
                HomeLineView.of(seen.home()),
                seen.nodes().stream().map(NodeLineView::of).toList());
    }

    /** Taken from the inspection, because a read of the copy would count as a hit. */
    private String localState(CoherenceInspector.Views seen) {
        return seen.nodes().stream()
                .filter(one -> one.node().equals(entryReader.node())
                        && one.readable()
                        && one.state().length() == 1)
                .map(CoherenceInspector.AtNode::state)
                .findAny()
                .orElse("I");
    }

    private static String state(CacheQueryResult.Kind kind) {
        return switch (kind) {
            case PRESENT -> "present";
            case STALE_IF_ERROR -> "kept";
            case NEGATIVE -> "absent";
            case MISSING, NO_CACHE -> "nothing";
            case DUE -> "due";
        };
    }

    @GetMapping("/cache-nodes")
    @Operation(operationId = "listCacheNodes", summary = "List the nodes that keep copies", description = """
            Lists the leases under which nodes may keep copies, by data group, and the number of copies on each node. \
            If a node does not answer within half a second, its `leaseMillis` and `lines` are null, because only the \
            node itself knows them.""")
    NodesView nodes() {
        var leases = cacheRouter.each(
                cacheRouter.groups(),
                group -> cacheRouter.group(group).ask(new Nodes()).nodes());
        var copyCountsByNode = inspection.copyCountsByNode(
                leases.stream().flatMap(List::stream).map(NodeLease::node).collect(Collectors.toSet()));
        var all = new ArrayList<NodeView>();
        for (int number : cacheRouter.groups()) {
            var group = cacheRouter.group(number).name();
            for (var lease : leases.get(number)) {
                var copyCounts = copyCountsByNode.getOrDefault(lease.node(), List.of()).stream()
                        .filter(one -> one.group().equals(group))
                        .findFirst()
                        .orElse(null);
                all.add(NodeView.of(group, lease, copyCounts));
            }
        }
        return new NodesView(all);
    }
}
