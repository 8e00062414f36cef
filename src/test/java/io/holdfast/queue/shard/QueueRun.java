package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.GroupView;
import io.holdfast.queue.QueueQueryResult.GroupViews;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.QueueQueryResult.Payloads;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.QueueResult.SettledAndReceived;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleQuery;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Shard;
import io.holdfast.testing.InMemoryGroups;
import io.holdfast.testing.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies moves to the machine and to the reference model, and compares them after each move. */
final class QueueRun {

    private final TreeMap<Shard, NaiveShard> naive = new TreeMap<>();
    private final NaiveSchedules schedules = new NaiveSchedules(naive);
    private final ScheduleMoves scheduleMoves = new ScheduleMoves();
    private final QueueInvariants invariants = new QueueInvariants();
    private final Map<Shard, List<MessageLease>> leases = new LinkedHashMap<>();
    private final Map<Shard, List<Long>> numbers = new LinkedHashMap<>();
    private InMemoryKeyValueStore storage = new InMemoryKeyValueStore();
    private final BacklogPaging.Size paging;
    private QueueMachine machine;
    private long sequence;
    private long now;
    private long births = 1;
    private long versions;
    private long holds;

    private QueueRun(BacklogPaging.Size paging) {
        this.paging = paging;
        this.machine = new QueueMachine(storage, paging);
    }

    /** Returns how often a message was seen to wait for another run of its schedule. */
    static long play(List<QueueMove> moves, BacklogPaging.Size paging) {
        var run = new QueueRun(paging);
        moves.forEach(run::play);
        run.reload();
        return run.holds;
    }

    private void play(QueueMove move) {
        switch (move) {
            case QueueMove.Pass pass -> {
                now += pass.millis();
                passTime();
                QueueMove.SHARDS.forEach(this::compareViews);
            }
            case QueueMove.PublishMove(var command) -> {
                passTime();
                publish(command);
                QueueMove.SHARDS.forEach(this::compareViews);
            }
            case QueueMove.ScheduleMove drawn -> {
                passTime();
                schedule(scheduleMoves.command(drawn, schedules.rows(), now));
                QueueMove.SHARDS.forEach(this::compareViews);
            }
            case QueueMove.Reload _ -> {
                reload();
                QueueMove.SHARDS.forEach(this::compareViews);
            }
            default -> {
                passTime();
                var command = commandOf(move);
                compare(command);
                compareViews(command.shard());
            }
        }
        long due = naive.values().stream().mapToLong(NaiveShard::nextDue).min().orElse(NaiveShard.NEVER);
        same(due, machine.nextDeadline().orElse(NaiveShard.NEVER), "next deadline");
    }

    private QueueCommand commandOf(QueueMove move) {
        return switch (move) {
            case QueueMove.ConfigureMove make -> {
                births += make.births();
                versions += make.newer() ? 1 : 0;
                yield new QueueCommand.Configure(make.shard(), births, versions, make.settings(), make.level());
            }
            case QueueMove.DropMove remove -> new QueueCommand.Drop(remove.shard(), births + remove.births());
            case QueueMove.SendMove put -> new QueueCommand.Send(put.shard(), put.drafts());
            case QueueMove.ReceiveMove take -> receive(take);
            case QueueMove.SettleMove decide -> settle(decide);
            case QueueMove.SettleAndReceiveMove both ->
                new QueueCommand.SettleAndReceive(settle(both.decide()), receive(both.take()));
            case QueueMove.CancelMove one -> new QueueCommand.Cancel(one.shard(), number(one.shard(), one.back()));
            case QueueMove.RescheduleMove shift ->
                new QueueCommand.Reschedule(
                        shift.shard(), number(shift.shard(), shift.back()), shift.delayMillis(), shift.priority());
            case QueueMove.PurgeMove sweep ->
                new QueueCommand.Purge(
                        sweep.shard(),
                        sweep.states(),
                        sweep.ageMillis(),
                        sweep.back() < 0 ? 0 : number(sweep.shard(), sweep.back()),
                        sweep.group());
            case QueueMove.PauseMove halt ->
                new QueueCommand.Pause(
                        halt.shard(),
                        halt.sending(),
                        halt.receiving(),
                        halt.forMillis(),
                        halt.directions(),
                        halt.group());
            case QueueMove.RedriveMove revive ->
                new QueueCommand.Redrive(
                        revive.shard(), revive.task(), revive.group(), revive.reason(), revive.perSecond());
            case QueueMove.RedriveMessagesMove(var shard, int back) ->
                new QueueCommand.RedriveMessages(
                        shard,
                        "listed",
                        IntStream.range(back, back + 10)
                                .mapToObj(each -> new QueueCommand.MessageNumber(number(shard, each)))
                                .toList());
            case QueueMove.CancelRedriveMove stop -> new QueueCommand.CancelRedrive(stop.shard(), stop.task());
            case QueueMove.Pass _, QueueMove.PublishMove _, QueueMove.ScheduleMove _, QueueMove.Reload _ ->
                throw new IllegalArgumentException("no command: " + move);
        };
    }

