package io.holdfast.queue.web;

import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.cluster.QueueMirrorControl.Restored;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The JSON responses about the queue mirror. */
final class MirrorResponses {

    private MirrorResponses() {}

    @Schema(name = "Mirror")
    record MirrorView(
            @Schema(description = "The responding node", example = "n1")
            String node,

            @Schema(
                    description = "State of the mirror",
                    allowableValues = {"off", "unreachable", "keeping", "incomplete", "foreign", "restoring"},
                    example = "keeping")
            String state,

            @Schema(description = "Whether Redis is unusable because it is a replica")
            boolean replica,

            @Schema(description = "The cluster whose queues the mirror contains; empty if unknown")
            String cluster,

            @Schema(description = "Messages this node has written to the mirror since startup")
            long added,

            @Schema(description = "Messages this node has removed from the mirror since startup")
            long removed,

            @Schema(description = "The last restore of this node, if there was one") @Nullable
            RestoreView restore) {

        static MirrorView of(String node, QueueMirrorControl.View view) {
            var restored = view.restored();
            return new MirrorView(
                    node,
                    view.state().name().toLowerCase(Locale.ROOT),
                    view.replica(),
                    view.cluster(),
                    view.added(),
                    view.removed(),
                    restored == null ? null : RestoreView.of(restored));
        }
    }

    @Schema(name = "Restore")
    record RestoreView(
            @Schema(description = "Whether all that the mirror had was restored; see `missing`")
            boolean done,

            @Schema(description = "Restored queues") long queues,
            @Schema(description = "Restored messages") long messages,

            @Schema(description = "Messages that their queue rejected")
            long refused,

            @Schema(description = "Messages that had expired")
            long expired,

            @Schema(description = "Why the restore stopped early; otherwise empty")
            String failure,

            @Schema(description = "What the mirror is known to have lacked, once the restore is done")
            List<String> missing) {

        static RestoreView of(Restored restored) {
            return new RestoreView(
                    restored.done(),
                    restored.queues(),
                    restored.messages(),
                    restored.refused(),
                    restored.expired(),
                    restored.failure(),
                    restored.missing());
        }
    }
}
