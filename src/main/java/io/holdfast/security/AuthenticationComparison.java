package io.holdfast.security;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.SurveyFindings;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns while some nodes require authentication and others do not: the latter expose the cluster's data to
 * unauthenticated clients.
 */
final class AuthenticationComparison {

    private static final Logger LOG = LoggerFactory.getLogger(AuthenticationComparison.class);

    private final CoordinationGroup coordinationGroup;
    private final NodeSurvey survey;
    private List<String> reported = List.of();

    AuthenticationComparison(CoordinationGroup coordinationGroup, NodeSurvey survey) {
        this.coordinationGroup = coordinationGroup;
        this.survey = survey;
    }

    void compare() {
        var open = SurveyFindings.openNodes(survey.ask(coordinationGroup.view().currentNodes().stream()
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
}