    private QueueCommand.Receive receive(QueueMove.ReceiveMove take) {
        return new QueueCommand.Receive(
                take.shard(),
                take.max(),
                take.bytesMax(),
                take.visibilityMillis(),
                take.consumer(),
                sequence * 31,
                sequence % 4 == 0,
                allowsPrefetch(take.shard()) && sequence % 3 != 0);
    }

    private boolean allowsPrefetch(Shard shard) {
        return naive.containsKey(shard) && naive.get(shard).level >= FeatureBound.PREFETCH;
    }

    private Settle settle(QueueMove.SettleMove decide) {
        var settlements = decide.picks().stream()
                .map(pick -> {
                    var lease = lease(decide.shard(), pick.back());
                    return new Settlement(
                            lease.message(),
                            lease.lease(),
                            pick.madeUp() ? lease.nonce() + 1 : lease.nonce(),
                            pick.verdict(),
                            pick.millis(),
                            pick.reason());
                })
                .toList();
        return new Settle(decide.shard(), settlements, allowsPrefetch(decide.shard()) && sequence % 5 != 0);
    }

    private MessageLease lease(Shard shard, int back) {
        var given = leases.getOrDefault(shard, List.of());
        return back < given.size()
                ? given.get(given.size() - 1 - back)
                : new MessageLease(1, 1, 1, null, 0, 1, 0, 1, 0, 1_000);
    }

    private long number(Shard shard, int back) {
        var sent = numbers.getOrDefault(shard, List.of());
        return back < sent.size() ? sent.get(sent.size() - 1 - back) : 1;
    }

    private void passTime() {
        if (machine.nextDeadline().orElse(Long.MAX_VALUE) > now) {
            return;
        }
        var at = new Stamp(++sequence, now);
        var expected = new ArrayList<Event>();
        naive.values().stream()
                .filter(shard -> shard.nextDue() <= now)
                .sorted((one, other) -> Long.compare(one.nextDue(), other.nextDue()))
                .forEach(shard -> {
                    shard.begin(at, expected);
                    shard.timePassed();
                    shard.announce();
                });
        var actual = machine.timePassed(at);
        same(byShard(expected), byShard(actual), "events");
        invariants.happened(actual);
    }

    /**
     * Shards that are due at the same time are handled in the order of their ids, which the reference model does not
     * have.
     */
    private static Map<Shard, List<Event>> byShard(List<Event> events) {
        return events.stream().collect(Collectors.groupingBy(event -> ((QueueEvent) event).shard()));
    }

    private void compare(QueueCommand command) {
        var at = new Stamp(++sequence, now);
        var foreseen = machine.answerWithoutLog(command, now);
        long heldBefore = held();
        var events = new ArrayList<Event>();
        var expected = apply(at, command, events);
        var actual = machine.apply(at, command);
        same(expected, actual.result(), command);
        same(events, actual.events(), command);
        if (foreseen != null) {
            same(foreseen, actual.result(), "foreseen");
            same(List.of(), actual.events(), "what a foreseen command leads to");
        } else if (command instanceof QueueCommand.Receive && held() == heldBefore) {
            same(false, actual.result().equals(new Delivered(List.of())), "an empty receive that was not foreseen");
        }
        remember(command, actual.result());
        invariants.applied(command, actual.result());
        invariants.happened(actual.events());
    }

