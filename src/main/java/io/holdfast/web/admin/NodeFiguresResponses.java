package io.holdfast.web.admin;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeSurvey;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON representations of what nodes report about themselves. */
final class NodeFiguresResponses {

    private NodeFiguresResponses() {}

    /** The statistics that a node reports about itself. */
    @Schema(name = "NodeFigures")
    record FiguresView(
            @Schema(description = "The version of the server; null if the build has no version information") @Nullable
            String version,

            @Schema(description = "The commit that the server was built from; null if unknown") @Nullable
            String commit,

            @Schema(description = "The highest feature level that the node supports")
            int featureLevel,

            long uptimeMillis,

            @Schema(description = "Heap in use, including garbage that has not been collected yet")
            long heapUsedBytes,

            long heapMaxBytes,

            @Schema(description = "Free space on the volume of the data directory; null if unknown") @Nullable
            Long diskFreeBytes,

            @Schema(description = "The size of the data directory's volume; null if unknown") @Nullable
            Long diskTotalBytes,

            @Schema(description = "The Raft groups of which the node has a replica")
            List<LagView> groups,

            @Schema(description = "Whether the node requires authentication; null during an upgrade") @Nullable
            Boolean authenticationRequired,

            @Schema(description = "Unrecognised or unsafe settings, each with a suggested fix")
            List<String> settingErrors) {

        static FiguresView of(NodeSurvey.Reply.Answered reply) {
            var figures = reply.figures();
            var settings = figures.settings();
            return new FiguresView(
                    figures.version().isEmpty() ? null : figures.version(),
                    reply.commit(),
                    reply.featureLevel(),
                    figures.uptimeMillis(),
                    figures.heapUsedBytes(),
                    figures.heapMaxBytes(),
                    known(figures.diskFreeBytes()),
                    known(figures.diskTotalBytes()),
                    figures.groups().stream()
                            .map(group -> new LagView(group.group(), known(group.lag())))
                            .toList(),
                    settings == null ? null : settings.authenticationRequired(),
                    settings == null ? List.of() : settings.errors());
        }
    }

    /** How far a node is behind in a Raft group. */
    @Schema(name = "GroupLag")
    record LagView(
            String group,

            @Schema(
                    description =
                            "Committed log entries that the node has yet to apply; null if it has no contact with a leader")
            @Nullable
            Long lag) {}

    /** Why a node's statistics are missing. */
    enum Missing {
        NO_ANSWER,
        EARLIER_VERSION
    }

    private static @Nullable Long known(long value) {
        return value == NodeFigures.UNKNOWN ? null : value;
    }
}
