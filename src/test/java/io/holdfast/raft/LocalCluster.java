package io.holdfast.raft;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.config.MemoryProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.config.VerifyProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.counter.CounterPrimitive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.util.unit.DataSize;

/** The nodes of one cluster in this JVM: the real Raft engine on loopback, without the web server. */
final class LocalCluster implements AutoCloseable {

    static final ConsensusProperties SMALL = new ConsensusProperties(
            Duration.ofMillis(300),
            Duration.ofMillis(600),
            Duration.ofSeconds(10),
            200,
            DataSize.ofMegabytes(1),
            DataSize.ofKilobytes(64),
            10,
            null,
            null);

    private static final SnapshotTrigger.Tolerance STRICT =
            new SnapshotTrigger.Tolerance(Duration.ofMillis(200), 1 << 20, 100);

    /** Stands for the coordination group where a method takes the number of a data group. */
    static final int COORDINATION = -1;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    private final Path root;
    private final List<Primitive<?, ?>> primitives;
    private SnapshotTrigger.Tolerance tolerance;
    private ConsensusProperties tuning = SMALL;
    private VerifyProperties verify =
            new VerifyProperties(Duration.ofDays(1), VerifyProperties.DivergenceAction.REBUILD);
    private BiConsumer<String, TestNode> beforeStart = (_, _) -> {};
    private volatile ToLongFunction<String> stateBytesMax =
            _ -> NodeRuntime.PROCESS.heapBytes() / 100 * MemoryProperties.PERCENT_DEFAULT;
    private Function<String, DiskSpace> disks = _ -> null;
    private final List<String> members = new ArrayList<>();
    private final Map<String, String> joined = new LinkedHashMap<>();
    private final Map<String, NodeCommand.Locate> locations = new ConcurrentHashMap<>();
    private int voters = ClusterProperties.VOTERS_DEFAULT;
    private Duration replaceAfter = Duration.ZERO;
    private int replicas = ClusterProperties.VOTERS_DEFAULT;
    private String name = "test";
    private Path archive;
    private List<String> discover = List.of();
    private List<String> contacts = List.of();
    private final PeerLinks links = new PeerLinks();
    private final Map<String, TestNode> nodes = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Map<String, NodeLifecycle> lives = new LinkedHashMap<>();
    private final Map<String, Integer> exits = new ConcurrentHashMap<>();
    private final int dataGroups;
    private final Duration timeout;

    LocalCluster(Path root, int size) throws IOException {
        this(root, size, 0);
    }

    LocalCluster(Path root, int size, int dataGroups) throws IOException {
        this(root, size, dataGroups, REQUEST_TIMEOUT);
    }

    LocalCluster(Path root, int size, int dataGroups, Duration timeout) throws IOException {
        this(root, size, dataGroups, timeout, List.of(LockPrimitive.LOCKS, CounterPrimitive.COUNTERS));
    }

    /** A cluster with locks and a node registry, which nodes can join and leave. */
    static LocalCluster open(Path root, int size, int dataGroups) throws IOException {
        return new LocalCluster(
                root,
                size,
                dataGroups,
                REQUEST_TIMEOUT,
                List.of(LockPrimitive.LOCKS, CounterPrimitive.COUNTERS, NodePrimitive.NODES));
    }

    /** A cluster with one data group and these primitives. */
    LocalCluster(Path root, int size, List<Primitive<?, ?>> primitives) throws IOException {
        this(root, size, 1, REQUEST_TIMEOUT, primitives);
    }

    private Function<String, PeerTls> tls = _ -> PeerTls.NONE;

    LocalCluster(Path root, int size, int dataGroups, Duration timeout, List<Primitive<?, ?>> primitives)
            throws IOException {
        this.timeout = timeout;
        this.root = root;
        this.dataGroups = dataGroups;
        this.primitives = primitives;
        for (int i = 1; i <= size; i++) {
            members.add("n" + i + "/127.0.0.1:" + Ports.free() + "/http://127.0.0.1:" + (8080 + i));
        }
    }

    /** Frees disk space of removed data sooner than usual. */
    LocalCluster strict() {
        tolerance = STRICT;
        return this;
    }

    LocalCluster tuned(ConsensusProperties properties) {
        tuning = properties;
        return this;
    }

