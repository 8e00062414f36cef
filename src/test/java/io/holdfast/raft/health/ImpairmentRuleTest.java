package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.Load;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import io.holdfast.raft.peer.ServiceReport.Requests;
import io.holdfast.raft.peer.ServiceReport.Threads;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Randomized
class ImpairmentRuleTest {

    private static final Seeds SEEDS = Seeds.count(2_000).soak(200_000);
    private static final List<Cause> PROBE_FAILURES =
            List.of(Cause.HTTP_TIMEOUT, Cause.HTTP_ERROR, Cause.CLOCK, Cause.CERTIFICATE);

    /** The measurements of one node, which are healthy at first. */
    private static final class Member {
        final Map<String, ProbeResult> probes = new TreeMap<>();
        boolean isCold;
        Load load = Load.NORMAL;
        Threads threads = Threads.AVAILABLE;
        boolean forwards = true;
        long portWaitMillis;
        boolean hadBacklog;
        long stallMillis;
        long recentStallMillis;
        long syncMillis = 2;
        String auditFailure;
        String requestFailure;

        ServiceReport report() {
            return new ServiceReport(
                    isCold,
                    false,
                    new Cpu(load, 10),
                    threads,
                    forwards,
                    portWaitMillis,
                    hadBacklog,
                    stallMillis,
                    recentStallMillis,
                    syncMillis,
                    -1,
                    auditFailure,
                    List.copyOf(probes.values()),
                    new Requests(List.of(), requestFailure));
        }
    }

    private final Map<String, Member> nodes = new TreeMap<>();
    private final List<List<String>> groups = new ArrayList<>();

    @Test
    void anyFaultOfOneNodeIsAttributedToItAlone() {
        SEEDS.forEach(seed -> {
            var random = create(seed);
            var faulty = "n" + (1 + random.nextInt(nodes.size()));
            var cause = Cause.values()[random.nextInt(Cause.values().length)];
            plant(faulty, cause, random);
            var leader = cause == Cause.FORWARDING && faulty.equals("n1") ? "n2" : "n1";

            var verdicts = judge(leader);

            assertThat(verdicts).containsOnlyKeys(faulty);
            assertThat(verdicts.get(faulty).cause()).isEqualTo(cause);
            assertThat(verdicts.get(faulty).isUnready())
                    .isEqualTo(Set.of(
                                    Cause.AUDIT,
                                    Cause.STALLED_DISK,
                                    Cause.CLOCK,
                                    Cause.CERTIFICATE,
                                    Cause.FORWARDING,
                                    Cause.REQUESTS)
                            .contains(cause));
            assertThat(verdicts.get(faulty).finding(faulty).summary()).startsWith(faulty);
        });
    }

    @Test
    void anyFaultsLeaveOnlyAMinorityUnreadyOrSlow() {
        SEEDS.forEach(seed -> {
            var random = seed % 2 == 0 ? create(seed) : createWithGroups(seed, 1);
            for (int faults = random.nextInt(12); faults > 0; faults--) {
                plant(
                        "n" + (1 + random.nextInt(nodes.size())),
                        Cause.values()[random.nextInt(Cause.values().length)],
                        random);
            }

            var verdicts = judge("n1").values();

            int minority = (nodes.size() - 1) / 2;
            assertThat(verdicts).filteredOn(Impairment::isUnready).hasSizeLessThanOrEqualTo(minority);
            assertThat(verdicts)
                    .filteredOn(verdict ->
                            Set.of(Cause.SLOW_DISK, Cause.SLOW_RESPONSES).contains(verdict.cause()))
                    .hasSizeLessThanOrEqualTo(minority);
        });
    }

    @ParameterizedTest
    @EnumSource
    void faultOfAllNodesLeavesThemReadyAndOffersNoSuccessor(Cause cause) {
        Seeds.count(100).forEach(seed -> {
            var random = create(seed);
            nodes.keySet().forEach(node -> plant(node, cause, random));

            var verdicts = judge("n1").values();

            assertThat(verdicts).noneMatch(Impairment::isUnready);
            assertThat(verdicts.size()).isIn(0, nodes.size());
        });
    }

