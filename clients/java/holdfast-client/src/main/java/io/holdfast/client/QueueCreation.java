package io.holdfast.client;

import java.util.Map;

/** Creates a queue, and waits until it receives publications. */
final class QueueCreation {

    private QueueCreation() {}

    /** Returns the definition of the queue. An existing queue keeps its settings. */
    static JsonObject ensure(ClusterClient cluster, String name, Map<String, ?> settings, Wait wait)
            throws InterruptedException {
        var path = Request.path("queues", name);
        var reply = cluster.send(
                Request.put(path, settings).header("If-None-Match", "*").accepting(412), wait);
        if (reply.status() == 412) {
            return cluster.send(Request.get(path), wait).json();
        }
        var timeout = Wait.of(cluster.limit);
        while (!reply.json().list("pendingShards").isEmpty()) {
            if (timeout.isOver()) {
                throw new OutcomeUnknownException(
                        "the queue " + name + " was defined, but its data group is unavailable", null);
            }
            cluster.pauseBeforeRepeating(wait);
            reply = cluster.send(Request.put(path, settings), wait);
        }
        return reply.json();
    }
}
