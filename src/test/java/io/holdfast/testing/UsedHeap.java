package io.holdfast.testing;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Measures the live heap. */
public final class UsedHeap {

    /** The serial collector leaves some garbage in place, and compacts fully only once in this many collections. */
    private static final int COMPACTING =
            Integer.parseInt(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("MarkSweepAlwaysCompactCount")
                    .getValue());

    private static final int SAMPLES_MAX = 5;
    private static final long NOISE_BYTES = 256 * 1_024;

    /** How much the heap grew while an object was built, and how much it shrank when the object was dropped. */
    private record Sample(long gained, long freed) {

        static Sample of(Supplier<?> builder) {
            long before = bytes();
            var built = new AtomicReference<Object>(builder.get());
            long with = bytes();
            built.set(null);
            return new Sample(with - before, with - bytes());
        }

        /** The two differ if threads, cleaners or caches of earlier tests retained or released memory meanwhile. */
        boolean isDisturbed() {
            return Math.abs(gained - freed) > Math.max(NOISE_BYTES, freed / 30);
        }
    }

    private UsedHeap() {}

    /** The heap bytes that an object retains. It is built again if the rest of the heap changed meanwhile. */
    public static long keptBy(Supplier<?> builder) {
        var sample = Sample.of(builder);
        for (int taken = 1; taken < SAMPLES_MAX && sample.isDisturbed(); taken++) {
            sample = Sample.of(builder);
        }
        return sample.freed();
    }

    /** A less precise {@link #keptBy} for an object that can be built only once; suitable for an upper limit. */
    public static long roughlyKeptBy(Supplier<?> builder) {
        var sample = Sample.of(builder);
        return Math.min(sample.gained(), sample.freed());
    }

    /** The usage at the end of a collection, which excludes the allocation buffers that threads take right after it. */
    private static long bytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COMPACTING; i++) {
            System.gc();
            long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                    .sum();
            least = Math.min(least, used);
        }
        return least;
    }
}
