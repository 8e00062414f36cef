package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Bounds;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueCatalogMachine;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Exports and validates the queues of a definitions file. */
@Component
final class QueueDefinitionKind implements DefinitionKind<DefineQueueRequest> {

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;

    QueueDefinitionKind(CoordinationGroup coordinationGroup, ShardRouter shardRouter) {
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
    public int countMax() {
        return QueueCatalogMachine.QUEUES_MAX;
    }

    @Override
    public List<Stored<DefineQueueRequest>> list(String prefix, @Nullable String after, int limit) {
        var last = after == null ? null : new QueueName(after);
        return coordinationGroup.read(CATALOG, (catalog, _) -> catalog.list(prefix, last, countMax())).stream()
                .filter(queue -> queue.settings().session() == null)
                .limit(limit)
                .map(queue -> new Stored<>(
                        queue.queue().toString(), request(queue.settings()), Long.toString(queue.version())))
                .toList();
    }

    @Override
    public DefineQueueRequest resolve(String name, DefineQueueRequest requested, @Nullable DefineQueueRequest current) {
        var queue = RequestInput.name(QueueName::new, name);
        if (requested.session() != null) {
            throw ProblemException.badRequest("a definitions file cannot have temporary queues; omit \"session\"");
        }
        // Temporary queues are not listed, so they have no current settings.
        var known = shardRouter.known(queue);
        var settings = requested.parse(
                shardRouter.groupCount(), (known == null ? QueueSettings.DEFAULT : known.settings()).shards());
        var fixed = known == null ? null : QueueCatalogMachine.changedFixedSetting(known.settings(), settings);
        if (fixed != null) {
            throw new ProblemException(QueueProblems.refused(queue, fixed));
        }
        return request(settings);
    }

    private static DefineQueueRequest request(QueueSettings settings) {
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
                null,
                settings.hasOrderedGroups() ? null : settings.groupConcurrency(),
                RateRequest.of(settings.rate()),
                RateRequest.of(settings.groupRate()));
    }
}
