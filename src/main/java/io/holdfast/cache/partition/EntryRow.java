package io.holdfast.cache.partition;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CopyUse;
import io.holdfast.cache.Freshness;
import io.holdfast.core.Text;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metadata of one key, kept in memory. The content is in the key-value store. */
final class EntryRow {

    /** The state of the key according to the log. */
    enum Kind {
        PRESENT,
        /** Past its stale window, but still kept for clients that accept stale content. */
        STALE_IF_ERROR,
        /** A negative entry: a client has recorded that the key does not exist. */
        NEGATIVE,
        /** A tombstone. It invalidates older fill leases, or tells the backing store to remove the entry. */
        GONE
    }

    static final long NEVER = Long.MAX_VALUE;
    /** Lower than the sequence of any step. */
    static final long NO_VERSION = -1;

    static final Comparator<EntryRow> BY_VERSION =
            Comparator.comparingLong((EntryRow row) -> row.version).thenComparing(row -> row.key);
    static final Comparator<EntryRow> BY_DUE =
            Comparator.comparingLong((EntryRow row) -> row.due).thenComparing(row -> row.key);

    final String key;
    Kind kind = Kind.GONE;
    /** The version of the last write; for a deletion that has to be written back, the sequence of the deletion. */
    long version;
    /** The sequence of the last explicit change to the key: fill leases with an earlier basis are invalid. */
    long changed;
    /** The time of that change; soft purges do not count. */
    long written;

    long freshUntil = NEVER;
    Freshness freshness = Freshness.NEVER_EXPIRES;
    List<String> tags = List.of();
    int size;
    /** Whether the backing store lacks this version. */
    boolean dirty;
    /** For a tombstone: whether the backing store is known not to have the entry either. */
    boolean missing;
    /** The time of the row's next timed state change; derived from the other fields. */
    long due = NEVER;

    // The remaining fields belong to S3Fifo, and are not replicated.
    @Nullable
    EntryRow older;

    @Nullable
    EntryRow newer;

    boolean isInMain;
    boolean isHeldByClient;
    byte uses;

    EntryRow(String key) {
        this.key = key;
    }

    /** Concurrent readers may lose an update, which an estimate tolerates. */
    void addUses(int count) {
        uses = (byte) Math.clamp((long) uses + count, 0, CopyUse.HITS_MAX);
    }

    long shownUntil() {
        return later(freshUntil, freshness.staleMillis());
    }

    private long keptUntil() {
        return later(freshUntil, Math.max(freshness.staleMillis(), freshness.errorMillis()));
    }

    /** Whether the entry is kept for clients that accept stale content after its stale window. */
    boolean isKeptLonger() {
        return freshness.errorMillis() > freshness.staleMillis();
    }

    long nextDue() {
        return switch (kind) {
            case PRESENT, NEGATIVE -> shownUntil();
            case STALE_IF_ERROR -> keptUntil();
            case GONE -> dirty ? NEVER : later(written, CacheLimits.FILL_MILLIS_MAX);
        };
    }

    static long later(long millis, long by) {
        return millis > NEVER - by ? NEVER : millis + by;
    }

    boolean isGone() {
        return kind == Kind.GONE;
    }

    long bytes() {
        return isGone() ? 0 : weight();
    }

    /** Size in bytes. A deletion counts too while it waits to be written back. */
    long weight() {
        return CacheLimits.ENTRY_OVERHEAD + Text.bytesOf(key) + size;
    }
}
