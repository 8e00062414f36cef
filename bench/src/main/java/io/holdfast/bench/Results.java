package io.holdfast.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The measurements of one invocation, combined over its fresh clusters. */
final class Results {

    /** By the name of their comparison. */
    final Map<String, List<Run>> runs = new LinkedHashMap<>();

    final List<ColdStart> coldStarts = new ArrayList<>();
    final List<IdleCost> idleCosts = new ArrayList<>();
    final List<Failover.Outage> outages = new ArrayList<>();

    /** The versions that the systems reported. */
    final Map<String, String> versions = new LinkedHashMap<>();

    /** The reasons why figures may be unsound or missing. */
    final Set<String> warnings = new LinkedHashSet<>();

    /** How many rounds were repeated because of background load. */
    int discardedRounds;

    /** Adds the runs of one cluster. Its rounds continue the numbering, so that no ratio spans two clusters. */
    void add(String comparison, List<Run> ofCluster) {
        var all = runs.computeIfAbsent(comparison, _ -> new ArrayList<>());
        int earlierRounds = all.stream().mapToInt(Run::round).max().orElse(0);
        ofCluster.forEach(run -> all.add(run.inRound(earlierRounds + run.round())));
    }

    /** The runs of the comparison with this name; empty if it was not measured. */
    List<Run> of(String comparison) {
        return runs.getOrDefault(comparison, List.of());
    }

    Stream<Run> warmRuns() {
        return runs.values().stream().flatMap(List::stream);
    }

    Stream<Run> allRuns() {
        return Stream.concat(warmRuns(), coldStarts.stream().map(ColdStart::run));
    }
}
