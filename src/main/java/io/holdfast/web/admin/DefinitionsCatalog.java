package io.holdfast.web.admin;

import io.holdfast.core.AccessRole;
import io.holdfast.web.Caller;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.DefinitionKind.Stored;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.ScheduleSection;
import io.holdfast.web.SettingsJson;
import io.holdfast.web.admin.DefinitionsPlan.Action;
import io.holdfast.web.admin.DefinitionsPlan.Change;
import io.holdfast.web.admin.DefinitionsPlan.Difference;
import io.holdfast.web.json.JsonInput;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Exports the definitions of the cluster, and compares a definitions file with them. */
@Component
final class DefinitionsCatalog {

    private static final int PAGE_ROWS = 500;

    /** The heap for the settings of one resource, as they are stored, exported and compared. */
    private static final int DEFINITION_BYTES = 2 * 1_024;

    private final DefinitionKind<?> queues;
    private final DefinitionKind<?> caches;
    private final DefinitionKind<?> semaphores;
    private final ScheduleSection schedules;
    private final JsonMapper mapper;
    private final JsonInput input;
    private final SettingsJson fields;

    DefinitionsCatalog(
            List<DefinitionKind<?>> kinds,
            ScheduleSection schedules,
            JsonMapper mapper,
            JsonInput input,
            SettingsJson fields) {
        this.queues = named(kinds, "queue");
        this.caches = named(kinds, "cache");
        this.semaphores = named(kinds, "semaphore");
        this.schedules = schedules;
        this.mapper = mapper;
        this.input = input;
        this.fields = fields;
    }

    private static DefinitionKind<?> named(List<DefinitionKind<?>> kinds, String name) {
        return kinds.stream()
                .filter(kind -> kind.kind().equals(name))
                .findFirst()
                .orElseThrow();
    }

    DefinitionsFile export(String prefix) {
        var queueSection = export(queues, prefix);
        var byQueue = new LinkedHashMap<String, Map<String, Object>>();
        schedules.existing(prefix).forEach((queue, kind) -> byQueue.put(queue, export(kind, "")));
        return new DefinitionsFile(
                queueSection, export(caches, prefix), export(semaphores, prefix), byQueue.isEmpty() ? null : byQueue);
    }

    private <S> Map<String, Object> export(DefinitionKind<S> kind, String prefix) {
        var section = new LinkedHashMap<String, Object>();
        stored(kind, prefix).forEach((name, stored) -> section.put(name, fields.declared(kind, stored.settings())));
        return section;
    }

    /**
     * Validates the whole file and lists its differences from the cluster.
     *
     * @throws ProblemException for the first definition that cannot be applied, or that the caller may not read
     */
    DefinitionsPlan plan(DefinitionsFile file, Caller caller) {
        var sections = Stream.of(file.queues(), file.caches(), file.semaphores())
                .filter(Objects::nonNull)
                .toList();
        if (sections.isEmpty() && file.schedules() == null) {
            throw ProblemException.badRequest(
                    "there are no definitions; specify \"queues\", \"schedules\", \"caches\" or \"semaphores\"");
        }
        var warnings = new ArrayList<String>();
        var changes = new ArrayList<>(changes(queues, file.queues(), caller, warnings));
        changes.addAll(changes(caches, file.caches(), caller, warnings));
        changes.addAll(changes(semaphores, file.semaphores(), caller, warnings));
        int count = sections.stream().mapToInt(Map::size).sum();
        if (file.schedules() != null) {
            changes.addAll(scheduleChanges(file.schedules(), changes, caller, warnings));
            count += file.schedules().values().stream().mapToInt(Map::size).sum();
        }
        return new DefinitionsPlan(changes, count - changes.size(), warnings.isEmpty() ? null : warnings);
    }

