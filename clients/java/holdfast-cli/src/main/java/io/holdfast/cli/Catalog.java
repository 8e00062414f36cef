package io.holdfast.cli;

import io.holdfast.cli.backup.BackupCommands;
import io.holdfast.cli.cache.CacheCommands;
import io.holdfast.cli.cache.DeletionCommands;
import io.holdfast.cli.cache.EntryCommands;
import io.holdfast.cli.cache.ViewCommands;
import io.holdfast.cli.cluster.ClusterCommands;
import io.holdfast.cli.cluster.DoctorCommand;
import io.holdfast.cli.cluster.EventsCommand;
import io.holdfast.cli.cluster.StatusCommand;
import io.holdfast.cli.cluster.VerifyCommand;
import io.holdfast.cli.core.CommandArea;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.definition.DefinitionsCommands;
import io.holdfast.cli.lock.LockCommand;
import io.holdfast.cli.lock.LockInspection;
import io.holdfast.cli.lock.SessionCommands;
import io.holdfast.cli.queue.MessageCommands;
import io.holdfast.cli.queue.MirrorCommands;
import io.holdfast.cli.queue.QueueCommands;
import io.holdfast.cli.queue.QueueInspection;
import io.holdfast.cli.queue.ReceiveCommand;
import io.holdfast.cli.queue.SendCommand;
import io.holdfast.cli.schedule.ScheduleCommands;
import io.holdfast.cli.security.AuditCommand;
import io.holdfast.cli.security.CertsCommand;
import io.holdfast.cli.security.KeyCommands;
import io.holdfast.cli.topic.ListenCommand;
import io.holdfast.cli.topic.TopicCommands;
import java.lang.reflect.Method;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** All commands, by area. */
final class Catalog {

    private static final List<CommandArea> AREAS = List.of(
            CommandArea.of(
                    "Locks and sessions",
                    "lock locks who why deadlocks unlock session semaphores elections group",
                    LockCommand.class,
                    LockInspection.class,
                    SessionCommands.class),
            CommandArea.of(
                    "Queues",
                    "queue mirror restore",
                    QueueCommands.class,
                    QueueInspection.class,
                    SendCommand.class,
                    ReceiveCommand.class,
                    MessageCommands.class,
                    MirrorCommands.class),
            CommandArea.of("Schedules", "schedule", ScheduleCommands.class),
            CommandArea.of("Topics", "topic", TopicCommands.class, ListenCommand.class),
            CommandArea.of(
                    "Caches",
                    "cache",
                    CacheCommands.class,
                    EntryCommands.class,
                    ViewCommands.class,
                    DeletionCommands.class),
            CommandArea.of("Definitions", "definitions", DefinitionsCommands.class),
            CommandArea.of("Backups", "backup", BackupCommands.class),
            CommandArea.of("Security", "keys certs audit", KeyCommands.class, CertsCommand.class, AuditCommand.class),
            CommandArea.of(
                    "Operation",
                    "status node events load regions doctor verify",
                    StatusCommand.class,
                    ClusterCommands.class,
                    EventsCommand.class,
                    DoctorCommand.class,
                    VerifyCommand.class),
            CommandArea.of(
                    "Other",
                    "context completion complete version",
                    ContextCommands.class,
                    Completion.class,
                    Help.class));

    private final List<CommandArea> areas;

    Catalog(Installation installation) {
        areas = Stream.concat(installation.areas().stream(), AREAS.stream()).toList();
    }

    List<CommandArea> areas() {
        return areas;
    }

    /** Returns the commands with this first word, by name. */
    SortedMap<String, Method> commands(String word) {
        var commands = new TreeMap<String, Method>();
        for (var area : areas) {
            if (area.words().contains(word)) {
                commands(area, word).forEach(commands::putIfAbsent);
            }
        }
        return commands;
    }

    static SortedMap<String, Method> commands(CommandArea area, String word) {
        var commands = new TreeMap<String, Method>();
        for (var family : area.families()) {
            for (var method : family.getDeclaredMethods()) {
                var command = method.getAnnotation(Command.class);
                if (command != null && (command.name() + " ").startsWith(word + " ")) {
                    commands.put(command.name(), method);
                }
            }
        }
        return commands;
    }

    /** Returns the second words of the commands with this first word. */
    List<String> actions(String word) {
        return commands(word).keySet().stream()
                .filter(name -> !name.equals(word))
                .map(name -> name.substring(word.length() + 1))
                .toList();
    }
}