    private long held() {
        return naive.values().stream()
                .flatMap(shard -> shard.all(NaiveShard.Message::isHeld))
                .count();
    }

    private void publish(PublishCommand command) {
        var at = new Stamp(++sequence, now);
        var events = new ArrayList<Event>();
        naive.values().forEach(shard -> shard.begin(at, events));
        // During an upgrade, publications of both levels are interleaved.
        int level = sequence % 2 == 0 ? FeatureBound.TOPICS : FeatureBound.ISOLATION;
        var expected = NaiveTopic.publish(sequence, command, naive.values(), level);
        naive.values().forEach(NaiveShard::announce);
        var actual = machine.apply(at, command, level);
        same(expected, actual.result(), command);
        same(events, actual.events(), command);
    }

    private void schedule(ScheduleCommand command) {
        var at = new Stamp(++sequence, now);
        var events = new ArrayList<Event>();
        naive.values().forEach(shard -> shard.begin(at, events));
        var expected = schedules.apply(sequence, command);
        naive.values().forEach(NaiveShard::announce);
        var actual = machine.apply(at, command);
        same(expected, actual.result(), command);
        same(events, actual.events(), command);
        var listed = machine.query(new ScheduleQuery.ListSchedules(null, 100), now);
        same(new ScheduleQuery.SchedulePage(schedules.rows(), null), listed, command);
        naive.forEach((name, shard) -> shard.all(
                        message -> message.schedule != null && message.number / 1024 == sequence)
                .forEach(message ->
                        numbers.computeIfAbsent(name, _ -> new ArrayList<>()).add(message.number)));
    }

    private void remember(QueueCommand command, QueueResult result) {
        switch (result) {
            case Sent sent ->
                sent.messages().stream()
                        .filter(message -> message.fate() == QueueResult.SendOutcome.SENT)
                        .forEach(message -> numbers.computeIfAbsent(command.shard(), _ -> new ArrayList<>())
                                .add(message.message()));
            case Delivered delivered -> handedOut(command, result, delivered.leases());
            case SettledAndReceived turned -> handedOut(command, result, turned.leases());
            default -> {}
        }
    }

    private void handedOut(QueueCommand command, QueueResult result, List<MessageLease> handed) {
        leases.computeIfAbsent(command.shard(), _ -> new ArrayList<>()).addAll(handed);
        var payloads = (Payloads) machine.attachment(command, result);
        var shard = naive.get(command.shard());
        var messages = shard.messages;
        holds += held();
        handed.forEach(lease -> same(0L, shard.overlapping(messages.get(lease.message())), "INV-9: " + lease));
        same(
                handed.stream()
                        .map(lease -> messages.get(lease.message()).payload)
                        .toList(),
                payloads.bodies().stream().map(QueueQueryResult.Body::payload).toList(),
                "payloads");
    }

    private QueueResult apply(Stamp at, QueueCommand command, List<Event> events) {
        var shard = naive.get(command.shard());
        if (command instanceof QueueCommand.Configure configure) {
            return configure(at, shard, configure, events);
        }
        if (command instanceof QueueCommand.Drop drop) {
            if (shard != null && shard.birth <= drop.birth()) {
                remove(shard, events);
            }
            return new QueueResult.Dropped();
        }
        if (shard == null) {
            return new Refused(Reason.NO_SHARD);
        }
        shard.begin(at, events);
        var result = apply(shard, command);
        shard.announce();
        return result;
    }

    private void remove(NaiveShard shard, List<Event> events) {
        naive.remove(shard.shard);
        schedules.drop(shard.shard);
        events.add(new QueueEvent.ShardDropped(shard.shard, shard.birth, shard.messages.size()));
    }

