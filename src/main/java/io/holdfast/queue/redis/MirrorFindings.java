package io.holdfast.queue.redis;

import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import java.util.List;

/** The findings about the mirror of the queues. */
final class MirrorFindings {

    private static final FindingSubject MIRROR = FindingSubject.of("redis", "mirror");

    private MirrorFindings() {}

    static List<Finding> of(String node, QueueMirrorControl.View view) {
        return switch (view.state()) {
            case OFF, KEEPING -> List.of();
            case UNREACHABLE -> List.of(view.replica() ? replica() : unavailable(node));
            case FOREIGN ->
                List.of(new Finding(
                        FindingCode.MIRROR_FOREIGN,
                        MIRROR,
                        "The mirror holds the queues of another cluster, so those of this one are not mirrored.",
                        "Run \"holdfast mirror restore\" to take them over, or \"holdfast mirror discard\". If the other"
                                + " cluster still runs, give this one another holdfast.mirror.prefix instead."));
            case RESTORING ->
                List.of(new Finding(
                                FindingCode.MIRROR_INCOMPLETE,
                                MIRROR,
                                "A restore from the mirror has not finished, so new messages are not mirrored.",
                                "Wait for it. If it was aborted, start it again; it continues where it ended.")
                        .withCommand("mirror", "restore"));
            case INCOMPLETE ->
                List.of(new Finding(
                        FindingCode.MIRROR_INCOMPLETE,
                        MIRROR,
                        "The mirror lacks queues or messages of the groups that %s leads.".formatted(node),
                        "Wait until it is filled. If this lasts, Redis keeps losing data or is too slow: set its"
                                + " maxmemory-policy to noeviction, and stop whatever deletes its keys."));
        };
    }

    private static Finding replica() {
        return new Finding(
                FindingCode.REDIS_REPLICA,
                MIRROR,
                "The mirror is out of date, because its Redis is a replica.",
                "Point spring.data.redis at the primary, or make this Redis a primary again.");
    }

    private static Finding unavailable(String node) {
        return new Finding(
                FindingCode.REDIS_UNAVAILABLE,
                MIRROR,
                "The mirror is out of date, because %s cannot write to Redis.".formatted(node),
                "Start Redis, raise its maxmemory, or correct the network. The log of that node has the reason.");
    }
}