    @Test
    void busyNodeMayRespondSlowlyButMustRespond() {
        SEEDS.forEach(seed -> {
            var random = create(seed);
            var leader = nodes.get("n1");
            leader.isCold = random.nextBoolean();
            leader.load = leader.isCold ? Load.NORMAL : Load.SATURATED;
            leader.portWaitMillis = random.nextLong(15_000);
            forOthers(
                    "n1", other -> probe(other, "n1", random.nextLong(5_000), random.nextInt(15), Cause.HTTP_TIMEOUT));
            assertThat(judge("n1")).isEmpty();

            leader.portWaitMillis = 15_000;
            assertThat(judge("n1")).containsOnlyKeys("n1");
        });
    }

    @Test
    void unevenLoadImpairsNoNode() {
        SEEDS.forEach(seed -> {
            var random = createWithGroups(seed, 1);
            nodes.forEach((node, member) -> {
                member.load = Load.values()[random.nextInt(Load.values().length)];
                if (member.load == Load.NORMAL) {
                    return;
                }
                member.portWaitMillis = random.nextLong(15_000);
                if (member.load != Load.SATURATED) {
                    member.stallMillis = random.nextLong(5_000);
                    member.recentStallMillis = random.nextLong(8_000);
                    member.syncMillis = random.nextLong(500);
                }
                long delayMillis = random.nextLong(2_000);
                forOthers(node, other -> {
                    probe(
                            other,
                            node,
                            delayMillis,
                            random.nextInt(60),
                            random.nextBoolean() ? Cause.HTTP_TIMEOUT : null);
                    probe(
                            node,
                            other,
                            delayMillis,
                            random.nextInt(60),
                            random.nextBoolean() ? Cause.HTTP_TIMEOUT : null);
                });
            });
            // An observer's own delay affects all of its probes.
            nodes.values().stream()
                    .filter(member -> member.load != Load.NORMAL)
                    .forEach(member -> member.probes.replaceAll((target, seen) ->
                            new ProbeResult(target, 2_000, seen.failedRounds(), false, seen.failure())));

            assertThat(judge("n1")).isEmpty();
        });
    }

    @Test
    void busyObserverStillFindsASlowNode() {
        plant("n2", Cause.SLOW_RESPONSES, create(1, 3, 3));
        nodes.get("n1").load = Load.SATURATED;

        assertThat(judge("n1")).containsOnlyKeys("n2");
    }

    @ParameterizedTest
    @EnumSource(
            names = {"HTTP_ERROR", "CERTIFICATE", "CLOCK", "SECRET", "AUDIT", "STALLED_DISK", "THREADS", "REQUESTS"})
    void shortageOfCpuTimeHidesNoFailure(Cause cause) {
        plant("n1", cause, create(1));
        for (var node : nodes.values()) {
            node.load = Load.CONSTRAINED;
            node.syncMillis = -1;
        }

        assertThat(judge("n1").get("n1").cause()).isEqualTo(cause);
    }

    @Test
    void shortageOfCpuTimeExplainsNoSyncOfHalfASecond() {
        create(1);
        nodes.values().forEach(node -> node.load = Load.CONSTRAINED);
        nodes.get("n1").syncMillis = 500;

        assertThat(judge("n1").get("n1").cause()).isEqualTo(Cause.SLOW_DISK);
    }

    @Test
    void nodeThatIsShortOfCpuTimeMustStillAcceptConnections() {
        create(1);
        nodes.get("n1").load = Load.CONSTRAINED;
        nodes.get("n1").portWaitMillis = 15_000;

        assertThat(judge("n1").get("n1").cause()).isEqualTo(Cause.HTTP_BLOCKED);
    }

    @Test
    void connectionsThatAFullBacklogDropsAreNoFailureOfABusyNode() {
        plant("n1", Cause.HTTP_ERROR, create(1));
        nodes.get("n1").load = Load.SATURATED;
        nodes.get("n1").hadBacklog = true;

        assertThat(judge("n1")).isEmpty();
    }

    @Test
    void timeoutsThatOutlastAFullBacklogBlameNoFirewall() {
        plant("n1", Cause.HTTP_TIMEOUT, create(1));
        nodes.get("n1").hadBacklog = true;

        assertThat(judge("n1")).isEmpty();
    }

    @Test
    void oneObserverCannotImpairAnotherNode() {
        SEEDS.forEach(seed -> {
            var random = create(seed);
            forOthers(
                    "n2",
                    other -> probe(
                            "n2",
                            other,
                            random.nextLong(2) * 900,
                            60,
                            random.nextBoolean() ? null : PROBE_FAILURES.get(random.nextInt(4))));
            assertThat(judge("n1").keySet()).isSubsetOf("n2");

            nodes.get("n2").forwards = false;
            assertThat(judge("n1")).isEmpty();
        });
    }

