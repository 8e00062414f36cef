package io.holdfast.raft.health;

import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.diagnosis.Phrases;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Derives the impaired nodes from the reports of all nodes, as a pure function. See docs/internals/reachability.md. */
final class ImpairmentRule {

    private static final int FAILED_ROUNDS = 3;

    /** A rolling change of the cluster secret waits for each node to be ready, and must be able to finish. */
    private static final int SECRET_ROUNDS = 600;

    /** A wait of this length, for the disk or for a connection, makes requests fail. */
    private static final long FAILURE_MILLIS = 5_000;

    private static final long BUSY_FAILURE_MILLIS = 15_000;
    private static final long STALL_MILLIS = 2_000;
    private static final long SLOW_MILLIS = 100;
    private static final int SLOW_FACTOR = 5;

    /** One node's probes of a target, and its successful probes of other nodes, which show that the observer works. */
    private record Observation(ServiceReport observer, ProbeResult result, List<ProbeResult> controls) {}

    private interface Check extends BiFunction<String, ServiceReport, Optional<Impairment>> {}

    private final SortedMap<String, ServiceReport> reports;
    private final Collection<List<String>> groups;
    private Map<String, Impairment> verdicts = new TreeMap<>();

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
        return new ImpairmentRule(reports, groups).judge(leader);
    }

    private Map<String, Impairment> judge(@Nullable String leader) {
        verdicts = extended((_, report) -> missingThreads(report));
        verdicts = extended(this::ownFault);
        addMinority(this::failedProbes);
        if (leader != null && !verdicts.containsKey(leader)) {
            addMinority((_, report) -> failedForwarding(report, leader));
        }
        addMinority((_, report) ->
                Optional.ofNullable(report.requestFailure()).flatMap(detail -> impaired(Cause.REQUESTS, detail, true)));
        addMinority((node, report) -> slowDisk(node, report).or(() -> slowResponses(node, report)));

        var nodes = new HashSet<>(reports.keySet());
        groups.forEach(nodes::addAll);
        long unready = verdicts.values().stream().filter(Impairment::isUnready).count();
        if (2 * unready >= nodes.size() || unready == reports.size()) {
            verdicts.replaceAll((_, verdict) -> new Impairment(verdict.cause(), verdict.detail(), false));
        }
        return verdicts;
    }

    /** Whether a symptom counts although a start or load may have caused it. No other method considers load. */
    private static boolean counts(Cause symptom, ServiceReport subject, ServiceReport observer) {
        return switch (symptom) {
            // A full backlog drops or resets connections. Its own wait decides about such a node.
            case HTTP_ERROR -> !subject.hadBacklog();
            case HTTP_TIMEOUT -> !subject.hadBacklog() && !subject.isBusy() && !observer.isBusy();
            case HTTP_BLOCKED -> !subject.isBusy() || subject.portWaitMillis() >= BUSY_FAILURE_MILLIS;
            case SLOW_RESPONSES -> !subject.isBusy();
            // If its CPU time delayed most syncs by that much, the node would also miss its heartbeats.
            case SLOW_DISK -> !subject.cpu().isShort() || subject.syncMillis() >= SLOW_FACTOR * SLOW_MILLIS;
            case STALLED_DISK -> !subject.cpu().isShort() || subject.stallMillis() >= FAILURE_MILLIS;
            case CERTIFICATE, CLOCK, SECRET, FORWARDING, AUDIT, THREADS, REQUESTS -> true;
        };
    }

    /** The first verdict on a node prevails, unless it would keep a node ready whose requests fail. */
    private Map<String, Impairment> extended(Check check) {
        var extended = new TreeMap<>(verdicts);
        reports.forEach((node, report) -> check.apply(node, report)
                .ifPresent(found ->
                        extended.merge(node, found, (old, next) -> next.isUnready() && !old.isUnready() ? next : old)));
        return extended;
    }

    /** What half of the nodes have in common is a property of the cluster, and no transfer would help. */
    private void addMinority(Check check) {
        var extended = extended(check);
        if (2 * extended.size() < reports.size()) {
            verdicts = extended;
        }
    }

    private static Optional<Impairment> missingThreads(ServiceReport report) {
        return switch (report.threads()) {
            case AVAILABLE -> Optional.empty();
            case EXHAUSTED -> impaired(Cause.THREADS, "its process has reached its limit", false);
            case LOST -> impaired(Cause.THREADS, "Raft could not start one, and needs a restart", false);
        };
    }

    private Optional<Impairment> ownFault(String node, ServiceReport report) {
        if (counts(Cause.STALLED_DISK, report, report) && stallsAlone(node, ServiceReport::stallMillis)) {
            var detail = "a write has been waiting for " + Phrases.duration(report.stallMillis());
            return impaired(Cause.STALLED_DISK, detail, report.stallMillis() >= FAILURE_MILLIS);
        }
        if (report.auditFailure() != null) {
            return impaired(Cause.AUDIT, report.auditFailure(), true);
        }
        if (counts(Cause.HTTP_BLOCKED, report, report) && report.portWaitMillis() >= FAILURE_MILLIS) {
            var detail = "one has been waiting for " + Phrases.duration(report.portWaitMillis());
            return impaired(Cause.HTTP_BLOCKED, detail, false);
        }
        return Optional.empty();
    }

    /**
     * Only the members of a group have the same entries to write, and a report does not name the group that waits. So
     * in each group of the node, half of the other members must be faster: that way one hung disk does not hide another.
     * A node that is alone in a group has no such control, and must be slower than every other node with a replica.
     */
    private boolean stallsAlone(String node, ToLongFunction<ServiceReport> stall) {
        long millis = stall.applyAsLong(reportOf(node));
        if (millis < STALL_MILLIS) {
            return false;
        }
        var controls = reports.keySet().stream()
                .filter(other -> !other.equals(node) && reportOf(other).stallMillis() >= 0)
                .toList();
        var faster = controls.stream()
                .filter(other -> isSlow(millis, stall.applyAsLong(reportOf(other))))
                .toList();
        var own = groups.stream().filter(members -> members.contains(node)).toList();
        return faster.equals(controls)
                || (!own.isEmpty() && own.stream().allMatch(members -> isHalfFaster(members, controls, faster)));
    }

    private static boolean isHalfFaster(List<String> members, List<String> controls, List<String> faster) {
        long compared = members.stream().filter(controls::contains).count();
        long count = members.stream().filter(faster::contains).count();
        return count > 0 && 2 * count >= compared;
    }

    private Optional<Impairment> failedProbes(String node, ServiceReport report) {
        var observations = observations(node);
        var failed = observations.stream()
                .filter(seen -> hasFailed(seen.result(), FAILED_ROUNDS, report, seen.observer()))
                .map(Observation::result)
                .toList();
        if (!isMajority(failed.size(), observations)) {
            return Optional.empty();
        }
        var failure = failureOf(failed.getFirst());
        // A node that the others merely cannot reach still serves its own clients, by forwarding.
        boolean rejectsClients = failure.cause() != Cause.HTTP_ERROR && failure.cause() != Cause.HTTP_TIMEOUT;
        return impaired(
                failure.cause(),
                failure.detail(),
                rejectsClients && failed.stream().anyMatch(ImpairmentRule::isOverdue));
    }

    private Optional<Impairment> failedForwarding(ServiceReport report, String leader) {
        boolean othersReachLeader = reports.values().stream()
                .flatMap(observer -> observer.probeOf(leader).stream())
                .anyMatch(ProbeResult::isSteady);
        return report.probeOf(leader)
                .filter(_ -> report.forwardsRequests() && othersReachLeader && reports.containsKey(leader))
                .filter(result -> hasFailed(result, ProbeSeries.STEADY_ROUNDS, reportOf(leader), report))
                .flatMap(result -> impaired(Cause.FORWARDING, failureOf(result).detail(), isOverdue(result)));
    }

    private static boolean hasFailed(ProbeResult result, int rounds, ServiceReport target, ServiceReport observer) {
        return result.failedRounds() >= rounds
                && result.failure() != null
                && counts(result.failure().cause(), target, observer);
    }

    private static boolean isOverdue(ProbeResult failed) {
        return failureOf(failed).cause() != Cause.SECRET || failed.failedRounds() >= SECRET_ROUNDS;
    }

    /** All members of a group write the same entries, so load does not explain a difference between their disks. */
    private Optional<Impairment> slowDisk(String node, ServiceReport report) {
        if (!counts(Cause.SLOW_DISK, report, report)) {
            return Optional.empty();
        }
        var usual = reports.keySet().stream()
                .filter(other -> !other.equals(node))
                .mapToLong(other -> controlMillis(reportOf(other)))
                .filter(millis -> millis >= 0)
                .summaryStatistics();
        if (usual.getCount() >= 2 && isSlow(report.syncMillis(), usual.getMax())) {
            var detail = "a sync takes %d ms, and less than %d ms on the other nodes";
            return impaired(Cause.SLOW_DISK, detail.formatted(report.syncMillis(), usual.getMax() + 1), false);
        }
        if (stallsAlone(node, ServiceReport::recentStallMillis)) {
            var detail = "writes have waited for " + Phrases.duration(report.recentStallMillis()) + " of the last 8s";
            return impaired(Cause.SLOW_DISK, detail, false);
        }
        return Optional.empty();
    }

    /** A disk has too few samples if it is idle, but also if its syncs take seconds. */
    private static long controlMillis(ServiceReport report) {
        return report.syncMillis() < 0 && report.recentStallMillis() > 0
                ? report.recentStallMillis()
                : report.syncMillis();
    }

    private Optional<Impairment> slowResponses(String node, ServiceReport report) {
        var observations = observations(node);
        var slow = observations.stream()
                .filter(seen -> counts(Cause.SLOW_RESPONSES, report, seen.observer()))
                .filter(seen -> seen.controls().stream()
                        .allMatch(control -> isSlow(seen.result().delayMillis(), control.delayMillis())))
                .mapToLong(seen -> seen.result().delayMillis())
                .summaryStatistics();
        var detail = "a quarter of its responses fail or are at least " + slow.getMin() + " ms late";
        return isMajority(slow.getCount(), observations)
                ? impaired(Cause.SLOW_RESPONSES, detail, false)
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
                observer.probeOf(node)
                        .ifPresent(result -> observations.add(new Observation(observer, result, controls)));
            }
        }
        return observations;
    }

    private ServiceReport reportOf(String node) {
        return Objects.requireNonNull(reports.get(node));
    }

    private static Symptom failureOf(ProbeResult failed) {
        return Objects.requireNonNull(failed.failure());
    }

    private static Optional<Impairment> impaired(Cause cause, String detail, boolean isUnready) {
        return Optional.of(new Impairment(cause, detail, isUnready));
    }
}
