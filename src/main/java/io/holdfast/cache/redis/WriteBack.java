package io.holdfast.cache.redis;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.ListPartitions;
import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cache.redis.FailureBackoff.Target;
import io.holdfast.cache.redis.WriteBackFailure.Kind;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.concurrent.PeriodicWork;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes caches back to Redis, in one thread per node that visits the partitions of all groups that this node leads in
 * turn. If Redis is unreachable or another node becomes leader, the rest stays dirty, and the current leader writes it
 * later.
 */
final class WriteBack {

    private static final Logger LOG = LoggerFactory.getLogger(WriteBack.class);

    private static final long LEFTOVERS_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int ROUNDS_MAX = 20;

    private final CoordinationGroup coordinationGroup;
    private final DataGroups groups;
    private final RedisStore store;
    private final VictimSelection victimSelection;
    private final OrphanCleanup orphanCleanup;
    private final Duration interval;
    private final Timer succeeded;
    private final Timer failed;
    private final Timer full;

    private final Map<Target, PartitionWriteBack> writers = new HashMap<>();
    private final Map<String, Long> cleanedNanos = new TreeMap<>();
    final LongAdder written = new LongAdder();
    private final FailureBackoff failureBackoff = new FailureBackoff();

    WriteBack(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            RedisStore store,
            VictimSelection victimSelection,
            WriteBackProperties properties,
            MeterRegistry meters) {
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.store = store;
        this.victimSelection = victimSelection;
        this.orphanCleanup = new OrphanCleanup(coordinationGroup, store);
        this.interval = properties.interval();
        this.succeeded = timer(meters, "ok");
        this.failed = timer(meters, "failed");
        this.full = timer(meters, "full");
    }

    private static Timer timer(MeterRegistry meters, String result) {
        return Timer.builder("holdfast.cache.writeback")
                .tag("result", result)
                .description("Time to write a batch back to Redis and record that in the log")
                .register(meters);
    }

    /** The most serious current write-back failure of this node, if any. */
    WriteBackFailure writeBackFailure() {
        return failureBackoff.worst();
    }

    /** Runs one round, and returns the pause before the next. */
    Duration run() {
        try {
            return round() ? Duration.ZERO : interval;
        } catch (Unreachable _) {
            return PeriodicWork.CACHE_WRITE_BACK.period();
        }
    }

    /**
     * Writes back once for every group that this node leads; returns whether more work is pending.
     *
     * @throws Unreachable if Redis cannot be reached; the other caches are not tried
     */
    boolean round() {
        var cluster = coordinationGroup.view().clusterId();
        if (cluster.isEmpty()) {
            return false;
        }
        var keys = store.keys(cluster);
        boolean unfinished = false;
        for (int number = 0; number < groups.count(); number++) {
            var group = groups.group(number);
            if (!group.leads()) {
                forget(target -> target.group().equals(group.name()));
                continue;
            }
            try {
                unfinished |= write(keys, group);
            } catch (ClusterException e) {
                LOG.debug("cache store: could not write {}: {}", group.name(), e.getMessage());
            }
        }
        return unfinished;
    }

    private void forget(Predicate<Target> over) {
        writers.keySet().removeIf(over);
        failureBackoff.remove(over);
    }

    private boolean write(RedisCacheKeys keys, DataGroup group) {
        var seen = new HashSet<Target>();
        seen.add(new Target(group.name(), null));
        boolean unfinished = false;
        long term = 0;
        @Nullable CacheName next = ListPartitions.FIRST;
        while (next != null) {
            var page = group.askLocal(new ListPartitions(next, CacheLimits.PAGE_MAX));
            if (page == null) {
                return false;
            }
            for (var part : page.parts()) {
                var target = new Target(group.name(), part.cache());
                seen.add(target);
                var writer = writers.computeIfAbsent(
                        target, _ -> new PartitionWriteBack(group, part.cache(), store, victimSelection));
                if (failureBackoff.holdUp(target) || !writer.isWanted()) {
                    continue;
                }
                // This node may have been deposed since it was last confirmed as leader.
                term = term == 0 ? group.confirmTerm() : term;
                unfinished |= write(keys, target, writer, term);
            }
            next = page.next();
        }
        forget(target -> target.group().equals(group.name()) && !seen.contains(target));
        removeLeftovers(keys, group);
        return unfinished;
    }

    private boolean write(RedisCacheKeys keys, Target target, PartitionWriteBack writer, long term) {
        boolean more = true;
        for (int round = 0; round < ROUNDS_MAX && more; round++) {
            long before = writer.written;
            long began = System.nanoTime();
            try {
                more = writer.round(keys, term);
            } catch (ClusterException e) {
                throw e;
            } catch (RuntimeException e) {
                var writeBackFailure = WriteBackFailure.of(e);
                (writeBackFailure.kind() == Kind.FULL ? full : failed)
                        .record(Duration.ofNanos(System.nanoTime() - began));
                suffer(target, writeBackFailure, e);
                return false;
            }
            if (writer.written > before) {
                succeeded.record(Duration.ofNanos(System.nanoTime() - began));
                written.add(writer.written - before);
            }
            if (!more || writer.written > before) {
                failureBackoff.remove(target::equals);
            }
        }
        return more;
    }

    /** Records a failure. A failure that concerns one cache does not keep the others from being written. */
    private void suffer(Target target, WriteBackFailure writeBackFailure, RuntimeException failure) {
        failureBackoff.add(target, writeBackFailure);
        if (failure instanceof Unreachable) {
            throw failure;
        }
        if (!(failure instanceof RedisRefusedException)
                && !Thread.currentThread().isInterrupted()) {
            LOG.warn("cache store: could not write back {}", target, failure);
        }
    }

    private void removeLeftovers(RedisCacheKeys keys, DataGroup group) {
        var target = new Target(group.name(), null);
        long now = System.nanoTime();
        var last = cleanedNanos.get(group.name());
        if (failureBackoff.holdUp(target) || (last != null && now - last < LEFTOVERS_NANOS)) {
            return;
        }
        try {
            orphanCleanup.remove(keys, group);
            cleanedNanos.put(group.name(), now);
            failureBackoff.remove(target::equals);
        } catch (ClusterException e) {
            throw e;
        } catch (RuntimeException e) {
            suffer(target, WriteBackFailure.of(e), e);
        }
    }
}
