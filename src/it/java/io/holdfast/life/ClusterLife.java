package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import io.holdfast.harness.BlockedHttpPort;
import io.holdfast.harness.Claimant;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.WallClocks;
import io.holdfast.life.Action.Kind;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.ScheduleAudit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Applies actions to a cluster under traffic, and checks the guarantees during and after each. */
final class ClusterLife implements AutoCloseable {

    private static final Duration GAP_MAX = Duration.ofSeconds(10);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LINK_DETECTION = Duration.ofSeconds(5);
    private static final Duration LEADERSHIP_WAIT = Duration.ofSeconds(20);
    private static final String SCHEDULED_QUEUE = Deployment.queueIn(Deployment.DATA_GROUPS.getLast(), "ticks");
    private static final ClusterReport NO_REPORT = new ClusterReport(MissingNode.getInstance());
    private static final Pattern REFUSAL = Pattern.compile("verdict=(DIVERGED|DISPUTED)|does not vote, because");

    private final Path directory;
    private final boolean hasRelays;
    private final ClusterModel model = new ClusterModel();
    private final Canaries canaries = new Canaries();
    private final DiagnosisAudit diagnosis = new DiagnosisAudit(model);
    private final ExternalSystems external;
    private final Traffic traffic;

    /** The nodes that are impaired at any time during the current action. */
    private final Set<String> impaired = new TreeSet<>();

    /** The nodes that were impaired before the current action. */
    private Set<String> impairedBefore = Set.of();

    private Deployment deployment;
    private ClusterReport report = NO_REPORT;

    /** The report after the last membership change, to whose fault tolerance the cluster must return. */
    private ClusterReport baseline = NO_REPORT;

    private volatile JsonNode apiKey;
    private ScheduleAudit schedule;
    private boolean sawClientCopies;
    private boolean passed;

    /** @param actions the actions that will be applied; the nodes connect through relays only if these block a link */
    ClusterLife(Path directory, List<Action> actions) throws IOException, JOSEException {
        hasRelays = actions.stream().anyMatch(action -> action.kind().blocksLink());
        this.directory = directory;
        external = new ExternalSystems(directory);
        traffic = new Traffic();
    }

    void apply(Action action) throws IOException, JOSEException {
        if (deployment == null && action.kind() != Kind.SET && action.kind() != Kind.FOUND) {
            throw new IllegalArgumentException(action + " needs a cluster: begin with found");
        }
        if (action.kind() == Kind.HEAL && model.redisStopped) {
            external.redis.start();
        }
        boolean wasBusy = !model.idle;
        impairedBefore = Set.copyOf(model.faults.keySet());
        impaired.clear();
        impaired.addAll(impairedBefore);
        if (action.kind() == Kind.RESTORE) {
            // Writes after a backup are lost by design, so the applications stop first.
            traffic.close();
            backUp();
        }
        model.apply(action);
        impaired.addAll(model.faults.keySet());
        long begun = System.nanoTime();
        perform(action);
        if (deployment != null) {
            // Nodes cannot forward requests across a skew of hours. BlockedLinksIT bounds the gap after a blocked link.
            boolean isContinuous = wasBusy
                    && !action.kind().blocksLink()
                    && !Set.of(Kind.FOUND, Kind.RESTORE, Kind.SKEW_CLOCK, Kind.USE_TOLERANCE)
                            .contains(action.kind());
            checkService(action, isContinuous ? begun : System.nanoTime());
        }
    }

