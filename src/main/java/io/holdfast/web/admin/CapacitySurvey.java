package io.holdfast.web.admin;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Collects the usage of limits from all nodes. Their answers are JSON, so versions with different limits can mix. */
@Component
final class CapacitySurvey {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeUsage usage;
    private final CoordinationGroup coordinationGroup;
    private final FeatureLevel featureLevel;
    private final NodeMessenger messenger;

    CapacitySurvey(
            NodeUsage usage, CoordinationGroup coordinationGroup, FeatureLevel featureLevel, NodeChannels channels) {
        this.usage = usage;
        this.coordinationGroup = coordinationGroup;
        this.featureLevel = featureLevel;
        messenger = channels.channel(NodeChannels.Channel.CAPACITY);
        messenger.receive(_ -> new Payload(JsonMapper.shared().writeValueAsBytes(new CapacityView(own(), List.of()))));
    }

    CapacityView report() {
        var answers = new TreeMap<String, CompletableFuture<Payload>>();
        coordinationGroup.view().nodes().stream()
                .filter(node -> node.standing() != MembershipState.REMOVED)
                .map(node -> node.member().node())
                .filter(node -> !node.equals(coordinationGroup.node()))
                .distinct()
                .forEach(node -> answers.put(node, ask(node)));
        var usages = new ArrayList<>(own());
        var missing = new ArrayList<String>();
        answers.forEach((node, answer) -> {
            var payload = answer.join();
            if (payload.isEmpty()) {
                missing.add(node);
            } else {
                usages.addAll(JsonMapper.shared()
                        .readValue(payload.bytes(), CapacityView.class)
                        .limits());
            }
        });
        return CapacityView.of(usages, missing);
    }

    private CompletableFuture<Payload> ask(String node) {
        return featureLevel.agreed() < FeatureBound.RECLAMATION
                ? CompletableFuture.completedFuture(Payload.NONE)
                : messenger
                        .ask(node, Payload.NONE, messenger.timeoutFor(node, TIMEOUT))
                        .exceptionally(_ -> Payload.NONE);
    }

    private List<CapacityView.LimitView> own() {
        return usage.measure().entrySet().stream()
                .map(limit -> CapacityView.LimitView.of(limit.getKey(), coordinationGroup.node(), limit.getValue()))
                .toList();
    }
}