    private List<Change> scheduleChanges(
            Map<String, Map<String, Object>> byQueue, List<Change> others, Caller caller, List<String> warnings) {
        var kinds = schedules.planned(others.stream()
                .filter(change -> change.kind().equals(queues.kind()))
                .collect(Collectors.toMap(Change::name, Change::settings)));
        var changes = new ArrayList<Change>();
        var seen = new HashSet<String>();
        new TreeMap<>(byQueue).forEach((spelling, section) -> {
            var queue = RequestInput.normal(spelling);
            // This covers all schedules of the queue. Readers are excluded, because differences show messages.
            caller.require(AccessRole.WRITER, queues.kind(), queue);
            if (section == null || !seen.add(queue)) {
                throw invalid(queues, queue, "its schedules must be a single object in braces");
            }
            var kind = kinds.apply(queue);
            try {
                changes(kind, section, Caller.ANYBODY, warnings).forEach(change -> changes.add(change.inQueue(queue)));
            } catch (ProblemException e) {
                throw invalid(queues, queue, e.problem().detail());
            }
        });
        return changes;
    }

    private <S> List<Change> changes(
            DefinitionKind<S> kind, @Nullable Map<String, Object> section, Caller caller, List<String> warnings) {
        if (section == null || section.isEmpty()) {
            return List.of();
        }
        var wanted = new TreeMap<String, Object>();
        section.forEach((spelling, settings) -> {
            var name = RequestInput.normal(spelling);
            caller.require(AccessRole.READER, kind.kind(), name);
            if (!(settings instanceof Map)) {
                throw invalid(kind, name, "its settings must be an object in braces");
            }
            if (wanted.put(name, settings) != null) {
                throw invalid(kind, name, "it is defined twice, in different Unicode forms; remove one");
            }
        });
        var stored = stored(kind, "");
        RequestMemory.current().reserve((long) DEFINITION_BYTES * wanted.size());
        var dryRun = kind.dryRun();
        var changes = new ArrayList<Change>();
        wanted.forEach((name, requested) -> {
            var change = change(kind, name, resolve(kind, dryRun, name, requested, caller), stored.get(name));
            warnings.addAll(kind.warnings(name, input.convert(mapper.valueToTree(requested), kind.settingsType())));
            if (change.action() == Action.CREATE || !change.differences().isEmpty()) {
                changes.add(change);
            }
        });
        return changes;
    }

    private <S> Change change(DefinitionKind<S> kind, String name, S resolved, @Nullable Stored<S> stored) {
        var settings = fields.declared(kind, resolved);
        var differences = new ArrayList<Difference>();
        if (stored == null) {
            settings.forEach((setting, value) -> differences.add(new Difference(setting, null, text(value))));
            return new Change(Action.CREATE, kind.kind(), null, name, null, settings, differences);
        }
        var before = fields.all(stored.settings());
        fields.differing(resolved, stored.settings())
                .forEach((setting, value) ->
                        differences.add(new Difference(setting, text(before.get(setting)), text(value))));
        return new Change(Action.UPDATE, kind.kind(), null, name, stored.version(), settings, differences);
    }

    private String text(@Nullable Object setting) {
        return switch (setting) {
            case null -> "none";
            case Map<?, ?> _, List<?> _ -> mapper.writeValueAsString(setting);
            default -> setting.toString();
        };
    }

    private <S> S resolve(
            DefinitionKind<S> kind, DefinitionKind.DryRun<S> dryRun, String name, Object requested, Caller caller) {
        try {
            return dryRun.define(
                    name,
                    input.convert(mapper.valueToTree(requested), kind.settingsType()),
                    caller.access().allows(AccessRole.WRITER, kind.kind(), name));
        } catch (ProblemException e) {
            if (e.problem().type().equals(ProblemType.FORBIDDEN)) {
                throw e;
            }
            throw invalid(kind, name, e.problem().detail());
        }
    }

    private static ProblemException invalid(DefinitionKind<?> kind, String name, String cause) {
        return ProblemException.badRequest(kind.kind() + " " + RequestInput.quoted(name) + ": " + cause);
    }

    /** Reads page by page, so that a large catalog does not block the state machine. */
    private static <S> Map<String, Stored<S>> stored(DefinitionKind<S> kind, String prefix) {
        var all = new LinkedHashMap<String, Stored<S>>();
        List<Stored<S>> page = List.of();
        do {
            page = kind.list(prefix, page.isEmpty() ? null : page.getLast().name(), PAGE_ROWS);
            RequestMemory.current().reserve((long) DEFINITION_BYTES * page.size());
            page.forEach(stored -> all.put(stored.name(), stored));
        } while (page.size() == PAGE_ROWS);
        return all;
    }
}
