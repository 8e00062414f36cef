package io.holdfast.raft.verify;

import static io.holdfast.cluster.CoordinationGroup.GROUP;
import static io.holdfast.cluster.ReplicaVerdict.DIVERGED;
import static io.holdfast.cluster.ReplicaVerdict.MATCHING;
import static io.holdfast.cluster.ReplicaVerdict.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Randomized
class RebuildEvidenceTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5", "n6");

    /** The verdicts by group and node. A discarded replica is {@code PENDING} until it has caught up. */
    private final Map<String, Map<String, ReplicaVerdict>> groups = new TreeMap<>();

    @ParameterizedTest
    @EnumSource
    void onlyAMatchingMemberIsAWitness(ReplicaVerdict verdict) {
        groups.put("data-0", Map.of("n1", DIVERGED, "n2", MATCHING, "n3", verdict, "n4", MATCHING));

        var evidence = new RebuildEvidence("n1", Map.of("data-0", List.of("n1", "n2", "n3")), reports(NODES));

        assertThat(evidence.objection().isEmpty()).isEqualTo(verdict == MATCHING);
    }

    @Test
    void replicaOfAGroupOfTwoIsKept() {
        groups.put("data-0", Map.of("n1", DIVERGED, "n2", MATCHING));

        var evidence = new RebuildEvidence("n1", Map.of("data-0", List.of("n1", "n2")), reports(NODES));

        assertThat(evidence.objection().orElseThrow()).contains("no majority without this node");
    }

    @Test
    void simultaneousRebuildsKeepEveryMajorityAndFinishOnceAllNodesRespond() {
        Seeds.count(300).soak(20_000).forEach(seed -> {
            var random = new SeededRandom(seed);
            for (var group : List.of(GROUP, "data-0", "data-1", "data-2")) {
                groups.put(group, withDivergedMinority(random));
            }
            for (int round = 0; round < 5; round++) {
                rebuild(NODES.stream().filter(_ -> random.percent(80)).toList());
                catchUp(random, 40);
            }
            for (int round = 0; round < NODES.size(); round++) {
                rebuild(NODES);
                catchUp(random, 100);
            }
            groups.values().forEach(replicas -> assertThat(replicas.values()).containsOnly(MATCHING));
        });
    }

    private static Map<String, ReplicaVerdict> withDivergedMinority(SeededRandom random) {
        var replicas = new TreeMap<String, ReplicaVerdict>();
        int size = 3 + random.below(3);
        while (replicas.size() < size) {
            boolean diverges = replicas.size() < (size - 1) / 2 && random.percent(70);
            replicas.putIfAbsent(random.pick(NODES), diverges ? DIVERGED : MATCHING);
        }
        return replicas;
    }

    private void catchUp(SeededRandom random, int percent) {
        groups.values()
                .forEach(replicas -> replicas.replaceAll(
                        (_, verdict) -> verdict == PENDING && random.percent(percent) ? MATCHING : verdict));
    }

    /** All running nodes decide on the same reports. */
    private void rebuild(List<String> running) {
        var reports = reports(running);
        for (var node : running) {
            for (var discarded : wantedRebuilds(node).toList()) {
                var members = new TreeMap<String, List<String>>();
                discarded.forEach(group ->
                        members.put(group, List.copyOf(groups.get(group).keySet())));
                if (new RebuildEvidence(node, members, reports).objection().isEmpty()) {
                    discarded.forEach(group -> discard(groups.get(group), node, running));
                }
            }
        }
    }

    private static void discard(Map<String, ReplicaVerdict> replicas, String node, List<String> running) {
        replicas.put(node, PENDING);
        assertThat(Collections.frequency(running.stream().map(replicas::get).toList(), MATCHING))
                .as("%s, with %s running", replicas, running)
                .isGreaterThan(replicas.size() / 2);
    }

    private Stream<List<String>> wantedRebuilds(String node) {
        return groupsOf(node)
                .filter(group -> groups.get(group).get(node) == DIVERGED)
                .map(group -> group.equals(GROUP) ? groupsOf(node).toList() : List.of(group));
    }

    private Stream<String> groupsOf(String node) {
        return groups.keySet().stream().filter(group -> groups.get(group).containsKey(node));
    }

    private List<NodeReport> reports(List<String> nodes) {
        return nodes.stream().map(this::report).toList();
    }

    private NodeReport report(String node) {
        var replicas = groupsOf(node)
                .map(group -> new ReplicaReport(group, groups.get(group).get(node), 0, null));
        return new NodeReport(node, replicas.toList(), List.of());
    }
}
