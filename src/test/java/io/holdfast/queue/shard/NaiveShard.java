package io.holdfast.queue.shard;

import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simple reference model of a shard: a map of messages, and a scan of all of them for every operation. */
final class NaiveShard {

    static final long NEVER = Long.MAX_VALUE;

    static final class Message {
        final long number;
        final @Nullable String group;
        final Payload payload;
        final long sent;
        MessageState state = MessageState.READY;
        int priority;
        long since;
        long deadline = NEVER;
        long expires = NEVER;
        int attempts;
        int failures;
        long lease;
        long nonce;
        boolean lapsed;
        String consumer = "";
        String reason = "";
        boolean said;
        String failure = "";
        boolean failedByLapse;
        long death;
        long ownTtl;
        long fingerprint;

        @Nullable
        String pendingId;

        Message(long number, NewMessage newMessage, long sent) {
            this.number = number;
            this.group = newMessage.group();
            this.payload = newMessage.payload();
            this.priority = newMessage.priority();
            this.sent = sent;
        }

        long due() {
            return switch (state) {
                case READY -> expires;
                case DELAYED -> Math.min(deadline, expires);
                case IN_FLIGHT, DEAD -> deadline;
            };
        }

        boolean hasNote() {
            return said || (!failure.isEmpty() && !failedByLapse);
        }
    }

    record Id(String id, long number, long fingerprint, long at) {}

    static final class Task {
        QueueCommand.Redrive command;
        long total;
        long upTo;
        long cursor;
        long seen;
        long redriven;
        long next;
    }

    final Shard shard;
    final long birth;
    long version;
    QueueSettings settings;
    final TreeMap<Long, Message> messages = new TreeMap<>();
    final List<String> ring = new ArrayList<>();
    final TreeSet<String> doomed = new TreeSet<>();
    final List<Id> ids = new ArrayList<>();
    final List<Settlement> settled = new ArrayList<>();
    final ShardCounters shardCounters = new ShardCounters();
    boolean groupsTurn;
    boolean revised;
    final Map<String, Message> pendingIds = new TreeMap<>();
    QueueQueryResult.@Nullable EndedRedrive lastRedrive;
    boolean sendingPaused;
    boolean receivingPaused;
    long pauseEnds = NEVER;

    @Nullable
    Task task;

    long deaths;
    boolean open = true;
    int fresh;
    int dropped;
    Stamp at = Stamp.ZERO;
    List<Event> events = new ArrayList<>();

    NaiveShard(QueueCommand.Configure command) {
        shard = command.shard();
        birth = command.birth();
        version = command.version();
        settings = command.settings();
    }

    void begin(Stamp stamp, List<Event> into) {
        at = stamp;
        events = into;
    }

    void announce() {
        boolean wasOpen = open;
        open = !receivingPaused && count(MessageState.IN_FLIGHT) < share(settings.inFlightMax());
        int more = wasOpen ? Math.min(fresh, claimable()) : claimable();
        fresh = 0;
        if (open && more > 0) {
            events.add(new QueueEvent.Available(shard, more));
        }
        if (dropped > 0) {
            events.add(new QueueEvent.Expired(shard, dropped));
            dropped = 0;
        }
    }

    Stream<Message> all(Predicate<Message> which) {
        return messages.values().stream().filter(which);
    }

    int count(MessageState state) {
        return (int) all(message -> message.state == state).count();
    }

    long bytes() {
        return all(message -> true)
                .mapToLong(message -> message.payload.bytes().length)
                .sum();
    }

    long share(long limit) {
        if (!revised) {
            return (limit + settings.shards() - 1) / settings.shards();
        }
        // Distributes the limit round-robin.
        return Math.max(
                1,
                (limit + settings.shards() - 1 - Math.min(shard.number(), settings.shards() - 1)) / settings.shards());
    }

    int claimable() {
        return ring.size()
                + (int) all(message -> message.state == MessageState.READY && message.group == null)
                        .count();
    }

    // Groups.

    @Nullable
    Message first(String group) {
        var ready = all(message -> group.equals(message.group) && message.state == MessageState.READY)
                .findFirst()
                .orElse(null);
        boolean behind = ready != null
                && settings.onFailure() != OnFailure.SKIP
                && all(message -> group.equals(message.group)
                                && message.state == MessageState.DELAYED
                                && message.number < ready.number)
                        .findAny()
                        .isPresent();
        return behind ? null : ready;
    }

