package io.holdfast.simulation.invariant;

import io.holdfast.core.Stamp;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockView;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.session.SessionView;
import java.util.List;

/**
 * The first application of an entry on any node, and the resulting state.
 *
 * @param now the simulated real time, which no replica knows
 */
public record Seen(
        int index,
        long now,
        LogEntry entry,
        EntryOutcome step,
        Stamp before,
        Stamp after,
        Scene scene,
        List<SessionView> sessions) {

    List<LockView> locks() {
        return scene.locks();
    }

    /** Returns the sequence number of the request at the given position in the entry. */
    long sequenceOf(int place) {
        return after.sequence() - (entry.requests().size() - 1 - place);
    }

    LockView lock(LockName name) {
        return locks().stream()
                .filter(view -> view.lock().equals(name))
                .findFirst()
                .orElseGet(() -> new LockView(name, List.of(), 0, List.of(), 0, 0));
    }
}
