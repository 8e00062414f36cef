package io.holdfast.cache.partition;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.EntryContent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Simulates Redis and the write-back scripts. The store is saved occasionally, and may restart from an outdated dump.
 */
final class SimulatedStore {

    /**
     * An entry in the store.
     *
     * @param content null for a tombstone
     * @param attempt the number of write-back attempts that had been sent when the entry was stored
     */
    record Kept(long version, @Nullable EntryContent content, List<String> tags, long attempt) {}

    /**
     * An attempt to write a page of dirty rows.
     *
     * @param term the term of the leader that sends it
     */
    record Attempt(long term, BackingStoreWatermark least, CacheQueryResult.DirtyRows page) {}

    /** The outcome of a write. */
    sealed interface Told {}

    /** @param mark the store's new watermark */
    record Wrote(long mark) implements Told {}

    record Changed(String run, long mark) implements Told {}

    record Superseded() implements Told {}

    /** @param known false if the store has restarted or lost data */
    record Found(boolean known, @Nullable Kept kept) {}

    /** The metadata of an epoch: the highest sequence number written, the number of writes, and the highest term. */
    private record Meta(long step, long count, long term) {
        static final Meta NONE = new Meta(0, 0, 0);
    }

    private final StoreAssumptions context;
    private Map<String, Kept> rows = new TreeMap<>();
    private Map<Long, Meta> metas = new TreeMap<>();
    private Map<String, Kept> savedRows = new TreeMap<>();
    private Map<Long, Meta> savedMetas = new TreeMap<>();
    private int runs = 1;

    SimulatedStore(StoreAssumptions context) {
        this.context = context;
    }

    private boolean keep(StoreRule rule) {
        return context.keep(rule);
    }

    private String run() {
        return "run" + runs;
    }

    private String place(long epoch, String key) {
        return keep(StoreRule.A_LOSS_BEGINS_AN_EPOCH) ? epoch + "/" + key : key;
    }

    private Meta meta(BackingStoreWatermark of) {
        return metas.getOrDefault(of.epoch(), Meta.NONE);
    }

    private long mark(BackingStoreWatermark of) {
        var meta = meta(of);
        return keep(StoreRule.MARKS_ARE_STEPS) ? meta.step() : meta.count();
    }

    /** @param attempts number of attempts so far */
    Told write(Attempt attempt, long attempts) {
        var least = attempt.least();
        boolean isOther = !run().equals(least.run())
                && (keep(StoreRule.WRITES_NAME_THE_RUN) || least.run().isEmpty());
        boolean isLess = mark(least) < least.mark() && keep(StoreRule.WRITES_NAME_THE_MARK);
        if (isOther || isLess) {
            return new Changed(run(), mark(least));
        }
        var meta = meta(least);
        if (meta.term() > attempt.term() && keep(StoreRule.WRITES_NAME_THE_TERM)) {
            return new Superseded();
        }
        var page = attempt.page();
        if (page.rows().isEmpty()) {
            return new Wrote(mark(least));
        }
        if (meta.step() > page.basis() && keep(StoreRule.WRITES_NAME_THE_STEP)) {
            return new Superseded();
        }
        page.rows().forEach(row -> write(place(least.epoch(), row.key()), row, attempts));
        metas.put(
                least.epoch(),
                new Meta(Math.max(meta.step(), page.basis()), meta.count() + 1, Math.max(meta.term(), attempt.term())));
        return new Wrote(mark(least));
    }

    private void write(String place, CacheQueryResult.DirtyRow row, long attempts) {
        var had = rows.get(place);
        if (row.gone() && !keep(StoreRule.ENDS_ARE_WRITTEN_BACK)) {
            return;
        }
        if (had != null && had.version() >= row.version() && keep(StoreRule.STORE_TAKES_ONLY_NEWER)) {
            return;
        }
        if (row.gone() && !keep(StoreRule.DELETES_LEAVE_A_MARK)) {
            rows.remove(place);
        } else {
            rows.put(place, new Kept(row.version(), row.gone() ? null : row.content(), row.tags(), attempts));
        }
    }

    /** Frees memory in a full store. */
    void removeOlder(long epoch, List<CacheQueryResult.DirtyRow> waiting) {
        for (var row : waiting) {
            rows.computeIfPresent(place(epoch, row.key()), (_, kept) -> kept.version() < row.version() ? null : kept);
        }
    }

    /** Removes the tombstones that were written before the given attempt. */
    void forget(long attempt) {
        rows.values().removeIf(kept -> kept.content() == null && kept.attempt() < attempt);
    }

    Found read(BackingStoreWatermark least, String key) {
        if (!isAs(least) && keep(StoreRule.READS_NAME_RUN_AND_MARK)) {
            return new Found(false, null);
        }
        var kept = rows.get(place(least.epoch(), key));
        return new Found(true, kept == null || kept.content() == null ? null : kept);
    }

    void save() {
        savedRows = new TreeMap<>(rows);
        savedMetas = new TreeMap<>(metas);
    }

    /** Restarts the store from its saved state; returns whether data was lost. */
    boolean restart() {
        runs++;
        return setBack();
    }

    /** Loads the saved state without a restart; returns whether data was lost. */
    boolean setBack() {
        boolean loses = !savedMetas.equals(metas);
        rows = new TreeMap<>(savedRows);
        metas = new TreeMap<>(savedMetas);
        return loses;
    }

    void empty() {
        rows.clear();
        metas.clear();
    }

    /** Whether the store still has the given run id and has reached the given watermark. */
    boolean isAs(BackingStoreWatermark known) {
        return run().equals(known.run()) && mark(known) >= known.mark();
    }
}
