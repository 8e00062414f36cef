package io.holdfast.semaphore;

import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * A random operation on semaphores. It refers to earlier steps in relative terms, so that it stays valid when others
 * are removed from the sequence.
 */
sealed interface SemaphoreMove {

    List<SemaphoreName> SEMAPHORES = List.of(new SemaphoreName("a"), new SemaphoreName("b"));
    List<SessionId> SESSIONS = List.of(new SessionId(0, 1), new SessionId(0, 2), new SessionId(-1, 0));
    List<String> NAMES = List.of("", "x");

    record DefineMove(SemaphoreName semaphore, int permits) implements SemaphoreMove {}

    record DrainMove(SemaphoreName semaphore) implements SemaphoreMove {}

    record UndrainMove(SemaphoreName semaphore) implements SemaphoreMove {}

    record DeleteMove(SemaphoreName semaphore) implements SemaphoreMove {}

    record AcquireMove(
            SemaphoreName semaphore, Owner owner, int permits, long waitMillis, long leaseMillis, long claimMillis)
            implements SemaphoreMove {}

    /** @param stale whether to use a token that was never granted */
    record ReleaseMove(SemaphoreName semaphore, Owner owner, boolean named, boolean stale, int permits)
            implements SemaphoreMove {}

    record ExtendMove(SemaphoreName semaphore, Owner owner, boolean named, boolean stale, long leaseMillis)
            implements SemaphoreMove {}

    /** @param back selects a ticket, counting back from the newest (0) */
    record CancelMove(int back, SessionId session) implements SemaphoreMove {}

    record ClaimMove(int back, SessionId session) implements SemaphoreMove {}

    record EndSession(SessionId session) implements SemaphoreMove {}

    record Pass(long millis) implements SemaphoreMove {}

    /** Saves a snapshot and continues with a machine that was loaded from it. */
    record Reload() implements SemaphoreMove {}

    static List<SemaphoreMove> draw(SeededRandom seededRandom, int count) {
        var moves = new ArrayList<SemaphoreMove>(count);
        SEMAPHORES.forEach(name -> moves.add(new DefineMove(name, 3)));
        while (moves.size() < count) {
            moves.add(draw(seededRandom));
        }
        return moves;
    }

    private static SemaphoreMove draw(SeededRandom seededRandom) {
        int dice = seededRandom.below(100);
        var name = seededRandom.pick(SEMAPHORES);
        if (dice < 38) {
            return new AcquireMove(
                    name,
                    owner(seededRandom),
                    1 + seededRandom.below(4),
                    some(seededRandom, 25, 5_000),
                    some(seededRandom, 60, 4_000),
                    1_000 + seededRandom.below(1_500));
        }
        if (dice < 56) {
            return new ReleaseMove(
                    name,
                    owner(seededRandom),
                    seededRandom.percent(60),
                    seededRandom.percent(10),
                    1 + seededRandom.below(4));
        }
        if (dice < 61) {
            return new ExtendMove(
                    name,
                    owner(seededRandom),
                    seededRandom.percent(60),
                    seededRandom.percent(10),
                    1 + seededRandom.below(4_000));
        }
        if (dice < 73) {
            return new ClaimMove(seededRandom.below(6), seededRandom.pick(SESSIONS));
        }
        if (dice < 79) {
            return new CancelMove(seededRandom.below(6), seededRandom.pick(SESSIONS));
        }
        return seldom(seededRandom, dice, name);
    }

    private static SemaphoreMove seldom(SeededRandom seededRandom, int dice, SemaphoreName name) {
        if (dice < 81) {
            return new EndSession(seededRandom.pick(SESSIONS));
        }
        if (dice < 92) {
            return new Pass(seededRandom.between(0, 1_500));
        }
        if (dice < 95) {
            return new DefineMove(name, 1 + seededRandom.below(5));
        }
        if (dice < 96) {
            return new DrainMove(name);
        }
        if (dice < 98) {
            return new UndrainMove(name);
        }
        return dice < 99 ? new DeleteMove(name) : new Reload();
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
}
