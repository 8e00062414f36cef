package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogMachine.QUEUES_MAX;
import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.InventorySource;
import io.micrometer.core.instrument.MultiGauge.Row;
import java.util.List;
import java.util.Set;
import org.springframework.stereotype.Component;

/** Counts the messages of every queue. */
@Component
final class QueueInventory implements InventorySource {

    private final CoordinationGroup coordinationGroup;
    private final QueueSummaries summaries;

    QueueInventory(CoordinationGroup coordinationGroup, QueueSummaries summaries) {
        this.coordinationGroup = coordinationGroup;
        this.summaries = summaries;
    }

    @Override
    public String section() {
        return "queues";
    }

    @Override
    public List<Row> rows() {
        return coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.list("", null, QUEUES_MAX)).stream()
                .map(this::row)
                .toList();
    }

    private Row row(QueueDefinition queue) {
        var summary = summaries.of(queue, Set.of());
        return new Row(
                queue.queue().toString(),
                summary.ready() + summary.inFlight() + summary.delayed() + summary.dead(),
                summary.bytes(),
                summary.unavailableGroups().isEmpty());
    }
}
