package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies settlements. A receipt is valid while its message is in flight under the same lease. After the lease has
 * expired, and until the message is delivered again, the receipt can still acknowledge or dead-letter the message. For
 * all other verdicts it is stale, because the expiry has already counted as a failure. If the message has become a
 * dead letter meanwhile, the receipt can only acknowledge it.
 */
final class SettleCommands {

    private final ShardState state;
    private final MessageLifecycle lifecycle;

    SettleCommands(ShardState state, MessageLifecycle lifecycle) {
        this.state = state;
        this.lifecycle = lifecycle;
    }

    List<SettleOutcome> settle(QueueStepContext step, QueueCommand.Settle command) {
        var outcomes = new ArrayList<SettleOutcome>(command.settlements().size());
        for (var settlement : command.settlements()) {
            outcomes.add(settle(step, settlement, command.starts()));
        }
        return outcomes;
    }

    private SettleOutcome settle(QueueStepContext step, Settlement settlement, boolean starts) {
        int row = state.index.find(settlement.message());
        if (row == MessageSlab.NONE || !isGood(row, settlement)) {
            return state.settled.has(settlement) ? SettleOutcome.ALREADY : SettleOutcome.STALE;
        }
        if (settlement.verdict() == Verdict.EXTEND) {
            lifecycle.extend(step, row, settlement.millis());
            if (starts) {
                lifecycle.start(row);
            }
            return SettleOutcome.DONE;
        }
        state.settled.add(settlement);
        decide(step, row, settlement);
        return SettleOutcome.DONE;
    }

    private boolean isGood(int row, Settlement settlement) {
        var slab = state.slab;
        if (slab.state(row) == MessageState.DEAD && slab.is(row, MessageFlags.LAPSED)) {
            // A dead letter's lease field holds its dead-letter number, so only the nonce identifies the delivery.
            return settlement.verdict() == Verdict.ACK && slab.nonce(row) == settlement.nonce();
        }
        if (slab.lease(row) != settlement.lease() || slab.nonce(row) != settlement.nonce()) {
            return false;
        }
        if (slab.state(row) == MessageState.IN_FLIGHT) {
            return true;
        }
        boolean isFinal = settlement.verdict() == Verdict.ACK || settlement.verdict() == Verdict.BURY;
        return isFinal && slab.is(row, MessageFlags.LAPSED);
    }

    private void decide(QueueStepContext step, int row, Settlement settlement) {
        switch (settlement.verdict()) {
            case ACK -> {
                lifecycle.forget(row);
                state.shardCounters.acked++;
            }
            case FAIL -> {
                state.shardCounters.failed++;
                lifecycle.fail(step, row, settlement.millis(), settlement.reason());
            }
            case RELEASE -> {
                state.shardCounters.released++;
                lifecycle.release(step, row, settlement.millis());
            }
            case UNSEEN -> {
                state.shardCounters.released++;
                lifecycle.undeliver(step, row);
            }
            case BURY -> lifecycle.bury(step, row, settlement.reason());
            case EXTEND -> throw new IllegalStateException("an extension is not a final settlement");
        }
    }
}
