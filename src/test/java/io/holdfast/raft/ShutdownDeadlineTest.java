package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShutdownDeadlineTest {

    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final ShutdownDeadline deadline = new ShutdownDeadline(Duration.ofMillis(10), exit::complete);

    @Test
    void nodeThatCannotCloseItsFilesExitsWithTheStorageCode() {
        deadline.start();

        assertThat(exit).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(74);
    }

    @Test
    void nodeThatHasClosedItsFilesKeepsItsExitCode() {
        deadline.cancel();
        deadline.start();

        assertThat(exit).failsWithin(Duration.ofMillis(200));
    }
}