    private QueueResult configure(
            Stamp at, @Nullable NaiveShard there, QueueCommand.Configure command, List<Event> events) {
        var shard = there;
        if (shard != null && command.birth() > shard.birth) {
            remove(shard, events);
            shard = null;
        }
        if (shard == null) {
            shard = new NaiveShard(command);
            naive.put(command.shard(), shard);
            events.add(new QueueEvent.ShardMade(command.shard(), command.birth()));
        }
        shard.begin(at, events);
        if (command.birth() == shard.birth && command.version() > shard.version) {
            shard.changeRates(command.settings());
            shard.version = command.version();
            shard.settings = command.settings();
            QueueMove.GROUPS.forEach(shard::refresh);
        }
        shard.level = Math.max(shard.level, command.level());
        shard.announce();
        return new QueueResult.Configured(shard.birth, shard.version);
    }

    private static QueueResult apply(NaiveShard shard, QueueCommand command) {
        return switch (command) {
            case QueueCommand.Send send -> {
                var fates = new ArrayList<QueueResult.Acceptance>();
                for (var newMessage : send.messages()) {
                    fates.add(shard.accept(shard.at.sequence() * 1024 + fates.size(), newMessage));
                }
                yield new Sent(fates);
            }
            case QueueCommand.Receive receive -> shard.receive(receive);
            case Settle settle -> new QueueResult.Settled(shard.settle(settle));
            case QueueCommand.SettleAndReceive turn -> {
                var settled = shard.settle(turn.settle());
                var received = shard.receive(turn.receive());
                yield new SettledAndReceived(
                        settled, received instanceof Delivered delivered ? delivered.leases() : List.of());
            }
            case QueueCommand.Cancel cancel -> cancel(shard, cancel);
            case QueueCommand.Reschedule reschedule -> reschedule(shard, reschedule);
            case QueueCommand.Purge purge -> shard.purge(purge);
            case QueueCommand.RedriveMessages listed -> shard.redrive(listed);
            case QueueCommand.Pause pause when pause.group() != null -> shard.pauseGroup(pause);
            case QueueCommand.Pause pause -> {
                shard.pause(pause);
                yield new QueueResult.Paused(shard.sendingPaused, shard.receivingPaused);
            }
            case QueueCommand.Redrive redrive -> {
                if (shard.task == null) {
                    shard.beginRedrive(redrive);
                }
                yield shard.task.command.task().equals(redrive.task())
                        ? new QueueResult.Redriving(redrive.task())
                        : new Refused(Reason.REDRIVE_BUSY);
            }
            case QueueCommand.CancelRedrive cancel -> {
                if (shard.task == null || !shard.task.command.task().equals(cancel.task())) {
                    yield new Refused(Reason.NO_REDRIVE);
                }
                int redriven = (int) shard.task.redriven;
                shard.endRedrive(true);
                yield new QueueResult.RedriveCancelled(redriven);
            }
            case QueueCommand.Configure _, QueueCommand.Drop _ -> throw new IllegalArgumentException();
        };
    }

    private static QueueResult cancel(NaiveShard shard, QueueCommand.Cancel command) {
        var message = shard.messages.get(command.message());
        if (message == null || message.state == MessageState.IN_FLIGHT) {
            return new Refused(message == null ? Reason.NO_MESSAGE : Reason.IN_FLIGHT);
        }
        shard.end(message);
        shard.shardCounters.cancelled++;
        shard.events.add(new QueueEvent.Cancelled(shard.shard, command.message()));
        return new QueueResult.Cancelled();
    }

    private static QueueResult reschedule(NaiveShard shard, QueueCommand.Reschedule command) {
        var message = shard.messages.get(command.message());
        if (message == null) {
            return new Refused(Reason.NO_MESSAGE);
        }
        return switch (message.state) {
            case IN_FLIGHT -> new Refused(Reason.IN_FLIGHT);
            case DEAD -> new Refused(Reason.DEAD);
            case READY, DELAYED ->
                message.group != null
                                && command.priority() >= 0
                                && (shard.level < FeatureBound.ISOLATION || shard.settings.hasOrderedGroups())
                        ? new Refused(Reason.GROUPED)
                        : shard.reschedule(message, command);
        };
    }

