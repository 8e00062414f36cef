package io.holdfast.workload;

import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.FencedResource;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.LockInput;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.workload.LockAnswer.Deadlocked;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Held;
import io.holdfast.workload.LockAnswer.Lost;
import io.holdfast.workload.LockAnswer.Refused;
import io.holdfast.workload.LockAnswer.Released;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LockAnswer.TimedOut;
import io.holdfast.workload.LockAnswer.Unavailable;
import io.holdfast.workload.LockAnswer.Unclaimed;
import io.holdfast.workload.LockAnswer.Unknown;
import io.holdfast.workload.LockAnswer.Waiting;
import io.holdfast.workload.LocksApi.AcquireRequest;
import io.holdfast.workload.LocksApi.ConvertRequest;
import io.holdfast.workload.LocksApi.ReleaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client that acquires, converts, inspects and releases locks in a seeded random order, and records its history. It
 * keeps the locks that it holds when it is stopped.
 */
final class LockContender implements Runnable {

    private static final Duration MAX_WAIT = Duration.ofMillis(300);
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final int THINK_MILLIS_MAX = 12;

    /** A client mostly stays with one node, so that a slow node delays only some of the clients. */
    private static final int SWITCH_NODE_ONE_IN = 40;

    /**
     * The state shared by all contenders of a run.
     *
     * @param rest the pause between two iterations
     */
    record SharedState(
            LocksApi locks,
            List<String> nodes,
            List<String> names,
            History<LockInput, LockOutput> history,
            FencedResource resource,
            Queue<String> unexpectedResponses,
            LoadPhases phases,
            Runnable rest,
            AtomicBoolean stopping) {}

    private record Hold(String lock, HoldMode mode, long token) {}

    private final SharedState sharedState;
    private final int number;
    private final String owner;
    private final String session;
    private final SplittableRandom random;
    private final Set<String> inDoubt = new HashSet<>();
    private int requests;

    LockContender(SharedState sharedState, int number, String session, SplittableRandom random) {
        this.sharedState = sharedState;
        this.number = number;
        this.owner = "c" + number;
        this.session = session;
        this.random = random;
    }

    @Override
    public void run() {
        while (!sharedState.stopping().get()) {
            var lock =
                    sharedState.names().get(random.nextInt(sharedState.names().size()));
            if (random.nextInt(4) == 0) {
                inspect(lock);
            } else if (!inDoubt.contains(lock)) {
                contendFor(lock);
            }
            LockSupport.parkNanos(random.nextLong(THINK_MILLIS_MAX * 1_000_000L));
            sharedState.rest().run();
        }
    }

    private void contendFor(String lock) {
        var mode = mode();
        if (!(acquire(lock, mode, maxWait()) instanceof Granted granted)) {
            return;
        }
        var hold = new Hold(lock, mode, granted.token());
        boolean again = random.nextInt(4) == 0;
        if (!used(hold, again)) {
            return;
        }
        for (int turns = random.nextInt(3); turns > 0; turns--) {
            hold = converted(hold, mode());
            if (hold == null || !used(hold, false)) {
                return;
            }
        }
        if (again && random.nextBoolean()) {
            release(lock, hold.token(), false);
        }
        release(lock, hold.token(), true);
    }

    private HoldMode mode() {
        return switch (random.nextInt(4)) {
            case 0 -> HoldMode.S;
            case 1 -> HoldMode.U;
            default -> HoldMode.X;
        };
    }

    private Duration maxWait() {
        return random.nextInt(5) == 0 ? MAX_WAIT : Duration.ZERO;
    }

    /** Uses the resource while the lock is held; returns false if the client should stop. */
    private boolean used(Hold hold, boolean again) {
        try (var tenure = sharedState.resource().enter(hold.lock(), owner, hold.token(), hold.mode())) {
            tenure.write();
            if (random.nextInt(4) == 0) {
                inspect(hold.lock());
            }
            if (again) {
                acquire(hold.lock(), random.nextBoolean() ? hold.mode() : HoldMode.S, Duration.ZERO);
            }
            return !sharedState.stopping().get();
        }
    }

    /** Returns the hold after the conversion; null if the outcome is unknown. */
    private @Nullable Hold converted(Hold hold, HoldMode to) {
        var weaker = hold.mode().covers(to) ? to : hold.mode();
        try (var _ = sharedState.resource().enter(hold.lock(), owner, hold.token(), weaker)) {
            return switch (convert(hold, to)) {
                case Granted granted -> new Hold(hold.lock(), to, granted.token());
                case Held _, TimedOut _, Deadlocked _, Unavailable _ -> hold;
                default -> null;
            };
        }
    }

    private LockAnswer acquire(String lock, HoldMode mode, Duration timeout) {
        var request = new AcquireRequest(lock, session, owner, mode, timeout, TTL);
        var key = nextKey();
        var input = new LockInput.Acquire(lock, owner, mode, !timeout.isZero());
        return note(input, node -> sharedState.locks().acquire(node, request, key));
    }

    private LockAnswer convert(Hold hold, HoldMode to) {
        var request = new ConvertRequest(hold.lock(), session, owner, hold.token(), to, maxWait());
        var key = nextKey();
        var input = new LockInput.Convert(hold.lock(), owner, hold.token(), to);
        return note(input, node -> sharedState.locks().convert(node, request, key));
    }

    private void release(String lock, long token, boolean all) {
        var request = new ReleaseRequest(lock, session, owner, token, all);
        var key = nextKey();
        var input = new LockInput.Release(lock, owner, token, all);
        note(input, node -> sharedState.locks().release(node, request, key));
    }

    private void inspect(String lock) {
        note(new LockInput.Inspect(lock), node -> sharedState.locks().inspect(node, lock));
    }

    private LockAnswer note(LockInput input, Function<String, LockAnswer> request) {
        var phase = sharedState.phases().current();
        Function<String, LockAnswer> attempt = node -> phase.observe(node, request.apply(node));
        List<String> nodes = new ArrayList<>(sharedState.nodes());
        Collections.rotate(nodes, random.nextInt(SWITCH_NODE_ONE_IN) == 0 ? random.nextInt(nodes.size()) : number);
        var invocation = sharedState.history().invoke(number, input);
        Consumer<LockOutput> complete = output -> {
            invocation.completed(output);
            phase.countOperation();
        };
        var answer = input instanceof LockInput.Release
                ? RetryingClient.decided(nodes, RETRY_TIMEOUT, attempt)
                : RetryingClient.decidedIfBegun(nodes, RETRY_TIMEOUT, attempt);
        switch (answer) {
            case Granted granted -> complete.accept(new LockOutput.Granted(granted.token(), granted.holdCount()));
            case Held _, TimedOut _, Deadlocked _ -> complete.accept(new LockOutput.Refused());
            case Released released -> complete.accept(new LockOutput.Released(released.holdCount()));
            case Lost _ -> complete.accept(new LockOutput.Lost());
            case Seen seen -> complete.accept(seen.seen());
            case Unavailable _ -> invocation.withdrawn();
            case Unknown _, Waiting _ -> inDoubt.add(input.lock());
            case Unclaimed _ -> {
                // The lock was granted and then lost; only an operation with an unknown outcome can model both steps.
            }
            case Refused refused -> sharedState.unexpectedResponses().add(owner + ": " + input + " -> " + refused);
        }
        return answer;
    }

    private String nextKey() {
        return "%s-%s-%d".formatted(session, owner, ++requests);
    }
}
