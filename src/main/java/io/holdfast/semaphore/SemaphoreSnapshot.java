package io.holdfast.semaphore;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads snapshots of the semaphore state machine: a count of semaphores, the semaphores in order of name,
 * then the ended tickets by age.
 */
final class SemaphoreSnapshot {

    private record Count(int semaphores) {}

    private record SemaphoreRow(
            SemaphoreName semaphore,
            int permits,
            boolean drained,
            List<SemaphoreHolder> holders,
            List<SemaphoreWaiter> waiters,
            @Since(FeatureBound.RECLAMATION) @Nullable String creator) {}

    private SemaphoreSnapshot() {}

    static void save(SemaphoreTable table, RowSink sink) {
        sink.put(new Count(table.semaphores.size()));
        for (var semaphore : table.semaphores.values()) {
            sink.put(new SemaphoreRow(
                    semaphore.name,
                    semaphore.permits,
                    semaphore.drained,
                    semaphore.holds().stream().map(SemaphoreHold::view).toList(),
                    List.copyOf(semaphore.queue()),
                    semaphore.creator));
        }
        table.tickets.ended().forEach(sink::put);
    }

    static void load(SemaphoreTable table, RowSource source) {
        for (int left = source.take(Count.class).semaphores(); left > 0; left--) {
            var row = source.take(SemaphoreRow.class);
            var semaphore = new Semaphore(row.semaphore(), row.permits(), row.drained(), row.creator());
            table.create(semaphore);
            row.holders().forEach(holder -> table.add(semaphore, new SemaphoreHold(row.semaphore(), holder)));
            row.waiters().forEach(waiter -> table.add(semaphore, waiter));
        }
        while (source.hasNext()) {
            table.tickets.end(source.take(EndedSemaphoreTicket.class));
        }
    }
}
