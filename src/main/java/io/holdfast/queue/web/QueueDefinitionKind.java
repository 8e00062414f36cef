package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.core.AccessRole;
import io.holdfast.core.Bounds;
import io.holdfast.core.CatalogCopy;
import io.holdfast.core.Command;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogMachine;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.Caller;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Exports and validates the queues of a definitions file. */
@Component
final class QueueDefinitionKind implements DefinitionKind<DefineQueueRequest> {

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final CatalogQuotas quotas;
    private final FeatureLevel featureLevel;

    QueueDefinitionKind(
            CoordinationGroup coordinationGroup,
            ShardRouter shardRouter,
            CatalogQuotas quotas,
            FeatureLevel featureLevel) {
        this.featureLevel = featureLevel;
        this.quotas = quotas;
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
    }

    @Override
    public String kind() {
        return "queue";
    }

    @Override
    public Class<DefineQueueRequest> settingsType() {
        return DefineQueueRequest.class;
    }

    @Override
    public DefineQueueRequest defaults() {
        return request(QueueSettings.DEFAULT);
    }

    @Override
    public List<Stored<DefineQueueRequest>> list(String prefix, @Nullable String after, int limit) {
        var last = after == null ? null : new QueueName(after);
        return coordinationGroup.read(CATALOG, (catalog, _) -> catalog.list(prefix, last, Integer.MAX_VALUE)).stream()
                .filter(queue -> queue.settings().session() == null)
                .limit(limit)
                .map(queue -> new Stored<>(
                        queue.queue().toString(), request(queue.settings()), Long.toString(queue.version())))
                .toList();
    }

    @Override
    public Set<String> derived(DefineQueueRequest settings) {
        return settings.derived();
    }

    @Override
    public DryRun<DefineQueueRequest> dryRun() {
        var copy = coordinationGroup
                .read(CATALOG, (catalog, _) -> new CatalogCopy(catalog))
                .loadInto(new QueueCatalogMachine(), CATALOG.snapshotVersion());
        return (name, requested, applies) -> {
            var queue = RequestInput.name(QueueName::new, name);
            if (requested.session() != null) {
                throw ProblemException.badRequest("a definitions file cannot have temporary queues; omit \"session\"");
            }
            var current = copy.find(queue);
            var settings = parse(requested, current);
            boolean changes = current == null || !current.settings().equals(settings);
            var command = applies && changes
                    ? command(queue, settings, Command.ANY_VERSION)
                    : new Define(queue, settings, Command.ANY_VERSION);
            var outcome = copy.apply(new Stamp(copy.changed() + 1, 0), command, featureLevel.agreed());
            if (outcome.result() instanceof Refused(var reason)) {
                throw new ProblemException(QueueProblems.refused(queue, reason));
            }
            return request(settings);
        };
    }

    QueueSettings parse(DefineQueueRequest requested, @Nullable QueueDefinition current) {
        var stored = current == null ? QueueSettings.DEFAULT : current.settings();
        var settings = requested.parse(shardRouter.groupCount(), stored.shards());
        var subscription = settings.subscription();
        if (subscription != null) {
            SubscriptionWarnings.refuseNew(subscription, stored.subscription());
        }
        return settings;
    }

    /**
     * The command with which the current caller defines a queue.
     *
     * @throws ProblemException if the caller may not subscribe to the queue's topic
     */
    QueueCatalogCommand command(QueueName queue, QueueSettings settings, long ifVersion) {
        var topic = settings.topic();
        if (topic != null) {
            Caller.current().require(AccessRole.WRITER, "subscription", topic.value());
        }
        return operatesForeignTemporary(queue)
                ? new QueueCatalogCommand.Amend(queue, settings, ifVersion)
                : new Define(queue, settings, ifVersion, quotas.forQueues());
    }

    /** Whether the caller is an operator of a temporary queue whose session belongs to another principal. */
    private boolean operatesForeignTemporary(QueueName name) {
        var queue = shardRouter.known(name);
        var caller = Caller.current();
        return queue != null
                && queue.settings().session() != null
                && !caller.principal().equals(Objects.requireNonNullElse(queue.creator(), ""))
                && caller.access().allows(AccessRole.OPERATOR, "queue", name.value());
    }

    static DefineQueueRequest request(QueueSettings settings) {
        var subscription = settings.subscription();
        return new DefineQueueRequest(
                settings.shards(),
                Bounds.duration(settings.visibilityMillis()),
                settings.failuresMax(),
                settings.attemptsMax(),
                Bounds.duration(settings.backoffMillis()),
                Bounds.duration(settings.backoffMillisMax()),
                Bounds.duration(settings.ttlMillis()),
                RequestInput.word(settings.expiry()),
                Bounds.duration(settings.deduplicationMillis()),
                settings.messagesMax(),
                settings.bytesMax(),
                settings.inFlightMax(),
                RequestInput.word(settings.onFailure()),
                Bounds.duration(settings.deadMillis()),
                RequestInput.word(settings.deduplicationMode()),
                subscription == null ? null : subscription.topic().value(),
                subscription == null ? null : subscription.match(),
                subscription == null ? null : RequestInput.word(subscription.whenFull()),
                Objects.toString(settings.session(), null),
                settings.hasOrderedGroups() ? null : settings.groupConcurrency(),
                RateRequest.of(settings.rate()),
                RateRequest.of(settings.groupRate()),
                settings.groupMessagesMax() == 0 ? null : settings.groupMessagesMax());
    }
}
