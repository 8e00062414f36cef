package io.holdfast.lock;

import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A random operation on locks. It refers to earlier steps in relative terms, so that it stays valid when others are
 * removed from the sequence.
 */
sealed interface LockMove {

    List<LockName> LOCKS = List.of(new LockName("a"), new LockName("b"), new LockName("c"));
    List<SessionId> SESSIONS = List.of(new SessionId(0, 1), new SessionId(0, 2), new SessionId(-1, 0));
    List<String> NAMES = List.of("", "x");

    /** Returns the session's lock-delay, which is zero for all sessions but the last. */
    static long lockDelayMillis(SessionId session) {
        return session.equals(SESSIONS.getLast()) ? 7 : 0;
    }

    record AcquireMove(List<LockRequest> wants, Owner owner, AcquireOptions options) implements LockMove {}

    record ConvertMove(LockName lock, Owner owner, boolean named, Which token, LockMode to, AcquireOptions options)
            implements LockMove {}

    /** @param back selects a ticket, counting back from the newest (0) */
    record ClaimMove(int back, SessionId session) implements LockMove {}

    record RevokeMove(LockName lock, long graceMillis, boolean force) implements LockMove {}

    /** @param token null for any token */
    record ForceReleaseMove(
            LockName lock, @Nullable Which token, @Nullable String owner, long delayMillis) implements LockMove {}

    record ReleaseAllMove(List<LockName> locks, Owner owner, Which token) implements LockMove {}

    /** @param named whether the owner is named, or only its session */
    record ReleaseMove(LockName lock, Owner owner, boolean named, Which token, int count) implements LockMove {}

    record ExtendMove(LockName lock, Owner owner, boolean named, Which token, long leaseMillis, long minHoldMillis)
            implements LockMove {}

    /** @param back selects a ticket, counting back from the newest (0) */
    record CancelMove(int back, SessionId session) implements LockMove {}

    record EndSession(SessionId session) implements LockMove {}

    record Pass(long millis) implements LockMove {}

    /** Saves a snapshot and continues with a machine that was loaded from it. */
    record Reload() implements LockMove {}

    enum Which {
        CURRENT,
        STALE,
        MADE_UP
    }

    static List<LockMove> draw(SeededRandom seededRandom, int count) {
        var moves = new ArrayList<LockMove>(count);
        for (int i = 0; i < count; i++) {
            moves.add(draw(seededRandom));
        }
        return moves;
    }

    private static LockMove draw(SeededRandom seededRandom) {
        int dice = seededRandom.below(100);
        if (dice < 40) {
            return new AcquireMove(wants(seededRandom), owner(seededRandom), acquireOptions(seededRandom));
        }
        if (dice < 50) {
            return new ConvertMove(
                    seededRandom.pick(LOCKS),
                    owner(seededRandom),
                    seededRandom.percent(70),
                    which(seededRandom),
                    mode(seededRandom),
                    acquireOptions(seededRandom));
        }
        if (dice < 62) {
            return new ReleaseMove(
                    seededRandom.pick(LOCKS),
                    owner(seededRandom),
                    seededRandom.percent(70),
                    which(seededRandom),
                    1 + seededRandom.below(2));
        }
        if (dice < 66) {
            return new ReleaseAllMove(
                    wants(seededRandom).stream().map(LockRequest::lock).toList(),
                    owner(seededRandom),
                    which(seededRandom));
        }
        if (dice < 69) {
            return new ExtendMove(
                    seededRandom.pick(LOCKS),
                    owner(seededRandom),
                    seededRandom.percent(70),
                    which(seededRandom),
                    1 + seededRandom.below(20),
                    seededRandom.percent(50) ? 0 : seededRandom.below(20));
        }
        if (dice < 74) {
            return new CancelMove(seededRandom.below(8), seededRandom.pick(SESSIONS));
        }
        if (dice < 79) {
            return new ClaimMove(seededRandom.below(8), seededRandom.pick(SESSIONS));
        }
        if (dice < 81) {
            return new RevokeMove(seededRandom.pick(LOCKS), seededRandom.below(20), seededRandom.percent(60));
        }
        if (dice < 83) {
            return new ForceReleaseMove(
                    seededRandom.pick(LOCKS),
                    seededRandom.percent(50) ? null : which(seededRandom),
                    seededRandom.percent(50) ? null : seededRandom.pick(NAMES),
                    some(seededRandom, 60, 20));
        }
        if (dice < 85) {
            return new EndSession(seededRandom.pick(SESSIONS));
        }
        return dice < 98 ? new Pass(seededRandom.between(0, 12)) : new Reload();
    }

    private static List<LockRequest> wants(SeededRandom seededRandom) {
        var lockRequests = new ArrayList<LockRequest>();
        for (var lock : LOCKS) {
            if (seededRandom.percent(45)) {
                lockRequests.add(new LockRequest(lock, mode(seededRandom)));
            }
        }
        return lockRequests.isEmpty() || seededRandom.percent(60)
                ? List.of(new LockRequest(seededRandom.pick(LOCKS), mode(seededRandom)))
                : List.copyOf(lockRequests);
    }

    private static LockMode mode(SeededRandom seededRandom) {
        int dice = seededRandom.below(10);
        return dice < 4 ? LockMode.S : dice < 6 ? LockMode.U : LockMode.X;
    }

    private static AcquireOptions acquireOptions(SeededRandom seededRandom) {
        return new AcquireOptions(
                some(seededRandom, 20, 40),
                some(seededRandom, 60, 20),
                some(seededRandom, 85, 20),
                seededRandom.percent(60) ? AcquireOptions.DELAY_OF_THE_SESSION : some(seededRandom, 50, 20),
                some(seededRandom, 50, 15),
                seededRandom.percent(75) ? AcquireOptions.Strategy.RESERVE : AcquireOptions.Strategy.SKIP,
                seededRandom.percent(70) ? 0 : seededRandom.below(3) - 1,
                seededRandom.percent(80) ? AcquireOptions.VictimPolicy.YOUNGEST : AcquireOptions.VictimPolicy.SELF,
                seededRandom.percent(85) ? AcquireOptions.OnDeadlock.FAIL_WAIT : AcquireOptions.OnDeadlock.END_SESSION,
                seededRandom.percent(80) ? "" : "why not");
    }

    /**
     * Returns 0 with the given percent probability, otherwise a random duration up to {@code max}. Durations are
     * short, so that many deadlines expire within one run.
     */
    private static long some(SeededRandom seededRandom, int chanceOfNone, int max) {
        return seededRandom.percent(chanceOfNone) ? 0 : 1 + seededRandom.below(max);
    }

    private static Owner owner(SeededRandom seededRandom) {
        return new Owner(seededRandom.pick(SESSIONS), seededRandom.pick(NAMES));
    }

    private static Which which(SeededRandom seededRandom) {
        int dice = seededRandom.below(10);
        return dice < 7 ? Which.CURRENT : dice < 9 ? Which.STALE : Which.MADE_UP;
    }
}
