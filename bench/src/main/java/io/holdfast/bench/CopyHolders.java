package io.holdfast.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/** Times writes of an entry of which other clients have copies. They read it again before each write. */
final class CopyHolders implements Trial {

    /** Long enough for several hits, without which a client stops copying an entry. */
    private static final Duration READING = Duration.ofMillis(1);

    private static final int WRITES_MIN = 5;

    private final Trial write;
    private final List<Trial> reads = new ArrayList<>();

    CopyHolders(Trial write, int count, ClientInterface client, FeatureServers servers, Cleanup cleanup)
            throws Exception {
        this.write = write;
        for (int holder = 0; holder < count; holder++) {
            var driver = client.holdfast(servers, cleanup);
            reads.add(driver.prepare(Feature.COPIED_HIT, FeatureInput.ENTRY.length(), cleanup)
                    .orElseThrow());
        }
    }

    @Override
    public double millis(Duration time) throws Exception {
        var millis = DoubleStream.builder();
        long end = System.nanoTime() + time.toNanos();
        for (int writes = 0; writes < WRITES_MIN || System.nanoTime() - end < 0; writes++) {
            for (var read : reads) {
                read.millis(Duration.ZERO);
                read.millis(READING);
            }
            millis.add(write.millis(Duration.ZERO));
        }
        return Ratios.median(millis.build().sorted().toArray());
    }
}