    void refresh(@Nullable String group) {
        if (group == null) {
            return;
        }
        boolean busy = all(message -> message.state == MessageState.IN_FLIGHT && group.equals(message.group))
                .findAny()
                .isPresent();
        boolean waits = !busy && !doomed.contains(group) && first(group) != null;
        if (waits && !ring.contains(group)) {
            ring.add(group);
            fresh++;
        } else if (!waits) {
            ring.remove(group);
        }
    }

    // State transitions of messages.

    void ready(Message message, long since) {
        message.state = MessageState.READY;
        message.since = since;
        message.deadline = NEVER;
        message.consumer = "";
        fresh += message.group == null ? 1 : 0;
        refresh(message.group);
    }

    void delayed(Message message, long until) {
        message.state = MessageState.DELAYED;
        message.deadline = until;
        message.consumer = "";
        refresh(message.group);
    }

    void die(Message message, String cause, @Nullable String said) {
        message.state = MessageState.DEAD;
        message.lapsed &= revised && !cause.equals("buried");
        message.lease = 0;
        message.nonce = message.lapsed ? message.nonce : 0;
        message.since = at.millis();
        message.said = said != null && !said.isEmpty();
        message.reason = message.said ? said : cause;
        message.death = ++deaths;
        message.deadline = revised || settings.deadMillis() == 0 ? NEVER : at.millis() + settings.deadMillis();
        message.expires = NEVER;
        message.consumer = "";
        refresh(message.group);
        shardCounters.buried++;
        events.add(new QueueEvent.Buried(shard, message.number, message.group, message.reason));
    }

    void end(Message message) {
        messages.remove(message.number);
        pendingIds.values().remove(message);
        refresh(message.group);
    }

    void expire(Message message) {
        if (settings.expiry() == Expiry.BURY) {
            die(message, "expired", null);
        } else {
            drop(message);
        }
    }

    void drop(Message message) {
        end(message);
        shardCounters.expired++;
        dropped++;
    }

    void comeBack(Message message, long delay) {
        if (message.expires <= at.millis()) {
            expire(message);
        } else if (delay > 0) {
            delayed(message, at.millis() + delay);
        } else {
            ready(message, at.millis());
        }
    }

    void failed(Message message, long delay) {
        message.failures++;
        if (message.group != null && settings.onFailure() == OnFailure.BURY_GROUP) {
            doomed.add(message.group);
            die(message, "failures", null);
            for (var state :
                    List.of(List.of(MessageState.IN_FLIGHT), List.of(MessageState.READY, MessageState.DELAYED))) {
                all(other -> message.group.equals(other.group)
                                && other.number > message.number
                                && state.contains(other.state))
                        .toList()
                        .forEach(other -> die(other, "group", null));
            }
            doomed.remove(message.group);
            refresh(message.group);
        } else if (message.failures >= settings.failuresMax()) {
            die(message, "failures", null);
        } else if (message.attempts >= settings.attemptsMax()) {
            die(message, "attempts", null);
        } else {
            comeBack(message, delay < 0 ? Backoff.of(settings, message.number, message.failures) : delay);
        }
    }

    void forgetLease(Message message) {
        message.lease = 0;
        message.nonce = 0;
    }

    // Commands.

    Acceptance accept(long number, NewMessage newMessage) {
        boolean whilePending = settings.deduplicationMode() == QueueSettings.DeduplicationMode.PENDING;
        var pendingId = whilePending ? newMessage.deduplicationId() : null;
        var holder = pendingId == null ? null : pendingIds.get(pendingId);
        if (holder != null && holder.state != MessageState.DEAD) {
            if (holder.fingerprint != newMessage.fingerprint()) {
                shardCounters.refused++;
                return new Acceptance(SendOutcome.ID_REUSED, 0);
            }
            shardCounters.duplicates++;
            return new Acceptance(SendOutcome.DUPLICATE, holder.number);
        }
        long window = whilePending ? 0 : settings.deduplicationMillis();
        var id = window == 0 ? null : newMessage.deduplicationId();
        if (id != null) {
            for (int i = 0; i < 100 && !ids.isEmpty() && ids.getFirst().at() <= at.millis() - window; i++) {
                ids.removeFirst();
            }
            for (var before : ids.reversed()) {
                if (before.id().equals(id) && before.at() > at.millis() - window) {
                    if (before.fingerprint() != newMessage.fingerprint()) {
                        shardCounters.refused++;
                        return new Acceptance(SendOutcome.ID_REUSED, 0);
                    }
                    shardCounters.duplicates++;
                    return new Acceptance(SendOutcome.DUPLICATE, before.number());
                }
            }
        }
        boolean full = messages.size() >= share(settings.messagesMax())
                || bytes() + newMessage.payload().bytes().length > share(settings.bytesMax());
        if (sendingPaused || full) {
            shardCounters.refused++;
            return new Acceptance(sendingPaused ? SendOutcome.PAUSED : SendOutcome.QUEUE_FULL, 0);
        }
        if (id != null) {
            ids.add(new Id(id, number, newMessage.fingerprint(), at.millis()));
        }
        var message = new Message(number, newMessage, at.millis());
        long available = at.millis() + newMessage.delayMillis();
        long ttl = newMessage.ttlMillis() == 0 ? settings.ttlMillis() : newMessage.ttlMillis();
        message.expires = ttl == 0 ? NEVER : available + ttl;
        messages.put(number, message);
        message.ownTtl = revised ? newMessage.ttlMillis() : 0;
        message.fingerprint = newMessage.fingerprint();
        message.pendingId = pendingId;
        if (pendingId != null) {
            pendingIds.put(pendingId, message);
        }
        if (newMessage.delayMillis() == 0) {
            ready(message, available);
        } else {
            delayed(message, available);
        }
        shardCounters.sent++;
        return new Acceptance(SendOutcome.SENT, number);
    }

