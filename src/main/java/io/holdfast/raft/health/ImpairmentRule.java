package io.holdfast.raft.health;

import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.diagnosis.Phrases;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the impaired nodes from the reports of all nodes, as a pure function. See docs/internals/reachability.md. */
final class ImpairmentRule {

    private static final int FAILED_ROUNDS = 3;

    /** More rounds than a probe keeps its connection, so that all nodes have noticed a fault of the leader itself. */
    private static final int FORWARDING_ROUNDS = 8;

    /** A rolling change of the cluster secret waits for each node to be ready, and must be able to finish. */
    private static final int SECRET_ROUNDS = 600;

    private static final int BUSY_ROUNDS = 15;
    private static final long BLOCKED_MILLIS = 5_000;
    private static final long STARVED_BLOCKED_MILLIS = 1_000;
    private static final long BUSY_BLOCKED_MILLIS = 15_000;
    private static final long STALL_MILLIS = 2_000;
    private static final long UNREADY_STALL_MILLIS = 5_000;
    static final long SLOW_MILLIS = 100;
    private static final int SLOW_FACTOR = 5;

    /** One node's probes of a target, and its successful probes of other nodes, which show that the observer works. */
    private record Observation(ServiceReport observer, ProbeResult result, List<ProbeResult> controls) {

        /** Whether the observer's own load may cause its timeouts. */
        boolean isUnreliable() {
            return observer.isConstrained() && controls.stream().noneMatch(ProbeResult::isSteady);
        }
    }

    private final SortedMap<String, ServiceReport> reports;
    private final Collection<List<String>> groups;

    private ImpairmentRule(Map<String, ServiceReport> reports, Collection<List<String>> groups) {
        this.reports = new TreeMap<>(reports);
        this.groups = groups;
    }

    /**
     * @param reports by node; a node without a report counts as unimpaired
     * @param groups the members of each group; a group may be listed twice while its members change
     * @param leader the leader of the coordination group; null if it is unknown
     */
    static Map<String, Impairment> judge(
            Map<String, ServiceReport> reports, Collection<List<String>> groups, @Nullable String leader) {
        var rule = new ImpairmentRule(reports, groups);
        var verdicts = new TreeMap<String, Impairment>();
        rule.addAll(verdicts, (_, report) -> missingThreads(report));
        rule.addAll(verdicts, rule::ownFault);
        rule.addMinority(verdicts, (_, report) -> pauses(report));
        rule.addMinority(verdicts, rule::failedProbes);
        if (leader != null && !verdicts.containsKey(leader)) {
            rule.addMinority(verdicts, (_, report) -> rule.failedForwarding(report, leader));
        }
        rule.addMinority(
                verdicts,
                (node, report) -> rule.slowDisk(node, report)
                        .or(() -> rule.intermittentStalls(node, report))
                        .or(() -> rule.slowResponses(node, report)));
        verdicts.replaceAll(rule::attributeToCpu);
        if (verdicts.values().stream().filter(Impairment::isUnready).count() == reports.size()) {
            verdicts.replaceAll((_, verdict) -> new Impairment(verdict.cause(), verdict.detail(), false));
        }
        return verdicts;
    }

    private void addAll(
            Map<String, Impairment> verdicts, BiFunction<String, ServiceReport, Optional<Impairment>> check) {
        reports.forEach((node, report) ->
                check.apply(node, report).ifPresent(found -> verdicts.merge(node, found, ImpairmentRule::prevailing)));
    }

    /** The first verdict on a node prevails, unless it would keep a node ready whose requests fail. */
    private static Impairment prevailing(Impairment first, Impairment second) {
        return second.isUnready() && !first.isUnready() ? second : first;
    }

    /** What half of the nodes have in common is a property of the cluster, and no transfer would help. */
    private void addMinority(
            Map<String, Impairment> verdicts, BiFunction<String, ServiceReport, Optional<Impairment>> check) {
        var extended = new TreeMap<>(verdicts);
        addAll(extended, check);
        if (2 * extended.size() < reports.size()) {
            verdicts.putAll(extended);
        }
    }

    private static Optional<Impairment> missingThreads(ServiceReport report) {
        return switch (report.threads()) {
            case AVAILABLE -> Optional.empty();
            case EXHAUSTED -> impaired(Cause.THREADS, "its process has reached its limit", false);
            case LOST -> impaired(Cause.THREADS, "Raft could not start one, and needs a restart", false);
        };
    }

