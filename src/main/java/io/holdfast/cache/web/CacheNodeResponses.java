package io.holdfast.cache.web;

import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.access.CoherenceInspector;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON representations of nodes that keep copies. */
final class CacheNodeResponses {

    private CacheNodeResponses() {}

    /** Nodes that may keep copies. */
    @Schema(name = "CacheNodes")
    record NodesView(List<NodeView> nodes) {}

    /** A node that may keep copies of a data group's entries. */
    @Schema(name = "CacheNode")
    record NodeView(
            String node,
            String group,
            String incarnation,
            long renewal,

            @Schema(
                    description =
                            "Remaining time of the lease, as the node reports it; 0 if it has expired, null if the node did not answer within half a second")
            @Nullable
            Long leaseMillis,

            @Schema(
                    description =
                            "The node's copies of the group's entries, by state; null if the node did not respond")
            @Nullable
            Map<String, Long> lines) {

        static NodeView of(
                String group, CacheQueryResult.NodeLease lease, CoherenceInspector.@Nullable CopyCounts copyCounts) {
            return new NodeView(
                    lease.node(),
                    group,
                    Long.toString(lease.incarnation()),
                    lease.renewal(),
                    copyCounts == null ? null : Math.max(0, copyCounts.leaseMillis()),
                    copyCounts == null
                            ? null
                            : new TreeMap<>(Map.of(
                                    "shared", copyCounts.shared(),
                                    "exclusive", copyCounts.exclusive(),
                                    "modified", copyCounts.modified())));
        }
    }
}
