package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftClientReply;
import org.junit.jupiter.api.Test;

class ProposalBatcherTest {

    private final AtomicReference<ProposalBatcher> batcher = new AtomicReference<>();
    private final CompletableFuture<Boolean> appended = new CompletableFuture<>();

    /** The node steps down after it has taken the requests, and before Ratis appends their entry. */
    @Test
    void aRejectedRequestIsNeverAppendedLater() {
        var codec = new Codec(List.of());
        batcher.set(new ProposalBatcher(
                1L << 30,
                codec,
                () -> 1,
                this::append,
                () -> new NoLeaderException("no leader"),
                Duration.ofSeconds(5)));
        try (var closed = batcher.get()) {
            var open = new OpenSession(new SessionId(1, 1), "s", 60_000, Map.of());

            var outcome = closed.submit(new Request(new IdempotencyKey("", "k"), 1, null, open));

            assertThatThrownBy(outcome::get).hasCauseInstanceOf(NoLeaderException.class);
            assertThat(appended.join()).isFalse();
        }
    }

    private CompletableFuture<RaftClientReply> append(ProposalBatch batch) {
        batcher.get().stepDown();
        appended.complete(batch.markAppended());
        return new CompletableFuture<>();
    }
}
