package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import java.net.http.HttpResponse;

/** The result of forwarding a mutation to the leader. */
sealed interface ForwardOutcome {

    /** The leader answered. */
    record Answered(ClusterNode leader, HttpResponse<byte[]> answer) implements ForwardOutcome {}

    /** This node has become the leader itself. */
    record LocalLeader(boolean uncertain) implements ForwardOutcome {}

    /**
     * No leader answered.
     *
     * @param uncertain whether a leader may have carried out the request nevertheless
     */
    record Unanswered(boolean uncertain, String why) implements ForwardOutcome {}

    /** Too many forwarded requests are in flight, or they take too much memory; nothing was changed. */
    record Full() implements ForwardOutcome {}

    /** The client closed its connection while it waited. */
    record ClientGone() implements ForwardOutcome {}
}