    @Test
    void nodeWithoutAReportIsUnimpaired() {
        plant("n1", Cause.HTTP_ERROR, create(1));
        nodes.remove("n1");

        assertThat(judge("n1")).isEmpty();
    }

    @Test
    void diskThatHangsIsStalledAfterTwoSecondsAndTheNodeIsStillReady() {
        create(1);
        nodes.get("n1").stallMillis = 1_750;
        assertThat(judge("n1")).isEmpty();

        nodes.get("n1").stallMillis = 2_000;
        assertThat(judge("n1").get("n1").isUnready()).isFalse();
    }

    @Test
    void hungDiskDoesNotHideAnother() {
        var random = create(1);
        plant("n1", Cause.STALLED_DISK, random);
        plant("n2", Cause.STALLED_DISK, random);

        assertThat(judge("n1")).containsOnlyKeys("n1", "n2");
    }

    @Test
    void nodesWithoutReplicasDoNotSingleOutSharedStorage() {
        SEEDS.forEach(seed -> {
            create(seed);
            nodes.forEach((node, member) -> member.stallMillis = node.compareTo("n3") <= 0 ? 6_000 : -1);

            assertThat(judge("n1")).isEmpty();
        });
    }

    @Test
    void busyGroupsImpairNoneOfTheirReplicas() {
        SEEDS.forEach(seed -> {
            var random = createWithGroups(seed, 2);
            long waitMillis = random.nextLong(12_000);
            for (int busy = random.nextInt(1, 4); busy > 0; busy--) {
                for (var node : groups.get(random.nextInt(groups.size()))) {
                    var member = nodes.get(node);
                    member.stallMillis = seed % 2 == 0 ? waitMillis + random.nextLong(1_000) : 0;
                    member.recentStallMillis = Math.min(waitMillis + random.nextLong(1_000), 8_000);
                    // After long waits, a member may have too few samples.
                    member.syncMillis = waitMillis > 4_000 && random.nextBoolean() ? -1 : random.nextLong(200, 400);
                }
            }

            assertThat(judge("n1")).isEmpty();
        });
    }

    @Test
    void hungDiskIsDetectedWithAnyPlacement() {
        SEEDS.forEach(seed -> {
            var random = createWithGroups(seed, 1);
            var faulty = groups.get(random.nextInt(groups.size())).getFirst();
            plant(faulty, Cause.STALLED_DISK, random);

            assertThat(judge("n1")).containsOnlyKeys(faulty);
        });
    }

    @Test
    void soleReplicasThatWaitTogetherAreUnimpaired() {
        var random = create(1, 5, 5);
        nodes.keySet().forEach(node -> groups.add(List.of(node)));
        List.of("n1", "n2", "n3").forEach(node -> plant(node, Cause.STALLED_DISK, random));

        assertThat(judge("n1")).isEmpty();
    }

    @Test
    void shortStallsAddUpUnlessAllNodesHaveThem() {
        create(1);
        nodes.get("n1").recentStallMillis = 2_000;
        assertThat(judge("n1").get("n1").cause()).isEqualTo(Cause.SLOW_DISK);

        forOthers("n1", other -> nodes.get(other).recentStallMillis = 1_000);
        assertThat(judge("n1")).isEmpty();
    }

