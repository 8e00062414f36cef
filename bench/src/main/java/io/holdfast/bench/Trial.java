package io.holdfast.bench;

import java.time.Duration;

/** A prepared operation, which can be timed repeatedly. */
interface Trial {

    /** Repeats the operation for the given time, at least once, and returns its median time in milliseconds. */
    double millis(Duration time) throws Exception;
}