    QueueResult receive(Receive command) {
        if (receivingPaused) {
            return new Refused(Reason.PAUSED);
        }
        if (claimable() == 0) {
            return new Delivered(List.of());
        }
        long room = share(settings.inFlightMax()) - count(MessageState.IN_FLIGHT);
        if (room <= 0) {
            return new Refused(Reason.TOO_MANY_IN_FLIGHT);
        }
        return new Delivered(new Handout(command, Math.min(room, command.max())).leases());
    }

    private final class Handout {
        final Receive command;
        final long most;
        final List<MessageLease> leases = new ArrayList<>();
        final List<String> picked = new ArrayList<>();
        long bytes;
        boolean full;

        Handout(Receive command, long most) {
            this.command = command;
            this.most = most;
        }

        List<MessageLease> leases() {
            for (int priority = 9; priority > 0; priority--) {
                while (grant(ungrouped(priority))) {
                    // the loop condition does the work
                }
            }
            turns();
            boolean more = !picked.isEmpty() && !command.onePerGroup();
            while (more) {
                more = false;
                for (var group : picked) {
                    more |= grant(ofGroup(group));
                }
            }
            return leases;
        }

        void turns() {
            while (wants()) {
                var group = nextGroup();
                var alone = ungrouped(0);
                boolean groups = group != null && (groupsTurn || alone == null);
                boolean goesAlone = groups && revised && first(group).failures > 0;
                if (!grant(groups ? first(group) : alone)) {
                    return;
                }
                groupsTurn = !groups;
                if (groups && !goesAlone) {
                    picked.add(group);
                }
            }
        }

        boolean wants() {
            return !full && leases.size() < most;
        }

        @Nullable
        Message ungrouped(int priority) {
            while (wants()) {
                var found = all(message -> message.group == null
                                && message.state == MessageState.READY
                                && message.priority == priority)
                        .findFirst()
                        .orElse(null);
                if (found == null || found.expires > at.millis()) {
                    return found;
                }
                expire(found);
            }
            return null;
        }

        @Nullable
        String nextGroup() {
            while (!ring.isEmpty()) {
                var found = first(ring.getFirst());
                if (found.expires > at.millis()) {
                    return found.group;
                }
                expire(found);
            }
            return null;
        }

        @Nullable
        Message ofGroup(String group) {
            while (wants()) {
                var found = first(group);
                if (found == null || found.expires > at.millis()) {
                    return found;
                }
                expire(found);
            }
            return null;
        }

        boolean grant(@Nullable Message message) {
            if (message == null || !wants()) {
                return false;
            }
            bytes += message.payload.bytes().length;
            if (bytes > command.bytesMax() && !leases.isEmpty()) {
                full = true;
                return false;
            }
            long visibility =
                    command.visibilityMillis() == 0 ? settings.visibilityMillis() : command.visibilityMillis();
            message.state = MessageState.IN_FLIGHT;
            message.lapsed = false;
            message.attempts++;
            message.lease = at.sequence() * 1024 + leases.size();
            message.nonce = command.nonce();
            message.since = at.millis();
            message.deadline = at.millis() + visibility;
            message.consumer = command.consumer();
            refresh(message.group);
            shardCounters.delivered++;
            shardCounters.redelivered += message.attempts > 1 ? 1 : 0;
            leases.add(new MessageLease(
                    message.number,
                    message.lease,
                    message.nonce,
                    message.group,
                    message.priority,
                    message.attempts,
                    message.failures,
                    message.lease,
                    at.millis() - message.sent,
                    visibility));
            return true;
        }
    }

