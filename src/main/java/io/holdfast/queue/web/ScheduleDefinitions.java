package io.holdfast.queue.web;

import io.holdfast.cluster.DataGroup;
import io.holdfast.core.CreatorCounts;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.ScheduleRefusal;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.CronSyntax;
import io.holdfast.queue.service.ScheduleOperations;
import io.holdfast.queue.service.ScheduleProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.Caller;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ScheduleSection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Exports and validates the schedules of a definitions file. */
@Component
final class ScheduleDefinitions implements ScheduleSection {

    private final ScheduleOperations schedules;
    private final ScheduleConverter converter;
    private final ShardRouter shardRouter;
    private final CatalogQuotas quotas;
    private final JsonMapper mapper;

    ScheduleDefinitions(
            ScheduleOperations schedules,
            ScheduleConverter converter,
            ShardRouter shardRouter,
            CatalogQuotas quotas,
            JsonMapper mapper) {
        this.schedules = schedules;
        this.converter = converter;
        this.shardRouter = shardRouter;
        this.quotas = quotas;
        this.mapper = mapper;
    }

    @Override
    public Map<String, DefinitionKind<?>> existing(String prefix) {
        var kinds = new TreeMap<String, DefinitionKind<?>>(read(prefix, new HashMap<>()));
        // A schedule without its message would make the whole file invalid.
        kinds.keySet().removeIf(queue -> !ScheduleConverter.showsMessages(queue));
        return kinds;
    }

    private Map<String, QueueSchedules> read(String prefix, Map<DataGroup, CreatorCounts> principals) {
        var kinds = new HashMap<String, QueueSchedules>();
        schedules.all().forEach((name, rows) -> {
            var queue = shardRouter.known(new QueueName(name));
            if (queue != null && name.startsWith(prefix)) {
                kinds.put(name, new QueueSchedules(queue, rows, principals));
            }
        });
        return kinds;
    }

    @Override
    public Function<String, DefinitionKind<?>> planned(Map<String, Map<String, Object>> changedQueues) {
        var principals = new HashMap<DataGroup, CreatorCounts>();
        var kinds = read("", principals);
        return name -> kinds.computeIfAbsent(
                name, _ -> new QueueSchedules(plannedQueue(name, changedQueues.get(name)), List.of(), principals));
    }

    private QueueDefinition plannedQueue(String name, @Nullable Map<String, Object> settings) {
        var queue = RequestInput.name(QueueName::new, name);
        if (settings != null) {
            var request = mapper.convertValue(settings, DefineQueueRequest.class);
            return new QueueDefinition(queue, request.parse(shardRouter.groupCount(), 1), 0, 0, null);
        }
        var found = shardRouter.find(queue);
        if (found == null) {
            throw ProblemException.badRequest("there is no queue " + name + " for its schedules; add it to \"queues\"");
        }
        return found;
    }

    /** The schedules of one queue. */
    private final class QueueSchedules implements DefinitionKind<ScheduleRequest> {

        private final QueueDefinition queue;
        private final TreeMap<String, ScheduleRow> rows = new TreeMap<>();
        private final CreatorCounts principals;
        private int added;

        QueueSchedules(QueueDefinition queue, List<ScheduleRow> stored, Map<DataGroup, CreatorCounts> byGroup) {
            this.queue = queue;
            var group = shardRouter.groupOf(queue, ShardRouter.of(queue, 0));
            principals = byGroup.computeIfAbsent(group, _ -> new CreatorCounts());
            for (var row : stored) {
                rows.put(row.id().name(), row);
                principals.add(row.status().principal());
            }
        }

        @Override
        public String kind() {
            return "schedule";
        }

        @Override
        public Class<ScheduleRequest> settingsType() {
            return ScheduleRequest.class;
        }

        @Override
        public ScheduleRequest defaults() {
            return new ScheduleRequest(null, null, ScheduleRequest.UTC, "skip", ScheduleRequest.CATCH_UP, null, null);
        }

        @Override
        public List<Stored<ScheduleRequest>> list(String prefix, @Nullable String after, int limit) {
            return (after == null ? rows : rows.tailMap(after, false))
                    .values().stream()
                            .filter(row -> row.id().name().startsWith(prefix))
                            .limit(limit)
                            .map(row -> new Stored<>(
                                    row.id().name(),
                                    format(row.definition(), row.status().paused() ? Boolean.TRUE : null),
                                    Long.toString(row.status().version())))
                            .toList();
        }

        @Override
        public DryRun<ScheduleRequest> dryRun() {
            return (name, requested, _) -> {
                var definition = converter.parse(requested);
                var current = rows.get(ScheduleOperations.name(name));
                schedules.check(queue.settings(), definition, () -> Optional.ofNullable(current));
                if (current == null) {
                    add(new ScheduleId(ShardRouter.of(queue, 0), name));
                }
                boolean wasPaused = current != null && current.status().paused();
                Boolean paused = Objects.requireNonNullElse(requested.paused(), wasPaused);
                return format(definition, (paused || wasPaused) ? paused : null);
            };
        }

        @Override
        public List<String> warnings(String name, ScheduleRequest requested) {
            var current = rows.get(name);
            boolean staysPaused = current != null && current.status().paused() && requested.paused() == null;
            return Stream.of(
                            staysPaused ? "it stays paused; resume it, or specify \"paused\": false" : null,
                            CronSyntax.quartzDifference(
                                    converter.parse(requested).timing().cron()))
                    .filter(Objects::nonNull)
                    .map(warning -> "schedule " + name + " of " + queue.queue() + ": " + warning)
                    .toList();
        }

        private void add(ScheduleId id) {
            if (rows.size() + added++ >= ScheduleDefinition.PER_QUEUE_MAX) {
                throw ScheduleProblems.refused(id, ScheduleRefusal.SCHEDULES_MAX);
            }
            if (principals.isExhausted(quotas.forSchedules())) {
                throw ScheduleProblems.refused(id, ScheduleRefusal.QUOTA);
            }
            principals.add(Caller.current().principal());
        }

        private ScheduleRequest format(ScheduleDefinition definition, @Nullable Boolean paused) {
            return converter.format(queue.queue().value(), definition, paused);
        }
    }
}
