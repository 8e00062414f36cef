package io.holdfast.cache.service;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.ListPartitions;
import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.access.BackingStore;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.core.Text;
import io.holdfast.web.LocalViews;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds caches by name, and sends commands to the data groups that store their entries. */
public final class CacheRouter {

    /** When this many caches are tracked, the map is cleared and partitions are checked again. */
    private static final int BIRTHS_MAX = 10_000;

    /** A further attempt is only necessary if the cache was deleted again in between. */
    private static final int ATTEMPTS_MAX = 3;

    private final CoordinationGroup coordinationGroup;
    private final EntryRouter entryRouter;
    private final EntryAccess entryAccess;
    private final ParallelCalls parallelCalls;
    private final BackingStore store;
    private final FeatureLevel featureLevel;
    private final CounterCleanup counters;
    /**
     * For each cache name and data group, the latest creation version for which the group is known to have a
     * partition.
     */
    private final Map<CacheName, AtomicLongArray> births = new ConcurrentHashMap<>();

    CacheRouter(
            CoordinationGroup coordinationGroup,
            EntryRouter entryRouter,
            EntryAccess entryAccess,
            ParallelCalls parallelCalls,
            BackingStore store,
            FeatureLevel featureLevel,
            CounterCleanup counters) {
        this.counters = counters;
        this.featureLevel = featureLevel;
        this.coordinationGroup = coordinationGroup;
        this.entryRouter = entryRouter;
        this.entryAccess = entryAccess;
        this.parallelCalls = parallelCalls;
        this.store = store;
    }

    /**
     * Checks that a cache can have a backing store. One that exists on a Redis Cluster can still be redefined.
     *
     * @throws ProblemException if it cannot
     */
    public void requireStore(CacheName cache) {
        if (!store.isThere()) {
            throw new ProblemException(CacheProblems.noStore(cache));
        }
        if (find(cache) == null && store.isCluster()) {
            throw new ProblemException(CacheProblems.storeIsCluster(cache));
        }
    }

    /**
     * Returns the cache of this name. The catalog on this node is sufficient, because the data groups check everything
     * that depends on the cache. If this node does not know the cache, it reads the catalog linearizably.
     *
     * @throws ProblemException if there is no such cache, or the cluster has no data groups
     */
    public CacheDefinition cache(String name) {
        var cache = named(name);
        var known = known(cache);
        return known != null ? known : current(cache);
    }

    /**
     * The cache of this name, read linearizably: for operations that show a cache, so that it is never shown after its
     * deletion was acknowledged.
     *
     * @throws ProblemException as above
     */
    public CacheDefinition existing(String name) {
        return current(named(name));
    }

    private CacheName named(String name) {
        if (entryRouter.count() == 0) {
            throw new ProblemException(CacheProblems.noGroups());
        }
        return RequestInput.name(CacheName::new, name);
    }

    /** The cache according to this node's replica of the catalog. */
    @Nullable
    public CacheDefinition known(CacheName cache) {
        return observed(coordinationGroup.readLocal(CACHES, (caches, _) -> caches.find(cache)));
    }

    /** The cache according to a linearizable read of the catalog. */
    public CacheDefinition current(CacheName cache) {
        var found = find(cache);
        if (found == null) {
            throw new ProblemException(CacheProblems.unknown(cache));
        }
        return found;
    }

    /** Like {@link #current}, but returns null if there is no such cache. */
    public @Nullable CacheDefinition find(CacheName cache) {
        return observed(coordinationGroup.read(CACHES, (caches, _) -> caches.find(cache)));
    }

    private @Nullable CacheDefinition observed(@Nullable CacheDefinition cache) {
        if (cache != null) {
            counters.observe(cache);
        }
        return cache;
    }

    /** Whether the group is known to have no partition of an earlier cache of that name. */
    public boolean hasPartition(CacheDefinition cache, int group) {
        var known = births.get(cache.cache());
        return known != null && known.get(group) >= cache.birth();
    }

    /**
     * Makes sure that the group has no partition of an earlier cache of that name. A group that has not learned of a
     * deletion yet would return old entries, and apply new writes to the old cache. Checked once for each cache and
     * group.
     *
     * @throws ClusterException if the group cannot be reached
     */
    public void ensurePartition(CacheDefinition cache, int group) {
        if (hasPartition(cache, group)) {
            return;
        }
        var rolled = entryRouter
                .group(group)
                .ask(new ListPartitions(cache.cache(), 1))
                .parts();
        boolean isThere = !rolled.isEmpty()
                && rolled.getFirst().cache().equals(cache.cache())
                && rolled.getFirst().birth() >= cache.birth();
        if (!isThere) {
            // The catalog on this node may be outdated, and must not recreate a cache that was deleted.
            configure(current(cache.cache()), group);
        }
        if (births.size() >= BIRTHS_MAX) {
            births.clear();
        }
        births.computeIfAbsent(cache.cache(), _ -> new AtomicLongArray(entryRouter.count()))
                .accumulateAndGet(group, cache.birth(), Math::max);
    }

    public static CacheKey key(CacheDefinition cache, String key) {
        if (key.equals(".") || key.equals("..")) {
            throw ProblemException.badRequest(
                    "a key must not be . or .. because clients remove these from paths, so the entry could not be read");
        }
        return RequestInput.valid(() -> new CacheKey(cache.cache(), key));
    }

