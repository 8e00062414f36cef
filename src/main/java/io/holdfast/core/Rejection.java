package io.holdfast.core;

import java.util.List;

/** Rejections of a command before its machine sees it; they apply to all commands. */
public sealed interface Rejection extends Result {

    /** The session has ended or never existed. Session ids are not reused, so this answer is final. */
    record SessionGone(SessionId session) implements Rejection {}

    /** The session was opened by another principal. */
    record SessionForeign(SessionId session) implements Rejection {}

    /** The idempotency key was already used for a different request. */
    record KeyReused(String key) implements Rejection {}

    /** The session limit has been reached. */
    record SessionsExhausted(int limit) implements Rejection {}

    /** A session with this id already exists. Ids are random, so this indicates a faulty id generator. */
    record SessionTaken(SessionId session) implements Rejection {}

    /** The guard failed: the token is not the lock's current fencing token. */
    record GuardFailed(Guard guard) implements Rejection {}

    /** This group has reached the limit of locks whose fencing tokens it tracks. */
    record FencesExhausted(int limit) implements Rejection {}

    /**
     * The group may have dropped a higher token of the guard's lock since the guard was checked. The node must check it
     * again and repeat the request.
     *
     * @param highestToken the highest token that the group has seen of any lock
     */
    record GuardUnconfirmed(long highestToken) implements Rejection {}

    @Override
    default boolean isTemporary() {
        return this instanceof SessionsExhausted;
    }

    static List<TypeTag<Result>> tags() {
        return List.of(
                new TypeTag<>(240, 1, SessionGone.class),
                new TypeTag<>(241, 1, KeyReused.class),
                new TypeTag<>(242, 1, SessionsExhausted.class),
                new TypeTag<>(243, 1, SessionTaken.class),
                new TypeTag<>(244, 1, GuardFailed.class),
                new TypeTag<>(245, 1, FencesExhausted.class),
                new TypeTag<>(246, 1, SessionForeign.class),
                new TypeTag<>(247, 1, GuardUnconfirmed.class));
    }
}
