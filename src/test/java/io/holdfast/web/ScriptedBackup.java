package io.holdfast.web;

import io.holdfast.cluster.ClusterBackup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.WallClock;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A fake backup of configurable size that can fail midway. */
public final class ScriptedBackup implements ClusterBackup {

    private final AtomicInteger open = new AtomicInteger();
    private volatile int bytes;
    private volatile boolean breaksOff;
    private volatile String refusal;

    public void answer(int length, boolean isBroken) {
        bytes = length;
        breaksOff = isBroken;
        refusal = null;
    }

    public void refuse(String reason) {
        refusal = reason;
    }

    /** How many backups were taken and not closed. */
    public int open() {
        return open.get();
    }

    @Override
    public Archive take(WallClock wallClock) {
        if (refusal != null) {
            throw new NoLeaderException(refusal);
        }
        open.incrementAndGet();
        return new Archive() {
            @Override
            public void writeTo(OutputStream out, Map<String, ?> inventory) throws IOException {
                out.write(new byte[bytes]);
                if (breaksOff) {
                    throw new NoLeaderException("the other node has gone");
                }
            }

            @Override
            public void close() {
                open.decrementAndGet();
            }
        };
    }
}
