package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.protocol.CopyState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks nodes which copies they have. The answers are not a consistent snapshot: each node answers at its own time. */
final class ClusterInspection implements CoherenceInspector {

    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final CoherentGroups groups;

    ClusterInspection(CoherentGroups groups) {
        this.groups = groups;
    }

    @Override
    public Views of(CacheKey key, List<String> nodes) {
        var request =
                new CoherenceMessage.InspectEntry(groups.of(key).node().group().name(), key, groups.supportsTracing());
        var asked =
                nodes.stream().map(node -> groups.ask(node, request, TIMEOUT)).toList();
        AtHome home = null;
        var views = new ArrayList<AtNode>();
        for (int i = 0; i < nodes.size(); i++) {
            var seen = asked.get(i).join() instanceof CoherenceMessage.EntryStatus status ? status : null;
            views.add(
                    seen == null
                            ? AtNode.unanswered(nodes.get(i))
                            : new AtNode(
                                    nodes.get(i),
                                    true,
                                    seen.state(),
                                    seen.version(),
                                    seen.readable(),
                                    seen.leaseMillis(),
                                    seen.clients(),
                                    seen.recording()));
            var said = seen == null ? null : seen.home();
            // A home that does not know yet that it was deposed has a lower term.
            if (said != null && (home == null || said.term() > home.term())) {
                home = said;
            }
        }
        return new Views(home, views);
    }

    @Override
    public Map<String, Long> lines(CacheName cache) {
        var lines = new TreeMap<String, Long>();
        for (var state : new CopyState[] {CopyState.SHARED, CopyState.EXCLUSIVE, CopyState.MODIFIED}) {
            lines.put(state.name().toLowerCase(Locale.ROOT), 0L);
        }
        for (var part : groups.parts()) {
            part.node()
                    .lines(cache)
                    .forEach((state, count) -> lines.merge(state.name().toLowerCase(Locale.ROOT), count, Long::sum));
        }
        return lines;
    }

    @Override
    public InvalidationCounts invalidationCounts(CacheName cache) {
        return groups.invalidationCounts(cache);
    }

    @Override
    public RefreshCounts refreshCounts(CacheName cache) {
        return groups.refreshCounts(cache);
    }

    @Override
    public Map<String, List<CopyCounts>> copyCountsByNode(Set<String> nodes) {
        var asked = new TreeMap<String, CompletableFuture<@Nullable CoherenceMessage>>();
        nodes.forEach(node -> asked.put(node, groups.ask(node, new CoherenceMessage.Survey(), TIMEOUT)));
        var copyCountsByNode = new TreeMap<String, List<CopyCounts>>();
        asked.forEach((node, answer) -> {
            if (answer.join() instanceof CoherenceMessage.Surveyed said) {
                copyCountsByNode.put(node, said.copyCountsByNode());
            }
        });
        return copyCountsByNode;
    }

    @Override
    public long leaseLapses() {
        return groups.parts().stream()
                .mapToLong(part -> part.leaseRenewal().lapses())
                .sum();
    }
}
