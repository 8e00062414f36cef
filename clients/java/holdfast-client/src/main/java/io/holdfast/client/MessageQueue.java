package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A message queue. Each message is delivered to one consumer at a time, and is redelivered until acknowledged.
 *
 * <p>Concurrent calls of one client share requests, unless they are guarded. Each call keeps its own result.
 */
public final class MessageQueue {

    /** The maximum number of messages in one request. */
    public static final int BATCH_MAX = 100;

    /** How long a node purges before it responds. */
    private static final Duration PURGE_STEP = Duration.ofSeconds(5);

    private static final System.Logger LOG = System.getLogger(MessageQueue.class.getName());

    final BackgroundTasks background;
    final Queues queues;
    final VisibilityExtender extender;
    private final Queues.Shared shared;
    private final QueueEndpoint endpoint;
    private final ClusterClient cluster;
    private final SendInterceptor interceptor;
    private final String name;

    /** A guard applies to a whole request and can fail at only some of its shards, so guarded calls share none. */
    private final boolean isGuarded;

    MessageQueue(Queues.Shared shared, Queues queues) {
        this.shared = shared;
        this.queues = queues;
        background = queues.background;
        interceptor = queues.interceptor;
        endpoint = shared.endpoint();
        cluster = endpoint.cluster();
        name = endpoint.name();
        isGuarded = endpoint.guard() != null;
        extender = shared.extender();
    }

    /** Returns the name of the queue. */
    public String name() {
        return name;
    }

    /** Returns a view of this queue whose changes to messages, groups and schedules fail once the guard's lock is lost. */
    public MessageQueue guardedBy(Guard guard) {
        return queues.get(new QueueEndpoint(cluster, name, endpoint.consumer(), endpoint.visibility(), guard));
    }

    /** Returns a view of this queue that receives messages with this visibility timeout, instead of the queue's. */
    public MessageQueue withVisibility(Duration visibility) {
        return queues.get(new QueueEndpoint(cluster, name, endpoint.consumer(), visibility, endpoint.guard()));
    }

    /** Returns a view of this queue that appears under this name among its {@linkplain #consumers() consumers}. */
    public MessageQueue asConsumer(String consumer) {
        return queues.get(new QueueEndpoint(cluster, name, consumer, endpoint.visibility(), endpoint.guard()));
    }

    /**
     * Creates the queue if it does not exist, and returns whether it did. An existing queue gets the missing patterns,
     * and keeps its other settings.
     *
     * @throws HoldfastException with the code {@code setting-fixed} or {@code setting-conflict} if the existing queue
     *     could lose or reorder messages that one with these settings would not
     */
    public boolean createIfMissing(QueueSettings settings) {
        return createIfMissing(settings.values.members());
    }

    /** Like {@link #createIfMissing(QueueSettings)}, with the settings named as in the HTTP API. */
    public boolean createIfMissing(Map<String, ?> settings) {
        return Wait.uninterruptibly(() -> QueueCreation.ensure(cluster, name, settings, Wait.NONE));
    }

    /** Creates the queue or replaces its settings. Those not given revert to their defaults, except for the shards. */
    public void define(QueueSettings settings) {
        QueueCreation.logWarnings(cluster.send(Request.put(endpoint.path(""), settings.values.members())));
    }

    /** Changes the given settings of the existing queue, and keeps the others. A {@link Rate} is replaced as a whole. */
    public void update(QueueSettings changes) {
        update(changes.toPatch());
    }

    /** Applies a JSON merge patch to the settings, named as in the HTTP API. A null value restores the default. */
    public void update(Map<String, ?> patch) {
        QueueCreation.logWarnings(cluster.send(Request.patch(endpoint.path(""), patch)));
    }

    /**
     * Sends a message. When this method returns, a majority of the nodes has stored it on disk.
     *
     * @return the id of the message; for a duplicate, the id of the original
     */
    public String send(Message message) {
        return interceptor.send(this, message, isGuarded ? endpoint::send : shared.sends()::send);
    }

    /**
     * Checks a message that will be sent later against the limits on its body, options and attributes. Only a body of
     * more than 256 KiB, or a priority within a group, needs a request. While the cluster is unavailable, both are
     * assumed to be acceptable.
     *
     * @throws IllegalArgumentException if the cluster would reject the message
     */
    public void validate(Message message) {
        queues.limits.check(message, endpoint);
    }

    /** Sends a message without options, and returns its id. */
    public String send(Content body) {
        return send(Message.of(body));
    }

