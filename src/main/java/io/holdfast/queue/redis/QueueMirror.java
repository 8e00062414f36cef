package io.holdfast.queue.redis;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.ListShards;
import io.holdfast.queue.Shard;
import io.holdfast.queue.redis.MirrorStore.Extent;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Updates the mirror from the groups that this node leads: the queue catalog, and the shards of its data groups. It
 * compares the two sides, so changes that it missed, because Redis was unavailable or another node led, are found
 * later.
 */
final class QueueMirror {

    /** How often everything that is known about the mirror is checked again. Redis does not report a lost key. */
    private static final long CHECK_INTERVAL_MILLIS = Duration.ofMinutes(1).toMillis();

    /** How long after its start a check shows that the mirror is complete, even if the next one is slow or stuck. */
    private static final long CHECK_VALID_MILLIS = Duration.ofSeconds(90).toMillis();

    /** How long a check may delay the next round with visits of shards, which may need repairs. */
    private static final long CHECK_SLICE_MILLIS = 100;

    /** The number of shards whose extents a check reads in one round. */
    private static final int CHECK_SLICE_SHARDS = 200;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final CoordinationGroup coordinationGroup;
    private final DataGroups groups;
    private final MirrorStore store;
    private final MirroredQueues queues;
    private final InstantSource clock;

    /** The shards of each group that this node leads. */
    private final Map<String, Map<MirrorStream, ShardMirror>> shards = new TreeMap<>();
    /** The log sequence of each group at which it was completely mirrored. */
    private final Map<String, Long> mirroredAt = new TreeMap<>();

    private final Map<String, Long> written = new TreeMap<>();
    private long catalogChanged = -1;

    /** Fields of the {@link MirrorManifest} that have yet to be written. */
    private final Map<String, Long> manifest = new HashMap<>();

    /** The shards that the current check has yet to visit, with their groups. */
    private final Queue<Map.Entry<DataGroup, MirrorStream>> unchecked = new ArrayDeque<>();

    /** When the latest check began. */
    private long checkMillis = NEVER;
    /** When the check began after which the mirror was found complete. */
    private volatile long completeMillis = NEVER;
    /** Whether the current round has left something out of the mirror. */
    private boolean isBehind;

    /** Whether Redis has refused a write of the current round for lack of memory. */
    private boolean isFull;

    final LongAdder added = new LongAdder();
    final LongAdder removed = new LongAdder();

    QueueMirror(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            MirrorStore store,
            JsonMapper mapper,
            InstantSource clock) {
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.store = store;
        this.queues = new MirroredQueues(store, mapper);
        this.clock = clock;
    }

    /** Discards what is known about the mirror, because its content may have changed. */
    void forget() {
        shards.clear();
        unchecked.clear();
        manifest.clear();
        checkMillis = NEVER;
        completeMillis = NEVER;
    }

    /** Whether every group has a leader, and the mirror was recently found to have all that this node leads. */
    boolean isComplete() {
        return millisSince(completeMillis) < CHECK_VALID_MILLIS;
    }

    /** A clock that is set back must not postpone the next check. */
    private long millisSince(long millis) {
        return Math.abs(clock.millis() - millis);
    }

    private void beginCheck() {
        store.putManifest(Map.of());
        checkMillis = clock.millis();
        for (int number = 0; number < groups.count(); number++) {
            var group = groups.group(number);
            shards.getOrDefault(group.name(), Map.of())
                    .keySet()
                    .forEach(stream -> unchecked.add(Map.entry(group, stream)));
        }
        mirroredAt.clear();
        written.clear();
        catalogChanged = -1;
    }

    /** Checks the next shards; returns whether more work is pending. */
    private boolean continueCheck() {
        var slice = unchecked.stream()
                .limit(CHECK_SLICE_SHARDS)
                .map(Map.Entry::getValue)
                .toList();
        // A shard that has moved between groups may be listed twice; its extent is valid only for the first visit.
        var extents = new HashMap<>(store.extents(slice.stream().distinct().toList()));
        long startMillis = clock.millis();
        boolean unfinished = false;
        for (var stream : slice) {
            if (millisSince(startMillis) >= CHECK_SLICE_MILLIS) {
                break;
            }
            var group = unchecked.element().getKey();
            var shard = shards.getOrDefault(group.name(), Map.of()).get(stream);
            if (shard != null) {
                shard.recheck();
                if (mirror(group, shard, extents.remove(stream))) {
                    mirroredAt.remove(group.name());
                    unfinished = true;
                }
            }
            // Only now, so that a failed visit is repeated.
            unchecked.remove();
        }
        return unfinished || !unchecked.isEmpty();
    }

    private void fallBehind() {
        isBehind = true;
        completeMillis = NEVER;
    }

