package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.membership.BootstrapDecision.Verdict;
import io.holdfast.raft.peer.PeerResponse.Introduction;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class BootstrapDecisionTest {

    private static final String RESTORING = "a1-" + "f".repeat(64) + "-1";

    private static final BootstrapDecision FOUNDER = node("n1", "a1", List.of("n2"));
    private static final BootstrapDecision SOLE_FOUNDER = node("n1", "a1", List.of());
    private static final BootstrapDecision JOINER = node("n1", "a1", null);
    private static final BootstrapDecision RESTORER = node("n1", RESTORING, List.of("n2"));

    static Stream<Arguments> verdicts() {
        return Stream.of(
                argumentSet("all founders are new", FOUNDER, List.of(empty("n2", 3)), false, "found as n1"),
                argumentSet("sole founder", SOLE_FOUNDER, List.of(), false, "found as n1"),
                argumentSet("sole founder searches", SOLE_FOUNDER, List.of(), true, "wait: looking for"),
                argumentSet("a founder is silent", FOUNDER, List.of(), false, "wait: forming the cluster requires"),
                argumentSet("founders differ", FOUNDER, List.of(empty("n2", 1)), false, "wait: holdfast.data-groups"),
                argumentSet("one restores", RESTORER, List.of(empty("n2", 3)), false, "wait: holdfast.restore"),
                argumentSet("joiner never founds", JOINER, List.of(empty("n2", 3)), false, "wait: no member"),
                argumentSet("late founder", FOUNDER, List.of(member("a1", 3)), true, "found as n1"),
                argumentSet("lost disk", FOUNDER, List.of(member("b2", 3)), false, "join as n1.new"),
                argumentSet("cluster ends the search", SOLE_FOUNDER, List.of(member("b2", 3)), true, "join as n1.new"),
                argumentSet("other groups", JOINER, List.of(member("b2", 1)), false, "refuse: holdfast.data-groups"),
                argumentSet("cluster exists", RESTORER, List.of(member("b2", 3)), false, "refuse: holdfast.restore"));
    }

    @ParameterizedTest
    @MethodSource("verdicts")
    void answersDetermineTheVerdict(
            BootstrapDecision node, List<Introduction> answers, boolean isSearching, String expected) {
        var text = switch (decide(node, answers, isSearching)) {
            case Verdict.Found found -> "found as " + found.identity().peer();
            case Verdict.Rejoin rejoin -> "join as " + rejoin.identity().peer();
            case Verdict.Refuse(var reason) -> "refuse: " + reason;
            case Verdict.Wait(var reason) -> "wait: " + reason;
        };

        assertThat(text).startsWith(expected);
    }

    @Test
    void foundersDeriveTheSameClusterId() {
        var first = (Verdict.Found) decide(node("n1", "n1-disk", List.of("n2")), List.of(empty("n2", 3)), false);
        var second = (Verdict.Found) decide(node("n2", "n2-disk", List.of("n1")), List.of(empty("n1", 3)), false);

        assertThat(first.identity().clusterId()).isEqualTo(second.identity().clusterId());
    }

    @Test
    void aJoiningNodeAdoptsTheLatestRegistryAmongTheAnswers() {
        var place = new Enlist("n1", "n1", "n1:7080", "http://n1", "http://n1");
        var older = List.of(new NodeRecord(place, Status.ACTIVE, 1));
        var latest = List.of(new NodeRecord(place, Status.RETIRING, 2));

        for (var answers : List.of(
                List.of(knowing("n2", older), knowing("n3", latest)),
                List.of(knowing("n2", latest), knowing("n3", older)))) {
            assertThat(((Verdict.Rejoin) decide(JOINER, answers, false)).knownNodes())
                    .isEqualTo(latest);
        }
    }

    private static Introduction knowing(String node, List<NodeRecord> rows) {
        return new Introduction("test", node, node + "-disk", "id", 3, Map.of(), rows);
    }

    private static Verdict decide(BootstrapDecision node, List<Introduction> answers, boolean isSearching) {
        var byAddress = answers.stream().collect(Collectors.toMap(answer -> answer.node() + ":7080", answer -> answer));
        return node.given(List.of("n2:7080"), byAddress, isSearching);
    }

    private static BootstrapDecision node(String name, String birth, List<String> otherFounders) {
        var others = otherFounders == null
                ? null
                : otherFounders.stream()
                        .map(other -> new ClusterNode(other, other, other + ":7080", URI.create("http://" + other)))
                        .toList();
        return new BootstrapDecision("test", 3, new Identity(name, birth, "", "", 0, Map.of()), name + ".new", others);
    }

    private static Introduction empty(String node, int dataGroups) {
        return new Introduction("test", node, node + "-disk", "", dataGroups, Map.of(), List.of());
    }

    /** A member of a cluster that n1 has founded with this disk. */
    private static Introduction member(String birthOfN1, int dataGroups) {
        return new Introduction("test", "n2", "c3", "id", dataGroups, Map.of("n1", birthOfN1, "n2", "c3"), List.of());
    }
}