    /** The number of the data group that stores the entry. */
    public int homeOf(CacheKey key) {
        return entryRouter.of(key);
    }

    public int groupCount() {
        return entryRouter.count();
    }

    public DataGroup group(int number) {
        return entryRouter.group(number);
    }

    public List<Integer> groups() {
        return IntStream.range(0, entryRouter.count()).boxed().toList();
    }

    /** Calls the function for all elements in parallel. */
    public <T, R> List<R> each(List<T> all, Function<T, R> work) {
        return parallelCalls.all(all, work);
    }

    /**
     * Sends a command to a data group. If the group has no partition of the cache yet, creates it first.
     *
     * @param part the part of the request; see {@link DataGroupMutation#submit}
     */
    public DataGroupReply submit(DataGroupMutation mutation, String part, int group, CacheCommand command) {
        return submit(mutation, part, group, command, request -> entryAccess.change(group, request));
    }

    /** @param submitter commits a request in the group */
    DataGroupReply submit(
            DataGroupMutation mutation,
            String part,
            int group,
            CacheCommand command,
            Function<Request, DataGroupReply> submitter) {
        var cache = known(Objects.requireNonNull(command.cache()));
        if (cache != null) {
            ensurePartition(cache, group);
        }
        return withPartition(group, command, attempts -> {
            // Each refusal is stored under its own idempotency key.
            var name = part + "~".repeat(attempts);
            return mutation.submit(group(group).name(), submitter, name, command);
        });
    }

    /** Sends a command that is idempotent by itself. */
    DataGroupReply propose(int group, CacheCommand command) {
        return withPartition(group, command, _ -> entryAccess.change(group, Request.unkeyed(command)));
    }

    /** @param attempt receives the number of times that the partition was created */
    private DataGroupReply withPartition(int group, CacheCommand command, IntFunction<DataGroupReply> attempt) {
        for (int attempts = 0; attempts <= ATTEMPTS_MAX; attempts++) {
            var reply = attempt.apply(attempts);
            if (!lacksPartition(reply)) {
                return reply;
            }
            configure(current(Objects.requireNonNull(command.cache())), group);
        }
        throw new NoLeaderException(command.cache() + " is repeatedly deleted and created again");
    }

    private static boolean lacksPartition(DataGroupReply reply) {
        return reply.result() instanceof Refused refused && refused.reason() == Reason.NO_CACHE;
    }

    /** Creates or configures the partition of a cache in a group. A partition of an earlier cache is dropped. */
    public void configure(CacheDefinition cache, int group) {
        var command = configuration(cache);
        var reply = send(group, command);
        if (reply.result() instanceof Refused refused && refused.reason() == Reason.EARLIER_CACHE) {
            drop(cache.cache(), cache.birth() - 1, group);
            var unused = send(group, command);
        }
    }

    private CacheCommand.Configure configuration(CacheDefinition cache) {
        return new CacheCommand.Configure(
                cache.cache(), cache.birth(), cache.version(), cache.settings(), share(cache), /* revised= */ true);
    }

    /** The part of the cache's size limit that each data group has. */
    private long share(CacheDefinition cache) {
        return Math.ceilDiv(cache.settings().bytesMax(), Math.max(1, entryRouter.count()));
    }

    /** Whether all nodes support this feature level. */
    public boolean supports(int level) {
        return featureLevel.agreed() >= level;
    }

    /**
     * Rejects an entry too large to fit into its partition, unless the cache has a backing store to hold it.
     *
     * @throws ProblemException if the entry is larger than a group's share of the cache
     */
    public void requireToFit(CacheDefinition cache, String key, CacheCommand.NewEntry entry) {
        var content = entry.content();
        long size = CacheLimits.ENTRY_OVERHEAD + Text.bytesOf(key) + (content == null ? 0 : content.size());
        if (cache.settings().backing() == CacheSettings.Backing.NONE && size > share(cache)) {
            // The local copy of the settings may be outdated.
            long limit = share(current(cache.cache()));
            if (size > limit) {
                throw new ProblemException(CacheProblems.neverFits(size, limit));
            }
        }
    }

    /** Drops a group's partition of the cache, unless the cache was created later. */
    public void drop(CacheName cache, long birth, int group) {
        var unused = send(group, new CacheCommand.Drop(cache, birth));
    }

    private DataGroupReply send(int group, CacheCommand command) {
        return entryAccess.change(group, Request.unkeyed(command));
    }

    /** Calls the function for all groups in parallel; returns the names of those for which it failed. */
    public List<String> forEachGroup(IntFunction<Boolean> work) {
        return each(groups(), group -> {
                    try {
                        return work.apply(group) ? "" : entryRouter.group(group).name();
                    } catch (ClusterException _) {
                        return entryRouter.group(group).name();
                    }
                })
                .stream()
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** The query for the statistics of each partition. */
    public List<LocalViews.Source<PartView>> statsSources(CacheName cache) {
        return groups().stream()
                .map(number -> new LocalViews.Source<>(group(number), new OfPart(cache)))
                .toList();
    }
}
