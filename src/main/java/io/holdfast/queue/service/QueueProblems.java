package io.holdfast.queue.service;

import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.core.Bounds;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.RedriveOutcome;
import io.holdfast.queue.QueueResult.TooManyCopies;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogMachine;
import io.holdfast.queue.catalog.QueueCatalogResult;
import io.holdfast.web.Api;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;

/** The problem responses of queues: each names the cause and the remedy. */
public final class QueueProblems {

    static final ProblemType QUEUE_UNKNOWN = new ProblemType("queue-unknown", 404, "The queue does not exist");
    static final ProblemType TOPIC_UNKNOWN = new ProblemType("topic-unknown", 404, "The topic has no subscription");
    static final ProblemType MESSAGE_UNKNOWN = new ProblemType("message-unknown", 404, "The message does not exist");
    static final ProblemType REDRIVE_UNKNOWN = new ProblemType("redrive-unknown", 404, "No redrive is running");
    static final ProblemType QUEUE_PAUSED = new ProblemType("queue-paused", 409, "The queue is paused");
    static final ProblemType SHARDS_FIXED = new ProblemType("shards-fixed", 409, "The number of shards cannot change");
    static final ProblemType SETTING_FIXED = new ProblemType("setting-fixed", 409, "The setting cannot change");
    static final ProblemType MESSAGE_IN_FLIGHT = new ProblemType("message-in-flight", 409, "The message is in flight");
    static final ProblemType MESSAGE_DEAD = new ProblemType("message-dead", 409, "The message is dead");
    static final ProblemType MESSAGE_NOT_DEAD = new ProblemType("message-not-dead", 409, "The message is not dead");
    static final ProblemType ID_HELD =
            new ProblemType("deduplication-id-held", 409, "A pending message holds the deduplication id");
    static final ProblemType PAUSE_LIMIT = new ProblemType("pause-limit", 429, "Too many message groups are paused");
    static final ProblemType MESSAGE_GROUPED =
            new ProblemType("message-grouped", 409, "A message of a group has no priority");
    static final ProblemType REDRIVE_BUSY = new ProblemType("redrive-busy", 409, "Another redrive is running");
    static final ProblemType MIRROR_OFF = new ProblemType("mirror-off", 409, "The queue mirror is off");
    static final ProblemType MIRROR_BUSY = new ProblemType("mirror-busy", 409, "A restore is running");
    static final ProblemType MIRROR_EMPTY =
            new ProblemType("mirror-empty", 409, "The mirror has no queues of another cluster");
    static final ProblemType CLUSTER_NOT_EMPTY = new ProblemType("cluster-not-empty", 409, "The cluster has queues");
    static final ProblemType MIRROR_UNREACHABLE =
            new ProblemType("mirror-unreachable", 503, "The mirror does not answer");
    static final ProblemType STALE_RECEIPT =
            new ProblemType("stale-receipt", 410, "The receipt is not the current one");
    static final ProblemType ID_REUSED =
            new ProblemType("deduplication-id-reused", 422, "The deduplication id belongs to another message");
    static final ProblemType SUBJECT_UNMATCHED =
            new ProblemType("subject-unmatched", 422, "No subscription matches the subject");
    static final ProblemType QUEUE_LIMIT = new ProblemType("queue-limit", 429, "There are too many queues");
    static final ProblemType IDS_EXHAUSTED =
            new ProblemType("ids-exhausted", 429, "Too many deduplication ids are remembered");
    static final ProblemType TOO_MANY_IN_FLIGHT =
            new ProblemType("too-many-in-flight", 429, "Too many messages are in flight");
    static final ProblemType WAITERS_EXHAUSTED =
            new ProblemType("waiters-exhausted", 429, "Too many receives wait on this node");

    /** Suggested delay before a retry if the mirror did not respond. */
    private static final int MIRROR_RETRY_SECONDS = 5;

    private QueueProblems() {}

    static Problem unknown(QueueName queue) {
        return Problem.of(QUEUE_UNKNOWN, "there is no queue " + queue + "; create it with PUT and {}")
                .with("queue", queue.value());
    }

    static Problem unknown(TopicName topic) {
        return Problem.of(
                TOPIC_UNKNOWN,
                "no queue subscribes to " + topic + "; create one with this \"topic\", or publish with optional=true");
    }

    static Problem unmatched(TopicName topic, String subject) {
        return Problem.of(
                SUBJECT_UNMATCHED,
                "no subscription of " + topic + " matches the subject " + RequestInput.quoted(subject)
                        + "; correct the subject or their \"match\", or publish without mandatory=true");
    }

    static Problem tooManyCopies(TooManyCopies excess) {
        return Problem.of(
                ProblemType.BODY_TOO_LARGE,
                "the request would make %d copies of %d bytes in total, but the limit is %d bytes; publish fewer or smaller messages"
                        .formatted(excess.copies(), excess.bytes(), QueueLimits.COPY_BYTES_MAX));
    }

