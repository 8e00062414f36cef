package io.holdfast.raft.log;

import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.TopicWaiters;
import io.holdfast.core.Primitive;
import io.holdfast.core.RowCodec;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.disk.RocksStorage;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica and the index that it has applied, shared by the one thread that applies entries and the many
 * that read. Readers hold the lock only while they read.
 */
public final class AppliedState implements UsageSource {

    private final List<? extends Primitive<?, ?>> primitives;
    private final RowCodec codec;
    private final GroupStorage stores;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Condition advanced = lock.writeLock().newCondition();
    private final TopicWaiters pending = new TopicWaiters();
    private final EventFeed feed = new EventFeed();
    private final ReplicaTrust trust = new ReplicaTrust();
    private Replica replica;
    /** The last known time; cluster time is read so often that it must not take the lock. */
    private final AtomicReference<Stamped> stamped;

    /** Whether the state has been released while its replacement snapshot is loading. */
    private boolean isAway;

    private int awaiting;
    private volatile long index = -1;

    /** A cluster time, and this node's monotonic time when it was recorded. */
    private record Stamped(long millis, long nanos) {

        private static Stamped of(Replica replica) {
            return new Stamped(replica.last().millis(), System.nanoTime());
        }
    }

    /** Creates a state that is stored entirely on the heap. */
    public AppliedState(List<? extends Primitive<?, ?>> primitives, RowCodec codec) {
        this(primitives, codec, GroupStorage.onHeap());
    }

    /** @param stores the key-value stores in which the replicas keep large data */
    public AppliedState(List<? extends Primitive<?, ?>> primitives, RowCodec codec, GroupStorage stores) {
        this.primitives = primitives;
        this.codec = codec;
        this.stores = stores;
        this.replica = new Replica(primitives, codec);
        this.stamped = new AtomicReference<>(Stamped.of(replica));
    }

    GroupStorage stores() {
        return stores;
    }

    public Replica newReplica(@Nullable RocksStorage opened) {
        return new Replica(primitives, codec, GroupStorage.of(opened));
    }

    /** Starts with an empty replica whose stores are open; nothing has been applied. */
    void begin(Replica empty) {
        lock.writeLock().lock();
        try {
            replica = empty;
            isAway = false;
            stamped.set(Stamped.of(replica));
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Releases the state before the snapshot that replaces it is loaded, because the heap may not have room for both.
     * Reads fail until then.
     */
    public void release() {
        lock.writeLock().lock();
        try {
            replica = new Replica(primitives, codec);
            isAway = true;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Applies one committed entry. Its events are in the feed before any reader can see the change. */
    public EntryOutcome apply(long entryIndex, LogEntry entry) {
        lock.writeLock().lock();
        try {
            var entryOutcome = replica.apply(entry);
            stamped.set(Stamped.of(replica));
            feed.append(entryIndex, stamped.get().millis(), entry.wallMillis(), entryOutcome.events());
            arriveAt(entryIndex);
            return entryOutcome;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Advances the index past an entry that does not change the state, such as a new configuration. */
    void pass(long entryIndex) {
        lock.writeLock().lock();
        try {
            arriveAt(entryIndex);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Replaces the state with one loaded from a snapshot.
     *
     * @param lastEvent the last event of the entries in the snapshot
     */
    public void replace(Replica loaded, long snapshotIndex, EventFeed.EventId lastEvent) {
        lock.writeLock().lock();
        try {
            replica = loaded;
            isAway = false;
            stamped.set(Stamped.of(replica));
            arriveAt(snapshotIndex);
        } finally {
            lock.writeLock().unlock();
        }
        feed.skipTo(lastEvent);
        pending.wakeAll();
    }

    private void arriveAt(long newIndex) {
        index = newIndex;
        if (awaiting > 0) {
            advanced.signalAll();
        }
    }

    public long index() {
        return index;
    }

    public TopicWaiters topicWaiters() {
        return pending;
    }

    public ReplicaTrust trust() {
        return trust;
    }

    public EventFeed feed() {
        return feed;
    }

    public <A extends @Nullable Object> A read(Function<Replica, A> reader) {
        lock.readLock().lock();
        try {
            if (isAway) {
                throw new NoLeaderException("this node is loading the state of the group");
            }
            return reader.apply(replica);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Like {@link #read}, but returns null instead of waiting if the state is being changed. */
    <A> @Nullable A peek(Function<Replica, A> reader) {
        if (!lock.readLock().tryLock()) {
            return null;
        }
        try {
            return isAway ? null : reader.apply(replica);
        } finally {
            lock.readLock().unlock();
        }
    }

    public Stamp last() {
        return inspect(Replica::last);
    }

    /** An estimate of how much heap the state takes. */
    public long heapBytes() {
        return inspect(Replica::heapBytes);
    }

    @Override
    public void reportUsage(UsageReport report) {
        feed.reportUsage(report);
        var unused = inspect(current -> {
            current.reportUsage(report);
            return report;
        });
    }

    /** How long idempotency keys are retained at the current load. */
    public long idempotencyWindowMillis() {
        return inspect(current -> current.idempotencyWindowMillis(reckonedMillis()));
    }

    /** Like {@link #read}, but works while the state is being replaced too, on the empty replica. */
    private <A> A inspect(Function<Replica, A> reader) {
        lock.readLock().lock();
        try {
            return reader.apply(replica);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Cluster time as estimated from this replica: the {@link #knownMillis last known time} plus what has passed
     * since.
     */
    public long reckonedMillis() {
        var known = stamped.get();
        return known.millis() + (System.nanoTime() - known.nanos()) / 1_000_000;
    }

    /**
     * Returns the recorder for a reading of the leader's clock that is about to be taken. The reading is dropped if an
     * entry is applied first: a later leader may have set deadlines by a clock that is behind it.
     */
    public LongConsumer timeRecorder() {
        var before = stamped.get();
        return millis -> stamped.compareAndSet(before, new Stamped(millis, System.nanoTime()));
    }

    /** The time of the last applied entry, or of a {@link #timeRecorder reading} since; takes no lock. */
    long knownMillis() {
        return stamped.get().millis();
    }

    /** Whether any time is known. */
    public boolean hasTime() {
        return stamped.get().millis() > 0;
    }

    /** Returns the state without locking. Only the applying thread, which is the sole writer, may call this. */
    Replica onApplyThread() {
        return replica;
    }

    /** Returns once the entry at this index has been applied here; throws {@link NoLeaderException} at the deadline. */
    public void awaitApplied(long wanted, long deadlineNanos) {
        if (index >= wanted) {
            return;
        }
        lock.writeLock().lock();
        awaiting++;
        try {
            while (index < wanted) {
                long left = deadlineNanos - System.nanoTime();
                if (left <= 0) {
                    throw new NoLeaderException(
                            "this node has applied index " + index + ", but the read requires index " + wanted);
                }
                advanced.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("interrupted");
        } finally {
            awaiting--;
            lock.writeLock().unlock();
        }
    }
}
