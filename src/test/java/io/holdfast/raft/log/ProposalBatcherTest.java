package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.replica.LogEntry;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftClientReply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                InstantSource.system(),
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

    @ParameterizedTest
    @CsvSource({"10, 0", "11, 1800000000000"})
    void entryIsDatedOnlyIfEveryNodeCanReadIt(int level, long wallMillis) {
        var codec = new Codec(List.of(), () -> level);
        var proposed = new CompletableFuture<ProposalBatch>();
        try (var dating = new ProposalBatcher(
                1L << 30,
                codec,
                () -> 1,
                InstantSource.fixed(Instant.ofEpochMilli(1_800_000_000_000L)),
                batch -> {
                    proposed.complete(batch);
                    return new CompletableFuture<>();
                },
                () -> new NoLeaderException("no leader"),
                Duration.ofSeconds(5))) {
            var unused = dating.appendTimeEntry();

            var batch = proposed.join();
            assertThat(codec.decode(batch.getContent().toByteArray()))
                    .isEqualTo(batch.entry())
                    .isEqualTo(new LogEntry(1, List.of(), wallMillis));
        }
    }

    private CompletableFuture<RaftClientReply> append(ProposalBatch batch) {
        batcher.get().stepDown();
        appended.complete(batch.markAppended());
        return new CompletableFuture<>();
    }
}
