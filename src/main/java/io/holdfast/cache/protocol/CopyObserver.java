package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.TransitionCause;

/** Is notified after each step of a {@link CacheAgent} that may have changed the state of copies. */
public interface CopyObserver {

    CopyObserver NONE = new CopyObserver() {};

    /** The copy of this entry may have changed. */
    default void changed(CacheKey key, TransitionCause cause) {}

    /** Any copy may have changed. */
    default void changed(TransitionCause cause) {}
}
