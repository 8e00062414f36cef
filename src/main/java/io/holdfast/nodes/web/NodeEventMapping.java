package io.holdfast.nodes.web;

import io.holdfast.core.Event;
import io.holdfast.nodes.NodeRegistryEvent;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.ApiEvent;
import io.holdfast.web.event.EventMapping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Maps events of the node registry to API events. */
@Component
final class NodeEventMapping implements EventMapping {

    @Override
    public @Nullable ApiEvent of(Event event) {
        return event instanceof NodeRegistryEvent happened ? tell(happened) : null;
    }

    @Override
    public List<String> types() {
        return List.of(
                "node.enlisted",
                "node.draining",
                "node.removed",
                "node.located",
                "node.failed",
                "node.recovered",
                "leader.changed",
                "data.allotted",
                "data.balanced",
                "placement.changed");
    }

    private static ApiEvent tell(NodeRegistryEvent event) {
        return switch (event) {
            case NodeRegistryEvent.Enlisted(var node, var peer, var address, var client) ->
                of("node.enlisted", node, peer).with("address", address).with("client", client);
            case NodeRegistryEvent.Retiring(var node, var peer, var cause) ->
                of("node.draining", node, peer).with("cause", RequestInput.word(cause));
            case NodeRegistryEvent.Removed(var node, var peer) -> of("node.removed", node, peer);
            case NodeRegistryEvent.Allotted(var group, var nodes) ->
                ApiEvent.of("data.allotted", "data-" + group).with("nodes", String.join(",", nodes));
            case NodeRegistryEvent.Located(var node, var zone, var region, var role) ->
                ApiEvent.of("node.located", node)
                        .with("zone", zone)
                        .with("region", region)
                        .with("role", RequestInput.word(role));
            case NodeRegistryEvent.RegionsPreferred(var regions) ->
                ApiEvent.of("placement.changed", "cluster").with("leaderRegions", String.join(",", regions));
            case NodeRegistryEvent.LeaderPreferred(var group, var node) ->
                ApiEvent.of("data.balanced", "data-" + group).with("leader", node);
            case NodeRegistryEvent.Reported(var report) ->
                switch (report.observation()) {
                    case LEADER_CHANGED ->
                        ApiEvent.of("leader.changed", report.group())
                                .with("node", report.node())
                                .with("term", report.term());
                    case NODE_FAILED -> ApiEvent.of("node.failed", report.node());
                    case NODE_RECOVERED -> ApiEvent.of("node.recovered", report.node());
                };
        };
    }

    private static ApiEvent of(String type, String node, String peer) {
        return ApiEvent.of(type, node).with("peer", peer);
    }
}
