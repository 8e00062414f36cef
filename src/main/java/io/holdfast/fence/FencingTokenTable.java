package io.holdfast.fence;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.Machine;
import io.holdfast.core.Rejection;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The highest fencing token that a data group has seen of each lock. A guard holds if the group has seen no higher
 * token of its lock, so once a new holder has sent a guarded request to the group, older tokens are rejected. Before a
 * request is proposed, the coordination group is asked whether the token was ever issued: an invented one would lock
 * out the real holders.
 *
 * <p>Tokens are never removed, or an old token would be accepted again. When the table is full, guards for additional
 * locks are rejected.
 *
 * <p>Invariant: INV-1 the token of a lock never decreases.
 */
public final class FencingTokenTable implements Machine<FenceCommand>, GuardVerifier {

    public static final int LOCKS_MAX = 10_000;

    private record Mark(String lock, long token) {}

    private final TreeMap<String, Long> marks = new TreeMap<>();

    @Override
    public @Nullable Rejection refusal(Guard guard) {
        var mark = marks.get(guard.lock());
        if (mark == null && marks.size() >= LOCKS_MAX) {
            return new Rejection.FencesExhausted(LOCKS_MAX);
        }
        if (mark != null && guard.token() < mark) {
            return new Rejection.GuardFailed(guard);
        }
        if (mark == null || guard.token() > mark) {
            marks.put(guard.lock(), guard.token());
        }
        return null;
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
        marks.forEach((lock, token) -> rows.put(new Mark(lock, token)));
    }

    @Override
    public void load(RowSource rows, int version) {
        while (rows.hasNext()) {
            var mark = rows.take(Mark.class);
            marks.merge(mark.lock(), mark.token(), Math::max);
        }
    }
}
