package io.holdfast.web.history;

import java.util.HashMap;
import java.util.Map;

/**
 * The statistics of one subject, such as a queue, that one or more nodes have contributed.
 *
 * @param parts the number of the subject's shards or partitions that the values include
 * @param partsTotal the number that the subject has
 * @param sums the series that are added across parts
 * @param maxima the series of which the highest value counts
 */
record PartialSample(int parts, int partsTotal, Map<String, Double> sums, Map<String, Double> maxima) {

    /** Adds another node's share of the same subject. */
    PartialSample withNode(PartialSample other) {
        return plus(other, Math.max(partsTotal, other.partsTotal));
    }

    /** Adds another subject, to form a total. */
    PartialSample withSubject(PartialSample other) {
        return plus(other, partsTotal + other.partsTotal);
    }

    private PartialSample plus(PartialSample other, int total) {
        var added = new HashMap<>(sums);
        other.sums.forEach((series, value) -> added.merge(series, value, Double::sum));
        var highest = new HashMap<>(maxima);
        other.maxima.forEach((series, value) -> highest.merge(series, value, Math::max));
        return new PartialSample(parts + other.parts, total, added, highest);
    }

    /** Returns the value of each series; none if a part is missing or counted twice, as during a leader change. */
    Map<String, Double> values() {
        if (parts != partsTotal) {
            return Map.of();
        }
        var values = new HashMap<>(sums);
        values.putAll(maxima);
        return values;
    }
}
