package io.holdfast.client;

/** A change on the server that takes effect only once, however often it is sent. */
interface Change {

    JsonObject send(Wait wait) throws InterruptedException;

    /** Returns whether a node may have processed the change, for a caller that gave up while sending it. */
    boolean mayHaveTakenEffect();

    /** Sends the change uninterruptibly. The thread's interrupt status is preserved. */
    default JsonObject send() {
        return Wait.uninterruptibly(() -> send(Wait.NONE));
    }

    /** Returns a change that is sent as a request of its own. */
    static Change of(ClusterClient cluster, Request request) {
        return new Change() {
            @Override
            public JsonObject send(Wait wait) throws InterruptedException {
                return cluster.send(request, wait).json();
            }

            @Override
            public boolean mayHaveTakenEffect() {
                return request.mayHaveTakenEffect;
            }
        };
    }
}
