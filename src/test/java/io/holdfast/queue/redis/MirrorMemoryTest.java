package io.holdfast.queue.redis;

import static io.holdfast.queue.redis.MirrorFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueSettings;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.PeakMemory;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Measures the memory that Redis needs to remove finished messages from a mirrored backlog. */
@NeedsRedis
@Slow
@Timeout(240)
@EnabledOnOs(OS.LINUX)
class MirrorMemoryTest {

    private static final int BODY_BYTES = 250_000;

    @TempDir
    private Path directory;

    @Test
    void memoryForARemovalDoesNotGrowWithTheBacklog() throws IOException {
        long small = riseBytes(50);
        long large = riseBytes(500);

        assertThat(large).isLessThan(small + 20 * BODY_BYTES);
    }

    /** Removes the oldest message, one in the middle, and the newest. */
    private long riseBytes(int backlog) throws IOException {
        try (var redis = new RedisServer(directory);
                var cluster = new MirrorFixture(redis, "cluster")) {
            cluster.define(QueueSettings.DEFAULT);
            var message = new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[BODY_BYTES]));
            var numbers = new ArrayList<Long>();
            for (int i = 0; i < backlog; i++) {
                numbers.add(cluster.send(message));
                // Larger additions would leave free memory behind, which hides a rise.
                cluster.mirror();
            }

            var peak = new PeakMemory(redis.pid());
            for (long number : List.of(numbers.getFirst(), numbers.get(backlog / 2), numbers.getLast())) {
                cluster.ask(new Cancel(JOBS, number));
                cluster.mirror();
            }
            long rise = peak.riseBytes();

            assertThat(redis.<Long>call(commands -> commands.xlen("holdfast:queue:jobs:0")))
                    .isEqualTo(backlog - 3);
            System.out.printf("backlog of %d messages: Redis grows by %.1f MiB%n", backlog, rise / 1048576.0);
            return rise;
        }
    }
}
