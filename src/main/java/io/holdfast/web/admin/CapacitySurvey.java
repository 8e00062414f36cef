package io.holdfast.web.admin;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.web.NodeQueries;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.springframework.stereotype.Component;

/** Collects the usage of limits from all nodes. */
@Component
final class CapacitySurvey {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final CoordinationGroup coordinationGroup;
    private final NodeQueries.NodeQuery<CapacityView> query;

    CapacitySurvey(NodeUsage usage, CoordinationGroup coordinationGroup, NodeQueries queries) {
        this.coordinationGroup = coordinationGroup;
        query = queries.register(
                NodeChannels.Channel.CAPACITY, CapacityView.class, _ -> measure(usage, coordinationGroup.node()));
    }

    /** Of several nodes with the same usage, the report names this one. */
    CapacityView report() {
        var answers = query.askAll("", TIMEOUT);
        var usages = answers.byNode().values().stream()
                .flatMap(view -> view.limits().stream())
                .sorted(Comparator.comparing(usage -> !usage.node().equals(coordinationGroup.node())))
                .toList();
        return CapacityView.of(usages, answers.missing());
    }

    private static CapacityView measure(NodeUsage usage, String node) {
        return new CapacityView(
                usage.measure().entrySet().stream()
                        .map(limit -> CapacityView.LimitView.of(limit.getKey(), node, limit.getValue()))
                        .toList(),
                List.of());
    }
}
