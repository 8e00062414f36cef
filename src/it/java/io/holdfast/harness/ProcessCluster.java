package io.holdfast.harness;

import static java.util.stream.Collectors.joining;

import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/**
 * A local cluster of complete nodes, embedded or as processes, with fault injection. Nodes are named n1, n2 and so on.
 * They connect through relays in this JVM, so that individual links can be cut.
 */
public final class ProcessCluster implements AutoCloseable {

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TERMINATE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Path DIRECTORIES = Path.of("target", "processes");
    private static final Path FAILURES = Path.of("target", "process-failures");

    private static final Pattern ALARM = Pattern.compile("verdict=(DIVERGED|CONFLICTING|DISPUTED)");

    private final ClusterPlan plan;
    private final boolean isRelayed;
    private final Path directory;
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    private final Map<String, Relay> relays = new ConcurrentSkipListMap<>();
    private final List<Node> claimants = new CopyOnWriteArrayList<>();
    private final Set<String> joined = new ConcurrentSkipListSet<>();
    private final Map<String, Map<String, String>> nodeProperties = new ConcurrentSkipListMap<>();
    private final Links links = new Links();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpApi looks;
    private final Thread lastResort = new Thread(this::killAll, "kill the nodes of an abandoned cluster");
    private final NameService nameService;
    private boolean evidenceKept;
    private boolean expectsAlarms;

