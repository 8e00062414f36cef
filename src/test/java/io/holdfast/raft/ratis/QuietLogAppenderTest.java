package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The commit index that a follower may derive: the lower one of the leader's commit index and the last entry sent, as
 * Ratis computes it.
 */
class QuietLogAppenderTest {

    private static AppendEntriesRequestProto request(long commit, int entries) {
        var request = AppendEntriesRequestProto.newBuilder().setLeaderCommit(commit);
        for (int index = 0; index < entries; index++) {
            request.addEntries(LogEntryProto.newBuilder().setTerm(2).setIndex(index));
        }
        return request.build();
    }

    /** At the next index, even index 0, the follower may have an uncommitted entry from an earlier leader. */
    @ParameterizedTest
    @CsvSource({"0, 0, -1", "7, 0, -1", "7, 1, 0", "7, 3, 2", "1, 3, 1", "-1, 0, -1"})
    void advertisedCommitIndexNeverExceedsTheEntriesSent(long commit, int entries, long expected) {
        assertThat(QuietLogAppender.withoutUnsentCommit(request(commit, entries))
                        .getLeaderCommit())
                .isEqualTo(expected);
    }

    @Test
    void aRequestWithAPreviousEntryIsUnchanged() {
        var request = request(7, 0).toBuilder()
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(2).setIndex(4))
                .build();

        assertThat(QuietLogAppender.withoutUnsentCommit(request)).isSameAs(request);
    }
}