    /** Names the lack of CPU time instead of its effects. Without any effect, it is no impairment. */
    private Impairment attributeToCpu(String node, Impairment verdict) {
        var report = reportOf(node);
        if (!report.isStarved() || !(verdict.resemblesOverload() || verdict.cause() == Cause.FORWARDING)) {
            return verdict;
        }
        var detail = "its process is throttled or paused, and gets only %d %% of a CPU core"
                .formatted(report.cpu().percent());
        return new Impairment(Cause.SLOW_RESPONSES, detail, verdict.isUnready());
    }

    private Optional<Impairment> ownFault(String node, ServiceReport report) {
        long stall = report.stallMillis();
        boolean mayAwaitCpu = report.isPaused() || (report.cpu().isShort() && stall < UNREADY_STALL_MILLIS);
        if (!mayAwaitCpu && stallsAlone(node, report, ServiceReport::stallMillis)) {
            return impaired(
                    Cause.STALLED_DISK,
                    "a write has been waiting for " + Phrases.duration(stall),
                    stall >= UNREADY_STALL_MILLIS);
        }
        if (report.auditFailure() != null) {
            return impaired(Cause.AUDIT, report.auditFailure(), true);
        }
        if (!report.isPaused() && report.portWaitMillis() >= (report.isBusy() ? BUSY_BLOCKED_MILLIS : BLOCKED_MILLIS)) {
            return impaired(
                    Cause.HTTP_BLOCKED, "one has been waiting for " + Phrases.duration(report.portWaitMillis()), false);
        }
        return Optional.empty();
    }

    /** Pauses also delay probes and syncs, so they take precedence as the cause. A CPU quota is a series of short pauses. */
    private static Optional<Impairment> pauses(ServiceReport report) {
        boolean isThrottled =
                report.isStarved() && !report.isCold() && report.portWaitMillis() >= STARVED_BLOCKED_MILLIS;
        return isThrottled || (report.isPaused() && !report.isConstrained())
                ? impaired(Cause.SLOW_RESPONSES, "its process is repeatedly paused", false)
                : Optional.empty();
    }

    /**
     * Only the members of a group have the same entries to write, and a report does not name the group that waits. So
     * in each group of the node, half of the other members must be faster: that way one hung disk does not hide another.
     * A node that is alone in a group has no such control, and must be slower than every other node with a replica.
     */
    private boolean stallsAlone(String node, ServiceReport report, ToLongFunction<ServiceReport> stall) {
        long millis = stall.applyAsLong(report);
        if (millis < STALL_MILLIS) {
            return false;
        }
        var controls = reports.keySet().stream()
                .filter(other -> !other.equals(node) && reportOf(other).stallMillis() >= 0)
                .toList();
        var faster = controls.stream()
                .filter(other -> SLOW_FACTOR * stall.applyAsLong(reportOf(other)) <= millis)
                .toList();
        var own = groups.stream().filter(members -> members.contains(node)).toList();
        return faster.equals(controls)
                || (!own.isEmpty() && own.stream().allMatch(members -> isHalfFaster(members, controls, faster)));
    }

    private static boolean isHalfFaster(List<String> members, List<String> controls, List<String> faster) {
        long count = members.stream().filter(faster::contains).count();
        return count > 0
                && 2 * count >= members.stream().filter(controls::contains).count();
    }

    private ServiceReport reportOf(String node) {
        return Objects.requireNonNull(reports.get(node));
    }

    private Optional<Impairment> failedProbes(String node, ServiceReport report) {
        var observations = observations(node);
        var failures = observations.stream()
                .filter(seen -> !isTimeout(seen.result(), report) || !(seen.isUnreliable() || report.isConstrained()))
                .flatMap(seen -> lastingFailure(seen.result(), report, FAILED_ROUNDS, report.isBusy()).stream())
                .toList();
        if (!isMajority(failures.size(), observations)) {
            return Optional.empty();
        }
        var cause = failures.getFirst().cause();
        boolean isOverloaded = report.isBusy() || report.portWaitMillis() > 0 || report.hadBacklog();
        // A node that the others merely cannot reach still serves its own clients, by forwarding.
        return impaired(
                isOverloaded && isTimeout(cause, report) ? Cause.HTTP_BLOCKED : cause,
                failures.getFirst().detail(),
                cause == Cause.CLOCK
                        || cause == Cause.CERTIFICATE
                        || (cause == Cause.SECRET
                                && observations.stream()
                                        .anyMatch(seen -> seen.result().failedRounds() >= SECRET_ROUNDS)));
    }