    private ProcessCluster(ClusterPlan plan, boolean isRelayed) {
        this.isRelayed = isRelayed;
        this.plan = plan;
        this.looks = new HttpApi(this::url, PROBE_TIMEOUT, plan.access());
        try {
            Files.createDirectories(DIRECTORIES);
            this.directory = Files.createTempDirectory(DIRECTORIES.toAbsolutePath(), plan.name() + "-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        IntStream.rangeClosed(1, plan.nodes()).mapToObj(number -> "n" + number).forEach(this::add);
        this.nameService = new NameService(directory, names());
        Runtime.getRuntime().addShutdownHook(lastResort);
    }

    /** Creates a cluster whose nodes the caller starts. They connect directly, so their links cannot be controlled. */
    public static ProcessCluster withoutRelays(ClusterPlan plan) {
        return new ProcessCluster(plan, false);
    }

    /** Creates a cluster whose nodes the caller starts, and whose links can be controlled. */
    public static ProcessCluster withRelays(ClusterPlan plan) {
        return new ProcessCluster(plan, true);
    }

    /** Starts all nodes, and waits until they are ready and have a leader. */
    public static ProcessCluster open(ClusterPlan plan) {
        return open(plan, _ -> {});
    }

    /** @param layout configures the links before the nodes start */
    public static ProcessCluster open(ClusterPlan plan, Consumer<Links> layout) {
        return open(plan, layout, READY_TIMEOUT);
    }

    static ProcessCluster open(ClusterPlan plan, Consumer<Links> layout, Duration readyTimeout) {
        SharedProcessCluster.close();
        var cluster = new ProcessCluster(plan, true);
        try {
            layout.accept(cluster.links);
            cluster.names().forEach(cluster::start);
            cluster.names().forEach(node -> cluster.awaitReady(node, readyTimeout));
            cluster.awaitLeader();
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.keepArtifacts();
            cluster.close();
            throw e;
        }
    }

    public List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    public List<String> namesWithout(String node) {
        return names().stream().filter(name -> !name.equals(node)).toList();
    }

    public URI url(String node) {
        return plan.access().at(node(node).httpPort());
    }

    public long pid(String node) {
        return node(node).pid();
    }

    /** Gives a stopped node another peer address. */
    public void changePeerPort(String node) {
        node(node).changePeerPort();
        relays.put(node, relayTo(node(node))).close();
    }

    public int peerPort(String node) {
        return node(node).peerPort();
    }

    public Path dataDirectory(String node) {
        return node(node).dataDirectory();
    }

    /** A directory for a test's diagnostics; it is kept or deleted together with the logs and data. */
    public Path directory() {
        return directory;
    }

    // Processes

    /** Sets a property of one node, from its next start. */
    public void configure(String node, String property, String value) {
        nodeProperties.computeIfAbsent(node, _ -> new LinkedHashMap<>()).put(property, value);
    }

    public void start(String node) {
        start(node, Map.of());
    }

    /** Starts the node with additional properties that apply only to this start. */
    public void start(String node, Map<String, String> overrides) {
        start(node(node), properties(node(node), joined.contains(node), overrides));
    }

    private void start(Node node, Map<String, String> properties) {
        if (plan.isEmbedded()) {
            node.startEmbedded(properties);
        } else {
            node.startProcess(withNames(plan.processJar()), properties, plan.environment());
        }
    }

    private PackagedJar withNames(PackagedJar jar) {
        return plan.usesNames() ? jar.withOption(nameService.jvmOption()) : jar;
    }

    /** Starts a new node with an empty disk, which asks to join under the name of this node. */
    public Claimant startNamesake(String node, Map<String, String> overrides) {
        var namesake = addClaimant(node);
        start(namesake, properties(namesake, true, overrides));
        return new Claimant(namesake);
    }

    /** Starts a second node with the settings of this node, other addresses, and a copy of the given data directory. */
    public Claimant startCopy(String node, Path disk, Map<String, String> overrides) throws IOException {
        var copy = addClaimant(node);
        FileSystemUtils.copyRecursively(disk, copy.dataDirectory());
        start(copy, properties(copy, joined.contains(node), overrides));
        return new Claimant(copy);
    }

    private Node addClaimant(String name) {
        var claimant = new Node(name, directory.resolve(name + "-claimant-" + (claimants.size() + 1)));
        claimants.add(claimant);
        return claimant;
    }

    /** Replaces an embedded node with a process until its next start, and waits until it is ready. */
    public void requireProcess(String node) {
        if (node(node).isEmbedded()) {
            kill(node);
            start(node, plan.processJar());
            awaitReady(node);
        }
    }

    /** Starts the node as a process with this jar, whatever the plan says. */
    public void start(String node, PackagedJar jar) {
        start(node, jar, Map.of(), plan.environment());
    }

    /** Starts the node as a process, with additional properties and an environment that apply only to this start. */
    public void start(String node, PackagedJar jar, Map<String, String> overrides, Map<String, String> environment) {
        node(node).startProcess(withNames(jar), properties(node(node), joined.contains(node), overrides), environment);
    }

    /** Shuts the node down gracefully, as SIGTERM does, and waits for its exit. */
    public void stop(String node) {
        stop(node, TERMINATE_TIMEOUT);
    }

    public void stop(String node, Duration limit) {
        node(node).terminate(limit);
    }

    /** Ends the node abruptly, as SIGKILL does. */
    public void kill(String node) {
        node(node).kill();
    }

    public void killIfRunning(String node) {
        node(node).killIfRunning();
    }

    public void pause(String node) {
        node(node).pause();
    }

    public void resume(String node) {
        node(node).resume();
    }

    public void restart(String node) {
        stop(node);
        start(node);
    }

    /** Deletes the data of a node that is down. */
    public void wipe(String node) {
        node(node).wipe();
    }

    public boolean isRunning(String node) {
        return node(node).isAlive();
    }

    public boolean isPaused(String node) {
        return node(node).isPaused();
    }

    public OptionalInt exitCode(String node) {
        return node(node).exitCode();
    }

    public int awaitExit(String node, Duration limit) {
        return node(node).awaitExit(limit);
    }

    /** The node's log output since its last start. */
    public String logs(String node) {
        return node(node).log();
    }

    /** Starts a new or wiped node that joins through the existing nodes. */
    public void join(String node) {
        prepareJoin(node);
        start(node);
    }

    /** Makes the node join through the existing nodes at its next start. */
    public void prepareJoin(String node) {
        if (!nodes.containsKey(node)) {
            add(node);
        }
        joined.add(node);
    }

    private void add(String name) {
        var node = new Node(name, directory.resolve(name));
        nodes.put(name, node);
        relays.put(name, relayTo(node));
    }

    private Relay relayTo(Node node) {
        return new Relay(
                node.name(), node.peerPort(), links, (socket, _) -> originOf(socket.getPort(), socket.getLocalPort()));
    }

    // Links

    public Links links() {
        return links;
    }

    public NameService nameService() {
        return nameService;
    }

    /** Blocks all existing and new connections from one node to the other, so that its calls hang. */
    public void cut(String from, String to) {
        links.cut(link(from, to));
    }

    /** Blocks everything that one node sends to the other, both requests and responses. */
    public void mute(String from, String to) {
        links.mute(link(from, to));
    }

    /** Resets all existing and new connections from one node to the other. */
    public void refuse(String from, String to) {
        links.refuse(link(from, to));
        relays.get(to).reset(from);
    }

    public void heal(String from, String to) {
        links.heal(link(from, to));
    }

    /** Delays all traffic from one node to the other. */
    public void delay(String from, String to, Duration time) {
        links.delay(link(from, to), time);
    }

    /** Cuts a node off from all its peers, both ways. Clients still reach it. */
    public void isolate(String node) {
        for (var peer : namesWithout(node)) {
            cut(node, peer);
            cut(peer, node);
        }
    }

    public void healAll() {
        links.healAll();
        nameService.heal();
    }

    /** Undoes all node and link faults, and waits for a leader. */
    public void repair() {
        healAll();
        for (var node : nodes.values()) {
            if (node.isPaused()) {
                node.resume();
            }
            if (!node.isAlive()) {
                start(node.name());
            }
        }
        awaitReady();
        awaitLeader();
    }

    // Cluster status

    /** Waits until every running node is ready. */
    public void awaitReady() {
        for (var node : nodes.values()) {
            if (node.isAlive()) {
                awaitReady(node.name());
            }
        }
    }

    public void awaitReady(String node) {
        awaitReady(node, READY_TIMEOUT);
    }

    public void awaitReady(String node, Duration limit) {
        Eventually.until(limit, node + " to be ready", () -> readiness(node), "200"::equals);
    }

    /** The ready node that claims leadership in the highest term. */
    public String awaitLeader() {
        return awaitLeader(LEADER_TIMEOUT);
    }

    String awaitLeader(Duration limit) {
        return awaitLeader(limit, "a leader", _ -> true);
    }

    /** Waits for a leader other than this node, which may still consider itself the leader. */
    public String awaitLeaderOtherThan(String old) {
        return awaitLeader(LEADER_TIMEOUT, "a leader other than " + old, leader -> !leader.equals(old));
    }

    /** Returns the leader that was observed, because a second query might find a different one. */
    private String awaitLeader(Duration limit, String wanted, Predicate<String> isWanted) {
        var found = new AtomicReference<String>();
        Eventually.until(limit, wanted, this::views, seen -> {
            leaderIn(seen).filter(isWanted).ifPresent(found::set);
            return found.get() != null;
        });
        return found.get();
    }

    /** The response of {@code /actuator/raft}. Retries, because a busy node can miss the short timeout of a probe. */
    JsonNode status(String node) {
        return Eventually.until(
                        STATUS_TIMEOUT, node + " to report its status", () -> statusIfAny(node), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<JsonNode> statusIfAny(String node) {
        return looks.get(node, "/actuator/raft") instanceof Answered answered && answered.status() == 200
                ? Optional.of(answered.body())
                : Optional.empty();
    }

    public RaftView view(String node) {
        return RaftView.of(status(node));
    }

    /** The views of the nodes that respond. All are queried concurrently, because some may hang. */
    public List<RaftView> views() {
        var asked = askAll(nodes.values().stream()
                .filter(node -> node.isAlive() && !node.isPaused())
                .<Callable<Optional<RaftView>>>map(node -> () -> viewIfAny(node.name()))
                .toList());
        return asked.stream().flatMap(Optional::stream).toList();
    }

    // Shutdown

    /** Disables {@link #assertNoAlarm}, for tests that deliberately make replicas diverge. */
    public void expectAlarms() {
        expectsAlarms = true;
    }

    /**
     * Asserts that no node logged a replica divergence. Faults that Raft tolerates must not even cause a false alarm.
     */
    void assertNoAlarm() {
        var alarms = expectsAlarms
                ? List.of()
                : nodes.values().stream()
                        .flatMap(node -> node.logLines(ALARM).stream())
                        .toList();
        if (!alarms.isEmpty() && !evidenceKept) {
            keepArtifacts();
            throw new AssertionError("replicas differ: " + alarms);
        }
    }

    /** Keeps the logs, data and thread dumps for failure analysis. */
    public void keepArtifacts() {
        evidenceKept = true;
    }

    @Override
    public void close() {
        if (evidenceKept) {
            nodes.values().forEach(Node::dumpThreads);
        }
        killAll();
        relays.values().forEach(Relay::close);
        looks.close();
        threads.close();
        Runtime.getRuntime().removeShutdownHook(lastResort);
        try {
            assertNoAlarm();
        } finally {
            if (evidenceKept) {
                keep();
            } else {
                Node.delete(directory);
            }
        }
    }

    private void keep() {
        try {
            Files.createDirectories(FAILURES);
            var kept = FAILURES.toAbsolutePath().resolve(directory.getFileName());
            Files.move(directory, kept);
            System.err.println("logs and data of the failed cluster are in " + kept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void killAll() {
        nodes.values().forEach(Node::killIfRunning);
        claimants.forEach(Node::killIfRunning);
    }

    private Map<String, String> properties(Node node, boolean joins, Map<String, String> overrides) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("server.address", "127.0.0.1");
        properties.put("server.port", Integer.toString(node.httpPort()));
        properties.put("holdfast.node.id", node.name());
        properties.put("holdfast.node.data-dir", node.dataDirectory().toString());
        properties.put("holdfast.node.peer-host", "127.0.0.1");
        properties.put("holdfast.node.peer-port", Integer.toString(node.peerPort()));
        if (joins) {
            properties.put("holdfast.cluster.members", entry(node));
            properties.put(
                    "holdfast.cluster.join",
                    namesWithout(node.name()).stream()
                            .filter(this::isRunning)
                            .map(this::peerAddress)
                            .collect(joining(",")));
        } else {
            properties.put("holdfast.cluster.members", members(node));
        }
        plan.properties().forEach((name, value) -> properties.put(name, value.replace("{node}", node.name())));
        properties.putAll(nodeProperties.getOrDefault(node.name(), Map.of()));
        properties.putAll(overrides);
        return properties;
    }

    /** The member list of the founding nodes. A claimant lists itself in place of the node whose name it has. */
    private String members(Node self) {
        return IntStream.rangeClosed(1, plan.nodes())
                .mapToObj(number -> "n" + number)
                .map(name -> entry(name.equals(self.name()) ? self : node(name)))
                .collect(joining(","));
    }

    private String entry(Node node) {
        var forward = plan.usesNames() ? "|http://" + NameService.hostOf(node.name()) + ":" + node.httpPort() : "";
        var peer = claimants.contains(node) ? "127.0.0.1:" + node.peerPort() : peerAddress(node.name());
        return node.name() + "/" + peer + "/" + plan.access().at(node.httpPort()) + forward;
    }

    /** The address at which its peers reach the node. */
    public String peerAddress(String node) {
        return (plan.usesNames() ? NameService.hostOf(node) : "127.0.0.1") + ":"
                + (isRelayed ? relays.get(node).port() : peerPort(node));
    }

    private @Nullable String originOf(int clientPort, int relayPort) {
        Map<String, Long> pids = new LinkedHashMap<>();
        var origins = new LinkedHashMap<>(nodes);
        claimants.forEach(claimant -> origins.put("claimant " + claimant.peerPort(), claimant));
        for (var origin : origins.entrySet()) {
            var node = origin.getValue();
            if (node.connectsFrom(clientPort)) {
                return origin.getKey();
            }
            if (node.isAlive() && !node.isEmbedded()) {
                pids.put(origin.getKey(), node.pid());
            }
        }
        return Links.supported()
                ? SocketOwners.ownerOf(clientPort, relayPort, pids).orElse(null)
                : "unknown";
    }

    private Link link(String from, String to) {
        if (!Links.supported()) {
            throw new IllegalStateException("single links cannot be controlled on this platform");
        }
        return new Link(node(from).name(), node(to).name());
    }

    public Node node(String name) {
        var node = nodes.get(name);
        if (node == null) {
            throw new NoSuchElementException("no node " + name + " in " + names());
        }
        return node;
    }

    private String readiness(String node) {
        if (!isRunning(node)) {
            throw new AssertionError("%s exited with code %s; its log ends with%n%s"
                    .formatted(node, exitCode(node), node(node).logTail(40)));
        }
        return switch (looks.get(node, "/actuator/health/readiness")) {
            case Answered answered when answered.status() == 200 && allGroupsAreReady(answered.body()) -> "200";
            case Reply other -> other.toString();
        };
    }

    /** A node is ready even if one of its data groups is not. A spare has no groups. */
    private static boolean allGroupsAreReady(JsonNode health) {
        return health.findValue("spare") != null
                || health.findValues("ready").stream().allMatch(JsonNode::asBoolean);
    }

    private Optional<RaftView> viewIfAny(String node) {
        try {
            return statusIfAny(node).map(RaftView::of);
        } catch (NoSuchElementException _) {
            return Optional.empty();
        }
    }

    private Optional<String> leaderIn(Collection<RaftView> views) {
        var highest =
                views.stream().max(Comparator.comparingLong(RaftView::term).thenComparing(RaftView::leads));
        return highest.filter(view -> view.leads() && readiness(view.node()).equals("200"))
                .map(RaftView::node);
    }

    private <T> List<T> askAll(List<Callable<T>> questions) {
        try {
            List<T> answers = new ArrayList<>();
            for (Future<T> answer : threads.invokeAll(questions)) {
                answers.add(answer.resultNow());
            }
            return answers;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking the nodes", e);
        }
    }
}
