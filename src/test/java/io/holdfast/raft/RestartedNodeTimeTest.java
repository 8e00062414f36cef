package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class RestartedNodeTimeTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();

    @TempDir
    private Path data;

    /** A jump would end the visibility timeouts of messages that consumers are still processing. */
    @Test
    void timeDoesNotJumpWhenARestartedNodeTakesOverARunningGroup() throws IOException {
        try (var cluster = new LocalCluster(data, 3, 1).startAll()) {
            var file = cluster.data("n3").resolve("clock-data-0");
            Eventually.until(() -> write(cluster) && Files.exists(file), () -> "no clock file");
            cluster.stop("n3");
            // As if pauses of leaders had put the group's time an hour behind the wall clock.
            long outdated = offset(file) - HOUR;
            Files.writeString(file, Long.toString(outdated));
            write(cluster);

            cluster.start("n3");
            Eventually.until(() -> write(cluster) && offset(file) != outdated, () -> "the offset is outdated");
            cluster.transferLeadership(0, "n3");

            assertThat(cluster.raftNode("n3").groups().getLast().nowMillis()).isLessThan(HOUR);
        }
    }

    private static boolean write(LocalCluster cluster) {
        var request = new Request(null, 0, null, new Add("counter", 1, Payload.NONE));
        return LocalCluster.acrossElections(() -> cluster.group("n1", 0).submit(request))
                        .sequence()
                > 0;
    }

    private static long offset(Path file) {
        try {
            return Long.parseLong(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
