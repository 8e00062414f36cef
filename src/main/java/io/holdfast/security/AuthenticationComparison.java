package io.holdfast.security;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NodeSurvey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns while some nodes require authentication and others do not: the latter expose the cluster's data to
 * unauthenticated clients.
 */
final class AuthenticationComparison {

    static final Duration PAUSE = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(AuthenticationComparison.class);

    private final CoordinationGroup coordinationGroup;
    private final NodeSurvey survey;
    private List<String> reported = List.of();

    AuthenticationComparison(CoordinationGroup coordinationGroup, NodeSurvey survey) {
        this.coordinationGroup = coordinationGroup;
        this.survey = survey;
    }

    void compare() {
        var open = openNodes(survey.ask(coordinationGroup.view().nodes().stream()
                .map(NodeStatus::member)
                .toList()));
        if (!open.isEmpty() && !open.equals(reported)) {
            LOG.warn(
                    "authentication is off on {}, while other nodes require it: any client that reaches them can access all data;"
                            + " set holdfast.security.authentication=required on all nodes",
                    String.join(", ", open));
        }
        reported = open;
    }

    /** The nodes without authentication; empty unless at least one node requires it. */
    static List<String> openNodes(Map<String, NodeSurvey.Reply> replies) {
        var open = new ArrayList<String>();
        boolean anyRequires = false;
        for (var reply : new TreeMap<>(replies).entrySet()) {
            var settings = reply.getValue() instanceof NodeSurvey.Reply.Answered answered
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
}