    private void perform(Action action) throws IOException, JOSEException {
        var node = action.target();
        switch (action.kind()) {
            case FOUND -> found();
            case RESTORE -> restore();
            case ADD -> {
                external.certify(List.of(node));
                if (model.storageNodes().equals(List.of("n1", node))) {
                    // A sole founder admits a voter only once it is configured to join.
                    impaired.add("n1");
                    deployment.processes.prepareJoin(node);
                    restart("n1");
                }
                deployment.start(node);
                awaitNewMembership();
            }
            case REMOVE -> {
                deployment.delete("/cluster/nodes/" + node);
                await(node + " to be removed", () -> refresh().standing(node), "REMOVED"::equals);
                deployment.kill(node);
                awaitNewMembership();
            }
            case UPGRADE -> {
                impaired.add(node);
                restart(node);
                awaitReadiness();
            }
            case RESTART -> restart(node);
            case KILL -> deployment.kill(node);
            case PAUSE -> deployment.processes.pause(node);
            case LOSE_ZONE -> model.inZone(action.target()).forEach(deployment::kill);
            case REPLACE_DISK -> deployment.replaceDisk(node);
            case COPY_DISK -> copyDisk(node);
            case ROLL_BACK -> {
                deployment.kill(node);
                copy(directory.resolve(node), deployment.processes.dataDirectory(node));
                deployment.start(node);
            }
            case ALTER_LOG -> {
                var groups = Deployment.GROUPS.stream()
                        .filter(group -> report.members(group).contains(node))
                        .toList();
                canaries.alter(deployment, node, groups.get(action.number() % groups.size()));
                deployment.start(node);
            }
            case SKEW_CLOCK -> skewClock(node);
            case MISS_LOG -> {
                deployment.kill(node);
                Deployment.DATA_GROUPS.stream()
                        .filter(group -> report.members(group).contains(node))
                        .findFirst()
                        .ifPresent(deployment::purgeLog);
            }
            case MOVE -> {
                impaired.add(node);
                deployment.kill(node);
                deployment.processes.changePeerPort(node);
                deployment.start(node);
                awaitStability();
            }
            case REUSE_ADDRESS -> deployment.reuseAddress(node);
            case BLOCK_HTTP -> blockLeader();
            case BLOCK_IN, BLOCK_OUT -> blockLink(action);
            case NAMESAKE -> awaitRefusal(node, refresh().identity(node), deployment.startNamesake(node));
            case START_COPY ->
                awaitRefusal(node, refresh().identity(node), deployment.startCopy(node, directory.resolve(node)));
            case KEEP_ONLY -> keepOnly(action.arguments());
            case USE_TOLERANCE -> useTolerance(action.number());
            case ROTATE_KEY -> {
                var previous = apiKey.path("key").asString();
                createKey();
                deployment.delete("/keys/" + previous);
            }
            case ROTATE_TOKEN -> external.rotateToken();
            case ROTATE_CERTIFICATES -> {
                external.certify(model.nodes());
                awaitIntactNodes(
                        "serve their new certificates",
                        one -> ExternalSystems.PLAIN || deployment.servesCurrentCertificate(one));
            }
            case STOP_ISSUER -> {
                deployment.presentToken();
                external.setIssuerSilent(true);
            }
            case STOP_REDIS -> external.redis.kill();
            case BACK_UP -> backUp();
            case REPAIR -> {
                deployment.revive(node);
                awaitStability();
            }
            case HEAL -> heal();
            case AWAIT_REFUSAL ->
                await(node + " to withhold a replica", () -> deployment.processes.logs(node), REFUSAL.asPredicate());
            case WAIT -> observe(Duration.ofSeconds(action.number()), () -> false);
            case SET, IDLE, BUSY, ABANDON -> {}
        }
    }

    // Procedures

    private void found() {
        startFounders(Map.of());
        createKey();
        deployment.put("/caches/" + Application.CACHE, Map.of("clientCopies", true, "ttl", "1d"));
        var jobs = Map.of("shards", 1, "visibility", Application.VISIBILITY.toSeconds() + "s", "failuresMax", 100);
        for (var group : Deployment.DATA_GROUPS) {
            deployment.put("/queues/" + Deployment.queueIn(group, "jobs"), jobs);
            deployment.put("/queues/" + Deployment.queueIn(group, "canaries"), Map.of("shards", 1, "ttl", "8h"));
            canaries.renew(deployment, group);
        }
        deployment.put("/caches/" + Application.CONFIGURATION, Map.of("eviction", "none"));
        var subscription = Map.of(
                "topic", Application.TOPIC, "visibility", Application.VISIBILITY.toSeconds() + "s", "failuresMax", 100);
        Application.SUBSCRIPTIONS.forEach(queue -> await(
                "the subscription " + queue,
                () -> deployment.put("/queues/" + queue, subscription),
                created -> created.path("pendingShards").isEmpty()));
        DeliveryLimits.create(deployment);
        schedule = new ScheduleAudit(deployment, SCHEDULED_QUEUE);
        connect();
    }

