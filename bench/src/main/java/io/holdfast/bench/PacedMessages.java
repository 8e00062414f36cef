package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Sends messages at the same fixed rate to each system, and measures the time from a message's scheduled send to its
 * consumer. The rate is half the highest of the system that is prepared first.
 */
final class PacedMessages implements DrivenSystem.LoadSelector {

    private static final List<Integer> SATURATING_THREADS = List.of(16, 64);
    private static final Duration WARMUP = Duration.ofSeconds(1);
    private static final Duration MEASURE = Duration.ofSeconds(3);

    private final DrivenSystem.LoadSelector unpaced;
    private double perSecond;

    /** @param unpaced the load that finds the highest rate */
    PacedMessages(DrivenSystem.LoadSelector unpaced) {
        this.unpaced = unpaced;
    }

    @Override
    public Comparison.Load from(ClientLoads loads) throws IOException, InterruptedException {
        if (perSecond == 0) {
            for (int threads : SATURATING_THREADS) {
                perSecond = Math.max(
                        perSecond,
                        unpaced.from(loads).run(threads, WARMUP, MEASURE).perSecond() / 2);
            }
        }
        if (perSecond == 0) {
            throw new IOException("no message was delivered, so the highest rate is unknown");
        }
        return loads.pacedMessages(perSecond);
    }
}
