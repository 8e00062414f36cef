package io.holdfast.queue.catalog;

import io.holdfast.core.CatalogMachine;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Payload;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import io.holdfast.core.Stamp;
import io.holdfast.core.Topic;
import io.holdfast.core.UsageReport;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand.Amend;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.catalog.QueueCatalogResult.Deleted;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of queues: their names and settings, replicated by the coordination group. Messages are not here but in
 * shards, which get their settings from this catalog.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 the version of a queue grows whenever its settings change, and a queue's birth is its first version;
 * <li>INV-2 a queue's shards, topic and session never change, nor whether its groups are ordered;
 * <li>INV-3 {@link #changed} is the log sequence of the last command that changed anything.
 * </ul>
 */
public final class QueueCatalogMachine extends CatalogMachine<QueueCatalogCommand, QueueName, QueueDefinition> {

    /** Maximum number of queues in a cluster. */
    public static final int QUEUES_MAX = 10_000;

    /** @param subscriptions includes the temporary ones */
    public record TopicSummary(TopicName topic, int subscriptions, int temporary) {}

    private record Head(
            long changed,
            int queues,
            @Since(FeatureBound.ISOLATION) @Nullable Payload deletedNames) {}

    private final QueueIndex<TopicName> byTopic = new QueueIndex<>();
    private final QueueIndex<SessionId> bySession = new QueueIndex<>();
    private final QueueIndex<TopicName> temporaryByTopic = new QueueIndex<>();
    private DeletedNames deletedNames = new DeletedNames(null);

    public QueueCatalogMachine() {
        super(QueueDefinition.class, QueueDefinition::queue, QueueName::new);
    }

    @Override
    public CommandOutcome<QueueCatalogResult> apply(Stamp at, QueueCatalogCommand command) {
        return apply(at, command, FeatureBound.FIRST);
    }

    @Override
    public CommandOutcome<QueueCatalogResult> apply(Stamp at, QueueCatalogCommand command, int level) {
        return switch (command) {
            case Define define -> define(at, define, level);
            case Amend(var queue, var settings, long ifVersion) ->
                find(queue) == null
                        ? refused(Reason.NO_QUEUE)
                        : define(at, new Define(queue, settings, ifVersion), level);
            case Delete delete -> delete(at, delete, level);
        };
    }

    /** Why the command would be rejected under the rules of this feature level; null if it would succeed. */
    private @Nullable Reason refusal(Define command, int level) {
        var old = find(command.queue());
        if (!holds(command.ifVersion(), old)) {
            return Reason.VERSION_DIFFERS;
        }
        return old == null ? reachedLimit(command, level) : changedFixedSetting(old.settings(), command.settings());
    }

    private CommandOutcome<QueueCatalogResult> define(Stamp at, Define command, int level) {
        var refusal = refusal(command, level);
        if (refusal != null) {
            return refused(refusal);
        }
        var old = find(command.queue());
        if (old != null && old.settings().equals(command.settings())) {
            return CommandOutcome.of(new Defined(old.birth(), old.version(), false));
        }
        long birth = old == null ? at.sequence() : old.birth();
        var queue = new QueueDefinition(
                command.queue(), command.settings(), birth, at.sequence(), creatorOf(old, command.quota()));
        put(at, queue);
        index(queue);
        return CommandOutcome.of(
                new Defined(birth, at.sequence(), old == null),
                new QueueCatalogEvent.Defined(command.queue(), at.sequence(), old == null));
    }

    private @Nullable Reason reachedLimit(Define command, int level) {
        if (count() >= QUEUES_MAX) {
            return Reason.QUEUES_MAX;
        }
        var topic = command.settings().topic();
        boolean countsSeparately = level >= FeatureBound.ISOLATION;
        if (countsSeparately && command.session() != null) {
            if (temporaryCount(topic) >= QueueLimits.TEMPORARY_SUBSCRIPTIONS_MAX) {
                return Reason.TEMPORARY_SUBSCRIPTIONS_MAX;
            }
        } else if ((countsSeparately ? permanentCount(topic) : subscriptionCount(topic))
                >= QueueLimits.SUBSCRIPTIONS_MAX) {
            return Reason.SUBSCRIPTIONS_MAX;
        }
        if (bySession.of(command.session()).size() >= QueueLimits.SESSION_QUEUES_MAX) {
            return Reason.SESSION_QUEUES_MAX;
        }
        return isExhausted(command.quota()) ? Reason.QUOTA : null;
    }

    /** Why a queue cannot change from the old settings to the new ones; null if it can. */
    private static @Nullable Reason changedFixedSetting(QueueSettings old, QueueSettings next) {
        if (old.shards() != next.shards()) {
            return Reason.SHARDS_FIXED;
        }
        if (!Objects.equals(old.session(), next.session())) {
            return Reason.SESSION_FIXED;
        }
        if (!Objects.equals(old.topic(), next.topic())) {
            return Reason.TOPIC_FIXED;
        }
        return old.hasOrderedGroups() == next.hasOrderedGroups() ? null : Reason.ORDERING_FIXED;
    }

    private void index(QueueDefinition queue) {
        byTopic.add(queue.settings().topic(), queue.queue());
        bySession.add(queue.settings().session(), queue.queue());
        if (queue.settings().session() != null) {
            temporaryByTopic.add(queue.settings().topic(), queue.queue());
        }
    }

    private void drop(Stamp at, QueueDefinition queue) {
        remove(at, queue.queue());
        byTopic.remove(queue.settings().topic(), queue.queue());
        temporaryByTopic.remove(queue.settings().topic(), queue.queue());
        bySession.remove(queue.settings().session(), queue.queue());
    }

    private CommandOutcome<QueueCatalogResult> delete(Stamp at, Delete command, int level) {
        var old = find(command.queue());
        if (old == null) {
            return refused(Reason.NO_QUEUE);
        }
        if (!holds(command.ifVersion(), old)) {
            return refused(Reason.VERSION_DIFFERS);
        }
        drop(at, old);
        // Temporary queues usually have random names, which would fill the filter.
        if (level >= FeatureBound.ISOLATION && old.settings().session() == null) {
            deletedNames.add(old.queue());
        }
        return CommandOutcome.of(
                new Deleted(old.birth(), old.settings().shards(), old.settings().topic()),
                new QueueCatalogEvent.Deleted(
                        command.queue(), old.birth(), old.settings().session()));
    }

    private static CommandOutcome<QueueCatalogResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public List<Event> sessionEnded(Stamp at, SessionId session) {
        if (!uses(session)) {
            return List.of();
        }
        var events = new ArrayList<Event>();
        for (var queue : definitions(bySession.of(session))) {
            drop(at, queue);
            events.add(new QueueCatalogEvent.Deleted(queue.queue(), queue.birth(), null));
        }
        return events;
    }

    @Override
    public boolean growsBy(QueueCatalogCommand command) {
        return find(command.queue()) == null;
    }

    @Override
    public boolean uses(SessionId session) {
        return !bySession.of(session).isEmpty();
    }

    /** The queues that subscribe to the topic, by name. */
    public List<QueueDefinition> subscriptions(TopicName topic) {
        return definitions(byTopic.of(topic));
    }

    /** Lists the topics whose names begin with {@code prefix}, by name, starting after {@code after}. */
    public List<TopicSummary> topics(String prefix, @Nullable TopicName after, int limit) {
        return byTopic.keys().stream()
                .filter(topic -> topic.value().startsWith(prefix) && (after == null || topic.compareTo(after) > 0))
                .limit(limit)
                .map(topic -> new TopicSummary(topic, subscriptionCount(topic), temporaryCount(topic)))
                .toList();
    }

    /** Whether a permanent queue of this name may have been deleted. There are false positives. */
    public boolean mayHavePredecessor(QueueName queue) {
        return deletedNames.mayContain(queue);
    }

    private int permanentCount(@Nullable TopicName topic) {
        return subscriptionCount(topic) - temporaryCount(topic);
    }

    private int temporaryCount(@Nullable TopicName topic) {
        return temporaryByTopic.of(topic).size();
    }

    private int subscriptionCount(@Nullable TopicName topic) {
        return byTopic.of(topic).size();
    }

    private List<QueueDefinition> definitions(Set<QueueName> names) {
        return names.stream().map(name -> Objects.requireNonNull(find(name))).toList();
    }

    @Override
    public void reportUsage(UsageReport report) {
        reportCount(report, Limit.QUEUES, QUEUES_MAX);
        for (var topic : byTopic.keys()) {
            var consumer = new LimitConsumer("topic", topic.value());
            report.add(Limit.TOPIC_SUBSCRIPTIONS, consumer, permanentCount(topic), QueueLimits.SUBSCRIPTIONS_MAX);
            report.add(
                    Limit.TEMPORARY_SUBSCRIPTIONS,
                    consumer,
                    temporaryCount(topic),
                    QueueLimits.TEMPORARY_SUBSCRIPTIONS_MAX);
        }
        for (var session : bySession.keys()) {
            var queues = bySession.of(session);
            report.add(
                    Limit.TEMPORARY_QUEUES,
                    LimitConsumer.queue(queues.iterator().next().value()),
                    queues.size(),
                    QueueLimits.SESSION_QUEUES_MAX);
        }
    }

    @Override
    public void save(RowSink rows) {
        rows.put(new Head(changed(), count(), deletedNames.save()));
        saveDefinitions(rows);
    }

    @Override
    public void load(RowSource rows, int version) {
        var head = rows.take(Head.class);
        deletedNames = new DeletedNames(head.deletedNames());
        loadDefinitions(rows, head.changed(), head.queues());
        list("", null, Integer.MAX_VALUE).forEach(this::index);
    }

    @Override
    public Topic changes() {
        return new QueueCatalogEvent.QueueCatalogTopic();
    }
}