    private void restore() {
        canaries.forgetLocks();
        startFounders(Map.of("holdfast.restore", archive()));
        if (!ExternalSystems.PLAIN) {
            awaitMirror("foreign");
            deployment.command("mirror", "discard").assertSuccess();
        }
        connect();
    }

    private void startFounders(Map<String, String> properties) {
        try (var _ = deployment) {
            deployment = new Deployment(model, external, hasRelays);
        }
        external.certify(model.nodes());
        model.nodes().forEach(node -> deployment.start(node, properties, Map.of()));
        awaitNewMembership();
    }

    private void connect() {
        var urls = model.nodes().stream()
                .map(node -> deployment.processes.url(node).toString())
                .toList();
        traffic.connect(
                urls, external.authority.trusted(), () -> apiKey.path("token").asString(), external::token);
    }

    /** Repeats the request if its response was lost, because a replayed response lacks the secret. */
    private void createKey() {
        apiKey = await(
                "an API key",
                () -> deployment.post("/keys", Map.of("principal", "producer", "role", "writer")),
                key -> key.hasNonNull("token"));
    }

    private void restart(String node) {
        deployment.stop(node);
        deployment.start(node);
    }

    /** The node starts nine hours ahead. Its clock is corrected once it has had the chance to lead. */
    private void skewClock(String node) {
        deployment.stop(node);
        WallClocks.writeOffset(deployment.processes, node, Duration.ofHours(9));
        deployment.start(node, Map.of(), WallClocks.adjustable());
        awaitReadiness();
        observe(LEADERSHIP_WAIT, () -> new ClusterReport(deployment.get("/cluster")).leadsDataGroup(node));
        canaries.check(deployment, node, Deployment.GROUPS);
        WallClocks.writeOffset(deployment.processes, node, Duration.ZERO);
        if (report.members(Deployment.COORDINATION).equals(List.of(node))) {
            // The clock of a sole voter is a majority, so the schedule has run ahead. A restart ends the skew at once.
            restart(node);
            awaitReadiness();
            deployment.delete("/queues/" + SCHEDULED_QUEUE);
            schedule = new ScheduleAudit(deployment, SCHEDULED_QUEUE);
        }
    }

    private void blockLeader() {
        var leader = await("a leader", () -> refresh().leader(), Predicate.not(String::isEmpty));
        var witness = model.nodes(node -> !node.equals(leader)).getFirst();
        // The detection takes longer than the bound on gaps allows.
        impaired.addAll(model.nodes());
        try (var _ = new BlockedHttpPort(deployment.processes.url(leader), Deployment.CONNECTIONS_MAX)) {
            Eventually.until(
                    Deployment.TIMEOUT,
                    "another leader",
                    () -> deployment.get(witness, "/cluster"),
                    reply -> reply instanceof Answered answer
                            && !Set.of("", leader).contains(new ClusterReport(answer.body()).leader()));
        }
        // Otherwise the node would decline leadership for a while.
        restart(leader);
        awaitStability();
    }

    private void blockLink(Action action) {
        var node = action.target();
        var peer = action.arguments().get(1);
        boolean isIncoming = action.kind() == Kind.BLOCK_IN;
        deployment.block(
                node,
                isIncoming ? peer : node,
                isIncoming ? node : peer,
                action.arguments().contains("reject"));
        // Until the nodes have noticed the fault, their readiness and their leases describe the previous state.
        observe(LINK_DETECTION, () -> false);
        await(
                "every ready node to serve",
                () -> model.nodes(one -> deployment.isReady(one)
                        && !report.standing(one).equals("SPARE")
                        && !canaries.areServedBy(deployment, one, report.groupsSurviving(model.faults.keySet()))),
                List::isEmpty);
    }

