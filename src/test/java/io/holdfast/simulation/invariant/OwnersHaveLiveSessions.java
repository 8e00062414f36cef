package io.holdfast.simulation.invariant;

import io.holdfast.core.SessionId;
import io.holdfast.session.SessionView;
import java.util.Set;
import java.util.stream.Collectors;

/** INV-3 of the replica: every holder, waiter, leader and member has a live session. */
public final class OwnersHaveLiveSessions implements Invariant {

    @Override
    public void happened(Seen seen) {
        Set<SessionId> alive =
                seen.sessions().stream().map(SessionView::session).collect(Collectors.toSet());
        seen.scene()
                .sessions()
                .forEach(session ->
                        claim(alive.contains(session), "an ended session is still in use", session, seen.scene()));
    }
}