    static Problem noGroups() {
        return Problem.of(
                ProblemType.NOT_SUPPORTED,
                "this cluster was formed without data groups, so it does not support queues");
    }

    public static Problem refused(QueueMirrorControl.Refusal refusal) {
        return switch (refusal) {
            case OFF ->
                Problem.of(
                        MIRROR_OFF,
                        "the queue mirror is off; set spring.data.redis.url and"
                                + " holdfast.mirror.queues=true, on all nodes");
            case UNREACHABLE ->
                Problem.of(MIRROR_UNREACHABLE, "Redis does not answer; nothing was changed")
                        .retryAfterSeconds(MIRROR_RETRY_SECONDS);
            case NOTHING_LEFT -> Problem.of(MIRROR_EMPTY, "the mirror is empty, or has the queues of this cluster");
            case NOT_EMPTY ->
                Problem.of(
                        CLUSTER_NOT_EMPTY,
                        "a mirror can only be restored into a cluster without queues; delete the queues, or form a"
                                + " new cluster");
            case UNDER_WAY -> Problem.of(MIRROR_BUSY, "GET " + Api.V1 + "/mirror shows its progress");
        };
    }

    public static Problem unknownMessage(MessageId message) {
        return Problem.of(
                        MESSAGE_UNKNOWN,
                        "there is no message " + message
                                + ": it never existed, or was acknowledged, cancelled or purged, or expired")
                .with("id", message.toString());
    }

    public static Problem refused(QueueName queue, QueueCatalogResult.Reason reason) {
        return switch (reason) {
            case NO_QUEUE -> unknown(queue);
            case VERSION_DIFFERS ->
                Problem.of(
                        ProblemType.VERSION_DIFFERS,
                        queue
                                + " does not have the required version; read it again, and repeat the change with its ETag");
            case SHARDS_FIXED ->
                Problem.of(
                        SHARDS_FIXED,
                        queue + " keeps the number of shards that it was created with; leave \"shards\" out, or create"
                                + " another queue");
            case TOPIC_FIXED -> fixed(queue, "\"topic\"");
            case SESSION_FIXED -> fixed(queue, "\"session\"");
            case ORDERING_FIXED -> fixed(queue, "the presence of \"groupConcurrency\"");
            case QUEUES_MAX -> limit("there are", QueueCatalogMachine.QUEUES_MAX);
            case SUBSCRIPTIONS_MAX -> limit("the topic has", QueueLimits.SUBSCRIPTIONS_MAX);
            case TEMPORARY_SUBSCRIPTIONS_MAX ->
                limit("sessions subscribe to the topic with", QueueLimits.TEMPORARY_SUBSCRIPTIONS_MAX);
            case SESSION_QUEUES_MAX -> limit("the session has", QueueLimits.SESSION_QUEUES_MAX);
            case QUOTA -> CatalogQuotas.exhausted(QUEUE_LIMIT, "queue");
        };
    }

    /** The problem of a declaration that the existing queue can never fulfil. */
    public static Problem fixedDifferently(QueueName queue, String difference) {
        return Problem.of(
                SETTING_FIXED, queue + " exists and " + difference + "; that cannot change, so use another queue");
    }

    private static Problem fixed(QueueName queue, String what) {
        return Problem.of(
                SETTING_FIXED,
                what + " was fixed when " + queue + " was created; specify it as it was then, or create another queue");
    }

    private static Problem limit(String owner, int queues) {
        return Problem.of(QUEUE_LIMIT, owner + " " + queues + " queues, which is the limit; delete some")
                .with("limit", queues);
    }

    /** The problem of a message that was rejected. */
    public static Problem refused(QueueName queue, Acceptance rejection) {
        var fate = rejection.fate();
        int seconds = Math.clamp(Math.ceilDiv(rejection.retryMillis(), 1_000), 1, Integer.MAX_VALUE);
        return switch (fate) {
            case ID_REUSED ->
                Problem.of(
                        ID_REUSED,
                        "another message was sent to " + queue
                                + " under this deduplication id; use a new id for a new message");
            case QUEUE_FULL ->
                Problem.of(
                                ProblemType.QUEUE_FULL,
                                queue
                                        + " has reached its limit of messages or bytes, including dead letters; acknowledge messages,"
                                        + " purge or redrive dead letters, or raise the limit")
                        .retryAfterSeconds(1);
            case GROUP_FULL ->
                Problem.of(
                                ProblemType.QUEUE_FULL,
                                "the message's group has reached \"groupMessagesMax\" of " + queue
                                        + ", including dead letters; acknowledge or purge its messages, or raise"
                                        + " the limit")
                        .with("scope", "group")
                        .retryAfterSeconds(1);
            case GROUP_PAUSED ->
                paused(queue, "the message's group in " + queue, "accepts no messages")
                        .with("scope", "group");
            case GROUP_ORDERED -> Problem.of(ProblemType.BAD_REQUEST, queue + ": " + QueueSettings.ORDERED_GROUPS);
            case IDS_EXHAUSTED ->
                Problem.of(
                                IDS_EXHAUSTED,
                                queue + " has reached the limit of deduplication ids; try again in "
                                        + Bounds.duration(seconds * 1_000L) + ", or make its \"deduplication\" shorter")
                        .retryAfterSeconds(seconds);
            case PAUSED -> paused(queue, "accepts no messages");
            case SENT, DUPLICATE, NOT_COPIED -> throw new IllegalStateException("no refusal: " + fate);
        };
    }

