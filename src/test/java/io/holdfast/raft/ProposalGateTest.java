package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.core.Event;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.storage.Divergence;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.testing.counter.CounterQuery.ValueOf;
import io.holdfast.testing.counter.CounterQueryResult.Value;
import io.holdfast.testing.counter.CounterResult.Added;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
@Concurrent
class ProposalGateTest {

    private static final String COUNTER = "sheep";

    /** A gate that records its calls, and invalidates a configurable number of admissions. */
    private static final class RecordingGate implements ProposalGate {
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private final List<Long> terms = new CopyOnWriteArrayList<>();
        private final AtomicInteger closed = new AtomicInteger();
        private final AtomicInteger validChecks = new AtomicInteger();
        private final AtomicInteger voided = new AtomicInteger();
        private final List<RemoteQueryResult> values = new CopyOnWriteArrayList<>();
        private volatile Runnable beforeLeading = () -> {};

        @Override
        public @Nullable Pass admit(Request request, Payload note) {
            if (closed.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new NoLeaderException("closed");
            }
            calls.add("admitted");
            return new Pass() {
                @Override
                public boolean isValidIn(long term) {
                    boolean isVoid = validChecks.getAndDecrement() <= 0
                            && voided.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
                    return !isVoid && terms.contains(term);
                }

                @Override
                public void applied(boolean replayed) {
                    calls.add(replayed ? "replayed" : "applied");
                }

                @Override
                public void withdrawn() {
                    calls.add("withdrawn");
                }

                @Override
                public void lost() {
                    calls.add("lost");
                }
            };
        }

        @Override
        public void leading(long term, Function<RemoteQuery<?>, RemoteQueryResult> replica) {
            beforeLeading.run();
            values.add(replica.apply(new ValueOf(COUNTER)));
            terms.add(term);
        }

        @Override
        public void steppedDown() {
            calls.add("deposed");
        }

        @Override
        public void applied(List<Event> events) {
            calls.add("events");
        }
    }

    @TempDir
    private Path data;

    private final RecordingGate gate = new RecordingGate();
    private LocalCluster cluster;
    private DataGroup group;

    @BeforeEach
    void start() throws IOException {
        cluster = new LocalCluster(data, 1, List.of(LockPrimitive.LOCKS, CounterPrimitive.COUNTERS))
                .prepare((_, raftNode) -> raftNode.gates().install("data-0", gate))
                .startAll();
        group = cluster.group("n1", 0);
        Eventually.until(() -> group.leads(), () -> "n1 does not lead");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Request add(String key) {
        return new Request(new IdempotencyKey("tests", key), 1, null, new Add(COUNTER, 1, new Payload(new byte[0])));
    }

    @Test
    void gateIsNotifiedOfARequestAndItsRetry() {
        group.submit(add("one"));
        group.submit(add("one"));

        assertThat(gate.terms).hasSize(1);
        assertThat(gate.calls).containsExactly("admitted", "events", "applied", "admitted", "replayed");
    }

    @Test
    void aRequestThatIsNotAdmittedIsRetriedAndNotProposed() {
        gate.closed.set(2);

        assertThat(group.submit(add("one")).result()).isEqualTo(new Added(1));
        assertThat(gate.calls).containsExactly("admitted", "events", "applied");
    }

    /** Simulates a node that is deposed and re-elected between admitting a request and appending it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void requestWithAnInvalidatedAdmissionIsNotAppended(int validChecks) {
        gate.validChecks.set(validChecks);
        gate.voided.set(1);

        assertThat(group.submit(add("one")).result()).isEqualTo(new Added(1));

        assertThat(gate.calls).containsExactly("admitted", "withdrawn", "admitted", "events", "applied");
        assertThat(group.ask(new ValueOf(COUNTER))).isEqualTo(new Value(1));
        assertThat(group.leads()).isTrue();
    }

    /** Together, they exceed the 64 MB that Ratis allows for pending entries. */
    @Test
    void refusedEntriesDoNotUseUpTheCapacityOfTheLeader() {
        gate.voided.set(24);
        var large = new Add(COUNTER, 1, new Payload(new byte[3 << 20]));

        var outcome = group.submit(new Request(new IdempotencyKey("tests", "large"), 1, null, large));

        assertThat(outcome.result()).isEqualTo(new Added(1));
        assertThat(gate.voided).hasValue(0);
    }

    /** A damaged entry is found only when it is applied, which may be after the election. */
    @Test
    void gateReadsAReplicaThatWasTakenOutOfServiceSinceItsElection() {
        group.submit(add("one"));
        cluster.stop("n1");
        cluster.prepare((_, raftNode) -> {
            raftNode.gates().install("data-0", gate);
            gate.beforeLeading = () -> raftNode.groups()
                    .getLast()
                    .state()
                    .trust()
                    .revoke(new Divergence(ReplicaVerdict.DIVERGED, "damaged"));
        });

        cluster.start("n1");

        Eventually.until(() -> gate.terms.size() == 2, gate.terms::toString);
        assertThat(gate.values.getLast()).isEqualTo(new Value(1));
        assertThat(cluster.group("n1", 0).leads()).isFalse();
    }

    @Test
    void confirmedTermMatchesTheTermReportedToTheGate() {
        assertThat(List.of(group.confirmTerm())).isEqualTo(new ArrayList<>(gate.terms));
    }
}
