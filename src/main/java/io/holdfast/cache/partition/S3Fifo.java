package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQueryResult.Selection;
import io.holdfast.cache.CopyUse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders the entries of a partition for eviction by S3-FIFO (Yang et al., SOSP 2023). A new entry joins the small
 * queue. At its front, the entry moves to the main queue if it was used, and is evicted otherwise. In the main queue,
 * each use earns another round. A key that returns soon after its eviction skips the small queue.
 *
 * <p>The order is an estimate that differs between replicas: it is not in snapshots, and no command may depend on it.
 * Commands update it with exclusive access to the machine; only selections and reads run concurrently.
 */
final class S3Fifo {

    private static final int SMALL_PERCENT = 10;

    /** After this many moves, a selection disregards use, because it delays the application of log entries. */
    private static final int MOVES_MAX = 20 * CacheLimits.STEP_MAX;

    /** Clients may hold every entry, so only this many are spared for that reason per victim of the main queue. */
    private static final int SPARED_MAX = 32;

    private final CachePartition partition;
    private final RowQueue small = new RowQueue();
    private final RowQueue main = new RowQueue();
    private final GhostKeys ghosts = new GhostKeys();
    private long smallBytes;
    private int spared;

    S3Fifo(CachePartition partition) {
        this.partition = partition;
    }

    void add(EntryRow row) {
        row.uses = 0;
        row.isHeldByClient = false;
        row.isInMain = ghosts.remove(row.key);
        queueOf(row).add(row);
        countBytes(row, row.weight());
    }

    /** Overwriting an entry counts as a use. */
    void overwritten(EntryRow row, int growthBytes) {
        row.addUses(1);
        countBytes(row, growthBytes);
    }

    void remove(EntryRow row) {
        queueOf(row).remove(row);
        countBytes(row, -row.weight());
    }

    /** Must be called before an evicted row is removed. */
    void rememberVictim(EntryRow row) {
        if (row.isInMain) {
            spared = 0;
        } else {
            ghosts.add(row.key, partition.byVersion.size());
        }
    }

    private RowQueue queueOf(EntryRow row) {
        return row.isInMain ? main : small;
    }

    private void countBytes(EntryRow row, long bytes) {
        smallBytes += row.isInMain ? 0 : bytes;
    }

    /**
     * Selects enough victims to fit the size limit, and at least the minimum. They stay at the front of the queues until
     * they are evicted.
     */
    synchronized Selection select(List<CopyUse> uses, int lookahead, int minimum) {
        for (var use : uses) {
            var row = partition.row(use.key());
            if (row != null) {
                row.addUses(use.hits());
                row.isHeldByClient |= use.heldByClient();
            }
        }
        var scan = new Scan();
        var victims = scan.victims(minimum);
        var candidates = new ArrayList<>(victims.stream().map(Victim::key).toList());
        addKeys(scan.nextSmall, lookahead / 2, candidates);
        addKeys(scan.nextMain, lookahead / 2, candidates);
        return new Selection(victims, candidates);
    }

    private static void addKeys(@Nullable EntryRow first, int count, List<String> keys) {
        int end = keys.size() + count;
        for (var row = first; row != null && keys.size() < end; row = row.newer) {
            keys.add(row.key);
        }
    }

    /** One pass from the front of both queues. */
    private final class Scan {
        private @Nullable EntryRow nextSmall = small.oldest();
        private @Nullable EntryRow nextMain = main.oldest();
        private long smallBytesLeft = smallBytes;

        List<Victim> victims(int minimum) {
            var victims = new ArrayList<Victim>();
            long excess = partition.bytes - partition.bytesMax;
            int moves = 0;
            int dirty = 0;
            while ((excess > 0 || victims.size() < minimum)
                    && victims.size() < CacheLimits.EVICTION_MAX
                    && dirty < CacheLimits.STEP_MAX) {
                var row = next();
                if (row == null) {
                    break;
                }
                if (moves < MOVES_MAX && spendUse(row)) {
                    moves++;
                    moveToMain(row);
                } else if (partition.isUnwritten(row)) {
                    dirty++;
                } else {
                    victims.add(new Victim(row.key, row.version));
                    excess -= row.bytes();
                }
            }
            return victims;
        }

        /** The small queue must keep its share without the row, or a large entry would be evicted on arrival. */
        private @Nullable EntryRow next() {
            var row = nextSmall;
            long share = Math.min(partition.bytes, partition.bytesMax) * SMALL_PERCENT / 100;
            if (row != null && (nextMain == null || smallBytesLeft - row.weight() >= share)) {
                smallBytesLeft -= row.weight();
                nextSmall = row.newer;
                return row;
            }
            row = nextMain;
            nextMain = row == null ? null : row.newer;
            return row;
        }

        /** Returns whether the row has earned a round in the main queue. */
        private boolean spendUse(EntryRow row) {
            boolean isHeld = row.isHeldByClient;
            row.isHeldByClient = false;
            if (row.uses > 0) {
                row.addUses(-1);
                return true;
            }
            return isHeld && (!row.isInMain || spared++ < SPARED_MAX);
        }

        private void moveToMain(EntryRow row) {
            remove(row);
            row.isInMain = true;
            main.add(row);
            if (nextMain == null) {
                nextMain = row;
            }
        }
    }
}
