package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.harness.Claimant;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.life.ClusterModel.Member;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.ScheduleAudit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.springframework.boot.ssl.pem.PemContent;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Runs the members of a {@link ClusterModel}, and gives an administrator access to them. */
final class Deployment implements AutoCloseable, ScheduleAudit.Requests {

    static final String COORDINATION = "coordination";
    static final List<String> DATA_GROUPS = List.of("data-0", "data-1");
    static final List<String> GROUPS =
            Stream.concat(Stream.of(COORDINATION), DATA_GROUPS.stream()).toList();
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    static final int CONNECTIONS_MAX = 500;

    private static final String API = "/api/v1";
    private static final String ADMIN_KEY = "hf_00000000000000aa_" + "A".repeat(43);
    private static final Path RELEASE = Path.of("target", "release", "holdfast.jar");
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /** Each vote needs a TLS handshake, which can take seconds on a machine that is too busy for bounds on speed. */
    private static final int ELECTION_MILLIS = Boolean.getBoolean("holdfast.speed") ? 1_500 : 4_000;

    /** The exit codes after which a node needs only a restart: an outdated disk and a rebuild. */
    private static final Set<Integer> RESTART_CODES = Set.of(74, 75);

    final ProcessCluster processes;

    private final ClusterModel model;
    private final boolean hasSoleFounder;
    private final ExternalSystems external;
    private final ClientAccess admin;
    private final HttpApi http;
    /** Other clusters, by the stopped node whose peer address they use. */
    private final Map<String, ProcessCluster> strangers = new TreeMap<>();

    /** The blocked links, by the node that counts as impaired. */
    private final Map<String, List<BlockedLink>> blockedLinks = new TreeMap<>();

    private record BlockedLink(String from, String to) {}

    private final Set<String> supervised = new TreeSet<>();
    private final Set<String> withSigningKeys = new TreeSet<>();

