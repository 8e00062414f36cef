package io.holdfast.raft.storage;

import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.StoreFile;
import io.holdfast.disk.StoreFiles;
import io.holdfast.replica.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a group's snapshot is taken, writes it, and purges the log after it. The applying thread captures the
 * state on the heap and freezes the stores on disk, if the group has any. Another thread encodes the state and does
 * all disk access while the first continues.
 *
 * <p>The log reaches back to the older of the retained snapshots, so that the node can recover if the newer one is
 * damaged. Ratis only counts entries, and knows neither their sizes nor the snapshots, so it purges only on request.
 *
 * <p>To be called on the applying thread, except where noted.
 */
public final class BackgroundSnapshots {

    /** Called when a snapshot is on disk. */
    public interface Listener {

        void snapshotTaken(long index, String digest);
    }

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSnapshots.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The maximum postponement of a snapshot, in multiples of the threshold, so that the log stays bounded. Snapshots
     * are postponed while one is being sent, because the log would be purged and the follower would need the new
     * snapshot too.
     */
    private static final int POSTPONED_MAX = 10;

    private final ReplicaSnapshots snapshots;
    private final SnapshotStorage storage;
    private final Listener listener;
    private final LongConsumer purge;
    private final Policy policy;
    private final LogBudget budget;
    private final LogBudget.Log log;
    private volatile Taken last = new Taken(-1, 0);
    private volatile boolean wanted;

    /** Requests for a snapshot that Ratis has not answered yet. */
    private final AtomicInteger requests = new AtomicInteger();

    private volatile long retryNanos = System.nanoTime();
    private long purged = -1;

    private volatile @Nullable FutureTask<@Nullable Void> round;

    /**
     * A snapshot on disk.
     *
     * @param logEnd where the log ended, in the bytes of {@link LogBudget.Log}
     */
    private record Taken(long index, long logEnd) {}

    /**
     * How often snapshots are taken, and how much of the log and of older ones is kept.
     *
     * @param threshold a snapshot is due after this many entries
     * @param purgeGap at least this many entries are purged at once, unless they take much space
     * @param tolerance how much disk space older snapshots may take
     */
    public record Policy(long threshold, int purgeGap, SnapshotTrigger.Tolerance tolerance) {}

    /** @param purge removes the log up to an index */
    public BackgroundSnapshots(
            ReplicaSnapshots snapshots,
            SnapshotStorage storage,
            Listener listener,
            LongConsumer purge,
            Policy policy,
            LogBudget budget) {
        this.snapshots = snapshots;
        this.storage = storage;
        this.listener = listener;
        this.purge = purge;
        this.policy = policy;
        this.budget = budget;
        this.log = budget.log();
    }

    /**
     * Called when the state was loaded from the snapshot with this index; -1 if there was none. Snapshots of the
     * previous state are finished when this returns.
     */
    public void loaded(long index) {
        settle();
        last = new Taken(index, 0);
        log.load(storage.groupDirectory());
        round = null;
    }

    /** The index of the last snapshot on disk; -1 if there is none. Thread-safe. */
    public long last() {
        return last.index();
    }

    /** Requests a snapshot, whether it is due or not, before Ratis is asked for one; thread-safe. */
    public void want() {
        requests.incrementAndGet();
        wanted = true;
    }

    /** Called when Ratis has answered a request; thread-safe. */
    public void answered() {
        requests.decrementAndGet();
    }

    /**
     * Whether a request is unanswered or a snapshot is being written; thread-safe. A postponed snapshot does not count:
     * in an idle group, only another request can start it.
     */
    public boolean isUnderWay() {
        if (requests.get() > 0) {
            return true;
        }
        var running = round;
        return running != null && !running.isDone();
    }

    /** Whether the log has become so long that a snapshot is due; thread-safe. */
    public boolean isDueForLog() {
        return log.isSnapshotDue();
    }

    /** How much disk space older snapshots may take now; thread-safe. */
    public SnapshotTrigger.Tolerance tolerance() {
        return budget.isScarce() ? policy.tolerance().whereScarce() : policy.tolerance();
    }

    /** Called after an entry of this size was applied. */
    public void applied(@Nullable RocksStorage stores, Replica replica, TermIndex at, int bytes) {
        log.append(bytes);
        tick(stores, replica, at);
    }