    /**
     * Sends any number of messages, in consecutive requests of up to {@value #BATCH_MAX} messages and about 512 KiB. Each
     * message is accepted or rejected individually. While the queue is full, messages are retried for one request limit
     * in total. If a valid message fails, so do the later ones of its group. Resending the failed messages therefore
     * preserves the order.
     *
     * @return the ids, in the order of the messages
     * @throws BatchException if some messages were not accepted
     */
    public List<String> sendAll(List<Message> messages) {
        var bulk = new BulkSend<>(endpoint);
        var ids = new ArrayList<String>();
        BatchParts.of(messages, BATCH_MAX, Message::size)
                .send(part -> ids.addAll(interceptor.sendAll(this, part, bulk::send)));
        return Collections.unmodifiableList(ids);
    }

    /**
     * Receives the available messages, waiting if there are none. If the thread is interrupted, messages that the node
     * could not deliver become available to other consumers immediately. A request that gets no response may have taken
     * messages, so it is retried for the {@linkplain HoldfastBuilder#requestLimit request limit}, whatever the wait.
     * After that, the next call with the same guard and at least the same {@code max} continues it.
     *
     * @param max the maximum number of messages, from 1 to 100
     * @param wait the maximum time to wait for the first message
     * @return the messages, or an empty list if the wait timed out
     */
    public List<ReceivedMessage> receive(int max, Duration wait) throws InterruptedException {
        return acknowledgeAndReceive(List.of(), max, wait);
    }

    /**
     * Acknowledges messages and {@linkplain #receive receives} the next ones, normally in one request. The
     * acknowledgements take effect before the wait begins.
     *
     * <p>When this method returns or throws, {@link ReceivedMessage#isSettled()} is true for the messages that are known
     * to be acknowledged. Any other message has been redelivered, or will be unless it is acknowledged again.
     *
     * @param done messages of this queue; may be empty
     * @param max the maximum number of messages, from 1 to 100
     * @param wait the maximum time to wait for the first message
     * @return the next messages, or an empty list if the wait timed out
     */
    public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException {
        return acknowledgeAndReceive(done, max, Receiver.Purpose.PROCESSING, wait);
    }

    List<ReceivedMessage> acknowledgeAndReceive(
            List<ReceivedMessage> done, int max, Receiver.Purpose purpose, Duration wait) throws InterruptedException {
        Objects.requireNonNull(wait, "wait");
        var unsent = List.copyOf(done);
        unsent.forEach(ReceivedMessage::stopRenewal);
        if (unsent.size() > BATCH_MAX
                || (!unsent.isEmpty() && !shared.receives().mayCombine(max, purpose))) {
            acknowledge(unsent);
            unsent = List.of();
        }
        var receiver = new Receiver(unsent, max, purpose, Wait.of(wait));
        var received = receiveShared(receiver);
        try {
            acknowledge(receiver.undecided());
        } catch (HoldfastException e) { // the caller must still get the received messages
            LOG.log(Level.WARNING, "messages of " + name + " could not be acknowledged: " + e.getMessage());
        }
        var messages = new ArrayList<ReceivedMessage>();
        received.forEach(message -> messages.add(new ReceivedMessage(this, message, receiver.sentNanos)));
        return messages;
    }

    /**
     * Returns a prefetcher that supplies one message at a time. The caller must close it.
     *
     * @param messages how many messages may wait for a thread, from 1 to {@value Prefetcher#MESSAGES_MAX}
     */
    public Prefetcher prefetch(int messages) {
        return prefetch(messages, 1);
    }

    /**
     * Returns a prefetcher that supplies batches, each of which may have several messages of a group.
     *
     * @param messages how many messages may wait for a thread; at least one batch, and rounded down to whole batches
     * @param batchSize the maximum number of messages in a batch, from 1 to {@value #BATCH_MAX}
     */
    public Prefetcher prefetch(int messages, int batchSize) {
        return new Prefetcher(() -> this, background, cluster.limit, messages, batchSize);
    }

    private List<JsonObject> receiveShared(Receiver receiver) throws InterruptedException {
        try {
            return shared.receives().receive(receiver);
        } catch (OutcomeUnknownException e) {
            // The next call may come through a new handle, and must still find the request.
            background.schedule(() -> Reference.reachabilityFence(shared), UncertainReceives.RETENTION.toNanos());
            throw e;
        }
    }