    SettleOutcome settle(Settlement settlement) {
        var message = messages.get(settlement.message());
        boolean current = message != null
                && message.lease == settlement.lease()
                && message.nonce == settlement.nonce()
                && (message.state == MessageState.IN_FLIGHT
                        || (message.lapsed && List.of(Verdict.ACK, Verdict.BURY).contains(settlement.verdict())));
        if (message != null && message.state == MessageState.DEAD) {
            current = message.lapsed && message.nonce == settlement.nonce() && settlement.verdict() == Verdict.ACK;
        }
        if (!current) {
            boolean known = settled.stream()
                    .anyMatch(other -> other.message() == settlement.message()
                            && other.lease() == settlement.lease()
                            && other.nonce() == settlement.nonce()
                            && other.verdict() == settlement.verdict());
            return known ? SettleOutcome.ALREADY : SettleOutcome.STALE;
        }
        if (settlement.verdict() != Verdict.EXTEND) {
            settled.add(settlement);
        }
        switch (settlement.verdict()) {
            case ACK -> {
                end(message);
                shardCounters.acked++;
            }
            case FAIL -> {
                shardCounters.failed++;
                forgetLease(message);
                message.failedByLapse = false;
                message.failure = settlement.reason() == null ? "" : settlement.reason();
                failed(message, settlement.millis());
            }
            case RELEASE -> {
                shardCounters.released++;
                forgetLease(message);
                if (message.attempts >= settings.attemptsMax()) {
                    die(message, "attempts", null);
                } else {
                    comeBack(message, settlement.millis());
                }
            }
            case UNSEEN -> {
                shardCounters.released++;
                forgetLease(message);
                message.attempts--;
                comeBack(message, 0);
            }
            case EXTEND -> message.deadline = Math.max(message.deadline, at.millis() + settlement.millis());
            case BURY -> die(message, "buried", settlement.reason());
        }
        return SettleOutcome.DONE;
    }

    QueueResult reschedule(Message message, QueueCommand.Reschedule command) {
        boolean isDelayed = message.state == MessageState.DELAYED;
        boolean moves = command.delayMillis() > 0 || (command.delayMillis() == 0 && isDelayed);
        long before = isDelayed ? message.deadline : message.since;
        long available = moves ? at.millis() + command.delayMillis() : before;
        if (!moves && command.priority() < 0) {
            return new QueueResult.Rescheduled();
        }
        if (command.priority() >= 0) {
            message.priority = command.priority();
        }
        if (message.expires != NEVER) {
            message.expires += available - before;
        }
        if (moves ? command.delayMillis() == 0 : !isDelayed) {
            if (message.group != null) {
                rejoin(message);
            }
            ready(message, available);
        } else {
            delayed(message, available);
        }
        return new QueueResult.Rescheduled();
    }

    /** Makes the message undeliverable until the caller sets its new state. */
    private void rejoin(Message message) {
        message.state = MessageState.DELAYED;
    }

    QueueResult purge(QueueCommand.Purge command) {
        int purged = 0;
        for (var message : messages.descendingMap().values().stream().toList()) {
            boolean meant = command.states().contains(message.state)
                    && at.millis() - message.sent >= command.ageMillisMin()
                    && (command.upTo() == 0 || message.number <= command.upTo());
            if (meant) {
                end(message);
                purged++;
            }
        }
        shardCounters.purged += purged;
        if (purged > 0) {
            events.add(new QueueEvent.Purged(shard, purged));
        }
        return new QueueResult.Purged(purged, 0);
    }

    void pause(boolean sending, boolean receiving, long forMillis) {
        sendingPaused = sending;
        receivingPaused = receiving;
        pauseEnds = forMillis > 0 && (sending || receiving) ? at.millis() + forMillis : NEVER;
        events.add(new QueueEvent.Paused(shard, sending, receiving));
    }

    void beginRedrive(QueueCommand.Redrive command) {
        task = new Task();
        task.command = command;
        task.total = count(MessageState.DEAD);
        task.upTo = deaths;
        task.next = at.millis();
        events.add(new QueueEvent.RedriveBegun(shard, command.task(), task.total));
    }

    void endRedrive(boolean cancelled) {
        events.add(new QueueEvent.RedriveEnded(shard, task.command.task(), task.redriven, cancelled));
        if (revised) {
            lastRedrive = new QueueQueryResult.EndedRedrive(
                    new QueueQueryResult.RedriveView(
                            task.command.task(), task.total, task.seen, task.redriven, task.command.perSecond()),
                    cancelled);
        }
        task = null;
    }

