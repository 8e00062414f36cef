package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/** Provides the API key or token, which may change while the client runs. */
@FunctionalInterface
interface KeySource {

    KeySource NONE = () -> null;

    /** Returns the key, or null to send none. */
    @Nullable
    String current();

    /** Discards a cached key, because it has been rejected. */
    default void refresh() {}
}
