package io.holdfast.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResponseBacklogTest {

    @Test
    void responseIsNotPreparedUntilAFullBacklogHasRoom() {
        var backlog = new ResponseBacklog();
        backlog.queued(Math.toIntExact(ResponseBacklog.BYTES_MAX + 1));
        var prepared = new CompletableFuture<Boolean>();

        var answering = Thread.ofPlatform()
                .daemon()
                .start(() -> backlog.run(() -> {
                    ResponseBacklog.awaitRoom();
                    prepared.complete(true);
                }));
        Eventually.until(() -> answering.getState() == Thread.State.TIMED_WAITING || prepared.isDone());
        assertThat(prepared).isNotDone();

        backlog.sent(1);

        assertThat(prepared).succeedsWithin(Duration.ofSeconds(20));
    }
}