    @Test
    void rollingChangeOfTheSecretLeavesAllNodesReady() {
        SEEDS.forEach(seed -> {
            var random = create(seed);
            var changed =
                    nodes.keySet().stream().limit(random.nextInt(nodes.size())).toList();
            nodes.keySet()
                    .forEach(node -> forOthers(node, other -> {
                        if (changed.contains(node) != changed.contains(other)) {
                            probe(node, other, 0, random.nextInt(600), Cause.SECRET);
                        }
                    }));

            assertThat(judge("n2").values()).noneMatch(Impairment::isUnready);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithAnotherSecretIsUnreadyAfterTenMinutes(boolean isObserver) {
        create(1);
        forOthers("n2", other -> probe(isObserver ? "n2" : other, isObserver ? other : "n2", 0, 600, Cause.SECRET));

        assertThat(judge("n1").get("n2").isUnready()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_BLOCKED", "HTTP_TIMEOUT", "HTTP_ERROR", "SLOW_DISK"})
    void nodeThatCannotForwardIsUnreadyDespiteAMilderFault(Cause milder) {
        Seeds.count(100).forEach(seed -> {
            var random = create(seed);
            plant("n2", milder, random);
            plant("n2", Cause.FORWARDING, random);

            var verdict = judge("n1").get("n2");

            assertThat(verdict.cause()).isEqualTo(Cause.FORWARDING);
            assertThat(verdict.isUnready()).isTrue();
        });
    }

    @Test
    void lastObserverToNoticeTheRecoveryOfTheLeaderIsUnimpaired() {
        create(1);
        forOthers("n1", other -> nodes.get(other).probes.put("n1", new ProbeResult("n1", 0, 0, false, null)));
        probe("n2", "n1", 0, 60, Cause.HTTP_TIMEOUT);

        assertThat(judge("n1")).isEmpty();
    }

    /** Places three or five voters and some data groups on 3 to 16 nodes, of which some may get no replica. */
    private SplittableRandom createWithGroups(long seed, int replicasMin) {
        var random = create(seed, 3, 16);
        var names = new ArrayList<>(nodes.keySet());
        int replicas = random.nextInt(replicasMin, 6);
        groups.clear();
        for (int number = random.nextInt(1, 9); number >= 0; number--) {
            Collections.shuffle(names, random);
            groups.add(names.stream()
                    .limit(number == 0 ? 3 + 2 * random.nextInt(2) : replicas)
                    .toList());
        }
        nodes.forEach((node, member) ->
                member.stallMillis = groups.stream().anyMatch(group -> group.contains(node)) ? 0 : -1);
        return random;
    }

    private SplittableRandom create(long seed) {
        return create(seed, 3, 16);
    }

    /** Creates healthy nodes that are all members of one group. */
    private SplittableRandom create(long seed, int nodesMin, int nodesMax) {
        var random = new SplittableRandom(seed);
        nodes.clear();
        IntStream.rangeClosed(1, random.nextInt(nodesMin, nodesMax + 1))
                .forEach(number -> nodes.put("n" + number, new Member()));
        groups.clear();
        groups.add(List.copyOf(nodes.keySet()));
        nodes.keySet().forEach(node -> forOthers(node, other -> probe(node, other, random.nextLong(30), 0, null)));
        return random;
    }

    private void plant(String node, Cause cause, SplittableRandom random) {
        var member = nodes.get(node);
        switch (cause) {
            case HTTP_BLOCKED -> member.portWaitMillis = 5_000;
            case THREADS -> member.threads = random.nextBoolean() ? Threads.EXHAUSTED : Threads.LOST;
            case AUDIT -> member.auditFailure = "no space";
            case STALLED_DISK -> member.stallMillis = random.nextLong(5_000, 7_000);
            case SLOW_DISK -> member.syncMillis = random.nextLong(100, 400);
            case REQUESTS -> member.requestFailure = "its lookups fail";
            case SLOW_RESPONSES ->
                forOthers(node, other -> {
                    probe(other, node, random.nextLong(200, 900), 0, null);
                    probe(node, other, random.nextLong(200, 900), 0, null);
                });
            case FORWARDING -> forOthers(node, other -> probe(node, other, 0, 8, Cause.HTTP_ERROR));
            case HTTP_TIMEOUT, HTTP_ERROR, CERTIFICATE, CLOCK, SECRET ->
                forOthers(node, other -> {
                    probe(other, node, 0, 3, cause);
                    if (random.nextBoolean()) {
                        probe(node, other, 0, 3, cause);
                    }
                });
        }
    }

    private void forOthers(String node, Consumer<String> action) {
        nodes.keySet().stream().filter(other -> !other.equals(node)).forEach(action);
    }

    private void probe(String from, String to, long delayMillis, int rounds, Cause failure) {
        nodes.get(from)
                .probes
                .put(
                        to,
                        new ProbeResult(
                                to,
                                delayMillis,
                                rounds,
                                failure == null,
                                failure == null ? null : new Symptom(failure, "error")));
    }

    private Map<String, Impairment> judge(String leader) {
        var reports = new TreeMap<String, ServiceReport>();
        nodes.forEach((node, member) -> reports.put(node, member.report()));
        return ImpairmentRule.judge(reports, groups, leader);
    }
}