    private void reload() {
        var rows = new Rows();
        machine.save(rows);
        var copy = new InMemoryKeyValueStore();
        var keys = new TreeMap<Byte, Integer>();
        storage.scan(new byte[0], bytes(0xff), (key, value) -> {
            copy.put(key, value);
            keys.merge(key[8], 1, Integer::sum);
            return true;
        });
        same(expectedKeys(), keys, "rows in storage");
        storage = copy;
        machine = new QueueMachine(storage, paging);
        machine.load(rows.source(), QueuePrimitive.QUEUES.snapshotVersion());
        var again = new Rows();
        machine.save(again);
        same(rows, again, "rows");
        if (sequence % 2 == 0) {
            redistribute(again);
        }
    }

    /** Moving the shards to a new group must have no observable effect. */
    private void redistribute(Rows rows) {
        var groups = InMemoryGroups.of(1, new Stamp(sequence, now));
        var redistribution = new ShardRedistribution(groups);
        redistribution.add(new OldGroup(groups.last(), 0, storage), rows.source(), 1);
        var moved = new Rows();
        redistribution.save(0, moved);
        storage = groups.stores().getFirst();
        machine = new QueueMachine(storage, paging);
        machine.load(moved.source(), QueuePrimitive.QUEUES.snapshotVersion());
        // New shards must not reuse ids.
        sequence += QueueMove.SHARDS.size();
    }

    private static byte[] bytes(int each) {
        var bytes = new byte[32];
        Arrays.fill(bytes, (byte) each);
        return bytes;
    }

    private TreeMap<Byte, Integer> expectedKeys() {
        var keys = new TreeMap<Byte, Integer>();
        for (var shard : naive.values()) {
            merge(keys, 'h', shard.messages.size());
            merge(keys, 'p', shard.messages.size());
            merge(keys, 'd', shard.ids.size());
            merge(keys, 's', (int)
                    shard.all(message -> message.schedule != null).count());
            merge(keys, 'i', shard.pendingIds.size());
            merge(keys, 'x', (int) shard.all(message -> message.ownTtl > 0 || message.pendingId != null)
                    .count());
            merge(keys, 'n', (int) shard.all(NaiveShard.Message::hasNote).count());
        }
        return keys;
    }

    private static void merge(Map<Byte, Integer> keys, char letter, int count) {
        if (count > 0) {
            keys.merge((byte) letter, count, Integer::sum);
        }
    }

    private void compareViews(Shard name) {
        var view = (ShardView) machine.query(new QueueQuery.OfShard(name), now);
        var shard = naive.get(name);
        same(shard != null, view.exists(), name);
        if (shard == null) {
            return;
        }
        shard.at = new Stamp(shard.at.sequence(), now);
        same(expectedView(shard), view, name);
        same(shard.all(_ -> true).map(shard::view).toList(), peek(name, shard.messages.size()), "messages of " + name);
        same(groupsOf(shard), ((GroupViews) machine.query(new QueueQuery.Groups(name, "", 100), now)).groups(), name);
        invariants.stands(name, view);
        checkAges(shard, view);
    }

    /** Whatever holds back a message, an age reports the wait, unless a sender has requested it. */
    private void checkAges(NaiveShard shard, ShardView view) {
        var blocked = (QueueQueryResult.BlockedAge) machine.query(new QueueQuery.OldestBlocked(shard.shard, ""), now);
        var ungrouped = shard.all(message -> message.group == null && message.state == MessageState.READY);
        var grouped = QueueMove.GROUPS.stream()
                .filter(group -> !shard.isDelayedBySender(group))
                .flatMap(group -> shard.heads(group).stream());
        same(
                shard.longestWait(Stream.concat(shard.firstHeld(), Stream.concat(ungrouped, grouped))),
                Math.max(view.oldestReadyMillis(), blocked.millis()),
                "the longest wait");
    }

