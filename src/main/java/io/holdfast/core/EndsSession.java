package io.holdfast.core;

/**
 * Marks an event that ends its session: everything that the session holds in any primitive is released atomically with
 * it.
 */
public interface EndsSession extends Event {}
