package io.holdfast.queue.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.cluster.QueueMirrorControl.Refusal;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.web.MirrorResponses.MirrorView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows the queue mirror, and restores or discards the queues of another cluster in it. */
@RestController
@RequestMapping(path = Api.V1 + "/mirror", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class MirrorController {

    private final CoordinationGroup coordinationGroup;
    private final QueueMirrorControl queueMirrorControl;

    MirrorController(CoordinationGroup coordinationGroup, ObjectProvider<QueueMirrorControl> queueMirrorControl) {
        this.coordinationGroup = coordinationGroup;
        this.queueMirrorControl = queueMirrorControl.getIfAvailable(() -> QueueMirrorControl.NONE);
    }

    @GetMapping
    @Operation(operationId = "getMirror", summary = "Get the state of the queue mirror", description = """
            Returns this node's view; each node mirrors the shards that it leads. `foreign` means that the mirror \
            has the queues of another cluster; it is not changed until they are restored or discarded.""")
    MirrorView view() {
        return MirrorView.of(coordinationGroup.node(), queueMirrorControl.view());
    }

    @PostMapping("/restore")
    @Operation(operationId = "restoreMirror", summary = "Restore the queues of another cluster", description = """
            For a new cluster without queues, after all nodes of the old one were lost. Queues get back their \
            settings and the messages that were in the mirror, with counters at zero; versions and fencing tokens \
            continue far above all earlier ones. The restore runs in the background; `GET /mirror` at the same node \
            shows its progress. If it ends early, start it again: it continues where it stopped.""")
    ResponseEntity<MirrorView> restore() {
        return answer(HttpStatus.ACCEPTED, queueMirrorControl.restore());
    }

    @DeleteMapping
    @Operation(operationId = "discardMirror", summary = "Discard the queues of another cluster", description = """
            Deletes the other cluster's queues from the mirror and starts mirroring this cluster. The queues of this \
            cluster are never discarded.""")
    ResponseEntity<MirrorView> discard() {
        return answer(HttpStatus.OK, queueMirrorControl.discard());
    }

    private ResponseEntity<MirrorView> answer(HttpStatus status, @Nullable Refusal refusal) {
        if (refusal != null) {
            throw new ProblemException(QueueProblems.refused(refusal));
        }
        return ResponseEntity.status(status).body(view());
    }
}
