package io.holdfast.lock;

import io.holdfast.core.EndsSession;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.core.Topic;

/** Events of holders and waiters. */
public sealed interface LockEvent extends Event {

    Owner owner();

    @Override
    default SessionId session() {
        return owner().session();
    }

    /** An event of a lock's holders. */
    sealed interface OfLock extends LockEvent {

        LockName lock();

        @Override
        default Topic topic() {
            return new LockTopic(lock());
        }
    }

    /** A lock was granted without a wait. */
    record Acquired(LockName lock, Owner owner, LockMode mode, FencingToken token) implements OfLock {}

    /** A hold was converted to another mode without a wait. */
    record Converted(LockName lock, Owner owner, LockMode mode, FencingToken token) implements OfLock {}

    /** A lock was released. */
    record Released(LockName lock, Owner owner, FencingToken token) implements OfLock {}

    /** A waiter was granted this lock, one of those of its ticket. */
    record GrantedToWaiter(TicketId ticket, LockName lock, Owner owner, FencingToken token) implements LockEvent {

        @Override
        public Topic topic() {
            return ticket;
        }
    }

    /** A wait ended without a grant. */
    record WaitEnded(TicketId ticket, LockName lock, Owner owner, LockTicketState state) implements LockEvent {

        @Override
        public Topic topic() {
            return ticket;
        }
    }

    /** A holder lost the lock without releasing it. */
    record Lost(LockName lock, Owner owner, FencingToken token, Cause cause) implements OfLock {}

    /** A holder was asked to release the lock. */
    record RevokeRequested(LockName lock, Owner owner, FencingToken token, Revocation revocation) implements OfLock {}

    /** A deadlock was found, and this owner's wait ended as its victim. */
    record DeadlockBroken(LockName lock, Owner owner, long deadlock) implements OfLock {}

    /** A deadlock victim's session is to be ended, as its request specified. */
    record VictimSessionEnded(Owner owner) implements LockEvent, EndsSession {

        @Override
        public Topic topic() {
            return new OwnerTopic(owner);
        }
    }

    /** How a hold was lost. */
    enum Cause {
        LEASE_ENDED,
        SESSION_ENDED,
        UNCLAIMED,
        FORCED
    }

    /** The topic of events of a lock's holders. */
    record LockTopic(LockName lock) implements Topic {}

    /** The topic of events of an owner. */
    record OwnerTopic(Owner owner) implements Topic {}
}
