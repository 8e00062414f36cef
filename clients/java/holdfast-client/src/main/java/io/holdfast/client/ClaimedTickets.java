package io.holdfast.client;

import java.util.Map;

/** Waits through the single requests of a primitive. A grant that is not claimed expires. */
record ClaimedTickets(ClusterClient cluster, Acquisition.Endpoints endpoints) implements TicketProtocol {

    @Override
    public Change enqueue(Map<String, ?> body) {
        return Change.of(cluster, Request.post(endpoints.acquire() + "?poll=0s", body));
    }

    @Override
    public Change cancel(ClientSession session, String ticket) {
        return Change.of(cluster, Request.delete(endpoints.tickets() + "/" + ticket + "?session=" + session.id));
    }

    @Override
    public boolean needsClaim() {
        return true;
    }
}
