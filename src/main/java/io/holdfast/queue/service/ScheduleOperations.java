package io.holdfast.queue.service;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.WallClock;
import io.holdfast.core.NameSyntax;
import io.holdfast.core.Result;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.ScheduleChanged;
import io.holdfast.queue.QueueResult.ScheduleRefusal;
import io.holdfast.queue.QueueResult.ScheduleRefused;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleCommand.Activity;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleQuery.ListSchedules;
import io.holdfast.queue.ScheduleQuery.SchedulePage;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads and changes schedules on behalf of clients. All reads are linearizable. */
@Component
public final class ScheduleOperations {

    private static final int PAGE_ROWS = 500;
    private static final int ATTEMPTS_MAX = 5;

    /** Always has a fraction, so that a manual run differs from every occurrence. */
    private static final DateTimeFormatter MANUAL_RUN =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** The address of a schedule in an existing queue. */
    public record Target(QueueDefinition queue, DataGroup group, ScheduleId id) {}

    private final ShardRouter shardRouter;
    private final WallClock clock;
    private final CatalogQuotas quotas;
    private final int bodyMax;

    ScheduleOperations(ShardRouter shardRouter, WallClock clock, CatalogQuotas quotas, QueueProperties properties) {
        this.shardRouter = shardRouter;
        this.clock = clock;
        this.quotas = quotas;
        bodyMax = (int) properties.bodyMax().toBytes();
    }

    /** Validates and normalizes the name of a schedule. */
    public static String name(String text) {
        return RequestInput.name(
                name -> {
                    NameSyntax.check("a schedule's name", name);
                    return name;
                },
                text);
    }

    /** Validates the message of a definition. */
    public NewMessage template(OutgoingMessage message) {
        return ScheduleMessages.template(message, bodyMax);
    }

    public Target target(String queue, String schedule) {
        return position(queue, name(schedule));
    }

    private Target position(String queue, String name) {
        var found = shardRouter.existing(queue);
        var shard = ShardRouter.of(found, 0);
        return new Target(found, shardRouter.groupOf(found, shard), new ScheduleId(shard, name));
    }

    public ScheduleRow get(Target target) {
        return find(target).orElseThrow(() -> ScheduleProblems.refused(target.id(), ScheduleRefusal.NO_SCHEDULE));
    }

    private Optional<ScheduleRow> find(Target target) {
        return read(target.group(), new ListSchedules(target.id(), 1)).rows().stream()
                .filter(row -> row.id().equals(target.id()))
                .findFirst();
    }

    /** @param from the first name of the page; null for the first page */
    public SchedulePage list(String queue, String prefix, @Nullable String from, int limit) {
        var start = position(queue, from == null || from.compareTo(prefix) < 0 ? prefix : from);
        Predicate<ScheduleRow> isListed = row ->
                row.id().shard().equals(start.id().shard()) && row.id().name().startsWith(prefix);
        var page = read(start.group(), new ListSchedules(start.id(), limit));
        var next = page.next();
        return new SchedulePage(
                page.rows().stream().filter(isListed).toList(), next != null && isListed.test(next) ? next : null);
    }

    /**
     * A page of the schedules of the queues with this prefix, ordered by queue and name.
     *
     * @param from the first schedule of the page; null for the first page
     */
    public SchedulePage listAll(String prefix, @Nullable ScheduleId from, int limit) {
        var first = prefix.isEmpty() ? null : new ScheduleId(new Shard(new QueueName(prefix), 0), "");
        var start = from == null || (first != null && from.compareTo(first) < 0) ? first : from;
        var rows = new TreeMap<ScheduleId, ScheduleRow>();
        var unread = new TreeMap<ScheduleId, ScheduleRow>();
        for (var group : shardRouter.groups()) {
            var page = read(group, new ListSchedules(start, limit));
            page.rows().stream()
                    .filter(row -> hasPrefix(row, prefix) && isCurrent(row, group))
                    .forEach(row -> rows.put(row.id(), row));
            var next = page.next();
            if (next != null && hasPrefix(next, prefix)) {
                unread.put(next.id(), next);
            }
        }
        // The page ends where the shortest page of a data group ends, or the next one would omit schedules.
        rows.values().stream().skip(limit).findFirst().ifPresent(row -> unread.put(row.id(), row));
        return unread.isEmpty()
                ? new SchedulePage(List.copyOf(rows.values()), null)
                : new SchedulePage(
                        List.copyOf(rows.headMap(unread.firstKey()).values()),
                        unread.firstEntry().getValue());
    }

    private static boolean hasPrefix(ScheduleRow row, String prefix) {
        return row.id().shard().queue().value().startsWith(prefix);
    }

    /** False for a schedule of a deleted queue, whose shard is about to be dropped. */
    private boolean isCurrent(ScheduleRow row, DataGroup group) {
        var shard = row.id().shard();
        var known = shardRouter.known(shard.queue());
        var queue = known == null ? shardRouter.find(shard.queue()) : known;
        return queue != null && shardRouter.groupOf(queue, shard).name().equals(group.name());
    }

