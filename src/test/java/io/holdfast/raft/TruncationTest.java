package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.disk.DurableIndex;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.log.ProposalBatch;
import io.holdfast.raft.log.ProposalBatcher;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SyncTimer;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.ThreadLimit;
import io.holdfast.wire.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the durable index while a new leader replaces entries. The log performs writes sequentially: a truncation is
 * announced when it is requested, and executed once all earlier writes are complete.
 */
class TruncationTest {

    private static final class NoOpListener implements ReplicaStateMachine.Listener {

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
                "coordination",
                new Codec(List.of(STORE)),
                new AppliedState(List.of(STORE), Replicas.codec(List.of(STORE)), GroupStorage.onHeap()),
                new NoOpListener(),
                new ReplicaStateMachine.Disk(
                        LocalCluster.SMALL, new LogBudget(1_000, 1_000, 1), durableIndex, new SyncTimer(), _ -> {}));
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
    void entriesThatAreAboutToBeTruncatedDoNotRaiseTheDurableIndex() throws Exception {
        machine.flush(7).get();

        var truncated = machine.truncate(5);
        machine.flush(9).get();
        assertThat(stored()).isEqualTo(4);
        truncated.get();
        assertThat(stored()).isEqualTo(4);

        machine.flush(6).get();
        assertThat(stored()).isEqualTo(6);
    }

    /** An error would end Ratis' log writer for good. */
    @Test
    void flushSurvivesTheLimitOfThreads() throws Exception {
        try (var _ = new ThreadLimit()) {
            machine.flush(7).get();
        }

        Eventually.until(() -> durableIndex.value() == 7);
    }

    /** The log reports the old entries as flushed until their files are truncated. */
    @Test
    void replacementEntriesAreDurableOnlyAfterTheirOwnFlush() throws Exception {
        machine.flush(7).get();
        assertThat(durableIndex.forced(() -> 7)).isEqualTo(7);

        var truncated = machine.truncate(5);
        machine.flush(9).get();
        truncated.get();
        assertThat(durableIndex.forced(() -> 9)).isEqualTo(4);

        machine.flush(6).get();
        assertThat(durableIndex.forced(() -> 6)).isEqualTo(6);
    }

    @Test
    void aNewLeaderAppendsNothingUntilItsLogIsTruncated() throws Exception {
        var truncated = machine.truncate(5);
        assertThatExceptionOfType(StateMachineException.class).isThrownBy(this::append);

        truncated.get();
        machine.flush(5).get();
        assertThatNoException().isThrownBy(this::append);
    }

    private void append() throws Exception {
        var proposed = new CompletableFuture<ProposalBatch>();
        Function<ProposalBatch, CompletableFuture<RaftClientReply>> log = batch -> {
            proposed.complete(batch);
            return new CompletableFuture<>();
        };
        try (var batcher = new ProposalBatcher(
                1L << 30,
                new Codec(List.of(STORE)),
                () -> 0,
                InstantSource.system(),
                log,
                () -> new NoLeaderException("none"),
                Duration.ofMinutes(1))) {
            var unused = batcher.appendTimeEntry();
            var request = RaftClientRequest.newBuilder()
                    .setClientId(ClientId.randomId())
                    .setServerId(RaftPeerId.valueOf("n1"))
                    .setGroupId(RaftGroupId.randomId())
                    .setMessage(proposed.get())
                    .setType(RaftClientRequest.writeRequestType())
                    .build();
            machine.preAppendTransaction(machine.startTransaction(request));
        }
    }

    @Test
    void eachTruncationStaysPendingUntilItCompletes() throws Exception {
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
    void aDiscardedTruncationIsNotMistakenForALaterOne() throws Exception {
        machine.flush(20).get();

        var first = machine.truncate(10);
        durableIndex.forgetTruncations();
        assertThat(durableIndex.isTruncating()).isFalse();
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
