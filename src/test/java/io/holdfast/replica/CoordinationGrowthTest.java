package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.Machine;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionMachine;
import io.holdfast.election.ElectionName;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupMachine;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberName;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A full node still accepts the commands that only repeat or update what a session holds. */
class CoordinationGrowthTest {
    private static final SessionId HOLDER = new SessionId(1, 1);
    private static final SessionId OTHER = new SessionId(2, 2);

    private static <C extends Command> void growsOnlyOnce(Machine<C> machine, Function<SessionId, C> command) {
        assertThat(machine.growsBy(command.apply(HOLDER))).isTrue();
        machine.apply(new Stamp(1, 1), command.apply(HOLDER));
        long before = machine.heapBytes();

        assertThat(machine.growsBy(command.apply(HOLDER))).isFalse();
        assertThat(machine.growsBy(command.apply(OTHER))).isTrue();
        machine.apply(new Stamp(2, 2), command.apply(HOLDER));
        assertThat(machine.heapBytes()).isEqualTo(before);
    }

    @Test
    void reenteringALockNeedsNoRoom() {
        growsOnlyOnce(
                new LockMachine(),
                session -> new LockCommand.Acquire(new LockName("a"), new Owner(session, "w"), LockMode.X, 0, 0));
    }

    @Test
    void updatingAMemberNeedsNoRoom() {
        growsOnlyOnce(
                new MemberGroupMachine(),
                session -> new MemberGroupCommand.Join(new MemberGroupName("a"), new MemberName("m"), session, "v"));
    }

    @Test
    void repeatingACampaignNeedsNoRoom() {
        growsOnlyOnce(
                new ElectionMachine(),
                session -> new ElectionCommand.Campaign(
                        new ElectionName("a"), new Candidate(session, "c"), "v", 0, 0, 1_000));
    }
}
