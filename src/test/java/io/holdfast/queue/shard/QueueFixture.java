package io.holdfast.queue.shard;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessagingCommand;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueResult.Settled;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.testing.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A queue machine with one shard, and a clock that the test controls. */
final class QueueFixture {

    static final Shard JOBS = new Shard(new QueueName("jobs"), 0);

    static final ScheduleId NIGHTLY = new ScheduleId(JOBS, "nightly");
    static final long VISIBILITY = 30_000;
    static final long BACKOFF = 1_000;
    static final int BYTES_MAX = 1 << 20;

    /** Mutable settings, so that a test can change one of them. */
    static final class SettingsBuilder {
        int failuresMax = 3;
        int attemptsMax = 100;
        long backoff = BACKOFF;
        long ttl;
        Expiry expiry = Expiry.DROP;
        long deduplication = 60_000;
        long messagesMax = 10_000_000;
        long bytesMax = 1L << 40;
        int inFlightMax = 1_000_000;
        OnFailure onFailure = OnFailure.BLOCK;
        long dead;
        int shards = 1;
        QueueSettings.DeduplicationMode deduplicationMode = QueueSettings.DeduplicationMode.WINDOW;
        int level = FeatureBound.FIRST;

        QueueSettings settings() {
            return new QueueSettings(
                    shards,
                    VISIBILITY,
                    failuresMax,
                    attemptsMax,
                    backoff,
                    Math.max(backoff, 60_000),
                    ttl,
                    expiry,
                    deduplication,
                    messagesMax,
                    bytesMax,
                    inFlightMax,
                    onFailure,
                    dead,
                    deduplicationMode);
        }
    }

    private final KeyValueStore keyValueStore;
    private QueueMachine machine;
    private long sequence;
    private long now;
    private long version;
    private List<Event> happened = new ArrayList<>();

    QueueFixture() {
        this(builder -> builder);
    }

    QueueFixture(UnaryOperator<SettingsBuilder> wishes) {
        this(new InMemoryKeyValueStore(), wishes);
    }

    QueueFixture(KeyValueStore keyValueStore, UnaryOperator<SettingsBuilder> wishes) {
        this.keyValueStore = keyValueStore;
        this.machine = new QueueMachine(keyValueStore);
        configure(wishes);
    }

    /** @param paging how much of a long backlog stays in memory */
    QueueFixture(KeyValueStore keyValueStore, BacklogPaging.Size paging) {
        this.keyValueStore = keyValueStore;
        this.machine = new QueueMachine(keyValueStore, paging);
        configure(builder -> builder);
    }

    void configure(UnaryOperator<SettingsBuilder> wishes) {
        var builder = wishes.apply(new SettingsBuilder());
        ask(new Configure(JOBS, 1, ++version, builder.settings(), builder.level));
    }

    /** Also switches to the rules of the current feature level. */
    void configure(QueueSettings settings) {
        configure(settings, FeatureBound.CURRENT);
    }

    void configure(QueueSettings settings, int level) {
        ask(new Configure(JOBS, 1, ++version, settings, level));
    }

    /** Replaces the machine by one that is loaded from its snapshot. */
    void reload() {
        var rows = new Rows();
        machine.save(rows);
        machine = new QueueMachine(keyValueStore);
        machine.load(rows.source(), QueuePrimitive.QUEUES.snapshotVersion());
    }

    QueueMachine machine() {
        return machine;
    }

    KeyValueStore keyValueStore() {
        return keyValueStore;
    }

    long now() {
        return now;
    }

    long sequence() {
        return sequence;
    }

    /** Returns the events since the last call. */
    List<Event> happened() {
        var events = List.copyOf(happened);
        happened = new ArrayList<>();
        return events;
    }

    /** Advances the clock, and handles everything that is due, in as many steps as necessary. */
    void pass(long millis) {
        now += millis;
        while (isDue()) {
            tick();
        }
    }

    /** Advances the clock without handling what is due. */
    void passUnseen(long millis) {
        now += millis;
    }

    boolean isDue() {
        return machine.nextDeadline().orElse(Long.MAX_VALUE) <= now;
    }

    void tick() {
        happened.addAll(machine.timePassed(new Stamp(++sequence, now)));
    }

    QueueResult ask(MessagingCommand command) {
        if (isDue()) {
            tick();
        }
        CommandOutcome<QueueResult> commandOutcome = machine.apply(new Stamp(++sequence, now), command);
        happened.addAll(commandOutcome.events());
        return commandOutcome.result();
    }

    static NewMessage newMessage(@Nullable String group) {
        return newMessage(group, 0, 0);
    }

    static NewMessage newMessage(@Nullable String group, int priority, long delayMillis) {
        return new NewMessage(group, null, 0, priority, delayMillis, 0, new Payload(new byte[] {1, 2, 3}));
    }

    Sent sent(NewMessage... newMessages) {
        return (Sent) ask(new Send(JOBS, List.of(newMessages)));
    }

    /** Sends one message and returns its number. */
    long send(NewMessage newMessage) {
        return sent(newMessage).messages().getFirst().message();
    }

    long send(@Nullable String group) {
        return send(newMessage(group));
    }

    void defineSchedule(ScheduleDefinition.Overlap overlap) {
        var definition =
                new ScheduleDefinition(new ScheduleDefinition.Timing(null, 1_000, "UTC"), overlap, 1, newMessage(null));
        ask(new ScheduleCommand.DefineSchedule(
                NIGHTLY, definition, ScheduleCommand.Activity.ACTIVE, 1, Command.ANY_VERSION, null));
    }

    /** Runs the schedule manually, and returns the number of its message. */
    long runSchedule(NewMessage message) {
        return ((Sent) ask(new ScheduleCommand.RunSchedule(NIGHTLY, 1, message)))
                .messages()
                .getFirst()
                .message();
    }

    QueueResult receiveResult(int max) {
        return ask(new Receive(JOBS, max, BYTES_MAX, 0, "worker", 77 + sequence));
    }

    List<MessageLease> receive(int max) {
        return ((Delivered) receiveResult(max)).leases();
    }

    MessageLease receiveOne() {
        return receive(1).getFirst();
    }

    static List<Long> numbers(List<MessageLease> leases) {
        return leases.stream().map(MessageLease::message).toList();
    }

    static Settlement settlement(MessageLease lease, Verdict verdict, long millis, @Nullable String reason) {
        return new Settlement(lease.message(), lease.lease(), lease.nonce(), verdict, millis, reason);
    }

    SettleOutcome settle(Settlement settlement) {
        return ((Settled) ask(new Settle(JOBS, List.of(settlement))))
                .settlements()
                .getFirst();
    }

    SettleOutcome settle(MessageLease lease, Verdict verdict) {
        return settle(settlement(lease, verdict, verdict == Verdict.EXTEND ? VISIBILITY : Settlement.BY_QUEUE, null));
    }

    SettleOutcome ack(MessageLease lease) {
        return settle(lease, Verdict.ACK);
    }

    SettleOutcome fail(MessageLease lease) {
        return settle(lease, Verdict.FAIL);
    }

    ShardView view() {
        return (ShardView) machine.query(new QueueQuery.OfShard(JOBS), now);
    }

    MessageView message(long number) {
        var found = (Messages) machine.query(new QueueQuery.OfMessage(JOBS, number), now);
        return found.messages().getFirst();
    }
}
