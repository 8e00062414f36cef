package io.holdfast.simulation.invariant;

import io.holdfast.core.SessionId;
import java.util.Set;
import java.util.stream.Collectors;

/** An implicit session ends as soon as it is no longer a holder, a waiter or an election leader. */
public final class ImplicitSessionsAreInUse implements Invariant {

    @Override
    public void happened(Seen seen) {
        Set<SessionId> about = seen.scene().sessions().collect(Collectors.toSet());
        for (var session : seen.sessions()) {
            boolean inUse = !session.implicit() || about.contains(session.session());
            claim(inUse, "an implicit session is not in use", session);
        }
    }
}
