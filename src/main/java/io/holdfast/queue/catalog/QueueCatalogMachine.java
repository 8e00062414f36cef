package io.holdfast.queue.catalog;

import io.holdfast.core.CatalogMachine;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.Topic;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.catalog.QueueCatalogResult.Deleted;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;

/**
 * The catalog of queues: their names and settings, replicated by the coordination group. Messages are not here but in
 * shards, which get their settings from this catalog.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 the version of a queue grows whenever its settings change, and a queue's birth is its first version;
 * <li>INV-2 the number of a queue's shards never changes;
 * <li>INV-3 {@link #changed} is the log sequence of the last command that changed anything.
 * </ul>
 */
public final class QueueCatalogMachine extends CatalogMachine<QueueCatalogCommand, QueueName, QueueDefinition> {

    /** Maximum number of queues in a cluster. */
    public static final int QUEUES_MAX = 10_000;

    private record Head(long changed, int queues) {}

    public QueueCatalogMachine() {
        super(QueueDefinition.class, QueueDefinition::queue, QueueName::new);
    }

    @Override
    public CommandOutcome<QueueCatalogResult> apply(Stamp at, QueueCatalogCommand command) {
        return switch (command) {
            case Define define -> define(at, define);
            case Delete delete -> delete(at, delete);
        };
    }

    private CommandOutcome<QueueCatalogResult> define(Stamp at, Define command) {
        var old = find(command.queue());
        if (!holds(command.ifVersion(), old)) {
            return refused(Reason.VERSION_DIFFERS);
        }
        if (old == null && count() >= QUEUES_MAX) {
            return refused(Reason.QUEUES_MAX);
        }
        if (old != null && old.settings().shards() != command.settings().shards()) {
            return refused(Reason.SHARDS_FIXED);
        }
        if (old != null && old.settings().equals(command.settings())) {
            return CommandOutcome.of(new Defined(old.birth(), old.version(), false));
        }
        long birth = old == null ? at.sequence() : old.birth();
        put(at, new QueueDefinition(command.queue(), command.settings(), birth, at.sequence()));
        return CommandOutcome.of(
                new Defined(birth, at.sequence(), old == null),
                new QueueCatalogEvent.Defined(command.queue(), at.sequence(), old == null));
    }

    private CommandOutcome<QueueCatalogResult> delete(Stamp at, Delete command) {
        var old = find(command.queue());
        if (old == null) {
            return refused(Reason.NO_QUEUE);
        }
        if (!holds(command.ifVersion(), old)) {
            return refused(Reason.VERSION_DIFFERS);
        }
        remove(at, command.queue());
        return CommandOutcome.of(
                new Deleted(old.birth(), old.settings().shards()),
                new QueueCatalogEvent.Deleted(command.queue(), old.birth()));
    }

    private static CommandOutcome<QueueCatalogResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public void save(RowSink rows) {
        rows.put(new Head(changed(), count()));
        saveDefinitions(rows);
    }

    @Override
    public void load(RowSource rows, int version) {
        var head = rows.take(Head.class);
        loadDefinitions(rows, head.changed(), head.queues());
    }

    @Override
    public Topic changes() {
        return new QueueCatalogEvent.QueueCatalogTopic();
    }
}
