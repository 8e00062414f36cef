package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import org.jspecify.annotations.Nullable;

/** One owner's possession of one lock. The owner may have acquired it several times. */
final class LockHold {

    /** The lease end of a hold that has no lease. */
    static final long NEVER = Long.MAX_VALUE;

    /** The identity of a hold. Its order makes every replica visit the holds of a session in the same order. */
    record Key(LockName lock, Owner owner) implements Comparable<Key> {

        @Override
        public int compareTo(Key other) {
            int byLock = lock.compareTo(other.lock);
            if (byLock != 0) {
                return byLock;
            }
            int bySession = owner.session().compareTo(other.owner.session());
            return bySession != 0 ? bySession : owner.name().compareTo(other.owner.name());
        }
    }

    /**
     * A hold in a snapshot. Times are cluster milliseconds.
     *
     * @param sequence log sequence of the command that granted the hold, which gives its age; the token may be older
     * @param minUntilMillis until when the lock stays unavailable even if the hold is released earlier; 0 if it does
     *     not
     * @param unclaimed the ticket whose grant still has to be claimed; null if there is none
     */
    record Row(
            Owner owner,
            LockMode mode,
            FencingToken token,
            int count,
            long sequence,
            long sinceMillis,
            long leaseUntilMillis,
            long minUntilMillis,
            long delayMillis,
            String comment,
            @Nullable TicketId unclaimed,
            @Nullable Revocation revocation) {}

    final Key key;
    final Lock lock;
    final long sequence;
    final long sinceMillis;
    final long delayMillis;
    final String comment;
    LockMode mode;
    FencingToken token;
    int count;
    long leaseUntilMillis;
    long minUntilMillis;

    @Nullable
    TicketId unclaimed;

    @Nullable
    Revocation revocation;

    LockHold(Lock lock, Row row) {
        this.key = new Key(lock.name, row.owner);
        this.lock = lock;
        this.sequence = row.sequence;
        this.sinceMillis = row.sinceMillis;
        this.minUntilMillis = row.minUntilMillis;
        this.delayMillis = row.delayMillis;
        this.comment = row.comment;
        this.mode = row.mode;
        this.token = row.token;
        this.count = row.count;
        this.leaseUntilMillis = row.leaseUntilMillis;
        this.unclaimed = row.unclaimed;
        this.revocation = row.revocation;
    }

    Owner owner() {
        return key.owner;
    }

    boolean hasLease() {
        return leaseUntilMillis != NEVER;
    }

    Grant grant() {
        return new Grant(lock.name, mode, token);
    }

    LockHolder view() {
        return new LockHolder(
                key.owner, mode, token, count, sinceMillis, leaseUntilMillis, comment, unclaimed == null, revocation);
    }

    Row row() {
        return new Row(
                key.owner,
                mode,
                token,
                count,
                sequence,
                sinceMillis,
                leaseUntilMillis,
                minUntilMillis,
                delayMillis,
                comment,
                unclaimed,
                revocation);
    }
}