    /** Applies to nodes that are started after this call. */
    LocalCluster verifying(Duration interval, VerifyProperties.DivergenceAction action) {
        verify = new VerifyProperties(interval, action);
        return this;
    }

    /** Sets the election timeout. */
    LocalCluster electingAfter(Duration min, Duration max) {
        return tuned(new ConsensusProperties(
                min,
                max,
                tuning.readTimeout(),
                tuning.snapshotThreshold(),
                tuning.snapshotSize(),
                tuning.segmentSize(),
                tuning.purgeGap(),
                tuning.logSize(),
                tuning.diskReserve()));
    }

    /** Sets how long a read waits for a majority. */
    LocalCluster readTimeout(Duration readTimeout) {
        return tuned(new ConsensusProperties(
                tuning.electionTimeoutMin(),
                tuning.electionTimeoutMax(),
                readTimeout,
                tuning.snapshotThreshold(),
                tuning.snapshotSize(),
                tuning.segmentSize(),
                tuning.purgeGap(),
                tuning.logSize(),
                tuning.diskReserve()));
    }

    /** Gives each node its certificate. */
    LocalCluster under(Function<String, PeerTls> certificates) {
        tls = certificates;
        return this;
    }

    /** Sets the memory limit of each node's state, also on running nodes. */
    LocalCluster memory(ToLongFunction<String> bytes) {
        stateBytesMax = bytes;
        return this;
    }

    /** Replaces the measurement of free space on nodes that are started after this call. */
    LocalCluster disks(Function<String, DiskSpace> space) {
        disks = space;
        return this;
    }

    /** Runs an action on each node before it is started. */
    LocalCluster prepare(BiConsumer<String, TestNode> preparation) {
        beforeStart = preparation;
        return this;
    }

    /** Starts every node and returns once each has joined and knows the leader. */
    LocalCluster startAll() {
        members.forEach(member -> start(member.substring(0, member.indexOf('/'))));
        nodes.keySet().forEach(this::awaitReady);
        return this;
    }

    void awaitReady(String node) {
        Eventually.until(
                () -> node(node).view().groups().stream().allMatch(RaftGroupView::ready),
                () -> node + ": " + node(node).view());
    }

    /** Waits until each running node knows that the voters of every group are exactly the running nodes. */
    void awaitSettledMembers() {
        Eventually.until(
                () -> running().stream()
                        .flatMap(node -> raftNode(node).groups().stream())
                        .allMatch(group -> group.isMember()
                                && !group.isInTransition()
                                && group.division()
                                                .getRaftConf()
                                                .getCurrentPeers()
                                                .size()
                                        == nodes.size()),
                this::describe);
        awaitEndOfMemberChanges(running());
    }

    /** Waits until the failure detector of each running node considers all the others alive. */
    void awaitContact() {
        Eventually.until(
                () -> running().stream()
                        .allMatch(node -> others(node).stream()
                                .map(other -> raftNode(other).coordination().peer())
                                .allMatch(raftNode(node).clusterMembership().failureDetector()::isAlive)),
                this::describe);
    }

    /** Waits until the node registry lists all running nodes. */
    void awaitRegistered() {
        Eventually.until(
                () -> {
                    var registry = raftNode(awaitLeader()).clusterMembership().nodeRegistry();
                    return running().stream().allMatch(node -> registry.row(node) != null);
                },
                this::describe);
    }

    /** The node's standing according to the leader of the coordination group. */
    MembershipState standing(String node) {
        return leader().view().nodes().stream()
                .filter(status -> status.member().node().equals(node))
                .map(NodeStatus::standing)
                .findFirst()
                .orElse(MembershipState.UNKNOWN);
    }

    RatisCoordinationGroup start(String node) {
        return start(node, dataGroups);
    }

    /** A sole founder is configured to join the nodes that were added, unless it restores a backup. */
    RatisCoordinationGroup start(String node, int configuredGroups) {
        var added = members.size() == 1 && archive == null
                ? joined.values().stream().map(LocalCluster::addressIn).toList()
                : List.<String>of();
        return start(
                node, configuredGroups, new ClusterProperties(name, members, added, discover, voters, replaceAfter));
    }