    private @Nullable Message nextDead() {
        return all(message ->
                        message.state == MessageState.DEAD && message.death > task.cursor && message.death <= task.upTo)
                .min(Comparator.comparingLong(message -> message.death))
                .orElse(null);
    }

    private void stepRedrive() {
        int perSecond = task.command.perSecond();
        int quota = perSecond == 0 ? 1_000 : Math.max(1, perSecond / 10);
        long pause = perSecond == 0 ? 0 : (quota * 1_000L + perSecond - 1) / perSecond;
        while (quota > 0 && nextDead() != null) {
            var message = nextDead();
            task.cursor = message.death;
            task.seen++;
            boolean meant =
                    (task.command.group() == null || task.command.group().equals(message.group))
                            && (task.command.reason() == null
                                    || message.reason.startsWith(task.command.reason())
                                    || (revised && message.failure.startsWith(task.command.reason())));
            if (meant) {
                redrive(message);
                task.redriven++;
                quota--;
            }
        }
        if (nextDead() == null) {
            endRedrive(false);
        } else {
            task.next = at.millis() + pause;
        }
    }

    private void redrive(Message message) {
        message.reason = "";
        message.said = false;
        message.failure = "";
        message.failedByLapse = false;
        message.attempts = 0;
        message.failures = 0;
        message.lapsed = false;
        long ttl = message.ownTtl > 0 ? message.ownTtl : settings.ttlMillis();
        message.expires = ttl == 0 ? NEVER : at.millis() + ttl;
        ready(message, at.millis());
        shardCounters.redriven++;
    }

    long nextDue() {
        long next = Math.min(pauseEnds, task == null ? NEVER : task.next);
        next = Math.min(next, all(_ -> true).mapToLong(this::keptUntil).min().orElse(NEVER));
        return Math.min(next, all(_ -> true).mapToLong(Message::due).min().orElse(NEVER));
    }

    private long keptUntil(Message message) {
        return revised && message.state == MessageState.DEAD && settings.deadMillis() > 0
                ? message.since + settings.deadMillis()
                : NEVER;
    }

    void timePassed() {
        if (pauseEnds <= at.millis()) {
            pause(false, false, 0);
        }
        if (task != null && task.next <= at.millis()) {
            stepRedrive();
        }
        while (true) {
            var due = all(message -> message.due() <= at.millis())
                    .min(Comparator.comparingLong(Message::due).thenComparingLong(message -> message.number))
                    .orElse(null);
            if (due == null) {
                break;
            }
            comeDue(due);
        }
        for (var dead : all(message -> keptUntil(message) <= at.millis()).toList()) {
            end(dead);
            shardCounters.deadExpired++;
            dropped++;
        }
    }

    private void comeDue(Message message) {
        switch (message.state) {
            case READY -> expire(message);
            case DELAYED -> {
                if (message.expires <= at.millis()) {
                    expire(message);
                } else {
                    ready(message, message.deadline);
                }
            }
            case IN_FLIGHT -> lapse(message);
            case DEAD -> {
                if (revised) {
                    message.deadline = NEVER;
                } else {
                    drop(message);
                }
            }
        }
    }

    private void lapse(Message message) {
        var batch = all(other -> revised
                        && settings.onFailure() != OnFailure.BURY_GROUP
                        && other.state == MessageState.IN_FLIGHT
                        && other.group != null
                        && other.group.equals(message.group)
                        && other.lease / 1024 == message.lease / 1024)
                .sorted(Comparator.comparingLong(other -> other.lease))
                .toList();
        if (batch.indexOf(message) > 0) {
            unreached(message);
            return;
        }
        message.lapsed = true;
        message.failedByLapse = true;
        message.failure = "lapsed";
        shardCounters.lapsed++;
        failed(message, -1);
        batch.stream()
                .skip(1)
                .filter(other -> other.deadline <= at.millis())
                .toList()
                .forEach(this::unreached);
    }

    private void unreached(Message message) {
        message.lapsed = true;
        shardCounters.lapsed++;
        comeBack(message, 0);
    }

    MessageView view(Message message) {
        boolean timed = message.state == MessageState.DELAYED || message.state == MessageState.IN_FLIGHT;
        return new MessageView(
                message.number,
                message.state,
                message.group,
                message.priority,
                message.attempts,
                message.failures,
                at.millis() - message.sent,
                timed ? message.deadline - at.millis() : 0,
                message.expires == NEVER ? 0 : Math.max(0, message.expires - at.millis()),
                message.consumer,
                message.reason,
                message.failure,
                message.payload.bytes().length,
                message.payload);
    }
}
