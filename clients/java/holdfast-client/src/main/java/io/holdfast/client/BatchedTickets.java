package io.holdfast.client;

import java.util.Map;

/**
 * Waits for one lock through {@link LockBatches}. The grant needs no claim, so the lock passes on with the commit of the
 * release, and the client must return a grant that it no longer wants. The owner must not be shared.
 */
record BatchedTickets(ClientContext context, LockBatches batches, String lock, LockOwner owner)
        implements TicketProtocol {

    @Override
    public Change enqueue(Map<String, ?> body) {
        // The client counts a lease from the start of the request, so a poll would shorten it.
        return batches.acquire(lock, body, body.get("lease") == null);
    }

    @Override
    public Change cancel(ClientSession session, String ticket) {
        return batches.cancel(session, ticket);
    }

    @Override
    public boolean needsClaim() {
        return false;
    }

    @Override
    public JsonObject grantOf(JsonObject event) {
        return event.text("type").equals("lock.granted")
                        && !event.text("ticket").isEmpty()
                ? new JsonObject(Map.of("lock", event.text("name"), "token", event.text("token")))
                : null;
    }

    /** All holders share the lock's current token, and the server rejects the release unless the owner is one of them. */
    @Override
    public void releaseForgotten(ClientSession session) {
        var cleanups = context.cleanups();
        var token =
                cleanups.send(session, Request.get(Request.path("locks", lock))).text("token");
        if (!token.isEmpty()) {
            var body = Map.of("session", session.id, "owner", owner.name(), "token", token, "all", true);
            cleanups.send(session, batches.release(lock, body));
        }
    }
}
