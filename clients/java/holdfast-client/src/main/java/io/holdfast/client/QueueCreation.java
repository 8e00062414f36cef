package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.Map;

/** Creates a queue, and waits until it receives publications. */
final class QueueCreation {

    private static final System.Logger LOG = System.getLogger(MessageQueue.class.getName());

    private QueueCreation() {}

    /** Logs the server's warnings about a definition, such as a pattern that cannot match, and returns the reply. */
    static Reply logWarnings(Reply reply) {
        var queue = reply.json();
        queue.texts("warnings").forEach(text -> LOG.log(Level.WARNING, "queue {0}: {1}", queue.text("queue"), text));
        return reply;
    }

    /** Returns the definition of the queue. An existing queue keeps its settings. */
    static JsonObject ensure(ClusterClient cluster, String name, Map<String, ?> settings, Wait wait)
            throws InterruptedException {
        var path = Request.path("queues", name);
        var reply = cluster.send(
                Request.put(path, settings).header("If-None-Match", "*").accepting(412), wait);
        if (reply.status() == 412) {
            return logWarnings(cluster.send(Request.get(path), wait)).json();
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
        return logWarnings(reply).json();
    }
}
