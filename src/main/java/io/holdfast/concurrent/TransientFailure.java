package io.holdfast.concurrent;

/** Marks an exception that is expected in normal operation, so that a {@link PeriodicTask} retries without a warning. */
public interface TransientFailure {}
