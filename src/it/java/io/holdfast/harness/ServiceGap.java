package io.holdfast.harness;

import java.time.Duration;
import java.util.Collection;
import java.util.TreeSet;

/** An interval without a successful request, in {@link System#nanoTime} values. */
public record ServiceGap(long fromNanos, long toNanos) {

    /** The longest gap in the window; the window's bounds also delimit gaps. */
    public static ServiceGap longest(long fromNanos, long toNanos, Collection<Long> successes) {
        var longest = new ServiceGap(fromNanos, fromNanos);
        long last = fromNanos;
        for (long success : new TreeSet<>(successes).subSet(fromNanos, toNanos)) {
            longest = longest.orLonger(new ServiceGap(last, success));
            last = success;
        }
        return longest.orLonger(new ServiceGap(last, toNanos));
    }

    private ServiceGap orLonger(ServiceGap other) {
        return other.length().compareTo(length()) > 0 ? other : this;
    }

    public Duration length() {
        return Duration.ofNanos(toNanos - fromNanos);
    }
}
