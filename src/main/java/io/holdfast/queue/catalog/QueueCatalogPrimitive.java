package io.holdfast.queue.catalog;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.List;

/**
 * Registers the queue catalog with the replica and the wire format. The catalog is in the coordination group, like
 * locks; the queues themselves are in data groups.
 */
public final class QueueCatalogPrimitive extends Primitive<QueueCatalogCommand, QueueCatalogMachine> {

    public static final QueueCatalogPrimitive CATALOG = new QueueCatalogPrimitive();

    private QueueCatalogPrimitive() {
        super(5, "catalogue", QueueCatalogCommand.class);
    }

    @Override
    public QueueCatalogMachine newMachine(KeyValueStore keyValueStore) {
        return new QueueCatalogMachine();
    }

    @Override
    public List<TypeTag<QueueCatalogCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, QueueCatalogCommand.Define.class),
                new TypeTag<>(2, 1, QueueCatalogCommand.Delete.class),
                new TypeTag<>(3, 1, QueueCatalogCommand.Amend.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, QueueCatalogResult.Defined.class),
                new TypeTag<>(2, 1, QueueCatalogResult.Deleted.class),
                new TypeTag<>(3, 1, QueueCatalogResult.Refused.class));
    }
}