    /** Requires that the second claimant of the node's name exits, and that the node keeps its identity. */
    private void awaitRefusal(String node, List<String> identity, Claimant claimant) {
        try (claimant) {
            await("the second " + node + " to exit", claimant::exitCode, OptionalInt::isPresent);
            claimant.assertRefused();
        }
        awaitStability();
        assertThat(report.identity(node)).as("the identity of %s", node).isEqualTo(identity);
    }

    private void keepOnly(List<String> majority) throws IOException {
        impaired.addAll(model.nodes());
        model.nodes().forEach(deployment::kill);
        // A node that failed earlier cannot tell whether the disks of the others are older copies.
        for (var node : Collections.disjoint(majority, impairedBefore) ? List.<String>of() : majority) {
            deployment.acceptDisk(node);
        }
        majority.stream().sorted().forEach(deployment::start);
        awaitIntactNodes("listen", deployment::isListening);
        long started = System.nanoTime();
        var groups = report.groupsSurviving(model.faults.keySet());
        groups.forEach(group -> await(
                group + " to serve",
                () -> canaries.areServedBy(deployment, majority.getFirst(), List.of(group)),
                Boolean::booleanValue));
        new SpeedBound("recovery of " + majority, RECOVERY_MAX).check(Duration.ofNanos(System.nanoTime() - started));
    }

    /** Kills as many random nodes as the cluster claims to tolerate, checks the service, and starts them again. */
    private void useTolerance(long seed) throws IOException, JOSEException {
        var victims = new ArrayList<>(model.storageNodes());
        Collections.shuffle(victims, new SplittableRandom(seed));
        for (var victim : victims.subList(0, refresh().toleratedNodes())) {
            apply(Kind.KILL.of(victim));
        }
        assertThat(report.groupsSurviving(model.faults.keySet())).isEqualTo(Deployment.GROUPS);
        for (var victim : List.copyOf(model.faults.keySet())) {
            apply(Kind.REPAIR.of(victim));
        }
    }

    private void backUp() throws IOException {
        Files.deleteIfExists(Path.of(archive()));
        deployment.command("backup", "save", archive()).assertSuccess();
        deployment.command("backup", "verify", archive()).assertSuccess();
    }

    private String archive() {
        return directory.resolve("backup.tar").toString();
    }

