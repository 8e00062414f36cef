package io.holdfast.raft.group;

import io.holdfast.raft.log.ProposalBatch;
import io.holdfast.raft.log.ProposalBatcher;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.jspecify.annotations.Nullable;

/** Passes the callbacks of a group's state machine to the parts of its {@link LocalGroup}. */
final class GroupListener implements ReplicaStateMachine.Listener {

    /** The index of a snapshot taken here, and the hash of its state. */
    record Digest(long index, String hex) {}

    private final LocalGroup group;
    private final ClientId proposer;
    private final ProposalBatcher proposalBatcher;
    private final GroupGates gates;
    private final GroupTimePoll timePoll;
    private final Runnable onChange;
    private volatile Digest digest = new Digest(-1, "");

    GroupListener(
            LocalGroup group,
            ClientId proposer,
            ProposalBatcher proposalBatcher,
            GroupGates gates,
            GroupTimePoll timePoll,
            Runnable onChange) {
        this.group = group;
        this.proposer = proposer;
        this.proposalBatcher = proposalBatcher;
        this.gates = gates;
        this.timePoll = timePoll;
        this.onChange = onChange;
    }

    Digest digest() {
        return digest;
    }

    @Override
    public void applied(LogEntry entry, EntryOutcome entryOutcome) {
        group.leaderTasks().applied(entry, entryOutcome);
        if (!entryOutcome.events().isEmpty()) {
            gates.of(group.name()).applied(entryOutcome.events());
        }
    }

    @Override
    public void leading() {
        var position = LeaderPosition.of(group.division());
        timePoll.beforeLeading();
        var current = LeaderPosition.of(group.division());
        if (position == null || current == null || current.term() != position.term()) {
            return; // deposed since the entry was committed
        }
        gates.of(group.name()).leading(position.term(), new ReplicaExecution(group)::answerLocal);
        group.leaderTasks().begin();
        onChange.run();
    }

    @Override
    public void steppedDown() {
        group.leaderTasks().end();
        gates.of(group.name()).steppedDown();
        proposalBatcher.stepDown();
        onChange.run();
    }

    @Override
    public @Nullable ProposalBatch takeBatch(ClientInvocationId invocation) {
        return invocation.getClientId().equals(proposer) ? proposalBatcher.takeBatch(invocation.getLongId()) : null;
    }

    @Override
    public boolean mayAppend(ProposalBatch batch) {
        var here = group.division();
        return batch.isValidIn(here == null ? -1 : here.getInfo().getCurrentTerm());
    }

    @Override
    public void changed() {
        onChange.run();
    }

    @Override
    public void appendTimeEntry() {
        if (group.leads()) {
            proposalBatcher.appendTimeEntry();
        }
    }

    @Override
    public void snapshotTaken(long index, String hex) {
        digest = new Digest(index, hex);
    }
}