    /** Extends messages, and ends their prefetch for the cluster. Returns whether it has confirmed that for all. */
    boolean start(List<ReceivedMessage> messages) throws InterruptedException {
        long sentNanos = System.nanoTime();
        messages.forEach(message -> message.isStarted = true);
        var request = request(messages, ReceivedMessage::extension).header("Prefer", "start");
        var outcomes = QueueEndpoint.outcomes(cluster.sendInterruptibly(request));
        onExtended(messages, sentNanos, outcomes);
        return outcomes.stream().filter(Settlement::isSuccess).count() == messages.size();
    }

    /** A message whose shard is unavailable remains unconfirmed. */
    static void onExtended(List<ReceivedMessage> messages, long sentNanos, List<String> outcomes) {
        for (int index = 0; index < outcomes.size(); index++) {
            var message = messages.get(index);
            if (Settlement.isSuccess(outcomes.get(index))) {
                message.delivery.onExtended(
                        new Wait(sentNanos, message.visibility().toNanos(), true));
            } else if (outcomes.get(index).equals("stale")) {
                message.delivery.onStale();
            }
        }
    }

    /** Releases messages in as few requests as possible, ignoring those whose delivery has already ended. */
    void release(List<ReceivedMessage> messages) {
        for (var part : BatchParts.of(
                        messages, BATCH_MAX, message -> message.receipt().length())
                .parts()) {
            var outcomes = QueueEndpoint.outcomes(cluster.send(
                    request(part, message -> new Settlement(Settlement.Kind.RELEASE, message.receipt(), Map.of()))));
            for (int index = 0; index < outcomes.size(); index++) {
                if (!Settlement.isSuccess(outcomes.get(index))
                        && !outcomes.get(index).equals("stale")) {
                    trySettle(Settlement.Kind.RELEASE, part.get(index)); // its shard was unavailable
                }
            }
        }
    }

    private Request request(List<ReceivedMessage> messages, Function<ReceivedMessage, Settlement> settlement) {
        return endpoint.settleRequest(messages.stream().map(settlement).toList());
    }

    /**
     * Acknowledges messages of this queue, up to {@value #BATCH_MAX} in each request.
     *
     * @return the messages that could not be acknowledged because they have been redelivered
     */
    public List<ReceivedMessage> acknowledge(Collection<ReceivedMessage> messages) {
        var byReceipt = new LinkedHashMap<String, ReceivedMessage>();
        for (var message : messages) {
            message.stopRenewal();
            byReceipt.put(message.receipt(), message);
        }
        var stale = new ArrayList<ReceivedMessage>();
        if (byReceipt.size() <= 1) {
            byReceipt.values().forEach(message -> acknowledge(message, stale));
            return stale;
        }
        for (var receipts :
                BatchParts.of(byReceipt.keySet(), BATCH_MAX, String::length).parts()) {
            acknowledge(receipts, byReceipt, stale);
        }
        return stale;
    }

    private void acknowledge(
            List<String> receipts, Map<String, ReceivedMessage> byReceipt, List<ReceivedMessage> stale) {
        var reply = endpoint.send(
                Request.post(endpoint.path("/settle"), Map.of("acks", receipts)).inBulkhead("settlements"));
        for (var outcome : reply.json().objects("outcomes")) {
            var message = byReceipt.get(outcome.text("receipt"));
            switch (outcome.text("outcome")) {
                case "done", "already" -> message.markSettled();
                case "stale" -> stale.add(message);
                default -> acknowledge(message, stale); // its shard was unavailable
            }
        }
    }

    private void acknowledge(ReceivedMessage message, List<ReceivedMessage> stale) {
        if (!trySettle(Settlement.Kind.ACKNOWLEDGE, message)) {
            stale.add(message);
        }
    }

