package io.holdfast.concurrent;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;

/** Detects whether this node has more runnable work than processors. If so, a short wait leaves no processor idle. */
public final class Saturation {

    private static final VirtualThreadSchedulerMXBean SCHEDULER =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

    private Saturation() {}

    /** Whether a virtual thread is ready to run and waits for a processor at this moment. */
    public static boolean isSaturated() {
        return SCHEDULER.getQueuedVirtualThreadCount() > 0;
    }
}
