package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.storage.Divergence;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaTrustTest {

    private static final String CONTENT = "123456789";

    /** Call 7, with the standard check value of CRC32C. Logs contain this layout. */
    private static final long CALL = 0x4000_0007_e306_9283L;

    private final ReplicaTrust trust = new ReplicaTrust();

    private boolean maySend(long call, String content) {
        var entry = StateMachineLogEntryProto.newBuilder().setCallId(call).setLogData(ByteString.copyFromUtf8(content));
        return trust.maySend(List.of(
                LogEntryProto.newBuilder().setStateMachineLogEntry(entry).build()));
    }

    private Stream<Duty> duties() {
        return Stream.of(Duty.values()).filter(trust::permits);
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 7 + (1L << 30), 7 + (1L << 31)})
    void callIdHoldsTheChecksumAndTheLowBitsOfTheNumber(long number) {
        assertThat(EntryChecksum.callId(number, ByteString.copyFromUtf8(CONTENT)))
                .isEqualTo(CALL);
    }

    @Test
    void alteredEntryIsWithheldAndLeavesTheReplicaOnlyItsVote() {
        assertThat(maySend(CALL, CONTENT)).isTrue();
        assertThat(duties()).containsExactly(Duty.values());

        assertThat(maySend(CALL, "923456789")).isFalse();

        assertThat(trust.divergence().verdict()).isEqualTo(ReplicaVerdict.DIVERGED);
        assertThat(duties()).containsExactly(Duty.VOTE);
    }

    @Test
    void disputedReplicaServesButSendsOnlyEntriesWithAChecksum() {
        trust.disputed(true);

        assertThat(maySend(CALL, CONTENT)).isTrue();
        assertThat(maySend(7, CONTENT)).isFalse();
        assertThat(duties()).containsExactly(Duty.SERVE, Duty.LEAD, Duty.VOTE);
    }

    @Test
    void restartedReplicaMayLeadUntilItIsContradicted() {
        trust.awaitComparison(5);
        assertThat(maySend(7, CONTENT)).isTrue();
        assertThat(duties()).contains(Duty.LEAD).doesNotContain(Duty.SERVE, Duty.SEND_SNAPSHOT);

        trust.disputed(true);

        assertThat(duties()).containsExactly(Duty.VOTE);
    }

    @Test
    void conflictingReplicaDoesNotVote() {
        trust.revoke(new Divergence(ReplicaVerdict.CONFLICTING, "entry 5"));

        assertThat(duties()).isEmpty();
    }
}
