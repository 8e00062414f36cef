package io.holdfast.queue.shard;

import io.holdfast.core.Event;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueCommand.SettleAndReceive;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueResult.Settled;
import io.holdfast.queue.QueueResult.SettledAndReceived;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/**
 * Checks the invariants of {@link QueueMachine}, by their numbers, using only its public results, events and queries.
 */
final class QueueInvariants {

    /** The copies of a published message have the same number. */
    private record Copy(Shard shard, long message) {}

    private final Set<Copy> acked = new HashSet<>();
    private long lastLease;

    void applied(QueueCommand command, QueueResult result) {
        switch (result) {
            case Settled settled when command instanceof Settle settle -> settled(settle, settled.settlements());
            case SettledAndReceived turned
            when command instanceof SettleAndReceive turn -> {
                settled(turn.settle(), turned.settlements());
                handedOut(command.shard(), turned.leases());
            }
            case Delivered delivered -> handedOut(command.shard(), delivered.leases());
            default -> {}
        }
    }

    private void settled(Settle command, List<SettleOutcome> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            var settlement = command.settlements().get(i);
            if (outcomes.get(i) == SettleOutcome.DONE && settlement.verdict() == Verdict.ACK) {
                hold(acked.add(new Copy(command.shard(), settlement.message())), "INV-3: acked twice: " + settlement);
            }
        }
    }

    private void handedOut(Shard shard, List<MessageLease> leases) {
        var groups = new LinkedHashMap<String, Long>();
        for (var lease : leases) {
            hold(lease.lease() > lastLease, "INV-2: a lease that is not greater: " + lease);
            hold(!acked.contains(new Copy(shard, lease.message())), "INV-3: an acked message came back: " + lease);
            lastLease = lease.lease();
            if (lease.group() != null) {
                var before = groups.put(lease.group() + "/" + lease.priority(), lease.message());
                hold(before == null || before < lease.message(), "INV-4: a batch out of order: " + leases);
            }
        }
    }

    void happened(List<Event> events) {
        for (var event : events) {
            if (event instanceof QueueEvent.Buried buried) {
                hold(
                        !acked.contains(new Copy(buried.shard(), buried.message())),
                        "INV-3: an acked message died: " + buried);
            }
        }
    }

    void stands(Shard shard, ShardView view) {
        var counts = view.counts();
        long ended = counts.acked() + counts.expired() + counts.deadExpired() + counts.cancelled() + counts.purged();
        long there = view.ready() + view.inFlight() + view.delayed() + view.dead();
        hold(counts.sent() == ended + there, "INV-1: the counters of " + shard + " do not add up: " + view);
    }

    private static void hold(boolean holds, String claim) {
        if (!holds) {
            throw new AssertionError(claim);
        }
    }
}
