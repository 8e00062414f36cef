package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.ISOLATION;
import static io.holdfast.core.FeatureBound.RECLAMATION;
import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.Flow;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Waiting;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.RedriveOutcome;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.queue.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
        boolean prefetched;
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

        @Nullable
        String schedule;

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

        boolean isHeld() {
            return state == MessageState.DELAYED && deadline == NEVER;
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
    /** The schedules with {@code overlap: skip}. */
    final Set<String> exclusive = new TreeSet<>();

    final List<Id> ids = new ArrayList<>();
    final List<Settlement> settled = new ArrayList<>();
    final ShardCounters shardCounters = new ShardCounters();
    boolean groupsTurn;
    int level;

    @Nullable
    NaiveRate rate;

    final Map<String, NaiveRate> groupRates = new TreeMap<>();
    final Map<String, Integer> offered = new TreeMap<>();
    final Map<String, Message> pendingIds = new TreeMap<>();
    QueueQueryResult.@Nullable EndedRedrive lastRedrive;
    boolean sendingPaused;
    boolean receivingPaused;
    long sendPauseEnds = NEVER;
    long receivePauseEnds = NEVER;

    /** The ends of the pauses, by group. */
    final Map<String, Long> groupSendPauses = new TreeMap<>();

    final Map<String, Long> groupReceivePauses = new TreeMap<>();
    int refusedBytes;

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
        refusedBytes = bytes() + refusedBytes > share(settings.bytesMax()) ? refusedBytes : 0;
        boolean wasOpen = open;
        open = !receivingPaused && !isThrottled() && count(MessageState.IN_FLIGHT) < share(settings.inFlightMax());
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
        if (level < REVISED_RULES) {
            return (limit + settings.shards() - 1) / settings.shards();
        }
        // Distributes the limit round-robin.
        return Math.max(
                1,
                (limit + settings.shards() - 1 - Math.min(shard.number(), settings.shards() - 1)) / settings.shards());
    }

    int claimable() {
        return ring.stream().mapToInt(this::places).sum()
                + (int) all(message -> message.state == MessageState.READY && message.group == null)
                        .count();
    }

    // Schedules.

    Stream<Message> unfinished(String schedule) {
        return all(message -> schedule.equals(message.schedule) && message.state != MessageState.DEAD);
    }

    /** The messages in flight that exclude the delivery of this one. */
    long overlapping(Message message) {
        return message.schedule == null || !exclusive.contains(message.schedule)
                ? 0
                : unfinished(message.schedule)
                        .filter(other -> other != message && other.state == MessageState.IN_FLIGHT)
                        .count();
    }

    Stream<Message> firstHeld() {
        return all(Message::isHeld).limit(1);
    }

    private Optional<Message> firstEndingHold() {
        return all(Message::isHeld)
                .filter(message -> !exclusive.contains(message.schedule)
                        || (overlapping(message) == 0
                                && unfinished(message.schedule).allMatch(other -> other.number >= message.number)))
                .findFirst();
    }

    /** Expires or holds a message that must not be delivered; returns whether it did. */
    private boolean setAside(Message message) {
        if (message.expires <= at.millis()) {
            expire(message);
        } else if (overlapping(message) > 0) {
            delayed(message, NEVER);
        } else {
            return false;
        }
        return true;
    }

    // Groups.

    @Nullable
    Message first(String group) {
        var ready = all(message -> group.equals(message.group) && message.state == MessageState.READY)
                .min(Comparator.comparingInt(message -> -message.priority))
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

    /** The first ready message of each priority, highest first. */
    List<Message> heads(String group) {
        var heads = new TreeMap<Integer, Message>();
        all(message -> group.equals(message.group) && message.state == MessageState.READY)
                .forEach(message -> heads.putIfAbsent(-message.priority, message));
        return List.copyOf(heads.values());
    }

    long longestWait(Stream<Message> ready) {
        return ready.mapToLong(message -> at.millis() - message.since).max().orElse(0);
    }

    boolean isDelayedBySender(String group) {
        return first(group) == null
                && all(message -> group.equals(message.group) && message.state == MessageState.DELAYED)
                        .limit(1)
                        .anyMatch(message -> message.attempts == 0 && !message.isHeld());
    }

    QueueResult pauseGroup(QueueCommand.Pause command) {
        var group = command.group();
        long ends = command.forMillis() > 0 ? at.millis() + command.forMillis() : NEVER;
        if (command.directions() != Directions.RECEIVING) {
            groupSendPauses.compute(group, (_, _) -> command.sending() ? ends : null);
        }
        if (command.directions() != Directions.SENDING) {
            groupReceivePauses.compute(group, (_, _) -> command.receiving() ? ends : null);
        }
        refresh(group);
        return new QueueResult.Paused(groupSendPauses.containsKey(group), groupReceivePauses.containsKey(group));
    }

    Stream<String> pausedGroups() {
        return QueueMove.GROUPS.stream()
                .filter(group -> groupSendPauses.containsKey(group) || groupReceivePauses.containsKey(group));
    }

    private long groupPauseEnds(String group) {
        return Math.min(groupSendPauses.getOrDefault(group, NEVER), groupReceivePauses.getOrDefault(group, NEVER));
    }

    private void passGroupPauses() {
        for (var group : pausedGroups()
                .sorted(Comparator.comparingLong(this::groupPauseEnds))
                .toList()) {
            groupSendPauses.computeIfPresent(group, (_, ends) -> ends > at.millis() ? ends : null);
            groupReceivePauses.computeIfPresent(group, (_, ends) -> ends > at.millis() ? ends : null);
            refresh(group);
        }
    }

    void changeRates(QueueSettings next) {
        if (rate != null && !settings.rate().equals(next.rate())) {
            rate = level < ISOLATION || next.rate() == null ? null : rate.changed(next.rate(), at.millis());
        }
        if (!Objects.equals(settings.groupRate(), next.groupRate())) {
            if (level < ISOLATION || next.groupRate() == null) {
                groupRates.clear();
            }
            groupRates.replaceAll((_, each) -> each.changed(next.groupRate(), at.millis()));
        }
    }

    int places(String group) {
        if (groupReceivePauses.containsKey(group) || doomed.contains(group) || first(group) == null) {
            return 0;
        }
        int free = Math.max(1, settings.groupConcurrency()) - count(group, MessageState.IN_FLIGHT);
        return Math.clamp(free, 0, count(group, MessageState.READY));
    }

    private int count(String group, MessageState state) {
        return (int) all(message -> message.state == state && group.equals(message.group))
                .count();
    }

    boolean isThrottled() {
        return rate != null && rate.exhausted;
    }

    boolean isThrottled(String group) {
        return groupRates.containsKey(group) && groupRates.get(group).exhausted;
    }

    private void charge(@Nullable String group) {
        if (settings.rate() != null) {
            rate = rate == null ? new NaiveRate(settings.rate()) : rate;
            rate.take(at.millis());
        }
        if (settings.groupRate() != null && group != null) {
            groupRates
                    .computeIfAbsent(group, _ -> new NaiveRate(settings.groupRate()))
                    .take(at.millis());
        }
    }

    void refresh(@Nullable String group) {
        if (group == null) {
            return;
        }
        boolean waits = places(group) > 0 && !isThrottled(group);
        fresh += waits ? Math.max(0, places(group) - offered.getOrDefault(group, 0)) : 0;
        offered.put(group, waits ? places(group) : 0);
        if (waits && !ring.contains(group)) {
            ring.add(group);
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
        message.lapsed &= level >= REVISED_RULES && !cause.equals("buried");
        message.lease = 0;
        message.nonce = message.lapsed ? message.nonce : 0;
        message.since = at.millis();
        message.said = said != null && !said.isEmpty();
        message.reason = message.said ? said : cause;
        message.death = ++deaths;
        message.deadline =
                level >= REVISED_RULES || settings.deadMillis() == 0 ? NEVER : at.millis() + settings.deadMillis();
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

    boolean whilePending() {
        return settings.deduplicationMode() == QueueSettings.DeduplicationMode.PENDING;
    }

    private @Nullable Message holder(String id) {
        var holder = pendingIds.get(id);
        return holder == null || holder.state == MessageState.DEAD ? null : holder;
    }

    private boolean reserve(Message message) {
        boolean free = holder(message.pendingId) == null;
        if (free) {
            pendingIds.put(message.pendingId, message);
        }
        return free;
    }

    private @Nullable Id earlier(String id) {
        long window = whilePending() ? 0 : settings.deduplicationMillis();
        if (window > 0) {
            for (int i = 0; i < 100 && !ids.isEmpty() && ids.getFirst().at() <= at.millis() - window; i++) {
                ids.removeFirst();
            }
            for (var before : ids.reversed()) {
                if (before.id().equals(id) && before.at() > at.millis() - window) {
                    return before;
                }
            }
        }
        var holder = whilePending() || (level >= RECLAMATION && window > 0) ? holder(id) : null;
        return holder == null ? null : new Id(id, holder.number, holder.fingerprint, holder.sent);
    }

    boolean isFull() {
        return (messages.size() >= share(settings.messagesMax())
                || bytes() + Math.max(1, refusedBytes) > share(settings.bytesMax()));
    }

    Acceptance check(long number, NewMessage newMessage) {
        var group = newMessage.group();
        if (group != null && newMessage.priority() > 0 && settings.hasOrderedGroups()) {
            return new Acceptance(SendOutcome.GROUP_ORDERED, 0);
        }
        var before = newMessage.deduplicationId() == null ? null : earlier(newMessage.deduplicationId());
        if (before != null) {
            return before.fingerprint() == newMessage.fingerprint()
                    ? new Acceptance(SendOutcome.DUPLICATE, before.number())
                    : new Acceptance(SendOutcome.ID_REUSED, 0);
        }
        if (sendingPaused || (group != null && groupSendPauses.containsKey(group))) {
            return new Acceptance(sendingPaused ? SendOutcome.PAUSED : SendOutcome.GROUP_PAUSED, 0);
        }
        long groupLimit = settings.groupMessagesMax();
        if (group != null
                && groupLimit > 0
                && all(other -> group.equals(other.group)).count() >= groupLimit) {
            return new Acceptance(SendOutcome.GROUP_FULL, 0);
        }
        int size = newMessage.payload().bytes().length;
        if (messages.size() >= share(settings.messagesMax()) || bytes() + size > share(settings.bytesMax())) {
            refusedBytes = level >= ISOLATION && size <= share(settings.bytesMax()) ? size : refusedBytes;
            return new Acceptance(SendOutcome.QUEUE_FULL, 0);
        }
        return new Acceptance(SendOutcome.SENT, number);
    }

    Acceptance accept(long number, NewMessage newMessage) {
        var check = check(number, newMessage);
        shardCounters.duplicates += check.fate() == SendOutcome.DUPLICATE ? 1 : 0;
        shardCounters.refused += check.fate().isAccepted() ? 0 : 1;
        if (check.fate() != SendOutcome.SENT) {
            return check;
        }
        var id = newMessage.deduplicationId();
        var pendingId = whilePending() ? id : null;
        if (id != null && !whilePending() && settings.deduplicationMillis() > 0) {
            ids.add(new Id(id, number, newMessage.fingerprint(), at.millis()));
        }
        var message = new Message(number, newMessage, at.millis());
        long available = at.millis() + newMessage.delayMillis();
        long ttl = newMessage.ttlMillis() == 0 ? settings.ttlMillis() : newMessage.ttlMillis();
        message.expires = ttl == 0 ? NEVER : available + ttl;
        messages.put(number, message);
        message.ownTtl = level >= REVISED_RULES ? newMessage.ttlMillis() : 0;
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
        refusedBytes = 0;
        return new Acceptance(SendOutcome.SENT, number);
    }

    QueueResult receive(Receive command) {
        if (receivingPaused) {
            return new Refused(Reason.PAUSED);
        }
        if (claimable() == 0 || isThrottled()) {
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
                boolean goesAlone = groups && level >= REVISED_RULES && first(group).failures > 0;
                if (!grant(groups ? first(group) : alone)) {
                    return;
                }
                groupsTurn = !groups;
                if (groups && ring.remove(group)) {
                    ring.add(group);
                }
                if (groups && !goesAlone && settings.hasOrderedGroups()) {
                    picked.add(group);
                }
            }
        }

        boolean wants() {
            return !full && leases.size() < most && !isThrottled();
        }

        @Nullable
        Message ungrouped(int priority) {
            while (wants()) {
                var found = all(message -> message.group == null
                                && message.state == MessageState.READY
                                && message.priority == priority)
                        .findFirst()
                        .orElse(null);
                if (found == null || !setAside(found)) {
                    return found;
                }
            }
            return null;
        }

        @Nullable
        String nextGroup() {
            while (!ring.isEmpty()) {
                var found = first(ring.getFirst());
                if (!setAside(found)) {
                    return found.group;
                }
            }
            return null;
        }

        @Nullable
        Message ofGroup(String group) {
            while (wants() && !isThrottled(group)) {
                var found = first(group);
                if (found == null || !setAside(found)) {
                    return found;
                }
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
            message.prefetched = command.prefetches();
            message.attempts++;
            message.lease = at.sequence() * 1024 + leases.size();
            message.nonce = command.nonce();
            message.since = at.millis();
            message.deadline = at.millis() + visibility;
            message.consumer = command.consumer();
            charge(message.group);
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

    List<SettleOutcome> settle(QueueCommand.Settle command) {
        return command.settlements().stream()
                .map(settlement -> settle(settlement, command.starts()))
                .toList();
    }

    private SettleOutcome settle(Settlement settlement, boolean starts) {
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
                message.attempts -= message.prefetched && message.attempts > 1 ? 1 : 0;
                if (!message.prefetched && message.attempts >= settings.attemptsMax()) {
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
            case EXTEND -> {
                message.deadline = Math.max(message.deadline, at.millis() + settlement.millis());
                message.prefetched &= !starts;
            }
            case BURY -> die(message, "buried", settlement.reason());
        }
        return SettleOutcome.DONE;
    }

    QueueResult reschedule(Message message, QueueCommand.Reschedule command) {
        boolean isDelayed = message.state == MessageState.DELAYED && !message.isHeld();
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
                    && (command.group() == null || command.group().equals(message.group))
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

    void pause(QueueCommand.Pause command) {
        long ends = command.forMillis() > 0 ? at.millis() + command.forMillis() : NEVER;
        if (command.directions() != Directions.RECEIVING) {
            sendingPaused = command.sending();
            sendPauseEnds = ends;
        }
        if (command.directions() != Directions.SENDING) {
            receivingPaused = command.receiving();
            receivePauseEnds = ends;
        }
        events.add(new QueueEvent.Paused(shard, sendingPaused, receivingPaused));
    }

    long pauseEnds() {
        return Math.min(sendingPaused ? sendPauseEnds : NEVER, receivingPaused ? receivePauseEnds : NEVER);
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
        if (level >= REVISED_RULES) {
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
                                    || (level >= REVISED_RULES && message.failure.startsWith(task.command.reason())));
            if (meant && (level < RECLAMATION || message.pendingId == null || reserve(message))) {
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

    QueueResult redrive(QueueCommand.RedriveMessages command) {
        var outcomes = new ArrayList<RedriveOutcome>();
        long before = shardCounters.redriven;
        for (var number : command.messages()) {
            var message = messages.get(number.value());
            if (message == null || message.state != MessageState.DEAD) {
                outcomes.add(message == null ? RedriveOutcome.UNKNOWN : RedriveOutcome.NOT_DEAD);
            } else if (message.pendingId == null || reserve(message)) {
                redrive(message);
                outcomes.add(RedriveOutcome.REDRIVEN);
            } else {
                outcomes.add(RedriveOutcome.ID_HELD);
            }
        }
        if (shardCounters.redriven > before) {
            events.add(new QueueEvent.RedriveBegun(shard, command.task(), outcomes.size()));
            events.add(new QueueEvent.RedriveEnded(shard, command.task(), shardCounters.redriven - before, false));
        }
        return new QueueResult.Redriven(outcomes);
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
        if (firstEndingHold().isPresent()) {
            return 0;
        }
        long next = Math.min(pauseEnds(), task == null ? NEVER : task.next);
        next = Math.min(next, Math.min(idDue(), isThrottled() ? rate.opens() : NEVER));
        next = pausedGroups().mapToLong(this::groupPauseEnds).reduce(next, Math::min);
        next = groupRates.values().stream().mapToLong(NaiveRate::due).reduce(next, Math::min);
        next = Math.min(next, all(_ -> true).mapToLong(this::keptUntil).min().orElse(NEVER));
        return Math.min(next, all(_ -> true).mapToLong(Message::due).min().orElse(NEVER));
    }

    private long keptUntil(Message message) {
        return level >= REVISED_RULES && message.state == MessageState.DEAD && settings.deadMillis() > 0
                ? message.since + settings.deadMillis()
                : NEVER;
    }

    private long idDue() {
        if (level < RECLAMATION || ids.isEmpty()) {
            return NEVER;
        }
        return whilePending() ? 0 : ShardTimers.nextSecond(ids.getFirst().at() + settings.deduplicationMillis());
    }

    private void passRatesAndIds() {
        if (isThrottled()) {
            rate.exhausted = rate.opens() > at.millis();
        }
        groupRates.keySet().stream()
                .filter(group -> isThrottled(group) && groupRates.get(group).opens() <= at.millis())
                .sorted(Comparator.comparingLong(group -> groupRates.get(group).opens()))
                .forEach(group -> {
                    groupRates.get(group).exhausted = false;
                    refresh(group);
                });
        groupRates.values().removeIf(each -> each.due() <= at.millis());
        while (idDue() <= at.millis()) {
            var id = ids.removeFirst();
            var message = messages.get(id.number());
            if (message != null && whilePending()) {
                message.pendingId = id.id();
                reserve(message);
            }
        }
    }

    void timePassed() {
        if (pauseEnds() <= at.millis()) {
            sendingPaused &= sendPauseEnds > at.millis();
            receivingPaused &= receivePauseEnds > at.millis();
            events.add(new QueueEvent.Paused(shard, sendingPaused, receivingPaused));
        }
        passGroupPauses();
        passRatesAndIds();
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
        for (var held = firstEndingHold(); held.isPresent(); held = firstEndingHold()) {
            ready(held.get(), held.get().since);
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
                if (level >= REVISED_RULES) {
                    message.deadline = NEVER;
                } else {
                    drop(message);
                }
            }
        }
    }

    private void lapse(Message message) {
        var batch = all(other -> level >= REVISED_RULES
                        && settings.hasOrderedGroups()
                        && settings.onFailure() != OnFailure.BURY_GROUP
                        && other.state == MessageState.IN_FLIGHT
                        && other.group != null
                        && other.group.equals(message.group)
                        && other.lease / 1024 == message.lease / 1024)
                .sorted(Comparator.comparingLong(other -> other.lease))
                .toList();
        if (message.prefetched || batch.indexOf(message) > 0) {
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
        message.attempts -= message.prefetched && message.attempts > 1 ? 1 : 0;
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
                timed && !message.isHeld() ? message.deadline - at.millis() : 0,
                message.expires == NEVER ? 0 : Math.max(0, message.expires - at.millis()),
                message.consumer,
                message.reason,
                message.failure,
                message.payload.bytes().length,
                message.payload,
                message.isHeld()
                        ? new Waiting(WaitReason.SCHEDULE_OVERLAP, 0)
                        : message.state == MessageState.READY ? waiting(message) : null);
    }

    private long room() {
        return receivingPaused ? 0 : Math.max(0, share(settings.inFlightMax()) - count(MessageState.IN_FLIGHT));
    }

    Flow flow() {
        var throttled = groupRates.keySet().stream()
                .filter(this::isThrottled)
                .mapToInt(this::places)
                .filter(places -> places > 0)
                .summaryStatistics();
        long runnable = count(MessageState.IN_FLIGHT) + Math.min(room(), claimable() + throttled.getSum());
        return new Flow(runnable, throttled.getCount(), ids.size(), waiting(null));
    }

    /** @param ready null for the whole shard */
    @Nullable
    Waiting waiting(@Nullable Message ready) {
        if (receivingPaused) {
            return until(WaitReason.PAUSED, receivePauseEnds);
        }
        if (ready != null && ready.group != null) {
            if (groupReceivePauses.containsKey(ready.group)) {
                return until(WaitReason.GROUP_PAUSED, groupReceivePauses.get(ready.group));
            }
            var delayed = all(other -> ready.group.equals(other.group)
                            && other.state == MessageState.DELAYED
                            && other.number < ready.number)
                    .findFirst();
            if (delayed.isPresent() && settings.onFailure() != OnFailure.SKIP) {
                return until(WaitReason.GROUP_DELAY, delayed.get().deadline);
            }
            if (places(ready.group) == 0) {
                return until(
                        settings.hasOrderedGroups() ? WaitReason.GROUP_ORDER : WaitReason.GROUP_CONCURRENCY, NEVER);
            }
            if (isThrottled(ready.group)) {
                return until(WaitReason.GROUP_RATE, groupRates.get(ready.group).opens());
            }
        }
        if (room() == 0) {
            return until(WaitReason.IN_FLIGHT_LIMIT, NEVER);
        }
        return isThrottled() ? until(WaitReason.RATE, rate.opens()) : null;
    }

    private Waiting until(WaitReason reason, long end) {
        return new Waiting(reason, end == NEVER ? 0 : end - at.millis());
    }
}
