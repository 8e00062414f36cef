package io.holdfast.queue.catalog;

import io.holdfast.core.CatalogModel;
import io.holdfast.core.Event;
import io.holdfast.core.Result;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.catalog.QueueCatalogResult.Deleted;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;

class QueueCatalogModelTest extends CatalogModel<QueueCatalogCommand, QueueName, QueueDefinition> {

    @Override
    protected QueueCatalogMachine newMachine() {
        return new QueueCatalogMachine();
    }

    @Override
    protected QueueName name(String name) {
        return new QueueName(name);
    }

    @Override
    protected QueueDefinition row(Definition it) {
        return new QueueDefinition(name(it.name()), settings(it), it.birth(), it.version(), null);
    }

    @Override
    protected Define define(Definition it, long ifVersion) {
        return new Define(name(it.name()), settings(it), ifVersion);
    }

    @Override
    protected Delete delete(QueueName name, long ifVersion) {
        return new Delete(name, ifVersion);
    }

    @Override
    protected Result refused(Refusal refusal) {
        return new Refused(
                switch (refusal) {
                    case UNKNOWN -> Reason.NO_QUEUE;
                    case VERSION_DIFFERS -> Reason.VERSION_DIFFERS;
                    case FIXED -> Reason.SHARDS_FIXED;
                });
    }

    @Override
    protected Result defined(Definition it, boolean created) {
        return new Defined(it.birth(), it.version(), created);
    }

    @Override
    protected Event definedEvent(Definition it, boolean created) {
        return new QueueCatalogEvent.Defined(name(it.name()), it.version(), created);
    }

    @Override
    protected Result deleted(Definition it) {
        return new Deleted(it.birth(), 1 + it.fixed(), null);
    }

    @Override
    protected Event deletedEvent(Definition it) {
        return new QueueCatalogEvent.Deleted(name(it.name()), it.birth(), null);
    }

    private static QueueSettings settings(Definition it) {
        var other = QueueSettings.DEFAULT;
        return new QueueSettings(
                1 + it.fixed(),
                other.visibilityMillis(),
                it.other(),
                other.attemptsMax(),
                other.backoffMillis(),
                other.backoffMillisMax(),
                other.ttlMillis(),
                other.expiry(),
                other.deduplicationMillis(),
                other.messagesMax(),
                other.bytesMax(),
                other.inFlightMax(),
                other.onFailure(),
                other.deadMillis(),
                other.deduplicationMode());
    }
}
