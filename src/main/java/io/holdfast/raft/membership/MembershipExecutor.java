package io.holdfast.raft.membership;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.MembershipAction;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipAction.UpdateRegistry;
import io.holdfast.raft.plan.MembershipPlanner;
import io.holdfast.raft.plan.MembershipTimers;
import io.holdfast.raft.plan.MembershipView;
import io.holdfast.raft.plan.NodeReplacement;
import io.holdfast.raft.plan.TransferReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the actions of the {@link MembershipPlanner} in the groups that this node leads, one at a time in each group. A
 * failed action is planned anew. See docs/internals/membership.md.
 */
final class MembershipExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipExecutor.class);

    private final MembershipOperations operations;
    private final Executor threads;
    private final List<GroupState> groups = new ArrayList<>();

    /** A transfer pauses its group, so this node balances one group at a time. */
    private final AtomicBoolean isBalancing = new AtomicBoolean();

    /** The failed voters for which a warning has been logged. */
    private List<String> retainedVoters = List.of();

    private static final class GroupState {
        private final int number;
        private final AtomicBoolean isBusy = new AtomicBoolean();
        private final AtomicReference<MembershipTimers> timers = new AtomicReference<>(MembershipTimers.INITIAL);

        private GroupState(int number) {
            this.number = number;
        }

        private Optional<MembershipAction> plan(MembershipView view, LedGroup led) {
            return MembershipPlanner.next(view, led, Objects.requireNonNull(timers.get()));
        }
    }

    MembershipExecutor(MembershipOperations operations, int dataGroups, Executor threads) {
        this.operations = operations;
        this.threads = threads;
        for (int number = LedGroup.COORDINATION; number < dataGroups; number++) {
            groups.add(new GroupState(number));
        }
    }

    /** Starts the actions that are due, and never blocks. Called about every second by one thread. */
    void tick() {
        var view = operations.view();
        PeriodicTask.forEach(PeriodicWork.MEMBERSHIP, groups, group -> tick(group, view));
    }

    private void tick(GroupState group, MembershipView view) {
        var led = operations.led(group.number);
        if (led == null) {
            group.timers.updateAndGet(MembershipTimers::withoutLeadership);
            return;
        }
        group.timers.updateAndGet(timers -> timers.observe(view, led));
        if (group.number == LedGroup.COORDINATION) {
            warnOfRetainedVoters(NodeReplacement.retainedVoters(view, led));
        }
        if (group.isBusy.compareAndSet(false, true)) {
            // Planning the placement of a large cluster must not delay the caller's other checks.
            threads.execute(() -> {
                try {
                    group.plan(view, led).ifPresent(action -> run(group, action));
                } catch (RuntimeException e) {
                    LOG.info("membership group={} could not be changed yet: {}", led.name(), e.toString());
                } finally {
                    group.isBusy.set(false);
                }
            });
        }
    }

    private void run(GroupState group, MembershipAction action) {
        if (action instanceof Transfer transfer && transfer.reason() == TransferReason.BALANCE) {
            balance(group, transfer);
            return;
        }
        if (action instanceof Transfer transfer && transfer.reason() == TransferReason.BLOCKED_LINK) {
            // The blocked link may separate this node from the registry.
            attempt(group, transfer);
            return;
        }
        switch (action) {
            case Transfer transfer -> ifStillDue(group, action, _ -> operations.transfer(group.number, transfer));
            case UpdateRegistry(var command) -> ifStillDue(group, action, _ -> operations.submit(command));
            case RemovePeer removal -> remove(group, removal);
        }
    }

    /** This node's copy of the registry may be stale: a group may have been reassigned, or a node may have rejoined. */
    private void ifStillDue(GroupState group, MembershipAction action, Consumer<RegistryView> step) {
        var registry = operations.readRegistry();
        if (isDue(group, action, operations.view().with(registry))) {
            step.accept(registry);
        }
    }

    /** The view lacks recent failures, and a group cannot undo a removal that has cost it its majority. */
    private void remove(GroupState group, RemovePeer removal) {
        var remaining = remainingPeers(group, removal);
        if (remaining.isEmpty() || !operations.confirmMajority(remaining)) {
            return;
        }
        ifStillDue(
                group,
                removal,
                registry -> operations.remove(group.number, removal, () -> {
                    // After waiting for other changes, either copy of the registry may be the newer one.
                    var view = operations.view();
                    return remaining.equals(remainingPeers(group, removal))
                            && isDue(group, removal, view)
                            && isDue(group, removal, view.with(registry));
                }));
    }

    /** The members after the removal; empty unless this node leads the group. */
    private List<String> remainingPeers(GroupState group, RemovePeer removal) {
        var led = operations.led(group.number);
        return led == null
                ? List.of()
                : led.members().stream()
                        .map(LedGroup.Peer::id)
                        .filter(peer -> !peer.equals(removal.peer()))
                        .sorted()
                        .toList();
    }

    private boolean isDue(GroupState group, MembershipAction action, MembershipView view) {
        var led = operations.led(group.number);
        return led != null && group.plan(view, led).equals(Optional.of(action));
    }

    /** Balancing changes no membership, so it needs neither the current registry nor the coordination group. */
    private void balance(GroupState group, Transfer transfer) {
        if (isBalancing.compareAndSet(false, true)) {
            try {
                attempt(group, transfer);
            } finally {
                isBalancing.set(false);
            }
        }
    }

    private void attempt(GroupState group, Transfer transfer) {
        long now = operations.view().nowMillis();
        var peer = Objects.requireNonNull(transfer.peer());
        var outcome = operations.transfer(group.number, transfer);
        group.timers.updateAndGet(timers -> switch (outcome) {
            case TRANSFERRED -> timers.afterTransfer(peer, now);
            case FAILED -> timers.afterFailedTransfer(peer, now);
            case DECLINED -> timers.afterSkippedTransfer(peer, true, now);
            case NO_SUCCESSOR, BUSY -> timers.afterSkippedTransfer(peer, false, now);
        });
    }

    private void warnOfRetainedVoters(List<String> nodes) {
        for (var node : nodes) {
            if (!retainedVoters.contains(node)) {
                LOG.warn(
                        "node={} is not replaced, because that would concentrate the voters in a zone or region;"
                                + " if it is permanently lost, run: holdfast node remove {}",
                        node,
                        node);
            }
        }
        retainedVoters = nodes;
    }
}
