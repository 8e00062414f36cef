package io.holdfast.fence;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.HeapSize;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The highest fencing token that a data group has seen of each lock. A guard holds if the group has seen no higher
 * token of its lock, so once a new holder has sent a guarded request to the group, older tokens are rejected. Before a
 * request is proposed, the coordination group is asked whether the token was ever issued: an invented one would lock
 * out the real holders.
 *
 * <p>A full table drops its lowest token and raises the <em>floor</em> to it. A guard of a lock without a token holds
 * only if it was checked at a coordination sequence of at least the floor. Tokens are such sequences, and a token
 * can only have been confirmed before its successor was issued, so no guard outlives a dropped successor. Before {@link
 * FeatureBound#RECLAMATION}, a full table rejects additional locks instead.
 *
 * <p>Invariant: INV-1 the accepted tokens of a lock never decrease.
 */
public final class FencingTokenTable implements Machine<FenceCommand>, GuardVerifier {

    public static final int LOCKS_MAX = 10_000;

    /** The heap size of a mark in both indexes, excluding the name. */
    private static final int MARK_HEAP_BYTES = 104;

    /** The name under which the floor is saved; no lock has it. */
    private static final String FLOOR = "";

    private record Mark(String lock, long token) implements FeatureBound {

        @Override
        public int featureLevel() {
            return lock.equals(FLOOR) ? FeatureBound.RECLAMATION : FeatureBound.FIRST;
        }
    }

    private final TreeMap<String, Mark> marks = new TreeMap<>();
    private final TreeSet<Mark> byToken =
            new TreeSet<>(Comparator.comparingLong(Mark::token).thenComparing(Mark::lock));
    private long floor;
    private long nameBytes;

    @Override
    public @Nullable Rejection refusal(Guard guard) {
        return refusal(guard, false, 0);
    }

    @Override
    public @Nullable Rejection refusal(Guard guard, Request request) {
        return refusal(guard, request.revised(), request.guardCheckedAt());
    }

    private @Nullable Rejection refusal(Guard guard, boolean revised, long checkedAt) {
        var mark = marks.get(guard.lock());
        if (mark != null && guard.token() <= mark.token()) {
            return guard.token() == mark.token() ? null : new Rejection.GuardFailed(guard);
        }
        if (mark != null) {
            remove(mark);
        } else if (floor > 0 && Math.max(guard.token(), checkedAt) < floor) {
            return new Rejection.GuardUnconfirmed(byToken.last().token());
        } else if (floor == 0 && !revised && marks.size() >= LOCKS_MAX) {
            return new Rejection.FencesExhausted(LOCKS_MAX);
        }
        add(new Mark(guard.lock(), guard.token()));
        if (marks.size() > LOCKS_MAX) {
            floor = Math.max(floor, byToken.first().token());
            remove(byToken.first());
        }
        return null;
    }

    private void add(Mark mark) {
        marks.put(mark.lock(), mark);
        byToken.add(mark);
        nameBytes += HeapSize.of(mark.lock());
    }

    private void remove(Mark mark) {
        marks.remove(mark.lock());
        byToken.remove(mark);
        nameBytes -= HeapSize.of(mark.lock());
    }

    @Override
    public long heapBytes() {
        return (long) marks.size() * MARK_HEAP_BYTES + nameBytes;
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.FENCING_TOKENS, marks.size(), LOCKS_MAX);
    }

    /** The number of locks whose tokens are recorded. */
    public int lockCount() {
        return marks.size();
    }

    @Override
    public CommandOutcome<?> apply(Stamp at, FenceCommand command) {
        throw new IllegalStateException("there is no such command: " + command);
    }

    @Override
    public void save(RowSink rows) {
        if (floor > 0) {
            rows.put(new Mark(FLOOR, floor));
        }
        marks.values().forEach(rows::put);
    }

    @Override
    public void load(RowSource rows, int version) {
        while (rows.hasNext()) {
            var mark = rows.take(Mark.class);
            if (mark.lock().equals(FLOOR)) {
                floor = mark.token();
            } else {
                add(mark);
            }
        }
    }
}
