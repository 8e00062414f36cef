package io.holdfast.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Slow;
import org.junit.jupiter.api.Test;

/**
 * Checks all invariants under random clients and faults. A failure reports its seed and the shortest sequence of turns
 * that fails; {@code -Dseed=} runs one seed again, and {@code -Dholdfast.soak=true} runs many more.
 */
class SimulationTest {

    private static final int TURNS = 2_000;
    private static final int SEEDS = 100;
    private static final int SEEDS_SOAKING = 10_000;

    @Test
    void everyInvariantHoldsUnderRandomFaults() {
        SeededRandom.seeds(SEEDS, SEEDS_SOAKING).forEach(seed -> run(seed, Build.SOUND));
    }

    @Test
    void everyInvariantHoldsWithEncodedEntriesAndSnapshots() {
        SeededRandom.seeds(SEEDS / 20, SEEDS_SOAKING / 20).forEach(seed -> run(seed, Build.WIRED));
    }

    private static void run(long seed, Build build) {
        var schedule = Schedule.draw(seed, TURNS);
        CommandShrinker.run(seed, schedule.turns(), turns -> SimulatedCluster.run(schedule, turns, build));
    }

    @Test
    @Slow
    void theRunsCoverNearlyAllResultsAndEvents() {
        var tally = new Tally();
        for (long seed = 1; seed <= 20; seed++) {
            var schedule = Schedule.draw(seed, TURNS);
            SimulatedCluster.run(schedule, schedule.turns(), Build.SOUND, tally);
        }

        assertThat(tally.counts().keySet())
                .contains("Granted", "Waiting", "GrantedToWaiter", "LockUnavailable", "Busy", "Released", "Extended")
                .contains("Cancelled", "Cancelled after the grant", "wait CANCELLED", "wait TIMED_OUT")
                .contains("LOST", "NOT_OWNER", "AMBIGUOUS_OWNER", "WEAKER_MODE")
                .contains("lost, LEASE_ENDED", "lost, SESSION_ENDED", "wait SESSION_ENDED")
                .contains("session EXPIRED", "session REQUESTED", "session UNUSED", "Spared", "SessionGone")
                .contains("replayed", "KeyReused", "clamped")
                .contains("Semaphore Granted", "Semaphore Waiting", "Semaphore Claimed", "Semaphore Exhausted")
                .contains("Semaphore Drained", "Semaphore Resized", "Semaphore Lost", "Semaphore WaitEnded")
                .contains("Election Elected", "Election Claimed", "Election Transferred", "Election Resigned")
                .contains("Election Lost", "Election Taken", "Election Proclaimed", "Election WaitEnded")
                .contains("MemberGroup Joined", "MemberGroup Updated", "MemberGroup Left", "MemberGroup Refused")
                .contains("election with entries at stake", "restart", "snapshot installed");
    }
}
