package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.Freshness;
import java.util.List;

/** Entries as a home returns them, for tests in which their content does not matter. */
final class EntryLookups {

    private EntryLookups() {}

    /** An entry that never expires and has not changed since it was written. */
    static EntryLookup of(Kind kind, long version) {
        return new EntryLookup(
                kind,
                version,
                null,
                Freshness.NEVER_EXPIRES,
                List.of(),
                0,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                false,
                false,
                version,
                version);
    }
}
