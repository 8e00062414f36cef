package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.Map;

/** Creates a queue, and waits until it receives publications. */
final class QueueCreation {

    private static final System.Logger LOG = System.getLogger(MessageQueue.class.getName());

    private QueueCreation() {}

    /** Logs the server's warnings about a definition, such as a pattern that cannot match. */
    static void logWarnings(Reply reply) {
        var queue = reply.json();
        queue.texts("warnings").forEach(text -> LOG.log(Level.WARNING, "queue {0}: {1}", queue.text("queue"), text));
    }

    /** Returns whether the queue was created. If it is a subscription or temporary, waits until it accepts messages. */
    static boolean ensure(ClusterClient cluster, String name, Map<String, ?> settings, Wait wait)
            throws InterruptedException {
        var path = Request.path("queues", name);
        var reply = cluster.send(Request.put(path, settings).declaring(), wait);
        boolean isCreated = reply.status() == 201;
        boolean mustBeReady = settings.containsKey("topic") || settings.containsKey("session");
        var timeout = Wait.of(cluster.limit);
        while (mustBeReady && !reply.json().list("pendingShards").isEmpty()) {
            if (timeout.isOver()) {
                throw new OutcomeUnknownException(
                        "the queue " + name + " was defined, but its data group is unavailable", null);
            }
            cluster.pauseBeforeRepeating(wait);
            reply = cluster.send(Request.put(path, settings).declaring(), wait);
        }
        logWarnings(reply);
        return isCreated;
    }
}