    /** Updates the mirror once from all groups that this node leads; returns whether more work is pending. */
    boolean round() {
        var views = coordinationGroup.view().groups();
        isFull = false;
        // No node checks the part of a group without a leader.
        isBehind = views.stream().anyMatch(view -> view.role() != RaftRole.ABSENT && view.leader() == null);
        if (unchecked.isEmpty() && millisSince(checkMillis) >= CHECK_INTERVAL_MILLIS) {
            beginCheck();
        }
        continueIfFull(() -> writeSequences(views));
        if (coordinationGroup.leads()) {
            continueIfFull(this::mirrorCatalog);
        }
        boolean unfinished = false;
        for (int number = 0; number < groups.count(); number++) {
            var group = groups.group(number);
            if (group.leads()) {
                unfinished |= mirror(group, sequence(group.name(), views));
            } else {
                mirroredAt.remove(group.name());
                shards.remove(group.name());
            }
        }
        try {
            unfinished |= continueCheck();
        } catch (ClusterException _) {
            fallBehind();
        }
        if (!manifest.isEmpty()) {
            store.putManifest(manifest);
            manifest.clear();
        }
        if (isBehind || isFull) {
            completeMillis = NEVER;
        } else if (unchecked.isEmpty()) {
            completeMillis = checkMillis;
        }
        if (isFull) {
            throw new MirrorStore.Unreachable("it is out of memory; raise its maxmemory, or consume messages", null);
        }
        return unfinished;
    }

    /** A refused write must not end the round, whose removals free memory. */
    private void continueIfFull(Runnable write) {
        try {
            write.run();
        } catch (MirrorStore.Unreachable e) {
            if (!e.isFull()) {
                throw e;
            }
            isFull = true;
        }
    }

    private void writeSequences(List<RaftGroupView> views) {
        for (var group : views) {
            if (group.role() == RaftRole.LEADER && group.sequence() > written.getOrDefault(group.group(), 0L)) {
                store.putSequence(group.group(), group.sequence());
                written.put(group.group(), group.sequence());
            }
        }
    }

    private void mirrorCatalog() {
        long changed = coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.changed());
        if (changed == catalogChanged) {
            return;
        }
        try {
            // The mirror is read first: a mirrored queue that is not in the later catalog was deleted.
            var mirrored = queues.read();
            queues.write(
                    mirrored,
                    coordinationGroup.read(CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE)));
            catalogChanged = changed;
        } catch (ClusterException _) {
            // Without a majority the catalog does not change either; the next update tries again.
            fallBehind();
        }
    }

    private boolean mirror(DataGroup group, long sequence) {
        if (sequence > 0 && mirroredAt.getOrDefault(group.name(), -1L) == sequence) {
            return false;
        }
        boolean unfinished = false;
        var known = shards.computeIfAbsent(group.name(), _ -> new HashMap<>());
        var deleted = new HashSet<>(known.keySet());
        try {
            @Nullable Shard next = ListShards.FIRST;
            while (next != null) {
                var page = group.askLocal(new ListShards(next, QueueLimits.SHARD_PAGE_MAX));
                if (page == null) {
                    fallBehind();
                    return false;
                }
                var streams = page.shards().stream()
                        .filter(mark -> !mark.temporary())
                        .map(mark -> new MirrorStream(mark.shard(), mark.topic()))
                        .toList();
                var extents = store.extents(streams.stream()
                        .filter(stream -> !known.containsKey(stream))
                        .toList());
                for (var stream : streams) {
                    deleted.remove(stream);
                    var shard = known.computeIfAbsent(stream, _ -> new ShardMirror(stream, store, clock));
                    unfinished |= mirror(group, shard, extents.get(stream));
                }
                next = page.next();
            }
        } catch (ClusterException _) {
            fallBehind();
            return false;
        }
        deleted.forEach(known::remove);
        if (!unfinished) {
            mirroredAt.put(group.name(), sequence);
        }
        return unfinished;
    }

    private boolean mirror(DataGroup group, ShardMirror shard, @Nullable Extent prefetched) {
        var round = shard.round(group, manifest, prefetched);
        if (round.behind()) {
            fallBehind();
        }
        isFull |= round.full();
        added.add(round.added());
        removed.add(round.removed());
        return round.unfinished();
    }

    private static long sequence(String group, List<RaftGroupView> views) {
        return views.stream()
                .filter(view -> view.group().equals(group))
                .mapToLong(RaftGroupView::sequence)
                .findFirst()
                .orElse(-1);
    }

    /** Whether this cluster has no queue, apart from temporary ones. */
    boolean hasNoQueues() {
        return coordinationGroup.read(CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE)).stream()
                .allMatch(queue -> queue.settings().session() != null);
    }

    MirroredQueues queues() {
        return queues;
    }
}