    /** Starts a founder with the configuration from before any node was added. */
    void startAsFounded(String node) {
        start(node, dataGroups, new ClusterProperties(name, members, List.of(), List.of(), voters, replaceAfter));
    }

    /** Starts or restarts a node that joins the cluster through the members' contact addresses. */
    RatisCoordinationGroup join(String node) {
        if (!joined.containsKey(node)) {
            prepareGrowth(node);
        }
        return joinAs(node, joined.get(node));
    }

    /** Gives these nodes their addresses. A sole founder is restarted, because it must be configured to join them. */
    void prepareGrowth(String... added) {
        boolean isFirstGrowth = members.size() == 1 && joined.isEmpty();
        Stream.of(added).forEach(node -> joined.computeIfAbsent(node, LocalCluster::entry));
        if (isFirstGrowth && nodes.containsKey("n1")) {
            stop("n1");
            archive = null;
            start("n1");
            awaitReady("n1");
        }
    }

    /** Starts a node of this cluster as if it were new, with {@code join} set to the addresses of all nodes. */
    void joinAgain(String node) {
        contacts = entries().map(LocalCluster::addressIn).toList();
        joinAs(node, entryOf(node));
    }

    private RatisCoordinationGroup joinAs(String node, String entry) {
        var contactAddresses = Stream.concat(members.stream().map(LocalCluster::addressIn), contacts.stream())
                .distinct()
                .toList();
        return start(
                node,
                dataGroups,
                new ClusterProperties(name, List.of(entry), contactAddresses, List.of(), voters, replaceAfter));
    }

    /** Makes the founders ask this node, which has joined, from their next start. */
    void discover(String node) {
        discover = List.of(address(node));
    }

    /** Adds these nodes to the configuration of all nodes that start after this call. */
    void joinThrough(List<String> known) {
        contacts = known.stream().map(this::address).toList();
        discover = contacts;
    }

    /** Returns other machines with the same configuration, on which no node is running. */
    LocalCluster twin(Path otherRoot) throws IOException {
        var twin = new LocalCluster(otherRoot, 0, dataGroups, timeout, primitives)
                .members(this)
                .named(name)
                .tuned(tuning)
                .voters(voters, replaceAfter)
                .replicas(replicas);
        twin.joined.putAll(joined);
        twin.discover = discover;
        return twin;
    }

    /** Blocks the connections that one node opens to another. */
    void block(String from, String to, PeerLinks.Filter filter) {
        links.block(from, PeerAddress.parse(address(to)).port(), filter);
    }

    /** Permits all connections from and to the node. */
    void heal(String node) {
        links.heal(node, PeerAddress.parse(address(node)).port());
    }

    /** Starts a founder, or a node that has joined, with its own configuration. */
    void restart(String node) {
        if (joined.containsKey(node)) {
            join(node);
        } else {
            start(node);
        }
    }

    /** Starts a node without a list of members, as a cluster of its own at another address. */
    void startAlone(String node) {
        start(node, dataGroups, new ClusterProperties(name, List.of(), List.of(), List.of(), voters, replaceAfter));
    }

    String address(String node) {
        return addressIn(entryOf(node));
    }

    private String entryOf(String node) {
        return entries()
                .filter(entry -> entry.startsWith(node + "/"))
                .findFirst()
                .orElseThrow();
    }

    private Stream<String> entries() {
        return Stream.concat(members.stream(), joined.values().stream());
    }

    private static String addressIn(String entry) {
        return entry.split("/", 3)[1];
    }

    /** Changes the node's peer address in the configuration of nodes that start after this call. */
    LocalCluster move(String node, String address) {
        UnaryOperator<String> moved =
                entry -> entry.startsWith(node + "/") ? entry.replace(addressIn(entry), address) : entry;
        members.replaceAll(moved);
        joined.replaceAll((_, entry) -> moved.apply(entry));
        return this;
    }

    LocalCluster named(String clusterName) {
        name = clusterName;
        return this;
    }

    /** Adds voters one at a time. */
    void grow(String... added) {
        prepareGrowth(added);
        for (var node : added) {
            join(node);
            awaitReady(node);
        }
        awaitEndOfMemberChanges(running());
    }

