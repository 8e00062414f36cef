package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.LARDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.log.ProposalBatch;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.store.DurableIndex;
import io.holdfast.wire.Codec;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.ClientInvocationId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The durable index while a new leader replaces entries. The log runs its writes one after another: a truncation is
 * announced when it is requested, and done when all earlier writes are complete.
 */
class TruncationTest {

    private static final class Deaf implements ReplicaStateMachine.Listener {

        @Override
        public void applied(LogEntry entry, EntryOutcome entryOutcome) {}

        @Override
        public void leading() {}

        @Override
        public void steppedDown() {}

        @Override
        public ProposalBatch takeBatch(ClientInvocationId invocation) {
            return null;
        }

        @Override
        public boolean mayAppend(ProposalBatch batch) {
            return true;
        }

        @Override
        public void changed() {}

        @Override
        public void appendTimeEntry() {}

        @Override
        public void snapshotTaken(long index, String digest) {}
    }

    @TempDir
    private Path directory;

    private DurableIndex durableIndex;
    private ReplicaStateMachine machine;

    @BeforeEach
    void open() {
        durableIndex = DurableIndex.open(directory.resolve("durable"));
        machine = new ReplicaStateMachine(
                new Codec(List.of(LARDER)),
                new AppliedState(List.of(LARDER), GroupStorage.onHeap()),
                new Deaf(),
                new ReplicaStateMachine.Disk(
                        LocalCluster.SMALL, new LogBudget(1_000, 1_000, 1), durableIndex, _ -> {}));
    }

    @AfterEach
    void close() {
        durableIndex.close();
    }

    private long stored() {
        durableIndex.store();
        return durableIndex.value();
    }

    @Test
    void entriesThatAreAboutToBeTruncatedDoNotRaiseIt() throws Exception {
        machine.flush(7).get();

        var truncated = machine.truncate(5);
        machine.flush(9).get();
        assertThat(stored()).isEqualTo(4);
        truncated.get();
        assertThat(stored()).isEqualTo(4);

        machine.flush(6).get();
        assertThat(stored()).isEqualTo(6);
    }

    @Test
    void eachTruncationCountsUntilItIsCompleteItself() throws Exception {
        machine.flush(20).get();

        var first = machine.truncate(10);
        var second = machine.truncate(5);
        first.get();
        machine.flush(12).get();
        assertThat(stored()).isEqualTo(4);
        second.get();

        machine.flush(12).get();
        assertThat(stored()).isEqualTo(12);
    }

    /** A snapshot replaces the log while the first truncation is in progress. */
    @Test
    void aDiscardedTruncationIsNotTakenForALaterOne() throws Exception {
        machine.flush(20).get();

        var first = machine.truncate(10);
        durableIndex.forgetTruncations();
        var second = machine.truncate(5);
        first.get();
        machine.flush(12).get();
        assertThat(stored()).isEqualTo(4);

        second.get();
        machine.flush(12).get();
        assertThat(stored()).isEqualTo(12);
    }

    /** The log continues after a failed truncation if a snapshot covers the entries concerned. */
    @Test
    void aTruncationThatNeverCompletesBlocksNothing() throws Exception {
        machine.flush(20).get();

        var unused = machine.truncate(5);
        machine.truncate(10).get();
        machine.flush(12).get();

        assertThat(stored()).isEqualTo(12);
    }
}