    /** Returns false if the receipt is stale. */
    private boolean trySettle(Settlement.Kind kind, ReceivedMessage message) {
        try {
            settle(new Settlement(kind, message.receipt(), Map.of()));
            message.markSettled();
            return true;
        } catch (HoldfastException e) {
            if (!e.code().equals("stale-receipt")) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Makes 1 to {@value #BATCH_MAX} dead letters ready again.
     *
     * @return the ids that were skipped, for example because their messages are not dead
     * @throws HoldfastException with the problem of the first id, if no message can be redriven
     */
    public List<String> redrive(Collection<String> ids) {
        var reply = endpoint.send(Request.post(endpoint.path("/redrive"), Map.of("ids", List.copyOf(ids))));
        return reply.json().objects("skipped").stream()
                .map(row -> row.text("id"))
                .toList();
    }

    /** Returns the state of a message without receiving it, or nothing if this queue exists and has no such message. */
    public Optional<MessageStatus> peek(String id) {
        return endpoint.peek(id);
    }

    /** Ends the delay or backoff of a message. */
    public void deliverNow(String id) {
        endpoint.send(Request.patch(Request.path("queues", name, "messages", id), Map.of("delay", "0s")));
    }

    /** Pauses one message group until it is resumed. */
    public void pauseGroup(String group, PauseScope scope) {
        pause(group, scope, Settings.NONE);
    }

    /** Pauses one message group for the given time. */
    public void pauseGroup(String group, PauseScope scope, Duration time) {
        pause(group, scope, Settings.NONE.with("for", time));
    }

    private void pause(String group, PauseScope scope, Settings options) {
        var body = options.with("group", group)
                .with("send", !scope.equals(PauseScope.RECEIVING))
                .with("receive", !scope.equals(PauseScope.SENDING));
        endpoint.send(Request.post(endpoint.path("/pause"), body.members()));
    }

    /** Ends the pause of one message group. */
    public void resumeGroup(String group) {
        endpoint.send(Request.post(endpoint.path("/resume"), Map.of("group", group)));
    }

    /** Deletes the ready, delayed and dead messages of one group, and returns their number. */
    public long purgeGroup(String group) {
        var body = Settings.NONE.with("group", group);
        long purged = 0;
        while (true) {
            var step = endpoint.send(Request.post(endpoint.path("/purge"), body.members())
                            .held(PURGE_STEP))
                    .json();
            purged += step.number("purged", 0);
            if (!step.isTrue("more")) {
                return purged;
            }
            body = body.with("upTo", step.list("upTo"));
        }
    }

    /** Returns the consumers on all nodes. If a node or shard is missing from the result, a warning is logged. */
    public List<QueueConsumer> consumers() {
        return Pages.read(cluster, endpoint.path("/consumers"), Map.of()).stream()
                .map(QueueConsumer::of)
                .toList();
    }

    /**
     * Creates or replaces a schedule, by which the cluster sends a message to this queue once per occurrence. Repeating
     * the call changes nothing, so every instance of an application can make it at startup. The queue must have one shard.
     */
    public ScheduleStatus schedule(String schedule, ScheduleSettings settings, Message message) {
        var body = settings.values.with("message", message.toBatchItem());
        return ScheduleStatus.of(endpoint.send(Request.put(schedulePath(schedule), body.members()))
                .json());
    }

    /** Returns the schedules of this queue, ordered by name. */
    public List<ScheduleStatus> schedules() {
        return Pages.read(cluster, endpoint.path("/schedules"), Map.of()).stream()
                .map(ScheduleStatus::of)
                .toList();
    }

    /** Pauses a schedule until it is resumed. */
    public void pauseSchedule(String schedule) {
        endpoint.send(Request.post(schedulePath(schedule) + "/pause", Map.of()));
    }

    /** Resumes a schedule. The occurrences during its pause are not sent. */
    public void resumeSchedule(String schedule) {
        endpoint.send(Request.post(schedulePath(schedule) + "/resume", Map.of()));
    }

    /**
     * Sends the message of a schedule now, and returns its id.
     *
     * @throws HoldfastException with the code {@code schedule-overlap} if the previous message must finish first
     */
    public String runSchedule(String schedule) {
        return endpoint.send(Request.post(schedulePath(schedule) + "/run", Map.of()))
                .json()
                .requiredText("id");
    }

    /** Deletes a schedule, and returns whether it existed. The messages that it has sent remain. */
    public boolean unschedule(String schedule) {
        var reply = endpoint.send(Request.delete(schedulePath(schedule)).accepting(404));
        if (reply.status() == 404 && !reply.problem().code().equals("schedule-unknown")) {
            throw reply.problem();
        }
        return reply.status() != 404;
    }

    private String schedulePath(String schedule) {
        return Request.path("queues", name, "schedules", Utf8.requireValid(schedule));
    }

    /** Returns how many publications this temporary queue has missed, as a receive last reported. */
    AtomicLong skipped() {
        return shared.receives().skipped;
    }

    void settle(Settlement settlement) {
        if (isGuarded) {
            endpoint.settle(settlement);
        } else {
            shared.settlements().settle(settlement);
        }
    }

    @Override
    public String toString() {
        return "MessageQueue[" + name + "]";
    }
}
