package io.holdfast.architecture.bad.core;

import java.time.Duration;

/** Violation: pure code uses {@code java.time}. */
public final class ImpureCore {

    public long millis(Duration duration) {
        return duration.toMillis();
    }
}
