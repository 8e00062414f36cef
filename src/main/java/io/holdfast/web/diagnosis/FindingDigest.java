package io.holdfast.web.diagnosis;

import io.holdfast.diagnosis.FindingCode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The most important findings of each code.
 *
 * @param omitted the ids of the others, so that a finding which several nodes report is counted once
 */
record FindingDigest(List<ObservedFinding> shown, Map<FindingCode, Set<Long>> omitted) {

    static final int SHOWN_MAX = 5;

    static FindingDigest of(List<ObservedFinding> findings) {
        return merge(List.of(new FindingDigest(findings, Map.of())));
    }

    static FindingDigest merge(List<FindingDigest> parts) {
        var omitted = new EnumMap<FindingCode, Set<Long>>(FindingCode.class);
        parts.forEach(part -> part.omitted()
                .forEach((code, ids) ->
                        omitted.computeIfAbsent(code, _ -> new HashSet<>()).addAll(ids)));
        var shown = new ArrayList<ObservedFinding>();
        var shownIds = new EnumMap<FindingCode, Set<Long>>(FindingCode.class);
        var all = parts.stream().flatMap(part -> part.shown().stream());
        for (var finding : all.sorted(ObservedFinding.ORDER).toList()) {
            var ids = shownIds.computeIfAbsent(finding.code(), _ -> new HashSet<>());
            if (ids.size() == SHOWN_MAX) {
                omitted.computeIfAbsent(finding.code(), _ -> new HashSet<>()).add(finding.id());
            } else if (ids.add(finding.id())) {
                shown.add(finding);
            }
        }
        omitted.forEach((code, ids) -> ids.removeAll(shownIds.getOrDefault(code, Set.of())));
        omitted.values().removeIf(Set::isEmpty);
        return new FindingDigest(shown, omitted);
    }

    /** Drops the findings that are mere effects of one of the given ones. */
    FindingDigest withoutEffectsOf(List<ObservedFinding> causes) {
        var kept = shown.stream()
                .filter(effect ->
                        causes.stream().noneMatch(cause -> FindingCauses.explains(cause.finding(), effect.finding())))
                .toList();
        var counted = new EnumMap<FindingCode, Set<Long>>(FindingCode.class);
        kept.forEach(finding -> counted.put(finding.code(), omitted.getOrDefault(finding.code(), Set.of())));
        return new FindingDigest(kept, counted);
    }
}