    /** @param hasRelays whether links can be blocked */
    Deployment(ClusterModel model, ExternalSystems external, boolean hasRelays) {
        this.model = model;
        hasSoleFounder = model.members.size() == 1;
        this.external = external;
        admin = new ClientAccess(ExternalSystems.PLAIN ? null : external.authority.trusted(), ADMIN_KEY);
        var plan = external.configure(ClusterPlan.of("life", model.members.size()))
                .watchedBy(admin)
                .withShortLog()
                .with("server.tomcat.max-connections", CONNECTIONS_MAX)
                .with("server.tomcat.connection-timeout", "1m")
                .with("holdfast.data-groups", DATA_GROUPS.size())
                .with("holdfast.verify.interval", "2m")
                .with("holdfast.raft.election-timeout-min", ELECTION_MILLIS + "ms")
                .with("holdfast.raft.election-timeout-max", 2 * ELECTION_MILLIS + "ms")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "0123456789abcdef".repeat(2))
                .with("holdfast.security.admin-key", ADMIN_KEY);
        processes = hasRelays ? ProcessCluster.withRelays(plan) : ProcessCluster.withoutRelays(plan);
        http = new HttpApi(processes::url, REQUEST_TIMEOUT, admin);
    }

    /** Returns a name with this prefix for a queue whose only shard is in the data group. */
    static String queueIn(String group, String prefix) {
        var slots = SlotTable.striped(DATA_GROUPS.size());
        return IntStream.range(0, HashSlots.COUNT)
                .mapToObj(number -> prefix + number)
                .filter(name ->
                        DATA_GROUPS.get(slots.group(HashSlots.of(name, 0))).equals(group))
                .findFirst()
                .orElseThrow();
    }

    // Processes

    void start(String node) {
        start(node, Map.of(), Map.of());
    }

    void start(String node, Map<String, String> overrides, Map<String, String> environment) {
        Optional.ofNullable(strangers.remove(node)).ifPresent(ProcessCluster::close);
        var properties = properties(node, overrides);
        if (model.released.contains(node)) {
            processes.start(node, PackagedJar.prepared(RELEASE), properties, environment);
        } else if (environment.isEmpty()) {
            processes.start(node, properties);
        } else {
            // A skewed clock must also affect the libraries, which needs a process.
            processes.start(node, PackagedJar.prepared(), properties, environment);
        }
        supervised.add(node);
        withSigningKeys.remove(node);
    }

    Claimant startNamesake(String node) {
        return processes.startNamesake(node, properties(node, Map.of()));
    }

    Claimant startCopy(String node, Path disk) throws IOException {
        return processes.startCopy(node, disk, properties(node, Map.of()));
    }

    private Map<String, String> properties(String node, Map<String, String> overrides) {
        var member = model.members.get(node);
        var properties = new TreeMap<>(overrides);
        model.settings.forEach((name, value) -> properties.put("holdfast." + name, value));
        properties.put("holdfast.node.role", member.role());
        properties.put("holdfast.node.zone", member.zone());
        var others = model.storageNodes().stream()
                .filter(other -> !other.equals(node))
                .toList();
        if (!member.isFounder()) {
            // A single address, so that the node must learn the membership from the cluster.
            var contact = others.stream()
                    .filter(other -> isUp(other) && !model.hasBlockedLinks(other))
                    .findFirst()
                    .orElse(others.getFirst());
            processes.prepareJoin(node);
            properties.put("holdfast.cluster.join", processes.peerAddress(contact));
        } else if (!model.members.values().stream().allMatch(Member::isFounder)) {
            properties.put(
                    hasSoleFounder ? "holdfast.cluster.join" : "holdfast.cluster.discover",
                    others.stream().map(processes::peerAddress).collect(Collectors.joining(",")));
        }
        return properties;
    }

    void stop(String node) {
        if (isUp(node)) {
            processes.stop(node, TIMEOUT);
        }
        kill(node);
    }

    void kill(String node) {
        supervised.remove(node);
        processes.killIfRunning(node);
    }

    /** Accepts the disk of a stopped node, in case it cannot be confirmed at the next start. */
    void acceptDisk(String node) throws IOException {
        Files.writeString(processes.dataDirectory(node).resolve(DataDirectory.ACCEPTANCE), "");
    }

    void replaceDisk(String node) {
        kill(node);
        processes.wipe(node);
        start(node);
    }

    /** Kills the node, and starts a namesake of another cluster at its peer address. */
    void reuseAddress(String node) {
        kill(node);
        var stranger = ProcessCluster.withoutRelays(external.configure(ClusterPlan.of("stranger", 0))
                .with("holdfast.security.authentication", "off")
                .watchedBy(admin));
        strangers.put(node, stranger);
        stranger.prepareJoin(node);
        stranger.start(
                node,
                Map.of(
                        "holdfast.cluster.name",
                        "other",
                        "holdfast.cluster.join",
                        "",
                        "holdfast.mirror.queues",
                        "false",
                        "holdfast.cluster.members",
                        node + "/127.0.0.1:" + processes.peerPort(node) + "/" + stranger.url(node),
                        "holdfast.node.peer-port",
                        Integer.toString(processes.peerPort(node))));
        Eventually.until(
                TIMEOUT,
                "the other cluster to be reported",
                () -> get("/cluster?figures=true").toString(),
                report -> report.contains("belongs to another cluster"));
    }

    /** Writes enough to the group for two snapshots, after which its members purge their logs. */
    void purgeLog(String group) {
        var queue = "/queues/" + queueIn(group, "filler");
        put(queue, Map.of("shards", 1, "ttl", "10s"));
        for (int i = 0; i < 2_300; i++) {
            post(queue + "/messages", Map.of("value", "x".repeat(500)));
        }
    }

    /** Blocks the peer connections that one node opens to another, until the impaired one of them is revived. */
    void block(String impaired, String from, String to, boolean rejects) {
        blockedLinks.computeIfAbsent(impaired, _ -> new ArrayList<>()).add(new BlockedLink(from, to));
        if (rejects) {
            processes.refuse(from, to);
        } else {
            processes.cut(from, to);
        }
    }

    void revive(String node) {
        blockedLinks.getOrDefault(node, List.of()).forEach(link -> processes.heal(link.from(), link.to()));
        blockedLinks.remove(node);
        if (processes.isPaused(node)) {
            processes.resume(node);
        } else if (!supervised.contains(node)) {
            start(node);
        }
    }

    /** Restarts these nodes if they have exited, as a service manager would. No other node may exit. */
    void supervise(Set<String> impaired) {
        for (var node : List.copyOf(supervised)) {
            processes.exitCode(node).ifPresent(code -> {
                if (!impaired.contains(node) || !RESTART_CODES.contains(code)) {
                    var log = processes.logs(node);
                    throw new AssertionError("%s exited with code %d: ...%s"
                            .formatted(node, code, log.substring(Math.max(0, log.length() - 1_500))));
                }
                start(node);
            });
        }
    }

    boolean isUp(String node) {
        return supervised.contains(node) && processes.isRunning(node) && !processes.isPaused(node);
    }

    // Probes

    boolean isListening(String node) {
        return http.get(node, "/livez") instanceof Answered;
    }

    boolean isReady(String node) {
        return isSuccess(http.get(node, "/readyz"));
    }

    /** Makes the intact nodes fetch the issuer's keys, as they would have done in a longer life. */
    void presentToken() {
        withSigningKeys.clear();
        try (var user = new HttpApi(processes::url, REQUEST_TIMEOUT, admin.with(external.token()))) {
            model.intactNodes().stream()
                    .filter(node -> isSuccess(user.get(node, API + "/me")))
                    .forEach(withSigningKeys::add);
        }
    }

    /** Whether all running nodes can verify a token. One that starts during an outage of the issuer cannot. */
    boolean canVerifyTokens() {
        return !model.issuerStopped || withSigningKeys.containsAll(model.nodes(this::isUp));
    }

    boolean servesCurrentCertificate(String node) {
        var url = processes.url(node);
        try (var socket = (SSLSocket)
                external.authority.trusted().getSocketFactory().createSocket(url.getHost(), url.getPort())) {
            socket.setSoTimeout((int) REQUEST_TIMEOUT.toMillis());
            var current = PemContent.load(external.authority.certificate(node)).getCertificates();
            return current.contains(socket.getSession().getPeerCertificates()[0]);
        } catch (IOException _) {
            return false;
        }
    }

    // Requests

    Reply get(String node, String path) {
        return http.get(node, API + path);
    }

    /** Returns the first successful response of an intact node, or a missing node. */
    @Override
    public JsonNode get(String path) {
        return model.intactNodes().stream()
                .map(node -> get(node, path))
                .filter(Deployment::isSuccess)
                .map(reply -> ((Answered) reply).body())
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    @Override
    public JsonNode post(String path, Map<String, ?> body) {
        return change(path, (node, key) -> http.post(node, API + path, body, key));
    }

    @Override
    public JsonNode put(String path, Map<String, ?> body) {
        return change(path, (node, key) -> http.put(node, API + path, body, key));
    }

    void delete(String path) {
        change(path, (node, key) -> http.delete(node, API + path, key));
    }

    private JsonNode change(String path, BiFunction<String, String, Reply> request) {
        var key = UUID.randomUUID().toString();
        var node = model.intactNodes().getFirst();
        return ((Answered) Eventually.until(
                        TIMEOUT, path + " to succeed", () -> request.apply(node, key), Deployment::isSuccess))
                .body();
    }

    static boolean isSuccess(Reply reply) {
        return reply instanceof Answered answered && answered.status() / 100 == 2;
    }

    record CommandResult(int exitCode, String output) {

        void assertSuccess() {
            assertThat(exitCode).as(output).isZero();
        }
    }

    /** Runs the command line against an intact node. */
    CommandResult command(String... arguments) {
        var builder = CommandLineProgram.process(arguments);
        builder.environment()
                .put(
                        "HOLDFAST_URL",
                        processes.url(model.intactNodes().getFirst()).toString());
        builder.environment().put("HOLDFAST_KEY", ADMIN_KEY);
        builder.environment().put("HOLDFAST_CA", external.authority.root().toString());
        try {
            var process = builder.start();
            var output = process.inputReader().readAllAsString();
            System.out.println(builder.command() + "\n" + output);
            return new CommandResult(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        http.close();
        strangers.values().forEach(ProcessCluster::close);
        processes.close();
    }
}
