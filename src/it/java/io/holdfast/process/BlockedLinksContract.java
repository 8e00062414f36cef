package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.LINK_BLOCKED;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Firewall;
import io.holdfast.harness.Firewall.Policy;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Link;
import io.holdfast.harness.LinkPattern;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.JavaLockHolder;
import io.holdfast.workload.ServiceProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** What three nodes must do while a {@link Firewall} blocks connections between them, whatever its kind. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BlockedLinksContract {

    private static final boolean IS_TIMED = Boolean.getBoolean("holdfast.speed");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(6);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(15);

    /** The client's default, unless the machine may be too busy for that. */
    private static final Duration SESSION_TTL = Duration.ofSeconds(IS_TIMED ? 15 : 60);

    /** Shorter than {@code holdfast.leader-wait}, so a node that first waits for a leader is too slow. */
    private static final Duration REJECTION_MAX = Duration.ofMillis(1_500);

    /** A repaired link still counts for 30 s, during which a leader that serves a majority may stay. */
    private static final Duration FAULT_MEMORY = Duration.ofSeconds(35);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FLAP_PHASE = Duration.ofSeconds(3);
    private static final int QUIET_FLAPS = IS_TIMED ? 12 : 3;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private Firewall firewall;
    private ServiceProbe probe;
    private ServiceProbe quickProbe;
    private HttpApi http;
    private JavaLockHolder holder;

    /** Nodes 1, 2 and 3 of the patterns. Node 3 loses its links, so the leader of the coordination group takes that part. */
    private List<String> nodes;

    /** Creates a cluster that has not started. */
    abstract ProcessCluster createCluster(ClusterPlan plan) throws IOException;

    abstract Firewall createFirewall(ProcessCluster cluster) throws IOException;

    @BeforeAll
    void startClusterAndClient() throws IOException, InterruptedException {
        var plan = ClusterPlan.of("blocked-links", 3).with("holdfast.data-groups", ServiceProbe.DATA_GROUPS);
        var cluster = ARTIFACTS.of(createCluster(plan));
        firewall = createFirewall(cluster);
        probe = new ServiceProbe(firewall::url, REQUEST_TIMEOUT);
        quickProbe = new ServiceProbe(firewall::url, REJECTION_MAX);
        http = new HttpApi(firewall::url, REQUEST_TIMEOUT);
        nodes = cluster.names();
        nodes.forEach(firewall::start);
        Eventually.until(
                START_TIMEOUT, "the queues and the cache", () -> probe.createResources("n1"), Boolean::booleanValue);
        holder = new JavaLockHolder(urls().toList(), SESSION_TTL);
    }

    @AfterAll
    void closeClientAndFirewall() {
        try (var _ = firewall;
                var _ = probe;
                var _ = quickProbe;
                var _ = http) {
            if (holder != null) {
                holder.close();
            }
        }
    }

    /** @param startsAfresh whether a timed run first waits until earlier faults no longer affect the choice of leaders */
    private void awaitHealthAndAssignParts(boolean startsAfresh) {
        if (IS_TIMED && startsAfresh) {
            pause(FAULT_MEMORY);
        }
        awaitNone("all nodes to serve", () -> unserved(nodes));
        Eventually.until(TIMEOUT, "doctor to succeed", this::doctor, result -> result.exitCode() == 0);
        var leader = Eventually.until(
                TIMEOUT, "a leader", () -> leaders().getOrDefault("coordination", ""), nodes::contains);
        nodes = Stream.concat(nodes.stream().filter(node -> !node.equals(leader)), Stream.of(leader))
                .toList();
    }

    @AfterEach
    void unblock() {
        firewall.unblockAll();
    }

    /** Unless the run is thorough: a pattern with a hub, one without, and a partition. */
    static Stream<Arguments> faults() {
        if (Boolean.getBoolean("holdfast.thorough")) {
            return Stream.of(LinkPattern.values())
                    .flatMap(pattern -> Stream.of(Policy.values()).map(policy -> Arguments.of(pattern, policy)));
        }
        return Stream.of(
                Arguments.of(LinkPattern.ONE_WAY, Policy.DROP),
                Arguments.of(LinkPattern.NO_OUTGOING, Policy.REJECT),
                Arguments.of(LinkPattern.PARTITION, Policy.REJECT));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("faults")
    @FindingScenario(LINK_BLOCKED)
    void readyNodesServeEverythingWhileTheFaultLasts(LinkPattern pattern, Policy policy) {
        awaitHealthAndAssignParts(pattern.hasHub());
        var links = pattern.links(nodes);
        long blocked = System.nanoTime();
        firewall.block(links, policy);

        awaitNone("service without " + links, () -> deviations(pattern));
        new SpeedBound("recovery from %s, %s".formatted(pattern, policy), RECOVERY_MAX).check(since(blocked));

        if (!pattern.hasHub()) {
            // Without any link, a node cannot tell a partition from an election, and first waits for a leader.
            var timedProbe = pattern == LinkPattern.PARTITION ? probe : quickProbe;
            awaitNone("the unready node to respond promptly", () -> timedProbe.neitherServedNorRejected(nodes.get(2)));
        }
        Eventually.until(TIMEOUT, "doctor to report the fault", this::doctor, result -> result.exitCode() != 0);
        // The fault outlasts the session's TTL, so the lock depends on keepalives that are sent during the fault.
        while (IS_TIMED && since(blocked).compareTo(SESSION_TTL.plusSeconds(5)) < 0) {
            pause(Duration.ofSeconds(1));
            assertThat(deviations(pattern)).isEmpty();
        }
        assertLockIsHeld();
        if (pattern.hasHub()) {
            assertReportedUntilUnblocked(links);
        }
    }

    private void assertReportedUntilUnblocked(List<Link> links) {
        var diagnosis = new DiagnosisProbe(http, nodes.get(1));
        for (var link : links) {
            diagnosis.awaitReportWith(LINK_BLOCKED, "node " + link.from()).assertWithout(NODE_NOT_FOLLOWING);
        }
        diagnosis.await(
                "no node to count as down", report -> report.findings(NODE_DOWN).isEmpty());
        firewall.unblockAll();
        diagnosis.awaitGone(LINK_BLOCKED);
    }

    /** An overloaded machine causes elections too, so only a timed run limits their total. */
    @Test
    void flappingLinkDoesNotKeepMovingLeaders() {
        awaitHealthAndAssignParts(true);
        var links = LinkPattern.ONE_LINK.links(nodes);
        var history = new ArrayList<>(List.of(terms()));

        Eventually.until(
                TIMEOUT.multipliedBy(2),
                QUIET_FLAPS + " flaps without an election",
                () -> {
                    firewall.block(links, Policy.REJECT);
                    pause(FLAP_PHASE);
                    firewall.unblockAll();
                    pause(FLAP_PHASE);
                    history.add(terms());
                    return history;
                },
                terms -> terms.size() > QUIET_FLAPS
                        && terms.get(terms.size() - 1 - QUIET_FLAPS).equals(terms.getLast()));

        if (IS_TIMED) {
            assertThat(Set.copyOf(history)).as("the terms after each flap").hasSizeLessThanOrEqualTo(3);
        }
        assertLockIsHeld();
    }

    /** Lists the differences from the expected state. Requests are sent only once readiness and leaders are correct. */
    private List<String> deviations(LinkPattern pattern) {
        var expected = pattern.hasHub() ? nodes : nodes.subList(0, 2);
        var ready = nodes.stream().filter(probe::isReady).toList();
        if (!ready.equals(expected)) {
            return List.of("%s are ready instead of %s; the leaders are %s".formatted(ready, expected, leaders()));
        }
        var eligible = pattern.hasHub() ? nodes.subList(1, 2) : expected;
        var leaders = leaders();
        if (leaders.isEmpty() || !eligible.containsAll(leaders.values())) {
            return List.of("the leaders are %s instead of %s".formatted(leaders, eligible));
        }
        return unserved(ready);
    }

    private List<String> unserved(List<String> targets) {
        return targets.stream().flatMap(node -> probe.unserved(node).stream()).toList();
    }

    private void assertLockIsHeld() {
        Eventually.until(TIMEOUT, "the client to be served", holder::reachesCluster, Boolean::booleanValue);
        assertThat(holder.isHeld()).as("the client holds its lock").isTrue();
        assertThat(read("/locks/" + JavaLockHolder.LOCK).path("holders").findValues("token"))
                .extracting(JsonNode::asLong)
                .containsExactly(holder.token());
    }

    private Map<String, String> leaders() {
        return byGroup(group -> group.path("leader").asString(""));
    }

    private Map<String, Long> terms() {
        return byGroup(group -> group.path("term").asLong());
    }

    private <T> Map<String, T> byGroup(Function<JsonNode, T> value) {
        return read("/cluster")
                .path("groups")
                .valueStream()
                .collect(toMap(group -> group.path("group").asString(), value));
    }

    /** Reads at node 2, which serves in every pattern. */
    private JsonNode read(String path) {
        var reply = Eventually.until(
                TIMEOUT, path, () -> http.get(nodes.get(1), "/api/v1" + path), ServiceProbe::isSuccess);
        return ((Answered) reply).body();
    }

    private record Diagnosis(int exitCode, String output) {}

    private Diagnosis doctor() {
        var command = CommandLineProgram.process("doctor");
        command.environment().put("HOLDFAST_URL", urls().collect(joining(",")));
        try {
            var process = command.start();
            var output = process.inputReader().readAllAsString();
            return new Diagnosis(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stream<String> urls() {
        return nodes.stream().sorted().map(node -> firewall.url(node).toString());
    }

    private static void awaitNone(String goal, Supplier<List<String>> deviations) {
        Eventually.until(TIMEOUT, goal, deviations, List::isEmpty);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a fault", e);
        }
    }
}