    private void copyDisk(String node) throws IOException {
        boolean isUp = deployment.isUp(node);
        if (isUp) {
            deployment.processes.pause(node);
        }
        copy(deployment.processes.dataDirectory(node), directory.resolve(node));
        if (isUp) {
            deployment.processes.resume(node);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        FileSystemUtils.deleteRecursively(to);
        FileSystemUtils.copyRecursively(from, to);
    }

    private void heal() {
        external.setIssuerSilent(false);
        model.intactNodes().forEach(deployment::revive);
        awaitStability();
        awaitMirror(ExternalSystems.PLAIN ? "off" : "keeping");
    }

    // Checks

    /** Asserts that every group with an intact majority serves the applications, and that no node has wrong data. */
    private void checkService(Action action, long sinceNanos) {
        var groups = report.groupsSurviving(model.faults.keySet());
        long now = System.nanoTime();
        traffic.setPaused(false);
        await("service", () -> traffic.unserved(groups, deployment.canVerifyTokens(), now), List::isEmpty);
        new SpeedBound("longest gap at " + action, GAP_MAX)
                .check(traffic.longestGap(report.groupsSurviving(impaired), sinceNanos));
        if (!groups.isEmpty()) {
            awaitReadiness();
            model.intactNodes().forEach(node -> canaries.check(deployment, node, groups));
            canaries.renew(deployment, Deployment.COORDINATION);
            if (model.faults.isEmpty() || action.kind() == Kind.REPAIR) {
                awaitIntactNodes("serve reads", node -> {
                    canaries.check(deployment, node, groups);
                    return report.standing(node).equals("SPARE") || canaries.areServedBy(deployment, node, groups);
                });
            }
            sawClientCopies();
        }
        if (groups.equals(Deployment.GROUPS)) {
            DeliveryLimits.check(deployment);
            schedule.check(deployment);
        }
        if (model.faults.isEmpty()) {
            canaries.forgetAltered();
        }
        if (action.kind() == Kind.FOUND || action.kind() == Kind.HEAL) {
            await("a diagnosis without findings", () -> diagnosis.falseAlarms(deployment), List::isEmpty);
        }
        if (action.kind() == Kind.ADD || action.kind() == Kind.REMOVE) {
            connect();
        }
        traffic.setPaused(model.idle);
    }

    /** Ends all faults that are not permanent, runs the final checks, and returns the sizes of the histories. */
    String conclude() throws IOException, JOSEException, InterruptedException {
        model.apply(Kind.BUSY.of());
        traffic.setPaused(false);
        apply(Kind.HEAL.of());
        await("client copies", this::sawClientCopies, Boolean::booleanValue);
        await("traces", external::hasTraces, seen -> seen || ExternalSystems.PLAIN);
        var sizes = traffic.conclude();
        traffic.close();
        await(
                "the end of temporary queues",
                () -> deployment.get("/queues?topic=" + Application.TOPIC).findValuesAsString("queue"),
                Application.SUBSCRIPTIONS::equals);
        if (model.storageNodes().size() > 1 && model.abandoned.isEmpty()) {
            deployment.command("verify").assertSuccess();
        }
        if (model.abandoned.isEmpty()) {
            await("doctor to succeed", () -> deployment.command("doctor"), result -> result.exitCode() == 0);
        }
        passed = true;
        return sizes;
    }

    private boolean sawClientCopies() {
        sawClientCopies = sawClientCopies
                || deployment.get("/cache-clients").findValues("copies").stream()
                        .anyMatch(count -> count.asInt() > 0);
        return sawClientCopies;
    }

    private void awaitMirror(String state) {
        await(
                "the mirror to be " + state,
                () -> deployment.get("/mirror").path("state").asString(""),
                state::equals);
    }

    private ClusterReport refresh() {
        report = new ClusterReport(deployment.get("/cluster"));
        return report;
    }

    private void awaitNewMembership() {
        baseline = NO_REPORT;
        awaitStability();
        baseline = report;
    }

    private void awaitStability() {
        await(
                "a stable cluster",
                () -> {
                    // Readiness comes first, because the verdicts of a starting node may be from its previous run.
                    var deviations = new ArrayList<String>();
                    model.intactNodes().stream()
                            .filter(node -> !deployment.isReady(node))
                            .forEach(node -> deviations.add(node + " is not ready"));
                    deviations.addAll(refresh().deviations(model, baseline));
                    if (!deviations.isEmpty()) {
                        diagnosis.applyRemedies(deployment, impaired);
                    }
                    return deviations;
                },
                List::isEmpty);
    }

    private void awaitReadiness() {
        awaitIntactNodes("be ready", deployment::isReady);
    }

    private void awaitIntactNodes(String goal, Predicate<String> condition) {
        await(
                "the intact nodes to " + goal,
                () -> model.intactNodes().stream().filter(condition.negate()).toList(),
                List::isEmpty);
    }

    private void observe(Duration limit, BooleanSupplier isDone) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (System.nanoTime() - deadline < 0 && !isDone.getAsBoolean()) {
            monitor();
        }
    }

    private <T> T await(String goal, Supplier<T> probe, Predicate<T> isReached) {
        return Eventually.until(Deployment.TIMEOUT, goal, probe, seen -> {
            boolean reached = isReached.test(seen);
            if (!reached) {
                monitor();
            }
            return reached;
        });
    }

    /** Runs the checks that must hold at all times, and pauses. */
    private void monitor() {
        deployment.supervise(impaired);
        traffic.assertExclusion();
        diagnosis.assertStallsAreExplained(deployment, traffic, report);
        impaired.stream()
                .filter(deployment::isUp)
                .forEach(node -> canaries.check(deployment, node, List.of(Deployment.COORDINATION)));
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }

    @Override
    public void close() {
        try (external;
                var _ = deployment;
                traffic) {
            if (!passed && deployment != null) {
                deployment.processes.keepArtifacts();
            }
        }
    }
}