    private void tick(@Nullable RocksStorage stores, Replica replica, TermIndex at) {
        boolean due = wanted || at.getIndex() - last.index() >= policy.threshold() || log.isSnapshotDue();
        if (due && !isWriting() && !isPostponed(at)) {
            begin(stores, replica, at);
        }
    }

    /**
     * Called when Ratis wants a snapshot. If one was requested, this starts it, unless applying a later entry has
     * already started it. Otherwise the group is closing, and a snapshot is on disk when this returns.
     */
    public void take(@Nullable RocksStorage stores, Replica replica, TermIndex at) {
        if (requests.get() > 0) {
            tick(stores, replica, at);
            return;
        }
        settle();
        begin(stores, replica, at);
        settle();
    }

    private boolean isWriting() {
        var running = round;
        if (running == null) {
            return false;
        }
        if (running.isDone()) {
            round = null;
            collect(running);
            return false;
        }
        return true;
    }

    private boolean isPostponed(TermIndex at) {
        return System.nanoTime() - retryNanos < 0
                || (storage.isSending()
                        && budget.hasRoom()
                        && at.getIndex() - last.index() < POSTPONED_MAX * policy.threshold());
    }

    private void begin(@Nullable RocksStorage stores, Replica replica, TermIndex at) {
        if (at.getIndex() <= last.index()) {
            wanted = false;
            return;
        }
        long begun = System.nanoTime();
        var taken = new Taken(at.getIndex(), log.end());
        var capture = snapshots.capture(replica, at);
        if (stores != null) {
            stores.freeze();
        }
        long frozen = System.nanoTime();
        var task = new FutureTask<@Nullable Void>(() -> {
            write(stores, capture, at);
            logDuration(at, begun, frozen);
            keep(taken);
            return null;
        });
        round = task;
        wanted = false;
        PlatformThreads.start("snapshot-" + at.getIndex(), task);
    }

    private static void logDuration(TermIndex at, long begun, long frozen) {
        LOG.debug(
                "snapshot index={} stoppedMillis={} millis={}",
                at.getIndex(),
                (frozen - begun) / 1_000_000,
                (System.nanoTime() - begun) / 1_000_000);
    }

    /**
     * Runs on its own thread. The snapshot's main file is written last: without it, the other files are leftovers to
     * be removed.
     */
    private void write(@Nullable RocksStorage stores, ReplicaSnapshots.Capture capture, TermIndex at)
            throws IOException {
        List<StoreFile> files = List.of();
        if (stores != null) {
            var copy = StoreFiles.of(snapshots.fileOf(at));
            try {
                storage.removeOrphans();
            } finally {
                stores.writeTo(copy); // nothing else unfreezes the stores
            }
            files = StoreFiles.list(copy);
        }
        listener.snapshotTaken(at.getIndex(), snapshots.write(capture, at, files));
    }

    /** Removes what the new snapshot makes obsolete: older snapshots, and the log before the oldest one that is kept. */
    private void keep(Taken taken) throws IOException {
        var before = last;
        last = taken;
        log.snapshotTaken(taken.logEnd());
        var oldest = storage.retain(tolerance()) > 1 ? before : taken;
        long entries = oldest.index() - purged;
        if (entries >= policy.purgeGap() || (entries > 0 && log.isMuch(oldest.logEnd()))) {
            purge.accept(oldest.index());
            purged = oldest.index();
            log.purged(oldest.logEnd());
        }
    }

    private void collect(FutureTask<@Nullable Void> finished) {
        try {
            finished.get();
        } catch (ExecutionException e) {
            retryNanos = System.nanoTime() + RETRY_NANOS;
            var reason = e.getCause();
            if (!(reason instanceof IOException || reason instanceof UncheckedIOException)) {
                throw new IllegalStateException("a snapshot could not be taken", reason);
            }
            LOG.warn("a snapshot could not be taken and will be retried: {}", reason.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the snapshot that is being written, if any; thread-safe. */
    public void settle() {
        var running = round;
        if (running == null) {
            return;
        }
        try {
            running.get();
        } catch (ExecutionException e) {
            LOG.warn("a snapshot could not be taken: {}", String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Finishes the current snapshot, and takes the closed log out of the budget. */
    public void close() {
        settle();
        log.close();
    }
}
