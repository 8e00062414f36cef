package io.holdfast.cluster;

import static io.holdfast.diagnosis.Phrases.listed;

import io.holdfast.cluster.NodeSurvey.Reply;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The findings that follow from the builds and settings which nodes of any release report about themselves. */
public final class SurveyFindings {

    private SurveyFindings() {}

    /** Compares the nodes with each other, and with the feature level in use. */
    public static List<Finding> ofCluster(Map<String, Reply> replies, FeatureLevel level) {
        var findings = new ArrayList<Finding>();
        upgrade(replies, level).ifPresent(findings::add);
        for (var node : openNodes(replies)) {
            findings.add(new Finding(
                    FindingCode.AUTHENTICATION_OFF,
                    FindingSubject.node(node),
                    "%s serves all data without a key, while other nodes require one.".formatted(node),
                    "Set holdfast.security.authentication=required on %s, and restart it.".formatted(node)));
        }
        return findings;
    }

    /** One finding for each of a node's setting errors. */
    public static List<Finding> ofSettings(String node, List<String> errors) {
        var subject = FindingSubject.node(node);
        return errors.stream()
                .map(error -> new Finding(
                        FindingCode.SETTING_INVALID,
                        subject.withAspect(error),
                        "%s reports a wrong setting: %s%s".formatted(node, error, error.endsWith("?") ? "" : "."),
                        "Correct the setting, and restart %s.".formatted(node)))
                .toList();
    }

    /** The nodes without authentication; empty unless at least one node requires it. */
    public static List<String> openNodes(Map<String, Reply> replies) {
        var open = new ArrayList<String>();
        boolean anyRequires = false;
        for (var reply : new TreeMap<>(replies).entrySet()) {
            var settings = reply.getValue() instanceof Reply.Answered answered
                    ? answered.figures().settings()
                    : null;
            if (settings != null && settings.authenticationRequired()) {
                anyRequires = true;
            } else if (settings != null) {
                open.add(reply.getKey());
            }
        }
        return anyRequires ? open : List.of();
    }

    private static Optional<Finding> upgrade(Map<String, Reply> replies, FeatureLevel level) {
        var nodesByBuild = new TreeMap<String, List<String>>();
        int highest = 0;
        for (var reply : new TreeMap<>(replies).entrySet()) {
            if (!(reply.getValue() instanceof Reply.NoAnswer)) {
                nodesByBuild
                        .computeIfAbsent(build(reply.getValue()), _ -> new ArrayList<>())
                        .add(reply.getKey());
            }
            if (reply.getValue() instanceof Reply.Answered answered) {
                highest = Math.max(highest, answered.featureLevel());
            }
        }
        if (nodesByBuild.size() > 1) {
            var builds = nodesByBuild.entrySet().stream()
                    .map(build -> build.getKey() + " on " + listed(build.getValue()))
                    .collect(Collectors.joining("; "));
            return Optional.of(new Finding(
                    FindingCode.UPGRADE_UNFINISHED,
                    FindingSubject.CLUSTER,
                    "The nodes run different builds: %s. The cluster uses feature level %d."
                            .formatted(builds, level.agreed()),
                    "Upgrade the remaining nodes, one at a time."));
        }
        return level.agreed() >= highest || level.isPending()
                ? Optional.empty()
                : Optional.of(new Finding(
                        FindingCode.UPGRADE_UNFINISHED,
                        FindingSubject.CLUSTER,
                        "The cluster uses feature level %d until all nodes confirm level %d."
                                .formatted(level.agreed(), highest),
                        "Start or remove the nodes that are down."));
    }

    private static String build(Reply reply) {
        if (!(reply instanceof Reply.Answered(var figures, var commit, int level))) {
            return "an earlier release";
        }
        return "%s (commit %s, feature level %d)"
                .formatted(
                        figures.version().isEmpty() ? "an unknown version" : figures.version(),
                        Objects.requireNonNullElse(commit, "unknown"),
                        level);
    }
}