    private Optional<Impairment> failedForwarding(ServiceReport report, String leader) {
        var ofLeader = reports.get(leader);
        boolean othersReachLeader = reports.values().stream()
                .flatMap(observer -> resultFor(leader, observer).stream())
                .anyMatch(ProbeResult::isSteady);
        if (ofLeader == null || !report.forwardsRequests() || !othersReachLeader) {
            return Optional.empty();
        }
        boolean mayBeLate = report.isBusy() || report.isPaused() || ofLeader.isBusy();
        return resultFor(leader, report)
                .filter(result -> !isTimeout(result, ofLeader) || !(report.isConstrained() || ofLeader.isConstrained()))
                .flatMap(result -> lastingFailure(result, ofLeader, FORWARDING_ROUNDS, mayBeLate)
                        .flatMap(failure -> impaired(
                                Cause.FORWARDING,
                                failure.detail(),
                                failure.cause() != Cause.SECRET || result.failedRounds() >= SECRET_ROUNDS)));
    }

    private static boolean isTimeout(ProbeResult result, ServiceReport target) {
        return result.failure() != null && isTimeout(result.failure().cause(), target);
    }

    /** Includes the connections that a full backlog drops or resets. */
    private static boolean isTimeout(Cause cause, ServiceReport target) {
        return cause == Cause.HTTP_TIMEOUT || (cause == Cause.HTTP_ERROR && target.hadBacklog());
    }

    private static Optional<Symptom> lastingFailure(
            ProbeResult result, ServiceReport target, int rounds, boolean isBusy) {
        return Optional.ofNullable(result.failure())
                .filter(_ -> result.failedRounds() >= (isBusy && isTimeout(result, target) ? BUSY_ROUNDS : rounds));
    }

    /** All members of a group write the same entries, so load does not explain a difference between their disks. */
    private Optional<Impairment> slowDisk(String node, ServiceReport report) {
        boolean lacksCpu = reports.values().stream().anyMatch(any -> any.cpu().isShort());
        ToLongFunction<ServiceReport> sync = lacksCpu ? ServiceReport::fastestSyncMillis : ServiceReport::syncMillis;
        long ownMillis = sync.applyAsLong(report);
        var usual = others(node).mapToLong(sync).filter(millis -> millis >= 0).summaryStatistics();
        return usual.getCount() >= 2 && isSlow(ownMillis, usual.getMax())
                ? impaired(
                        Cause.SLOW_DISK,
                        "a sync takes %d ms, and less than %d ms on the other nodes"
                                .formatted(ownMillis, usual.getMax() + 1),
                        false)
                : Optional.empty();
    }

    private Optional<Impairment> intermittentStalls(String node, ServiceReport report) {
        return stallsAlone(node, report, ServiceReport::recentStallMillis)
                ? impaired(
                        Cause.SLOW_DISK,
                        "writes have waited for %s of the last 8s"
                                .formatted(Phrases.duration(report.recentStallMillis())),
                        false)
                : Optional.empty();
    }

    private Optional<Impairment> slowResponses(String node, ServiceReport report) {
        var observations = observations(node);
        var slow = observations.stream()
                .filter(seen -> seen.controls().stream()
                        .allMatch(control -> isSlow(seen.result().delayMillis(), control.delayMillis())))
                .mapToLong(seen -> seen.result().delayMillis())
                .summaryStatistics();
        return !report.isBusy() && isMajority(slow.getCount(), observations)
                ? impaired(
                        Cause.SLOW_RESPONSES,
                        "a quarter of its responses fail or are at least %d ms late".formatted(slow.getMin()),
                        false)
                : Optional.empty();
    }

    /** A single observer may itself be at fault. */
    private static boolean isMajority(long count, List<Observation> observations) {
        return count >= 2 && 2 * count > observations.size();
    }

    private static boolean isSlow(long millis, long usualMillis) {
        return millis >= SLOW_MILLIS && millis >= SLOW_FACTOR * usualMillis;
    }

    private List<Observation> observations(String node) {
        var observations = new ArrayList<Observation>();
        for (var observer : reports.values()) {
            var controls = observer.probes().stream()
                    .filter(result -> result.failure() == null && !result.node().equals(node))
                    .toList();
            if (!controls.isEmpty()) {
                resultFor(node, observer)
                        .ifPresent(result -> observations.add(new Observation(observer, result, controls)));
            }
        }
        return observations;
    }

    private static Optional<ProbeResult> resultFor(String node, ServiceReport observer) {
        return observer.probes().stream()
                .filter(result -> result.node().equals(node))
                .findFirst();
    }

    private Stream<ServiceReport> others(String node) {
        return reports.entrySet().stream()
                .filter(report -> !report.getKey().equals(node))
                .map(Map.Entry::getValue);
    }

    private static Optional<Impairment> impaired(Cause cause, String detail, boolean isUnready) {
        return Optional.of(new Impairment(cause, detail, isUnready));
    }
}