    /** Until a change of members is complete, a group also needs a majority of its previous members. */
    void awaitEndOfMemberChanges(Collection<String> observers) {
        Eventually.until(
                () -> observers.stream()
                        .flatMap(node -> raftNode(node).groups().stream())
                        .map(LocalGroup::division)
                        .allMatch(replica -> replica == null
                                || replica.getRaftConf().getPreviousPeers().isEmpty()),
                () -> "a change of members does not finish: " + describe());
    }

    /** Makes the nodes of this cluster join another one. */
    LocalCluster members(LocalCluster other) {
        members.clear();
        members.addAll(other.members);
        return this;
    }

    private static String entry(String node) {
        return node + "/127.0.0.1:" + Ports.free() + "/http://127.0.0.1:8080/" + node;
    }

    /** Limits the number of voters, and sets when an unreachable one is replaced. */
    LocalCluster voters(int most, Duration grace) {
        voters = most;
        replaceAfter = grace;
        return this;
    }

    /** Sets the role that the node has from its next start. */
    LocalCluster role(String node, NodeRole role) {
        return locate(node, "", "", role);
    }

    /** Sets the labels and the role that the node has from its next start. */
    LocalCluster locate(String node, String zone, String region, NodeRole role) {
        locations.put(node, new NodeCommand.Locate(node, zone, region, role));
        return this;
    }

    /** Sets the number of replicas of each data group. */
    LocalCluster replicas(int most) {
        replicas = most;
        return this;
    }

    /** Sets the backup that nodes restore; null for none. */
    LocalCluster restoring(Path backup) {
        archive = backup;
        return this;
    }

    private RatisCoordinationGroup start(String node, int configuredGroups, ClusterProperties cluster) {
        var location = locations.getOrDefault(node, NodeCommand.Locate.unset(node));
        var properties = new NodeProperties(
                node,
                data(node),
                "127.0.0.1",
                cluster.members().isEmpty() ? Ports.free() : 0,
                location.zone(),
                location.region(),
                location.role());
        var process = NodeRuntime.PROCESS;
        var runtime = new NodeRuntime(
                process.clock(), process.heapBytes(), links.socketsOf(node), code -> exits.put(node, code));
        var dependencies = new NodeSetup(
                properties,
                cluster,
                tuning,
                new GroupProperties(configuredGroups, replicas, timeout, timeout, archive),
                verify,
                PeerDirectory.of(properties, cluster, 8080),
                tls.apply(node).over(runtime.sockets()),
                primitives,
                List.of(),
                runtime,
                new PeriodicScheduler());
        var options = new RaftNode.Options(
                "1.2-" + node,
                new NodeFigures.Settings(false, List.of()),
                () -> stateBytesMax.applyAsLong(node),
                disks.apply(node),
                tolerance);
        var raftNode = new TestNode(
                new RaftNode(dependencies, options), dependencies.members().self());
        beforeStart.accept(node, raftNode);
        var life = raftNode.parts().lifecycle();
        exits.remove(node);
        life.start();
        nodes.put(node, raftNode);
        lives.put(node, life);
        return node(node);
    }

    Path data(String node) {
        return root.resolve(node);
    }

    /** Accepts the node's disk, as an operator does. */
    void acceptDisk(String node) throws IOException {
        Files.createFile(data(node).resolve(DataDirectory.ACCEPTANCE));
    }

    /** Removes the data of a stopped node in one step, because Ratis may still be storing a last vote. */
    void wipe(String node) throws IOException {
        Files.move(data(node), root.resolve("wiped-" + UUID.randomUUID()));
    }

    void stop(String node) {
        nodes.remove(node);
        var life = lives.remove(node);
        if (life != null) {
            life.stop();
        }
    }

    /** Stops the nodes together, without final snapshots, so that they must replay their logs. */
    void crash(Collection<String> victims) {
        victims.forEach(node -> RaftCrash.prepare(raftNode(node).groups()));
        stop(victims);
    }

    /** Returns the code with which the node's process would have exited, or null if it would still be running. */
    Integer exitCode(String node) {
        return exits.get(node);
    }

    /** Returns the data group as accessed through the given node. */
    DataGroup group(String node, int number) {
        return nodes.get(node).ports().group(number);
    }

    List<String> running() {
        return List.copyOf(nodes.keySet());
    }

    RatisCoordinationGroup node(String node) {
        return nodes.get(node).parts().services.coordination();
    }

