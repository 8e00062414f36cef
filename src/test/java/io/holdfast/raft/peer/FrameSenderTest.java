package io.holdfast.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameSenderTest {

    /** A stream that accepts a limited number of messages. */
    private static final class FakeStream extends CallStreamObserver<List<PeerFrame>> {
        private final List<List<PeerFrame>> messages = new ArrayList<>();
        private int room;
        private @Nullable Throwable broken;
        private boolean ended;

        private FakeStream(int room) {
            this.room = room;
        }

        @Override
        public boolean isReady() {
            return messages.size() < room;
        }

        @Override
        public void onNext(List<PeerFrame> message) {
            switch (broken) {
                case null -> messages.add(message);
                case Error error -> throw error;
                default -> throw new IllegalStateException(broken);
            }
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void onError(Throwable failure) {
            ended = true;
            throw new IllegalStateException("call already closed");
        }

        @Override
        public void onCompleted() {}

        private List<Long> calls() {
            return messages.stream().flatMap(List::stream).map(PeerFrame::call).toList();
        }
    }

    private static final class TestFrame implements FrameSender.Outgoing {
        private final PeerFrame frame;
        private boolean pointless;
        private boolean departed;

        private TestFrame(long call, int bytes) {
            frame = new PeerFrame(call, 7, new byte[bytes]);
        }

        @Override
        public @Nullable PeerFrame depart() {
            departed = !pointless;
            return pointless ? null : frame;
        }

        @Override
        public boolean isPointless() {
            return pointless;
        }
    }

    @Test
    void framesQueuedWhileTheStreamWasFullShareAMessage() {
        var pipe = new FakeStream(0);
        var sender = new FrameSender(pipe);
        for (int call = 1; call <= 3; call++) {
            sender.send(new TestFrame(call, 10));
        }
        assertThat(pipe.messages).isEmpty();

        pipe.room = 1;
        sender.flush();

        assertThat(pipe.messages).hasSize(1);
        assertThat(pipe.calls()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aLargeFrameIsSentInItsOwnMessage() {
        var pipe = new FakeStream(0);
        var sender = new FrameSender(pipe);
        sender.send(new TestFrame(1, 10));
        sender.send(new TestFrame(2, FrameSender.MESSAGE_BYTES));
        sender.send(new TestFrame(3, 10));

        pipe.room = 2;
        sender.flush();
        assertThat(pipe.calls()).containsExactly(1L, 2L);

        pipe.room = 3;
        sender.flush();
        assertThat(pipe.messages).extracting(List::size).containsExactly(1, 1, 1);
        assertThat(pipe.calls()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void obsoleteFramesAreDropped() {
        var pipe = new FakeStream(0);
        var sender = new FrameSender(pipe);
        var forgotten = new TestFrame(1, 10);
        var late = new TestFrame(2, 10);
        sender.send(forgotten);
        sender.send(late);
        forgotten.pointless = true;
        sender.tick();
        late.pointless = true;

        pipe.room = 9;
        sender.send(new TestFrame(3, 10));

        assertThat(pipe.calls()).containsExactly(3L);
        assertThat(forgotten.departed).isFalse();
    }

    @Test
    void aStreamThatThrowsIsClosed() {
        for (var broken : List.of(new IllegalStateException("call was cancelled"), new OutOfMemoryError("direct"))) {
            var pipe = new FakeStream(9);
            pipe.broken = broken;
            var sender = new FrameSender(pipe);
            sender.send(new TestFrame(1, 10));
            pipe.broken = null;

            sender.send(new TestFrame(2, 10));
            sender.flush();

            assertThat(pipe.calls()).isEmpty();
            assertThat(pipe.ended).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allFramesOfConcurrentThreadsAreSentOneMessageAtATime(boolean virtual) {
        var pipe = new FakeStream(Integer.MAX_VALUE);
        var sender = new FrameSender(pipe);
        try (var threads = virtual ? Executors.newVirtualThreadPerTaskExecutor() : Executors.newFixedThreadPool(8)) {
            IntStream.range(0, 20_000).forEach(call -> threads.execute(() -> sender.send(new TestFrame(call, 1))));
        }

        assertThat(pipe.calls()).hasSize(20_000).doesNotHaveDuplicates();
    }
}
