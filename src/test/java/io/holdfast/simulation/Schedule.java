package io.holdfast.simulation;

import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/** A run that is drawn from a seed: the number of nodes, the fault plan and the turns. */
record Schedule(int nodes, FaultPlan faults, List<Turn> turns) {

    private static final int PER_MILLE = 1_000;
    private static final long USUAL_MILLIS_MAX = 200;
    private static final long STALL_MILLIS_MAX = 30_000;
    /** A duration that exceeds the retention period of idempotency keys. */
    private static final long LONG_STALL_MILLIS = 400_000;

    static Schedule draw(long seed, int turns) {
        var seededRandom = new SeededRandom(seed);
        var faults = seededRandom.pick(FaultPlan.ALL);
        int nodes = seededRandom.percent(70) ? 3 : 5;
        var drawn = new ArrayList<Turn>(turns);
        for (int i = 0; i < turns; i++) {
            drawn.add(new Turn(
                    seededRandom.between(0, USUAL_MILLIS_MAX), act(seededRandom, faults), seededRandom.bits()));
        }
        return new Schedule(nodes, faults, drawn);
    }

    private static Act act(SeededRandom seededRandom, FaultPlan faults) {
        int anybody = seededRandom.below(PER_MILLE);
        int dice = seededRandom.below(PER_MILLE);
        if ((dice -= faults.elections()) < 0) {
            return new Act.Elect(anybody, seededRandom.below(4));
        }
        if ((dice -= faults.crashes()) < 0) {
            return new Act.Crash(anybody);
        }
        if ((dice -= 2 * faults.crashes()) < 0) {
            return new Act.Start(anybody);
        }
        if ((dice -= faults.snapshots()) < 0) {
            return new Act.TakeSnapshot(anybody, seededRandom.percent(50));
        }
        if ((dice -= faults.skews()) < 0) {
            return new Act.Skew(anybody, seededRandom.between(-faults.skewMillis(), faults.skewMillis()));
        }
        if ((dice -= faults.stalls()) < 0) {
            return new Act.Stall(
                    seededRandom.percent(10) ? LONG_STALL_MILLIS : seededRandom.between(0, STALL_MILLIS_MAX));
        }
        return clientAct(seededRandom, anybody);
    }

    private static Act clientAct(SeededRandom seededRandom, int client) {
        int dice = seededRandom.below(100);
        if (dice < 55) {
            return new Act.Ask(client);
        }
        if (dice < 68) {
            return new Act.Repeat(client);
        }
        return dice < 70 ? new Act.Misuse(client) : new Act.KeepAlive(client);
    }
}
