package io.holdfast.web.openapi;

import io.swagger.v3.oas.models.media.ArraySchema;
import io.swagger.v3.oas.models.media.BooleanSchema;
import io.swagger.v3.oas.models.media.IntegerSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import java.util.Arrays;

/**
 * Adds the optional fields of problems and events to the OpenAPI document. Later versions may add more, so clients must ignore
 * unknown fields.
 */
final class ProblemFields {

    private static final String INT64 = "int64";

    private ProblemFields() {}

    static void addToProblem(Schema<?> problem) {
        texts(
                problem,
                "lock: The lock concerned",
                "holder: The holder of the lock, the first one if there are several",
                "semaphore: The semaphore concerned",
                "election: The election concerned",
                "group: The group concerned",
                "member: The member concerned",
                "queue: The queue concerned",
                "scope: `group` if only the message's group is full or paused",
                "cache: The cache concerned",
                "key: The key of the entry concerned",
                "id: The message concerned",
                "session: The session concerned",
                "ticket: The ticket concerned",
                "token: The current fencing token of the lock, or the one that was sent",
                "term: The term in which the candidate leads",
                "version: The current version",
                "idempotencyKey: The idempotency key to use when retrying",
                "location: The URL of this request on the leader",
                "oldest: The event id after which to continue");
        numbers(
                problem,
                "waiters: The number of waiting requests",
                "candidates: The number of candidates",
                "permits: The number of permits of the semaphore",
                "available: The number of permits that are available",
                "limit: The limit that was reached",
                "limitBytes: The limit in bytes",
                "left: The number of voters that would be left",
                "heard: The number of remaining voters that are reachable",
                "deadlock: The number of the deadlock, as in the list of deadlocks",
                "delayRemainingMillis: The remaining lock-delay, during which others cannot acquire the lock",
                "retryAfterMillis: How long to wait before retrying");
        problem.addProperty(
                "leader",
                new Schema<>().description("The leader node; for an election, the elected candidate and its term"));
        problem.addProperty(
                "holders",
                list("The holders of the lock or the permits, as in the description of the lock or the semaphore"));
        problem.addProperty("victim", new Schema<>().description("The owner whose wait was aborted"));
        problem.addProperty("cycle", list("The cycle of waiting owners, as in the list of deadlocks"));
        problem.addProperty("heldByYou", list("The locks that this owner holds, to be released before it tries again"));
        problem.addProperty(
                "results", list("The result of each operation of the batch, as in its successful response"));
    }

    static void addToEvent(Schema<?> event) {
        texts(
                event,
                "owner: The owner of the lock or the permits",
                "session: The session that owns the resource",
                "token: The fencing token of the grant",
                "ticket: The ticket of the wait",
                "mode: The mode of a lock: S, U or X; or of a purge: soft or hard",
                "cause: Why the resource was lost or ended",
                "state: The result of the wait",
                "reason: The reason for the revocation of the lock, or for the dead-lettering of the message",
                "candidate: The leader or candidate",
                "term: The term of the leader",
                "value: The value that the leader or the member has set",
                "member: The member of the group",
                "group: The group of a message; in the feed of a cache, the Raft group of the event",
                "message: The message",
                "task: The id of the redrive",
                "key: The key of the entry, or the API key",
                "version: The new version",
                "birth: Distinguishes a queue or a cache from an earlier one of the same name",
                "epoch: The epoch of the backing store that was lost",
                "incarnation: Distinguishes successive runs of the same node",
                "peer: The Raft peer id of the node",
                "address: The address of the node for its peers",
                "client: The address of the node for clients",
                "nodes: The nodes to which the data group is assigned, separated by commas");
        numbers(
                event,
                "permits: The number of permits",
                "before: The number of permits before the change",
                "held: The number of permits that were held",
                "shard: The shard of the queue",
                "messages: The number of messages",
                "total: The number of messages to redrive",
                "redriven: The number of messages that were redriven",
                "entries: The number of entries",
                "bytes: The size of the entry in bytes",
                "deadlock: The number of the deadlock, as in the list of deadlocks",
                "ttlMillis: The time after the last keepalive at which the session expires");
        flags(
                event,
                "force: Whether the lock is force-released after the deadline",
                "sendingPaused: Whether sending is paused",
                "receivingPaused: Whether receiving is paused",
                "cancelled: Whether the redrive was cancelled");
        var tags = list("The tags that were purged");
        tags.setItems(new StringSchema());
        event.addProperty("tags", tags);
    }

    private static void texts(Schema<?> schema, String... members) {
        Arrays.stream(members).forEach(member -> add(schema, member, new StringSchema()));
    }

    private static void numbers(Schema<?> schema, String... members) {
        Arrays.stream(members).forEach(member -> add(schema, member, new IntegerSchema().format(INT64)));
    }

    private static void flags(Schema<?> schema, String... members) {
        Arrays.stream(members).forEach(member -> add(schema, member, new BooleanSchema()));
    }

    /** @param member its name and description, separated by a colon */
    private static void add(Schema<?> schema, String member, Schema<?> form) {
        int colon = member.indexOf(": ");
        schema.addProperty(member.substring(0, colon), form.description(member.substring(colon + 2)));
    }

    private static ArraySchema list(String description) {
        var list = new ArraySchema();
        list.description(description);
        return list.items(new Schema<>());
    }
}
