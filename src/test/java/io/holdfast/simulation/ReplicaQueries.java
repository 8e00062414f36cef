package io.holdfast.simulation;

import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionQueries;
import io.holdfast.lock.LockQueries;
import io.holdfast.lock.LockQueries.Filter;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupQueries;
import io.holdfast.semaphore.SemaphoreQueries;
import io.holdfast.simulation.invariant.Scene;
import java.util.List;

/** The queries of one replica's state machines. */
record ReplicaQueries(
        LockQueries locks, SemaphoreQueries semaphores, ElectionQueries elections, MemberGroupQueries groups) {

    static final List<ElectionName> ELECTIONS = List.of(new ElectionName("boss"), new ElectionName("deputy"));
    static final List<MemberGroupName> GROUPS = List.of(new MemberGroupName("crew"), new MemberGroupName("guests"));

    private static final int SHOWN_MAX = 100;
    private static final Filter ANY_LOCK = new Filter("", null, null, false);

    /** The whole visible state. It includes vacant elections and empty groups, because they have versions. */
    Scene scene() {
        return new Scene(
                locks.list(ANY_LOCK, null, SHOWN_MAX).locks(),
                semaphores.list("", null, SHOWN_MAX),
                ELECTIONS.stream().map(elections::inspect).toList(),
                GROUPS.stream()
                        .map(group -> groups.inspect(group, 0, SHOWN_MAX))
                        .toList());
    }
}
