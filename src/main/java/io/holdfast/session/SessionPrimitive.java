package io.holdfast.session;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.ArrayList;
import java.util.List;

/** Registers sessions as a primitive: number 0, the first in every group. */
public final class SessionPrimitive extends Primitive<SessionCommand, SessionMachine> {

    public static final SessionPrimitive SESSIONS = new SessionPrimitive();

    private SessionPrimitive() {
        super(0, "session", SessionCommand.class);
    }

    @Override
    public SessionMachine newMachine(KeyValueStore keyValueStore) {
        return new SessionMachine();
    }

    @Override
    public List<TypeTag<SessionCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, SessionCommand.OpenSession.class),
                new TypeTag<>(2, 1, SessionCommand.EndSession.class),
                new TypeTag<>(3, 1, SessionCommand.ExpireSession.class),
                new TypeTag<>(4, 1, SessionCommand.AdvanceSequence.class),
                new TypeTag<>(5, 1, SessionCommand.VerifyReplicas.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        var results = new ArrayList<TypeTag<Result>>(List.of(
                new TypeTag<>(1, 1, SessionResult.Opened.class),
                new TypeTag<>(2, 1, SessionResult.Ended.class),
                new TypeTag<>(3, 1, SessionResult.Expired.class),
                new TypeTag<>(4, 1, SessionResult.Spared.class),
                new TypeTag<>(5, 1, SessionResult.Advanced.class)));
        results.addAll(Rejection.tags());
        return results;
    }
}
