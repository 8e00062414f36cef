package io.holdfast.cache.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON representations of nodes that keep copies. */
final class CacheNodeResponses {

    private CacheNodeResponses() {}

    /** An entry, its home and the nodes that have copies. */
    @Schema(name = "CacheLine")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record LineView(
            String key,

            @Schema(description = "present, kept, absent or nothing")
            String state,

            String version,

            @Schema(description = "The data group that stores the entry")
            String group,

            @Schema(description = "The node that leads the group: the entry's home") @Nullable
            String home,

            @Schema(description = "Whether this version has yet to be written to the backing store")
            boolean dirty,

            long ageMillis,

            @Schema(
                    description =
                            "Remaining time for which the entry is fresh; negative if it is stale, null if it never expires")
            @Nullable
            Long freshMillis,

            @Schema(description = "How long the entry is still returned once it is stale")
            long staleWhileRevalidateMillis,

            @Schema(description = "How long the stale entry is kept for clients that accept stale content")
            long staleIfErrorMillis,

            List<String> tags,

            @Schema(description = "The state of this node's copy: M, E, S or I")
            String local,

            @Schema(description = "The home's directory entry; null if no node claims to be the home") @Nullable
            HomeLineView directory,

            @Schema(description = "The state on each node, as that node reports it")
            List<NodeLineView> nodes) {}

    /** The home's directory entry for a cache entry. */
    @Schema(name = "CacheLineAtHome")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HomeLineView(
            String node,
            long term,

            @Schema(description = "Nodes that may have a copy")
            List<String> sharers,

            @Schema(description = "The node that has the only copy, if there is one") @Nullable
            String owner,

            @Schema(description = "Nodes that have not yet acknowledged the invalidation of their copy")
            List<String> pendingAcknowledgements,

            @Schema(description = "Changes of the entry in flight")
            int changes,

            @Schema(description = "Whether a purge or clear of its cache is in flight")
            boolean sweeping) {

        static @Nullable HomeLineView of(CoherenceInspector.@Nullable AtHome home) {
            return home == null
                    ? null
                    : new HomeLineView(
                            home.node(),
                            home.term(),
                            home.holders(),
                            home.owner(),
                            home.awaited(),
                            home.changes(),
                            home.sweeping());
        }
    }

    /** The state of an entry on one node. */
    @Schema(name = "CacheLineAtNode")
    record NodeLineView(
            String node,

            @Schema(
                    description =
                            "M, E, S or I; IS_D, IS_DI, IM_P, IM_PI while a request is in flight; UNKNOWN if the node did not answer")
            String state,

            @Schema(description = "The version of its copy; 0 if it has none")
            String version,

            @Schema(description = "Whether the copy may be read now")
            boolean readable,

            @Schema(description = "Remaining time of the node's lease; 0 if it has none")
            long leaseMillis,

            @Schema(description = "Clients of the node that may have a copy")
            List<String> clients,

            @Schema(description = "Null if the node did not answer, and during an upgrade from a version without it")
            @Nullable
            RecordingView recording) {

        static NodeLineView of(CoherenceInspector.AtNode node) {
            return new NodeLineView(
                    node.node(),
                    node.answered() ? node.state() : "UNKNOWN",
                    Long.toString(node.version()),
                    node.readable(),
                    Math.max(0, node.leaseMillis()),
                    node.clients(),
                    RecordingView.of(node.recording()));
        }
    }

    /** The transitions that a node has recorded for its copy of an entry. */
    @Schema(name = "CacheLineRecording")
    record RecordingView(
            @Schema(description = "When the recording began, by the node's clock")
            String since,

            @Schema(description = "The number of earlier transitions that are no longer listed")
            long omitted,

            @Schema(description = "The latest 64, oldest first")
            List<TransitionView> transitions) {

        static @Nullable RecordingView of(CoherenceInspector.@Nullable Recording recording) {
            return recording == null
                    ? null
                    : new RecordingView(
                            Instant.ofEpochMilli(recording.sinceEpochMillis()).toString(),
                            recording.omitted(),
                            recording.transitions().stream()
                                    .map(TransitionView::of)
                                    .toList());
        }
    }

    /** A change of state of a node's copy. A copy that may not be read counts as I. */
    @Schema(name = "CacheLineTransition")
    record TransitionView(
            @Schema(description = "The time by the node's clock")
            String at,

            @Schema(description = "M, E, S or I") String from,
            @Schema(description = "M, E, S or I") String to,

            @Schema(description = "The version of the copy that the node has afterwards, or else had before")
            String version,

            @Schema(description = """
                    read, refresh, write-started, write-committed, invalidation, purge, downgrade, write-back, \
                    new-home, eviction, expiry, lease-ended or lease-renewed""") String cause) {

        static TransitionView of(CoherenceInspector.Transition transition) {
            return new TransitionView(
                    Instant.ofEpochMilli(transition.epochMillis()).toString(),
                    transition.from(),
                    transition.to(),
                    Long.toString(transition.version()),
                    RequestInput.word(transition.cause()));
        }
    }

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