    /** The schedules of all queues, by the name of the queue. */
    public SortedMap<String, List<ScheduleRow>> all() {
        return scan(shardRouter.groups(), ScheduleOperations::read);
    }

    static SortedMap<String, List<ScheduleRow>> scan(
            List<DataGroup> groups, BiFunction<DataGroup, ListSchedules, @Nullable SchedulePage> reader) {
        var byQueue = new TreeMap<String, List<ScheduleRow>>();
        for (var group : groups) {
            var page = reader.apply(group, new ListSchedules(null, PAGE_ROWS));
            while (page != null) {
                for (var row : page.rows()) {
                    byQueue.computeIfAbsent(row.id().shard().queue().value(), _ -> new ArrayList<>())
                            .add(row);
                }
                var next = page.next();
                page = next == null ? null : reader.apply(group, new ListSchedules(next.id(), PAGE_ROWS));
            }
        }
        return byQueue;
    }

    private static SchedulePage read(DataGroup group, ListSchedules query) {
        var page = group.ask(query);
        long bytes = page.rows().stream().mapToLong(ScheduleRow::heapBytes).sum();
        RequestMemory.current().reserve(Envelope.RESPONSE_COPIES * bytes);
        return page;
    }

    /**
     * Checks that a queue with these settings can have the schedule.
     *
     * @param stored finds the schedule that the definition replaces, which may keep an ambiguous expression
     */
    public void check(QueueSettings settings, ScheduleDefinition definition, Supplier<Optional<ScheduleRow>> stored) {
        ScheduleProblems.requireSupport(settings);
        RequestInput.valid(() -> settings.checkPriority(definition.message()));
        var cron = definition.timing().cron();
        var difference = CronSyntax.quartzDifference(cron);
        if (cron != null
                && difference != null
                && stored.get()
                        .filter(row -> cron.equals(row.definition().timing().cron()))
                        .isEmpty()) {
            throw ProblemException.badRequest("\"cron\" cannot be " + RequestInput.quoted(cron) + ": " + difference);
        }
    }

    public ScheduleChanged define(
            Target target,
            ScheduleDefinition definition,
            Activity activity,
            long ifVersion,
            DataGroupMutation mutation) {
        check(target.queue().settings(), definition, () -> find(target));
        var command = definition(target, definition, activity, ifVersion);
        // Otherwise the shard could be missing, or belong to a deleted queue of the same name.
        var shard = target.id().shard();
        if (target.group().ask(new QueueQuery.OfShard(shard)).birth()
                != target.queue().birth()) {
            shardRouter.configure(target.queue(), shard);
        }
        return expect(target, submit(target, "", command, mutation), ScheduleChanged.class);
    }

    /** Pauses or resumes a schedule, without reverting a concurrent change of its definition. */
    public ScheduleRow setActivity(Target target, Activity activity, DataGroupMutation mutation) {
        for (int attempt = 1; ; attempt++) {
            var row = get(target);
            var command =
                    definition(target, row.definition(), activity, row.status().version());
            var result = submit(target, Integer.toString(attempt), command, mutation);
            if (result instanceof ScheduleChanged || attempt == ATTEMPTS_MAX) {
                var status = expect(target, result, ScheduleChanged.class).status();
                return new ScheduleRow(row.id(), row.definition(), status);
            }
        }
    }

    private ScheduleCommand definition(
            Target target, ScheduleDefinition definition, Activity activity, long ifVersion) {
        long next = new ScheduleCalendar(definition.timing()).after(clock.millis());
        return new ScheduleCommand.DefineSchedule(
                target.id(), definition, activity, next, ifVersion, quotas.forSchedules());
    }

    public void delete(Target target, long ifVersion, DataGroupMutation mutation) {
        var command = new ScheduleCommand.DeleteSchedule(target.id(), ifVersion);
        expect(target, submit(target, "", command, mutation), ScheduleChanged.class);
    }

    public MessageId run(Target target, DataGroupMutation mutation) {
        var row = get(target);
        long now = clock.millis();
        var message = ScheduleMessages.of(row, MANUAL_RUN.format(Instant.ofEpochMilli(now)));
        var result = submit(target, "", new ScheduleCommand.RunSchedule(row.id(), now, message), mutation);
        var acceptance =
                expect(target, result, QueueResult.Sent.class).messages().getFirst();
        if (!acceptance.fate().isAccepted()) {
            throw new ProblemException(QueueProblems.refused(target.queue().queue(), acceptance));
        }
        return new MessageId(0, acceptance.message());
    }

    private static Result submit(Target target, String part, ScheduleCommand command, DataGroupMutation mutation) {
        mutation.check();
        var reply = mutation.submit(target.group(), part, command);
        if (reply.replayed()) {
            mutation.replayed();
        }
        return reply.result();
    }

    private static <R extends Result> R expect(Target target, Result result, Class<R> type) {
        if (result instanceof ScheduleRefused(var reason)) {
            throw ScheduleProblems.refused(target.id(), reason);
        }
        return Results.expect(result, type);
    }
}
