package io.holdfast.cache.web;

import java.util.List;
import tools.jackson.databind.JsonNode;

/** Where a node finds an entry that was written through it. */
enum HitSource {
    HOME("home", "hit_leader"),
    /** The node keeps a copy, unless it has no lease at that moment. */
    COPY_OR_HOME("(?:[MES]|home)", "hit_local", "hit_leader");

    private final String detail;
    private final List<String> counters;

    HitSource(String detail, String... counters) {
        this.detail = detail;
        this.counters = List.of(counters);
    }

    /** Returns the pattern of the detail in {@code Cache-Status}. */
    String detail() {
        return detail;
    }

    /** Returns the number of hits from this source in the statistics of a cache. */
    int hits(JsonNode stats) {
        return counters.stream()
                .mapToInt(counter -> stats.path("gets").path(counter).asInt(0))
                .sum();
    }
}
