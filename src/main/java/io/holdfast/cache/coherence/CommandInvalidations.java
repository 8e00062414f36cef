package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.core.Command;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Determines which copies a command invalidates. */
final class CommandInvalidations {

    private CommandInvalidations() {}

    /**
     * Null if the command invalidates none.
     *
     * @param writer the node that requests the command; null if that is not known
     */
    static @Nullable InvalidationScope of(Command command, InvalidationScope.@Nullable Writer writer) {
        if (!(command instanceof CacheCommand change)) {
            return null;
        }
        var keys = new ArrayList<CacheKey>();
        change.keys(keys::add);
        var cache = change.cache();
        var sweeps = new ArrayList<InvalidationScope.Sweep>();
        if (cache != null && (change.touchesWholeCache() || !change.tags().isEmpty())) {
            var tags = change.touchesWholeCache() ? List.<String>of() : change.tags();
            sweeps.add(new InvalidationScope.Sweep(cache, tags, change instanceof CacheCommand.Drop));
        }
        return keys.isEmpty() && sweeps.isEmpty() ? null : new InvalidationScope(keys, sweeps, writer);
    }

    /** The one entry that the command invalidates; null if it invalidates several or none. */
    static @Nullable CacheKey only(Command command) {
        var invalidationScope = of(command, null);
        return invalidationScope != null
                        && invalidationScope.sweeps().isEmpty()
                        && invalidationScope.keys().size() == 1
                ? invalidationScope.keys().getFirst()
                : null;
    }
}
