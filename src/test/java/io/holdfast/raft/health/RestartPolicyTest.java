package io.holdfast.raft.health;

import static io.holdfast.raft.peer.ServiceReport.Threads.AVAILABLE;
import static io.holdfast.raft.peer.ServiceReport.Threads.EXHAUSTED;
import static io.holdfast.raft.peer.ServiceReport.Threads.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.Threads;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@Randomized
class RestartPolicyTest {

    private static final long STEP_MILLIS = 250;
    private static final List<String> GROUP = List.of("n1", "n2", "n3");
    private static final LinkReport N1 = report("n1", AVAILABLE);
    private static final LinkReport N3 = report("n3", AVAILABLE);

    private static final class Node {
        final String name;
        final RestartPolicy policy = new RestartPolicy();
        final Map<String, LinkReport> received = new TreeMap<>();
        Threads threads = AVAILABLE;

        Node(String name) {
            this.name = name;
        }

        boolean exits(List<String> members) {
            received.replaceAll((_, report) -> report.withAge(report.ageMillis() + STEP_MILLIS));
            received.put(name, report(name, threads));
            if (threads == AVAILABLE) {
                policy.reset();
                return false;
            }
            return policy.tick(List.of(members), List.copyOf(received.values()), Set.of(), STEP_MILLIS);
        }
    }

    @Test
    void majorityKeepsRunningWheneverNodesReachTheLimitAndReportsAreLost() {
        Seeds.count(1_000).soak(100_000).forEach(seed -> {
            var random = new SplittableRandom(seed);
            var members = IntStream.rangeClosed(1, random.nextInt(1, 8))
                    .mapToObj(number -> "n" + number)
                    .toList();
            var running = new ArrayList<>(members.stream().map(Node::new).toList());
            for (int step = 0; step < 120; step++) {
                for (var node : running) {
                    if (random.nextInt(25) == 0) {
                        node.threads = Threads.values()[random.nextInt(3)];
                    }
                    running.stream()
                            .filter(_ -> random.nextBoolean())
                            .forEach(other -> other.received.put(node.name, report(node.name, node.threads)));
                }
                running.removeIf(node -> node.exits(members));
            }

            assertThat(2 * running.size()).isGreaterThan(members.size());
        });
    }

    @Test
    void onlyAnUninterruptedShortageEndsTheNode() {
        var policy = new RestartPolicy();
        assertThat(policy.tick(List.of(GROUP), List.of(N1, N3), Set.of(), 3_000))
                .isFalse();
        policy.reset();
        assertThat(policy.tick(List.of(GROUP), List.of(N1, N3), Set.of(), 3_000))
                .isFalse();

        assertThat(policy.tick(List.of(GROUP), List.of(N1, N3), Set.of(), STEP_MILLIS))
                .isTrue();
    }

    @Test
    void nodeStaysUnlessTheOthersCanElectALeader() {
        assertThat(exits(List.of(GROUP), Set.of(), N1)).isFalse();
        assertThat(exits(List.of(GROUP), Set.of("n3"), N1, N3)).isFalse();
        assertThat(exits(List.of(GROUP), Set.of(), N1, report("n3", EXHAUSTED))).isFalse();
        assertThat(exits(List.of(GROUP), Set.of(), N1, report("n3", AVAILABLE, "n1")))
                .isFalse();
        assertThat(exits(List.of(GROUP, List.of("n2", "n3", "n4")), Set.of(), N1, N3))
                .isFalse();
    }

    @Test
    void nodeWithoutReplicasStays() {
        assertThat(exits(List.of(), Set.of(), N1, N3)).isFalse();
    }

    @Test
    void nodeThatHasLostAThreadIsNotPartOfTheMajority() {
        assertThat(exits(List.of(GROUP), Set.of("n3"), N1, report("n3", LOST))).isFalse();
    }

    private static boolean exits(List<List<String>> groups, Set<String> impaired, LinkReport... others) {
        return new RestartPolicy().tick(groups, List.of(others), impaired, 60_000);
    }

    private static LinkReport report(String node, Threads threads, String... unreached) {
        var service = new ServiceReport(
                false, false, ServiceReport.Cpu.UNKNOWN, threads, true, 0, false, 0, 0, 1, 1, null, List.of(), null);
        return new LinkReport(node, 0, List.of(unreached), List.of(), false, service);
    }
}
