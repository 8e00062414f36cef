package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.harness.Reply.Answered;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Checks that the diagnosis explains every stall and raises no false alarm, and applies its remedies. */
final class DiagnosisAudit {

    private static final Duration UNEXPLAINED_MAX = Duration.ofSeconds(30);

    /** Shorter stalls are frequent, and do not justify requests to all nodes. */
    private static final Duration STALL_MIN = Duration.ofSeconds(5);

    private static final Pattern QUARANTINE = Pattern.compile("delete (quarantine/\\S+) in its data directory");

    private final ClusterModel model;

    /** When each stalled operation was first seen without a finding, since it last had one. */
    private final Map<String, Long> unexplainedNanos = new HashMap<>();

    DiagnosisAudit(ClusterModel model) {
        this.model = model;
    }

    /** Any node may give the explanation, because an application uses all of them. */
    void assertStallsAreExplained(Deployment deployment, Traffic traffic, ClusterReport cluster) {
        var stalls = traffic.stalls(STALL_MIN);
        var reports = stalls.isEmpty() ? List.<DiagnosisReport>of() : reports(deployment, model.nodes());
        var earlier = Map.copyOf(unexplainedNanos);
        unexplainedNanos.clear();
        long now = System.nanoTime();
        for (var stall : stalls) {
            if (!reports.isEmpty() && problems(reports).noneMatch(finding -> explains(finding, stall, cluster))) {
                long since = Math.max(earlier.getOrDefault(stall.operation(), now), stall.sinceNanos());
                unexplainedNanos.put(stall.operation(), since);
                assertThat(Duration.ofNanos(now - since).plus(STALL_MIN))
                        .as("the time without a finding for %s in %s", stall, reports)
                        .isLessThan(UNEXPLAINED_MAX);
            }
        }
    }

    private boolean explains(DiagnosisReport.Item finding, Traffic.Stall stall, ClusterReport cluster) {
        var name = finding.json().at("/subject/name").asString();
        return !followsFromTheModel(finding)
                && switch (finding.json().at("/subject/kind").asString()) {
                    case "cluster", "problem" -> true;
                    case "raft-group" -> stall.groups().contains(name) || name.equals(Deployment.COORDINATION);
                    case "node" ->
                        model.faults.containsKey(name)
                                || stall.groups().stream()
                                        .anyMatch(
                                                group -> cluster.members(group).contains(name));
                    case "queue" -> usesQueue(stall, name);
                    default -> false;
                };
    }

    private static boolean usesQueue(Traffic.Stall stall, String queue) {
        return stall.groups().equals(Deployment.GROUPS)
                ? Application.SUBSCRIPTIONS.contains(queue)
                : Deployment.DATA_GROUPS.stream()
                        .filter(stall.groups()::contains)
                        .anyMatch(group -> Deployment.queueIn(group, "jobs").equals(queue));
    }

    /** The problems that the nodes report, although the model has no fault that would justify them. */
    List<String> falseAlarms(Deployment deployment) {
        if (!model.faults.isEmpty() || !model.released.isEmpty()) {
            return List.of();
        }
        var reports = reports(deployment, model.nodes());
        if (reports.size() < model.nodes().size()) {
            return List.of("not all of " + model.nodes() + " respond: " + reports);
        }
        return problems(reports)
                .filter(finding -> !followsFromTheModel(finding))
                .map(DiagnosisReport.Item::toString)
                .distinct()
                .toList();
    }

    /** Whether the finding is true of the layout or the workload, even while everything works. */
    private boolean followsFromTheModel(DiagnosisReport.Item finding) {
        var code = FindingCode.valueOf(finding.code().toUpperCase(Locale.ROOT).replace('-', '_'));
        return switch (code) {
            case NO_FAULT_TOLERANCE -> model.storageNodes().size() < 3;
            case UPGRADE_UNFINISHED -> !model.released.isEmpty();
            // Removals may unbalance the zones.
            case PLACEMENT_AT_RISK -> model.hasChangedMembers;
            // The canaries and the queues with delivery limits keep their messages.
            case QUEUE_BACKLOG_OLD, MESSAGE_GROUP_STUCK ->
                finding.subject().matches("queue (canaries\\d+|rate|group-rate|group-concurrency)");
            default -> false;
        };
    }

    /** Deletes quarantined data, and gives an empty disk to those of the nodes that were removed while they were down. */
    void applyRemedies(Deployment deployment, Set<String> impaired) {
        var findings = problems(reports(deployment, model.intactNodes())).toList();
        for (var node : model.intactNodes()) {
            var own = findings.stream()
                    .filter(finding -> finding.subject().equals("node " + node))
                    .toList();
            own.stream()
                    .filter(finding -> finding.is(FindingCode.DATA_QUARANTINED))
                    .flatMap(finding -> QUARANTINE.matcher(finding.remedy()).results())
                    .map(path -> deployment.processes.dataDirectory(node).resolve(path.group(1)))
                    .forEach(path -> FileSystemUtils.deleteRecursively(path.toFile()));
            if (impaired.contains(node) && own.stream().anyMatch(DiagnosisAudit::advisesAnEmptyDisk)) {
                deployment.replaceDisk(node);
            }
        }
    }

    private static boolean advisesAnEmptyDisk(DiagnosisReport.Item finding) {
        return finding.is(FindingCode.NODE_NOT_MEMBER) && finding.remedy().contains("an empty data directory");
    }

    /** Omits the nodes that are down or do not respond. */
    private static List<DiagnosisReport> reports(Deployment deployment, List<String> nodes) {
        return nodes.stream()
                .filter(deployment::isUp)
                .map(node -> deployment.get(node, "/cluster/diagnosis"))
                .filter(Deployment::isSuccess)
                .map(reply -> new DiagnosisReport(((Answered) reply).body()))
                .toList();
    }

    private static Stream<DiagnosisReport.Item> problems(List<DiagnosisReport> reports) {
        return reports.stream().flatMap(report -> report.findings().stream()).filter(DiagnosisReport.Item::isProblem);
    }
}
