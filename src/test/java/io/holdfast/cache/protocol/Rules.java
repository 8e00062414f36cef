package io.holdfast.cache.protocol;

import io.holdfast.cache.model.Rule;
import org.jspecify.annotations.Nullable;

/** The rules that are enabled in a run; at most one is disabled. */
record Rules(@Nullable Rule without) {

    static final Rules ALL = new Rules(null);

    boolean keep(Rule rule) {
        return rule != without;
    }
}
