package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.cluster.AuditStatus;
import io.holdfast.cluster.FaultTolerance;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.HealthProperties.ImpairmentAction;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.raft.storage.SyncTimer;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.SpeedBound;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.unit.DataSize;

/**
 * One seeded sequence of faults, which may overlap. It checks the reported fault tolerance whenever the cluster has
 * settled. It ends with a crash of all nodes, after which only a random majority starts, or in liveness mode with
 * {@link PermanentFaults}.
 */
final class AvailabilityHistory implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AvailabilityHistory.class);
    private static final int STEPS_MAX = 4;
    private static final int LIVENESS_STEPS_MAX = 2;
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(15);

    /** Takes snapshots often, so that few writes purge a log. */
    private static final ConsensusProperties SHORT_LOG = new ConsensusProperties(
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            100,
            DataSize.ofMegabytes(1),
            DataSize.ofKilobytes(64),
            1,
            null,
            null);

    private enum Founding {
        THREE_NODES,
        /** Two nodes join a sole founder. */
        GROWN,
        /** The first node runs without a list of members, and then gets a list in which it has another address. */
        FIRST_ALONE,
        /** The data group is on three of the nodes. */
        FIVE_NODES
    }

    private enum Step {
        CRASH,
        STAY_ABSENT_UNTIL_PURGED,
        CHANGE_ADDRESS,
        REUSE_ADDRESS,
        BLOCK_HTTP,
        REPLACE_DISK,
        SETTLE,
        NAMESAKE,
        COPIED_DISK
    }

    /** The steps of both modes. The seeds of the ordinary mode were chosen to cover them. */
    private static final List<Step> COMMON_STEPS = List.copyOf(EnumSet.range(Step.CRASH, Step.SETTLE));

    static final List<Integer> GROUPS = List.of(LocalCluster.COORDINATION, 0);
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Path directory;
    private final SplittableRandom random;
    private final Founding founding;
    private final List<String> nodes;
    private final LocalCluster cluster;
    private final CountedWrites writes;
    private final List<String> events = new ArrayList<>();

    /** Other clusters, by the stopped node whose address they use. */
    private final Map<String, LocalCluster> strangers = new HashMap<>();

    /** The nodes that have had a blocked HTTP port, and therefore decline leadership for a while. */
    private final Set<String> onceBlocked = new HashSet<>();

    /** The node with a new disk, which is not intact before the cluster has settled; empty if there is none. */
    private String rejoining = "";

    private Map<String, List<String>> members = Map.of();

    AvailabilityHistory(Path directory, long seed) throws IOException {
        this.directory = directory;
        this.random = new SplittableRandom(seed);
        this.founding = pick(List.of(Founding.values()));
        this.nodes = IntStream.rangeClosed(1, founding == Founding.FIVE_NODES ? 5 : 3)
                .mapToObj(number -> "n" + number)
                .toList();
        this.cluster = LocalCluster.open(directory, founding == Founding.GROWN ? 1 : nodes.size(), 1)
                .replicas(3)
                .tuned(SHORT_LOG);
        this.writes = new CountedWrites(cluster);
    }

    void run() throws IOException {
        found();
        applySteps(1 + random.nextInt(STEPS_MAX), COMMON_STEPS);
        assertAnyMajorityServes();
    }

    /** Runs in liveness mode: the faults end only inside a random majority. */
    void runWithPermanentFaults() throws IOException {
        var faults = new PermanentFaults(cluster, nodes.size(), writes, random.split(), this::note);
        found();
        cluster.awaitRegistered();
        applySteps(random.nextInt(LIVENESS_STEPS_MAX + 1), List.of(Step.values()));
        var outside = chooseMinority();
        var majority = nodes.stream().filter(node -> !outside.contains(node)).toList();
        majority.forEach(this::stopStranger);
        majority.stream().filter(node -> !cluster.running().contains(node)).forEach(cluster::restart);
        var groups =
                GROUPS.stream().filter(group -> hasMajority(group, majority)).toList();
        faults.begin(majority, outside, groups);
        if (groups.equals(GROUPS)) {
            // A node with an empty disk needs its address.
            outside.forEach(this::stopStranger);
            faults.changeMembership();
        }
    }

    /** A node that is still rejoining is outside the majority. Otherwise, impaired nodes and leaders are preferred. */
    private List<String> chooseMinority() {
        var candidates = new LinkedHashSet<String>();
        int kind = random.nextInt(4);
        if (!rejoining.isEmpty()) {
            candidates.add(rejoining);
        }
        if (kind > 0) {
            nodes.stream().filter(node -> !cluster.running().contains(node)).forEach(candidates::add);
        }
        if (kind > 1) {
            candidates.add(cluster.awaitLeader(GROUPS.get(kind - 2)));
        }
        candidates.addAll(choose(nodes, nodes.size()));
        return candidates.stream().limit(1 + random.nextInt(nodes.size() / 2)).toList();
    }

    private void applySteps(int count, List<Step> steps) throws IOException {
        for (int left = count; left > 0; left--) {
            var step = pick(steps);
            var node = pick(nodes);
            note(step + " " + node);
            apply(step, node);
            assertServes();
        }
    }

    private void note(String event) {
        events.add(event);
        LOG.info("history={}", this);
    }

    private void found() {
        events.add(founding.name());
        if (founding == Founding.FIRST_ALONE) {
            cluster.startAlone("n1");
            GROUPS.forEach(group -> writes.write("n1", group));
            cluster.stop("n1");
        }
        cluster.startAll();
        if (founding == Founding.GROWN) {
            cluster.grow("n2", "n3");
        }
        settle();
        assertServes();
    }

    private void apply(Step step, String node) throws IOException {
        switch (step) {
            case CRASH -> takeDown(node);
            case STAY_ABSENT_UNTIL_PURGED -> {
                takeDown(node);
                purge(pick(GROUPS));
            }
            case CHANGE_ADDRESS -> {
                takeDown(node);
                cluster.move(node, "127.0.0.1:" + Ports.free()).restart(node);
                cluster.awaitReady(node);
                cluster.awaitContact();
            }
            case REUSE_ADDRESS -> {
                takeDown(node);
                startStranger(node);
            }
            case BLOCK_HTTP -> blockLeader();
            case REPLACE_DISK -> replaceDisk(node);
            case SETTLE -> assertToleranceIsTrue(node);
            case NAMESAKE -> startNamesake(node);
            case COPIED_DISK -> {
                takeDown(node);
                stopStranger(node);
                new SecondClaimants(cluster).startWithCopy(node, otherMachine(), random.nextBoolean());
            }
        }
    }

    /** Takes the name of the given node, or of the leader. */
    private void startNamesake(String node) throws IOException {
        boolean isOfLeader = random.nextBoolean();
        if (!rejoining.isEmpty() || !cluster.running().contains(node)) {
            settle();
        }
        var name = isOfLeader ? cluster.awaitLeader() : node;
        note(isOfLeader ? "of the leader " + name : "of that node");
        new SecondClaimants(cluster).startNamesake(name, otherMachine());
    }

    private Path otherMachine() {
        return directory.resolve("machine-" + events.size());
    }

    /** Crashes the node, after ending the other faults if a group would otherwise lose its majority. */
    private void takeDown(String node) {
        if (!rejoining.isEmpty() || !GROUPS.stream().allMatch(group -> hasMajority(group, cluster.others(node)))) {
            settle();
        }
        if (cluster.running().contains(node)) {
            cluster.crash(List.of(node));
        }
    }

    /** Writes until no running member has the entries that an absent one needs next. */
    private void purge(int group) {
        var leader = cluster.awaitLeader(group);
        writes.write(leader, group);
        long missed = cluster.replica(leader, group).division().getRaftLog().getNextIndex();
        var replicas = membersOf(group).stream()
                .filter(cluster.running()::contains)
                .map(node -> cluster.replica(node, group).division())
                .toList();
        Eventually.until(
                () -> replicas.stream()
                        .noneMatch(
                                one -> ((SnapshotStorage) one.getStateMachine().getStateMachineStorage()).isSending()),
                "a snapshot that was sent still retains the log");
        Eventually.until(
                () -> {
                    writes.write(leader, group);
                    return replicas.stream().allMatch(one -> one.getRaftLog().getStartIndex() > missed);
                },
                "the log is not purged");
    }

    /** A namesake in another cluster takes the address. It waits for its peer first, so it belongs to no cluster. */
    private void startStranger(String node) throws IOException {
        stopStranger(node);
        var stranger = LocalCluster.open(directory.resolve("stranger-" + events.size()), 2, 0)
                .named("other");
        var twin = node.equals("n1") ? "n1" : "n2";
        strangers.put(node, stranger.move(twin, cluster.address(node)));
        stranger.start(twin);
        assertServes();
        stranger.start(twin.equals("n1") ? "n2" : "n1");
        stranger.awaitReady(twin);
    }

    private void stopStranger(String node) {
        var stranger = strangers.remove(node);
        if (stranger != null) {
            try (stranger) {
                assertThat(stranger.running())
                        .as("running nodes of the other cluster")
                        .allMatch(one -> stranger.exitCode(one) == null);
            }
        }
    }

    private void blockLeader() {
        var leader = cluster.awaitLeader();
        onceBlocked.add(leader);
        if (!onceBlocked.containsAll(cluster.running())) {
            var isBlocked = new AtomicBoolean(true);
            var sensors = new NodeHealth.Sensors(
                    isBlocked::get,
                    mock(NodeProbe.class),
                    new AuditStatus() {},
                    new SyncTimer(),
                    new RequestOutcomes());
            cluster.raftNode(leader).parts().services.health().start(sensors, ImpairmentAction.ACT);
            Eventually.until(() -> !cluster.awaitLeader().equals(leader), leader + " keeps leading");
            isBlocked.set(false);
        }
    }

    private void replaceDisk(String node) throws IOException {
        settle();
        takeDown(node);
        cluster.wipe(node);
        cluster.restart(node);
        rejoining = node;
        if (founding == Founding.FIVE_NODES) {
            // The data group may move meanwhile, and the checks must know its members.
            settle();
        }
    }

    /** Starts all nodes, and waits until they agree on complete groups. */
    private void settle() {
        nodes.forEach(this::stopStranger);
        nodes.stream().filter(node -> !cluster.running().contains(node)).forEach(cluster::restart);
        nodes.forEach(cluster::awaitReady);
        Eventually.until(
                POLL_INTERVAL,
                () -> {
                    members = cluster.node("n1").view().members();
                    return nodes.stream().allMatch(this::isSettled);
                },
                () -> "not settled: "
                        + nodes.stream().map(node -> cluster.node(node).view()).toList());
        rejoining = "";
    }

    private boolean isSettled(String node) {
        var view = cluster.node(node).view();
        return view.members().equals(members)
                && membersOf(LocalCluster.COORDINATION).equals(nodes)
                && view.assignments()
                        .getOrDefault(LocalGroups.dataGroup(0), nodes)
                        .equals(membersOf(0))
                && membersOf(0).size() == 3
                && GROUPS.stream()
                        .filter(group -> membersOf(group).contains(node))
                        .map(group -> cluster.replica(node, group))
                        .allMatch(replica -> replica.isMember()
                                && replica.division()
                                        .getRaftConf()
                                        .getPreviousPeers()
                                        .isEmpty());
    }

    private void assertToleranceIsTrue(String reporter) {
        settle();
        int tolerated = LocalCluster.awaitValue(
                () -> Optional.ofNullable(FaultTolerance.of(
                                cluster.node(reporter).view(),
                                cluster.raftNode(reporter).verifier().all()))
                        .map(FaultTolerance::nodes)
                        .filter(count -> count > 0),
                () -> "no tolerance: " + cluster.node(reporter).view());
        var victims = choose(nodes, tolerated);
        events.add("stopping " + victims);
        cluster.crash(victims);
        GROUPS.forEach(group -> writes.assertServes(cluster.running().getFirst(), group));
    }

    private void assertAnyMajorityServes() throws IOException {
        var majority =
                choose(nodes.stream().filter(node -> !node.equals(rejoining)).toList(), nodes.size() / 2 + 1);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(rejoining.isEmpty() ? 300 : 5_000)));
        events.add("only " + majority);
        boolean stopsTogether = cluster.running().containsAll(majority);
        cluster.crash(cluster.running());
        majority.forEach(this::stopStranger);
        // A node that stopped earlier cannot tell whether the disks of the others are older copies.
        for (var node : stopsTogether ? List.<String>of() : majority) {
            cluster.acceptDisk(node);
        }
        majority.forEach(cluster::restart);
        long started = System.nanoTime();
        assertServes();
        new SpeedBound("recovery after " + this, RECOVERY_MAX).check(Duration.ofNanos(System.nanoTime() - started));
    }

    private void assertServes() {
        var intact = cluster.others(rejoining);
        for (var node : intact) {
            GROUPS.stream()
                    .filter(group -> hasMajority(group, intact))
                    .forEach(group -> writes.assertServes(node, group));
            assertThat(cluster.exitCode(node)).as("exit code of %s", node).isNull();
        }
    }

    private boolean hasMajority(int group, List<String> running) {
        return 2 * membersOf(group).stream().filter(running::contains).count()
                > membersOf(group).size();
    }

    private List<String> membersOf(int group) {
        return members.get(
                group == LocalCluster.COORDINATION ? LocalGroups.COORDINATION : LocalGroups.dataGroup(group));
    }

    private List<String> choose(List<String> candidates, int count) {
        var shuffled = new ArrayList<>(candidates);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** The steps so far. */
    @Override
    public String toString() {
        return events.toString();
    }

    @Override
    public void close() {
        strangers.values().forEach(LocalCluster::close);
        cluster.close();
    }
}
