package io.holdfast.testing;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Measures the live heap. */
public final class UsedHeap {

    /** The serial collector leaves some garbage in place, and compacts fully only once in this many collections. */
    private static final int COMPACTING =
            Integer.parseInt(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("MarkSweepAlwaysCompactCount")
                    .getValue());

    private static final int COLLECTIONS = Math.max(2, COMPACTING);

    private UsedHeap() {}

    /**
     * The heap bytes that an object retains, measured as the bytes freed when it is dropped. Measuring before and
     * after building it would include what other test threads allocate meanwhile.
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