    private List<QueueQueryResult.MessageView> peek(Shard name, int count) {
        var views = new ArrayList<QueueQueryResult.MessageView>();
        long after = 0;
        do {
            var page = (Messages) machine.query(new QueueQuery.Peek(name, null, null, after, 100, true), now);
            views.addAll(page.messages());
            after = page.next();
        } while (after != 0 && views.size() <= count);
        return views;
    }

    private static List<GroupView> groupsOf(NaiveShard shard) {
        var views = new ArrayList<GroupView>();
        for (var group : QueueMove.GROUPS) {
            var counts = Arrays.stream(MessageState.values())
                    .map(state -> shard.all(message -> group.equals(message.group) && message.state == state)
                            .count())
                    .toList();
            boolean isAlive = counts.get(0) + counts.get(1) + counts.get(2) > 0;
            if (isAlive || counts.get(3) > 0) {
                var heads = shard.heads(group);
                views.add(new GroupView(
                        group,
                        counts.get(0),
                        counts.get(1),
                        counts.get(2),
                        !shard.ring.contains(group)
                                && (isAlive || shard.pausedGroups().anyMatch(group::equals)),
                        heads.isEmpty() ? null : shard.waiting(heads.getFirst()),
                        counts.get(3),
                        shard.longestWait(heads.stream()),
                        shard.groupSendPauses.containsKey(group),
                        shard.groupReceivePauses.containsKey(group)));
            }
        }
        return views;
    }

    private ShardView expectedView(NaiveShard shard) {
        var views = groupsOf(shard);
        long groups = views.stream()
                .filter(view -> view.ready() + view.inFlight() + view.delayed() > 0)
                .count();
        long limit = shard.settings.groupMessagesMax();
        var full = views.stream()
                .filter(view -> limit > 0 && view.ready() + view.inFlight() + view.delayed() + view.dead() >= limit);
        var own = schedules.rows().stream()
                .filter(row -> row.id().shard().equals(shard.shard))
                .map(ScheduleRow::status)
                .toList();
        return new ShardView(
                true,
                shard.birth,
                shard.version,
                shard.count(MessageState.READY),
                shard.count(MessageState.IN_FLIGHT),
                shard.count(MessageState.DELAYED),
                shard.count(MessageState.DEAD),
                shard.bytes(),
                groups,
                groups - shard.ring.size(),
                oldestReady(shard),
                shard.all(message -> message.state == MessageState.IN_FLIGHT)
                        .mapToLong(message -> now - message.since)
                        .max()
                        .orElse(0),
                shard.sendingPaused,
                shard.receivingPaused,
                shard.pauseEnds() == NaiveShard.NEVER ? 0 : shard.pauseEnds() - now,
                redriveOf(shard),
                shard.shardCounters.counts(),
                shard.lastRedrive,
                shard.flow(),
                shard.isFull(),
                (int) shard.pausedGroups().count(),
                (int) full.count(),
                own.size(),
                (int) own.stream()
                        .filter(status -> !status.paused() && status.history().consecutiveSkips() >= 2)
                        .count());
    }

    private static QueueQueryResult.@Nullable RedriveView redriveOf(NaiveShard shard) {
        var task = shard.task;
        return task == null
                ? null
                : new QueueQueryResult.RedriveView(
                        task.command.task(), task.total, task.seen, task.redriven, task.command.perSecond());
    }

    private long oldestReady(NaiveShard shard) {
        return Stream.concat(shard.firstHeld(), shard.all(message -> message.state == MessageState.READY))
                .filter(message -> message.group == null
                        || message.isHeld()
                        || (shard.ring.contains(message.group)
                                && shard.heads(message.group).contains(message)))
                .mapToLong(message -> now - message.since)
                .max()
                .orElse(0);
    }

    /** Asserts equality. For speed, the failure message is built only if the values differ. */
    private static void same(@Nullable Object expected, @Nullable Object actual, Object what) {
        if (expected == null ? actual != null : !expected.equals(actual)) {
            assertThat(actual).as("%s", what).isEqualTo(expected);
        }
    }
}