    TestNode raftNode(String node) {
        return nodes.get(node);
    }

    List<String> followers() {
        return others(awaitLeader());
    }

    /** The running nodes except this one. */
    List<String> others(String node) {
        return running().stream().filter(other -> !other.equals(node)).toList();
    }

    String awaitLeader() {
        return awaitLeader(COORDINATION);
    }

    String awaitLeader(int group) {
        return awaitValue(
                () -> running().stream().filter(node -> leads(node, group)).findFirst(),
                () -> "no leader: " + describe());
    }

    private boolean leads(String node, int group) {
        return group == COORDINATION ? node(node).leads() : group(node, group).leads();
    }

    LocalGroup replica(String node, int group) {
        return raftNode(node).groups().get(1 + group);
    }

    /** Returns once the node leads the group. A transfer is aborted if it takes too long, or by an election. */
    void transferLeadership(int group, String to) {
        var failure = new AtomicReference<RuntimeException>();
        Eventually.until(
                () -> {
                    var leader = awaitLeader(group);
                    if (leader.equals(to)) {
                        return true;
                    }
                    try {
                        var peer = node(to).view().coordination().peer();
                        replica(leader, group).handOver(peer, 5_000);
                    } catch (IllegalStateException | UncheckedIOException e) {
                        failure.set(e);
                    }
                    return false;
                },
                () -> to + " does not lead: " + failure);
    }

    /**
     * Makes an observation that is meaningful only while all running nodes follow one leader. If the leadership has
     * changed meanwhile, the observation is discarded, whatever its result, and made again.
     *
     * @param observation receives the name of the leader
     */
    <T> T underOneLeader(int group, Function<String, T> observation) {
        return awaitValue(
                () -> {
                    var leader = awaitLeader(group);
                    long term = replica(leader, group).division().getInfo().getCurrentTerm();
                    if (!allFollow(group, leader, term)) {
                        return Optional.empty();
                    }
                    return Optional.of(observation.apply(leader)).filter(_ -> allFollow(group, leader, term));
                },
                () -> "no stable leader: " + describe());
    }

    private boolean allFollow(int group, String leader, long term) {
        var peer = replica(leader, group).division().getId();
        return leads(leader, group)
                && running().stream()
                        .map(node -> replica(node, group).division().getInfo())
                        .allMatch(info -> peer.equals(info.getLeaderId()) && info.getCurrentTerm() == term);
    }

    /** Applies the command to the coordination group exactly once, even if the leader changes. */
    Result submit(Command command) {
        return submit(new Request(new IdempotencyKey("", UUID.randomUUID().toString()), 1, null, command));
    }

    /** Sends a request with an idempotency key to the coordination group's leader, whichever node that is. */
    Result submit(Request request) {
        return acrossElections(() -> leader().submit(request).result());
    }

    /** Retries a repeatable call after the failures that a leader change causes, as a client does. */
    static <T> T acrossElections(Supplier<T> call) {
        var failure = new AtomicReference<ClusterException>();
        return awaitValue(
                () -> {
                    try {
                        return Optional.of(call.get());
                    } catch (NoLeaderException | NotLeaderException | OutcomeUnknownException e) {
                        failure.set(e);
                        return Optional.empty();
                    }
                },
                failure::toString);
    }

    /** Returns the value that ended the wait; a second lookup might find none. */
    static <T> T awaitValue(Supplier<Optional<T>> lookup, Supplier<String> failure) {
        var found = new AtomicReference<T>();
        Eventually.until(
                () -> {
                    lookup.get().ifPresent(found::set);
                    return found.get() != null;
                },
                failure);
        return found.get();
    }

    private String describe() {
        return running().stream().map(node -> node(node).view()).toList().toString();
    }

    RatisCoordinationGroup leader() {
        return node(awaitLeader());
    }

    @Override
    public void close() {
        stop(running());
    }

    /** Stops the nodes in parallel: each takes a second, while Ratis' log writer waits for more entries. */
    private void stop(Collection<String> stopped) {
        stopped.forEach(nodes::remove);
        var ending = stopped.stream()
                .map(lives::remove)
                .map(life -> Thread.ofVirtual().start(life::stop))
                .toList();
        for (var each : ending) {
            try {
                each.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
