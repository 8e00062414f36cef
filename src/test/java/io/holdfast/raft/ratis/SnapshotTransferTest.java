package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class SnapshotTransferTest {

    private static final int CHUNKS = 100;

    private final AtomicInteger chunksRead = new AtomicInteger();

    @Test
    void onlyAFewChunksAreReadAheadOfTheFollower() {
        assertThatIOException().isThrownBy(() -> transferToFollowerThatAnswers(10));

        assertThat(chunksRead).hasValue(10 + SnapshotTransfer.UNANSWERED_MAX);
    }

    @Test
    void theTransferFailsWithoutTheLastReply() {
        assertThatIOException().isThrownBy(() -> transferToFollowerThatAnswers(CHUNKS - 1));
    }

    @Test
    void theTransferEndsWithTheLastReply() throws Exception {
        transferToFollowerThatAnswers(CHUNKS);

        assertThat(chunksRead).hasValue(CHUNKS);
    }

    /** The follower answers this many chunks, and then its connection breaks. */
    private void transferToFollowerThatAnswers(int replies) throws IOException, InterruptedException {
        var appender = mock(LogAppender.class, RETURNS_MOCKS);
        when(appender.isRunning()).thenReturn(true);
        ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call = mock();
        doAnswer(start -> answer(start.getArgument(0), replies)).when(call).start(any(), any());
        var channel = mock(Channel.class);
        doReturn(call).when(channel).newCall(any(), any());
        var chunks = Stream.generate(this::readChunk).limit(CHUNKS);

        SnapshotTransfer.run(appender, mock(SnapshotTransfer.Callbacks.class), channel, chunks::iterator);
    }

    private static Void answer(ClientCall.Listener<InstallSnapshotReplyProto> transfer, int replies) {
        for (int i = 0; i < replies; i++) {
            transfer.onMessage(InstallSnapshotReplyProto.newBuilder()
                    .setResult(InstallSnapshotResult.SUCCESS)
                    .build());
        }
        transfer.onClose(Status.UNAVAILABLE, new Metadata());
        return null;
    }

    private InstallSnapshotRequestProto readChunk() {
        chunksRead.incrementAndGet();
        return InstallSnapshotRequestProto.getDefaultInstance();
    }
}
