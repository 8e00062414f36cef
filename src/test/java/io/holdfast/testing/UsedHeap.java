package io.holdfast.testing;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Measures the live heap. */
public final class UsedHeap {

    /** The serial collector leaves some garbage where it lies, but for one collection in so many. */
    private static final int COMPACTING =
            Integer.parseInt(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("MarkSweepAlwaysCompactCount")
                    .getValue());

    private static final int COLLECTIONS = Math.max(2, COMPACTING);

    private UsedHeap() {}

    /**
     * The bytes of heap that an object keeps alive: as many as are free once it is dropped. Measured before it is built
     * and after, the heap would also grow by what other threads of the test process keep in all that time.
     */
    public static <T> long keptBy(Supplier<T> builder) {
        var built = new AtomicReference<>(builder.get());
        long with = bytes();
        built.set(null);
        return with - bytes();
    }

    /** The lowest of several measurements, because other threads may allocate meanwhile. */
    private static long bytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
