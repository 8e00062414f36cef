package io.holdfast.web.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.LinkMonitor;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.NodeSurvey.Reply;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.web.Api;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.admin.LayoutResponses.LinksView;
import io.holdfast.web.admin.LayoutResponses.RebalancingView;
import io.holdfast.web.admin.LayoutResponses.SurvivalView;
import io.holdfast.web.admin.NodeFiguresResponses.FiguresView;
import io.holdfast.web.admin.NodeFiguresResponses.Missing;
import io.holdfast.web.routing.EdgeProperties;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Shows the nodes of the cluster and the leader of each Raft group. Answers from local knowledge, so it works without a
 * majority too.
 */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class ClusterController {

    /**
     * The state of the cluster as this node sees it.
     *
     * @param leader the leader of the coordination group; null if none is known
     * @param groups the Raft groups and their leaders, the coordination group first
     * @param quarantined the data that nodes have moved aside before they rebuilt their replicas
     * @param survives null while this node does not know the members of all groups
     */
    @Schema(name = "Cluster")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ClusterStatusView(
            String node,
            @JsonInclude @Nullable String leader,
            long term,
            String clusterId,
            List<NodeView> nodes,
            List<LedGroupView> groups,
            List<VerdictResponses.QuarantineView> quarantined,
            String name,
            List<String> leaderRegions,
            @Nullable SurvivalView survives,
            RebalancingView rebalancing,
            @Nullable LinksView links,

            @Schema(description = "The feature level in use: the highest that all nodes are known to support")
            int featureLevel,

            @Schema(description = "Whether the responding node forwards requests to the leader instead of redirecting")
            boolean forwarding) {}

    /**
     * A Raft group: one for coordination, such as locks and sessions, and others for the data of queues and caches.
     *
     * @param leader null if none is known
     * @param nodes its members, as far as the responding node knows
     * @param allotted the nodes to which its replicas are assigned, unless it is on all nodes; differs from the
     *     members during a migration
     * @param replicas the verdict on each member's replica
     */
    @Schema(name = "LedGroup")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record LedGroupView(
            String group,
            @JsonInclude @Nullable String leader,
            long term,
            List<String> nodes,
            @Nullable List<String> allotted,
            List<VerdictResponses.ReplicaView> replicas) {

        private static LedGroupView of(
                RaftGroupView group, @Nullable List<String> allotted, List<ReplicaVerification.NodeReport> reports) {
            var leader = group.leader();
            var nodes = group.peers().stream()
                    .map(peer -> peer.member().node())
                    .sorted()
                    .toList();
            return new LedGroupView(
                    group.group(),
                    leader == null ? null : leader.node(),
                    group.term(),
                    nodes,
                    allotted,
                    VerdictResponses.replicas(group.group(), nodes, reports));
        }
    }

    /**
     * @param standing whether it is a voter, or is joining or leaving
     * @param state its health according to the failure detector of the responding node
     * @param matchIndex the last log index that it has; only the leader knows that of other nodes
     * @param lastContactMillis time since it last answered the responding node
     * @param figures what the node reports about itself, if that was requested
     * @param figuresMissing why a node has no statistics although they were requested
     */
    @Schema(name = "Node")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record NodeView(
            String node,
            String peer,
            String role,
            String standing,
            URI client,
            String address,
            String state,
            @Nullable Long matchIndex,
            @Nullable Long lastContactMillis,
            @Nullable FiguresView figures,

            @Schema(
                    description =
                            "NO_ANSWER: no response within half a second; EARLIER_VERSION: the node is not upgraded yet")
            @Nullable
            Missing figuresMissing,

            @Nullable String zone,
            @Nullable String region,
            @Schema(description = "auto, data or edge") String configuredRole) {}

    private record ClusterName(String value) {}

    private final CoordinationGroup coordinationGroup;
    private final NodeSurvey survey;
    private final FeatureLevel featureLevel;
    private final ReplicaVerification verification;
    private final @Nullable LinkMonitor links;
    private final ClusterName name;
    private final EdgeProperties edge;

    ClusterController(
            CoordinationGroup coordinationGroup,
            NodeSurvey survey,
            FeatureLevel featureLevel,
            ReplicaVerification verification,
            @Nullable LinkMonitor links,
            EdgeProperties edge,
            @Value("${holdfast.cluster.name:holdfast}") String name) {
        this.coordinationGroup = coordinationGroup;
        this.survey = survey;
        this.featureLevel = featureLevel;
        this.verification = verification;
        this.links = links;
        this.edge = edge;
        this.name = new ClusterName(name);
    }

    @GetMapping("/cluster")
    @Operation(operationId = "getCluster", summary = "Show the nodes and the leaders", description = """
            The cluster as the responding node sees it. This needs no majority, so look here first when other \
            requests are answered with 503. With `figures`, each node is asked for its version, uptime, memory, disk \
            and lag; one that does not answer within half a second is listed without them.""")
    ClusterStatusView cluster(
            @Parameter(description = "Whether to include each node's version, uptime, memory, disk and lag")
                    @RequestParam(defaultValue = "false")
                    boolean figures,
            HttpServletRequest request) {
        var view = coordinationGroup.view();
        var group = view.coordination();
        var leader = group.leader();
        var replies = figures
                ? survey.ask(view.nodes().stream().map(NodeStatus::member).toList())
                : Map.<String, Reply>of();
        var nodes = view.nodes().stream()
                .map(node -> node(view, node, replies.get(node.member().node()), PathPrefix.contextPath(request)))
                .toList();
        var reports = verification.all();
        var groups = view.groups().stream()
                .map(one -> LedGroupView.of(one, view.assignments().get(one.group()), reports))
                .toList();
        return new ClusterStatusView(
                view.node(),
                leader == null ? null : leader.node(),
                group.term(),
                view.clusterId(),
                nodes,
                groups,
                VerdictResponses.quarantined(reports),
                name.value(),
                view.layout().leaderRegions(),
                SurvivalView.of(view, reports),
                RebalancingView.of(view),
                links == null ? null : LinksView.of(links.status()),
                featureLevel.agreed(),
                edge.routing() == EdgeProperties.Mode.FORWARD);
    }

    private static NodeView node(ClusterView view, NodeStatus node, @Nullable Reply reply, String contextPath) {
        var clusterNode = node.member();
        var labels = view.layout().labelsOf(clusterNode.node());
        return new NodeView(
                clusterNode.node(),
                clusterNode.peer(),
                role(view.coordination(), node).name(),
                node.standing().name(),
                PathPrefix.baseUrl(clusterNode.client(), contextPath),
                clusterNode.address(),
                node.state().name(),
                known(node.matchIndex()),
                known(node.lastContactMillis()),
                reply instanceof Reply.Answered answered ? FiguresView.of(answered) : null,
                missing(reply),
                labels.zone().isEmpty() ? null : labels.zone(),
                labels.region().isEmpty() ? null : labels.region(),
                labels.role());
    }

    private static @Nullable Missing missing(@Nullable Reply reply) {
        return switch (reply) {
            case null -> null;
            case Reply.Answered _ -> null;
            case Reply.NoAnswer _ -> Missing.NO_ANSWER;
        };
    }

    private static RaftRole role(RaftGroupView group, NodeStatus node) {
        var peer = node.member().peer();
        if (peer.equals(group.peer())) {
            return group.role();
        }
        var leader = group.leader();
        if (leader != null && leader.peer().equals(peer)) {
            return RaftRole.LEADER;
        }
        return switch (node.standing()) {
            case VOTER, DRAINING, UNKNOWN -> RaftRole.FOLLOWER;
            case JOINING, CATCHING_UP, SPARE -> RaftRole.STARTING;
            case DATA, EDGE -> RaftRole.ABSENT;
            case REMOVED -> RaftRole.CLOSED;
        };
    }

    private static @Nullable Long known(long value) {
        return value < 0 ? null : value;
    }
}
