package io.holdfast.web.diagnosis;

import io.holdfast.cluster.ClusterFindings;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.NodeSurvey.Reply;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.SurveyFindings;
import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.web.NodeQueries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Combines this node's view of the cluster with the findings that each node has about itself and what it leads. */
@Component
final class ClusterDiagnosis {

    /** Together with the half second of the survey that may follow, this keeps a report under two seconds. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_200);

    /**
     * What a node contributes. It applies the caller's access first, so that foreign findings displace none.
     *
     * @param figures its build and settings; null if it does not know its own address
     */
    record Contribution(FindingDigest digest, boolean complete, Reply.@Nullable Answered figures) {}

    /**
     * The fields of the caller's {@link Access}, and one more.
     *
     * @param polled whether the result of the periodic examination suffices
     */
    record Query(
            AccessRole role,
            List<AccessRule> rules,
            @Nullable Boolean polled) {}

    private final CoordinationGroup coordinationGroup;
    private final ReplicaVerification verification;
    private final NodeSurvey survey;
    private final FeatureLevel featureLevel;
    private final NodeExaminer examiner;
    private final FindingOnsets onsets;
    private final NodeQueries.NodeQuery<Contribution> query;

    ClusterDiagnosis(
            CoordinationGroup coordinationGroup,
            ReplicaVerification verification,
            NodeSurvey survey,
            FeatureLevel featureLevel,
            NodeExaminer examiner,
            NodeQueries queries,
            DiagnosisProperties thresholds) {
        this.coordinationGroup = coordinationGroup;
        this.verification = verification;
        this.survey = survey;
        this.featureLevel = featureLevel;
        this.examiner = examiner;
        onsets = new FindingOnsets(thresholds);
        query = queries.register(
                NodeChannels.Channel.DIAGNOSIS,
                Contribution.class,
                json -> contribute(JsonMapper.shared().readValue(json, Query.class)));
    }

    /** Notes the start of new findings, without contacting other nodes. */
    void observe() {
        var unused = observeView();
        var unusedToo = examiner.current();
    }

    DiagnosisView report(Access access) {
        return report(access, false);
    }

    /** A report for gauges and health, which starts no examination. */
    DiagnosisView polledReport() {
        return report(Access.ALL, true);
    }

    private DiagnosisView report(Access access, boolean polled) {
        var request = new Query(access.role(), access.rules(), polled);
        var answers = query.askReachable(JsonMapper.shared().writeValueAsString(request), TIMEOUT);
        var missing = new TreeSet<>(answers.missing());
        var parts = new ArrayList<FindingDigest>();
        // A node of an earlier release contributes nothing, but answers the survey.
        var replies = new HashMap<>(survey.ask(liveNodes(answers.missing()::contains)));
        answers.byNode().forEach((node, contribution) -> {
            parts.add(contribution.digest());
            if (contribution.figures() != null) {
                replies.put(node, contribution.figures());
            }
            if (!contribution.complete()) {
                missing.add(node);
            }
        });
        var derived = new ArrayList<>(SurveyFindings.ofCluster(replies, featureLevel));
        for (var node : missing) {
            derived.add(incomplete(node));
            derived.addAll(SurveyFindings.ofSettings(node, settingErrors(replies.get(node))));
        }
        var own = new ArrayList<>(observeView());
        derived.forEach(finding -> own.add(ObservedFinding.of(finding)));
        // Not bounded yet: the sixth node that is down must still hide its effects.
        parts.add(new FindingDigest(own, Map.of()));
        var causes = parts.stream().flatMap(part -> part.shown().stream()).toList();
        parts.replaceAll(part -> part.withoutEffectsOf(causes));
        return DiagnosisView.of(coordinationGroup.node(), List.copyOf(missing), FindingDigest.merge(parts), access);
    }

    private List<ObservedFinding> observeView() {
        return onsets.observe(ClusterFindings.of(coordinationGroup.view(), verification.all()), System.nanoTime());
    }

    private Contribution contribute(Query request) {
        var access = new Access(request.role(), request.rules());
        var examination = Boolean.TRUE.equals(request.polled()) ? examiner.recent() : examiner.current();
        var visible = examination.findings().stream()
                .filter(observed -> observed.finding().subject().isVisibleTo(access))
                .toList();
        var self = coordinationGroup.node();
        return new Contribution(
                FindingDigest.of(visible),
                examination.isComplete(),
                survey.ask(liveNodes(self::equals)).get(self) instanceof Reply.Answered figures ? figures : null);
    }

    private List<ClusterNode> liveNodes(Predicate<String> isSelected) {
        return coordinationGroup.view().nodes().stream()
                .filter(node -> node.state() != PeerState.FAILED)
                .map(NodeStatus::member)
                .filter(member -> isSelected.test(member.node()))
                .toList();
    }

    private static List<String> settingErrors(@Nullable Reply reply) {
        var settings =
                reply instanceof Reply.Answered answered ? answered.figures().settings() : null;
        return settings == null ? List.of() : settings.errors();
    }

    private static Finding incomplete(String node) {
        return new Finding(
                FindingCode.DIAGNOSIS_INCOMPLETE,
                FindingSubject.node(node),
                "%s has not reported on itself, and on the queues and caches that it leads.".formatted(node),
                "Try again. If this lasts, the node is frozen or overloaded: check its log and CPU, and restart it.");
    }
}
