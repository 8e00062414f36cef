package io.holdfast.lock;

import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and reads snapshots of the lock state machine: the count of each kind of row, then the rows, in the same order
 * on all replicas.
 */
final class LockSnapshot {

    private record Counts(
            int locks,
            int waiters,
            int unclaimed,
            int ended,
            int defeats,
            int deadlocks,
            int forced,
            long deadlocksFound) {}

    private record LockRow(LockName lock, List<LockHold.Row> holders, List<DelayRow> shut) {}

    private record DelayRow(LockMode gone, long untilMillis) {}

    private LockSnapshot() {}

    static void save(LockMachine machine, RowSink sink) {
        var table = machine.table;
        var tickets = table.tickets;
        var deadlockResolver = machine.deadlockResolver;
        sink.put(new Counts(
                table.locks.size(),
                tickets.waiting().size(),
                tickets.unclaimed().size(),
                tickets.ended().size(),
                deadlockResolver.victimHistory().all().size(),
                deadlockResolver.records().size(),
                machine.revokeCommands.records().size(),
                deadlockResolver.found()));
        table.locks.values().forEach(lock -> sink.put(row(lock)));
        tickets.waiting().forEach(sink::put);
        tickets.unclaimed().forEach(sink::put);
        tickets.ended().forEach(sink::put);
        deadlockResolver.victimHistory().all().forEach(sink::put);
        deadlockResolver.records().forEach(sink::put);
        machine.revokeCommands.records().forEach(sink::put);
    }

    private static LockRow row(Lock lock) {
        var shut = new ArrayList<DelayRow>(0);
        for (var mode : LockMode.values()) {
            if (lock.delayEndMillis(mode) > 0) {
                shut.add(new DelayRow(mode, lock.delayEndMillis(mode)));
            }
        }
        return new LockRow(lock.name, lock.holders().stream().map(LockHold::row).toList(), shut);
    }

    static void load(LockMachine machine, RowSource source) {
        var table = machine.table;
        var counts = source.take(Counts.class);
        for (int i = 0; i < counts.locks; i++) {
            load(table, source.take(LockRow.class));
        }
        for (int i = 0; i < counts.waiters; i++) {
            table.add(source.take(LockWaiter.class));
        }
        for (int i = 0; i < counts.unclaimed; i++) {
            table.tickets.awaitClaim(source.take(LockTicketTable.Unclaimed.class));
        }
        for (int i = 0; i < counts.ended; i++) {
            table.tickets.end(source.take(EndedLockTicket.class));
        }
        for (int i = 0; i < counts.defeats; i++) {
            machine.deadlockResolver.victimHistory().add(source.take(VictimHistory.VictimRecord.class));
        }
        var records = new ArrayList<Deadlock>();
        for (int i = 0; i < counts.deadlocks; i++) {
            records.add(source.take(Deadlock.class));
        }
        machine.deadlockResolver.restore(counts.deadlocksFound, records);
        for (int i = 0; i < counts.forced; i++) {
            machine.revokeCommands.record(source.take(ForcedRelease.class));
        }
    }

    private static void load(LockTable table, LockRow row) {
        var lock = table.ensure(row.lock);
        row.holders.forEach(holder -> table.add(new LockHold(lock, holder)));
        for (var shut : row.shut) {
            lock.delay(shut.gone, shut.untilMillis);
            table.lockDelays.set(new LockTable.LockDelay(lock.name, shut.gone), shut.untilMillis);
        }
    }
}
