package io.holdfast.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Checks all invariants under random clients and faults. A failure reports its seed and the shortest sequence of turns
 * that fails; {@code -Dseed=} runs one seed again, and {@code -Dholdfast.soak=true} runs many more.
 */
@Randomized
@Concurrent
class SimulationTest {

    static final int TURNS = 2_000;

    /** {@link SimulationBugDetectionTest} checks that these seeds detect its bugs. */
    static final Seeds SEEDS = Seeds.count(5).thorough(100).soak(10_000).including(6, 9, 11);

    @Test
    void everyInvariantHoldsUnderRandomFaults() {
        SEEDS.forEach(seed -> run(seed, Build.SOUND));
    }

    @Test
    void everyInvariantHoldsWithEncodedEntriesAndSnapshots() {
        Seeds.count(1).thorough(5).soak(500).forEach(seed -> run(seed, Build.WIRED));
    }

    private static void run(long seed, Build build) {
        var schedule = Schedule.draw(seed, TURNS);
        CommandShrinker.run(schedule.turns(), turns -> SimulatedCluster.run(schedule, turns, build));
    }

    @Test
    @ProveOnly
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