    private static Problem paused(QueueName queue, String what) {
        return paused(queue, queue.toString(), what);
    }

    private static Problem paused(QueueName queue, String subject, String what) {
        return Problem.of(QUEUE_PAUSED, subject + " is paused and " + what + " until it is resumed")
                .with("queue", queue.value());
    }

    public static Problem refused(QueueName queue, Reason reason) {
        return switch (reason) {
            case NO_SHARD -> unknown(queue);
            case NO_MESSAGE ->
                Problem.of(MESSAGE_UNKNOWN, "it never existed, or was acknowledged, cancelled or purged, or expired");
            case IN_FLIGHT ->
                Problem.of(
                        MESSAGE_IN_FLIGHT,
                        "a message in flight can only be settled, with its receipt; or wait until it returns to the queue");
            case DEAD -> Problem.of(MESSAGE_DEAD, "a dead message cannot be rescheduled; redrive or cancel it");
            case GROUPED ->
                Problem.of(MESSAGE_GROUPED, "a message of an ordered group keeps its place; leave \"priority\" out");
            case PAUSED -> paused(queue, "delivers no messages");
            case TOO_MANY_IN_FLIGHT ->
                Problem.of(
                                TOO_MANY_IN_FLIGHT,
                                queue + " has reached its limit of messages in flight; settle some first, or raise"
                                        + " \"inFlightMax\"")
                        .retryAfterSeconds(1);
            case REDRIVE_BUSY -> Problem.of(REDRIVE_BUSY, "GET .../redrive shows its progress, and DELETE cancels it");
            case PAUSED_GROUPS_MAX ->
                Problem.of(
                                PAUSE_LIMIT,
                                "a shard of " + queue + " has " + QueueLimits.PAUSED_GROUPS_MAX + " paused groups,"
                                        + " which is the limit; resume some, or pause the whole queue")
                        .with("limit", QueueLimits.PAUSED_GROUPS_MAX);
            case NO_REDRIVE -> Problem.of(REDRIVE_UNKNOWN, "the last redrive has ended, or none was started");
        };
    }

    /** The problem of a message that was not redriven. */
    static Problem refused(MessageId message, RedriveOutcome outcome) {
        return switch (outcome) {
            case UNKNOWN -> unknownMessage(message);
            case NOT_DEAD ->
                Problem.of(MESSAGE_NOT_DEAD, message + " is ready, delayed or in flight, so it needs no redrive")
                        .with("id", message.toString());
            case ID_HELD ->
                Problem.of(
                                ID_HELD,
                                "a pending message holds the deduplication id of " + message + ", or"
                                        + " \"deduplicationMode\" has just changed; redrive it later, or cancel it")
                        .with("id", message.toString());
            case REDRIVEN -> throw new IllegalStateException("no refusal: " + outcome);
        };
    }

    public static Problem stale(MessageReceipt receipt) {
        return Problem.of(
                        STALE_RECEIPT,
                        "the message was settled before, or its visibility timeout has passed; nothing was changed. After the"
                                + " timeout a receipt can still acknowledge the message, until it is delivered again")
                .with("id", new MessageId(receipt.shard(), receipt.message()).toString());
    }

    public static Problem unknownRedrive(String task) {
        return Problem.of(
                REDRIVE_UNKNOWN,
                RequestInput.quoted(task) + " is neither the running redrive nor the one that ended last");
    }

    static Problem neverFits(QueueName queue, long limit) {
        return Problem.of(
                        ProblemType.BODY_TOO_LARGE,
                        "the message is larger than the " + limit + " bytes of \"bytesMax\" that a shard of " + queue
                                + " has; reduce its size, or raise \"bytesMax\"")
                .with("limitBytes", limit);
    }

    public static Problem headersTooLarge(MessageId message) {
        return Problem.of(
                        ProblemType.NOT_ACCEPTABLE,
                        "the attributes of message " + message
                                + " are too large for headers, so it stays in the queue; receive it without \"raw\"")
                .with("id", message.toString());
    }

    static Problem waitersExhausted(int limit) {
        return Problem.of(
                        WAITERS_EXHAUSTED,
                        limit
                                + " receives are waiting on this node, which is the limit; use another node, or receive without"
                                + " \"wait\"")
                .with("limit", limit)
                .retryAfterSeconds(1);
    }

    static Problem tooLarge(String what, int limit) {
        return Problem.of(ProblemType.BODY_TOO_LARGE, what + " must have at most " + limit + " bytes; reduce its size")
                .with("limitBytes", limit);
    }
}
