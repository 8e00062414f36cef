package io.holdfast.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.TopicWaiters;
import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Scope;
import io.holdfast.core.Topic;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.testing.Replicas;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** In-memory data groups of one replica each. This node leads all of them unless a test changes that. */
public final class ReplicaDataGroups implements DataGroups {

    private final List<InMemory> groups;

    /** @param primitives the primitives to host; those that do not belong in data groups are ignored */
    public ReplicaDataGroups(int count, List<? extends Primitive<?, ?>> primitives) {
        this(count, primitives, List.of());
    }

    /** @param desks the responders that run on the leader */
    public ReplicaDataGroups(int count, List<? extends Primitive<?, ?>> primitives, List<LeaderResponder> desks) {
        var data = primitives.stream()
                .filter(primitive -> primitive.scope() == Scope.DATA)
                .toList();
        groups = IntStream.range(0, count)
                .mapToObj(number -> new InMemory("data-" + number, data, desks))
                .toList();
    }

    @Override
    public int count() {
        return groups.size();
    }

    @Override
    public InMemory group(int number) {
        return groups.get(number);
    }

    /** An in-memory data group. */
    public static final class InMemory implements DataGroup {

        private final String name;
        private final List<? extends Primitive<?, ?>> primitives;
        private final Replica replica;
        private @Nullable Replica afterwards;
        private final TopicWaiters pending = new TopicWaiters();
        private final EventFeed feed = new EventFeed();
        private final Deque<Runnable> surprises = new ArrayDeque<>();
        private final List<Request> submitted = new ArrayList<>();
        private final List<Request> appended = new ArrayList<>();
        private final long startNanos = System.nanoTime();
        private final List<LeaderResponder> desks;
        private long index;
        private long term = 1;
        private volatile boolean leads = true;
        private volatile boolean here = true;
        private volatile boolean stands;
        private int questionsLeft;
        private final AtomicLong skippedMillis = new AtomicLong();

        private InMemory(String name, List<? extends Primitive<?, ?>> primitives, List<LeaderResponder> desks) {
            this.name = name;
            this.primitives = primitives;
            this.desks = desks;
            replica = Replicas.of(primitives);
        }

        public void lead(boolean whether) {
            leads = whether;
        }

        /** Sets whether this node has a replica. */
        public void beHere(boolean whether) {
            here = whether;
        }

        /** Removes this node's replica after the given number of queries. */
        public synchronized void leaveAfter(int questions) {
            questionsLeft = questions;
            afterwards = null;
        }

        /** After the given number of queries, makes this node a follower with a new, empty replica. */
        public synchronized void beginAnewAfter(int questions) {
            questionsLeft = questions;
            afterwards = Replicas.of(primitives);
        }

        /** Makes the next client request fail before it changes anything. */
        public void failNext(Supplier<? extends ClusterException> failure) {
            beforeNext(() -> {
                throw failure.get();
            });
        }

        /** Runs this before the next client request changes anything. */
        public synchronized void beforeNext(Runnable surprise) {
            surprises.add(surprise);
        }

        private void surprise() {
            var surprise = InMemoryCoordinationGroup.isReconciler() ? null : surprises.poll();
            if (surprise != null) {
                surprise.run();
            }
        }

        /** Advances cluster time. */
        public void pass(Duration time) {
            skippedMillis.addAndGet(time.toMillis());
            passTime();
        }

        /** Advances the clock but not the log, which stays blocked from then on. */
        public void standStill(Duration time) {
            stands = true;
            skippedMillis.addAndGet(time.toMillis());
        }

        /** All requests that were submitted. */
        public synchronized List<Request> submitted() {
            return List.copyOf(submitted);
        }

        /** The requests that were appended to the log. */
        public synchronized List<Request> appended() {
            return List.copyOf(appended);
        }

        public synchronized void forget() {
            submitted.clear();
            appended.clear();
            surprises.clear();
            stands = false;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean leads() {
            return leads;
        }

        @Override
        public boolean isHere() {
            return here;
        }

        @Override
        public ClusterNode leader() {
            return leads ? InMemoryCoordinationGroup.N1 : InMemoryCoordinationGroup.N2;
        }

        @Override
        public synchronized DataGroupReply submit(Request request, Payload note) {
            submitted.add(request);
            surprise();
            passTime();
            var foreseen = replica.answerWithoutLog(request, now());
            if (foreseen != null) {
                return new DataGroupReply(foreseen, 0, false, null);
            }
            if (!replica.isAnswered(request)) {
                for (var desk : desks) {
                    var told = desk.answer(new Here(), request);
                    if (told != null) {
                        return new DataGroupReply(told, 0, false, null);
                    }
                }
            }
            appended.add(request);
            var entryOutcome = replica.apply(new LogEntry(now(), List.of(request)));
            feed.append(++index, now(), System.currentTimeMillis(), entryOutcome.events());
            pending.wake(entryOutcome.events());
            var outcome = entryOutcome.outcomes().getFirst();
            return new DataGroupReply(
                    outcome.result(),
                    outcome.sequence(),
                    outcome.replayed(),
                    replica.attachment(request.command(), outcome.result()));
        }

        /** The context of the leader responders. */
        private final class Here implements LeaderResponder.LeaderContext {

            @Override
            public long term() {
                return term;
            }

            @Override
            public RemoteQueryResult ask(RemoteQuery<?> remoteQuery) {
                return replica.query(remoteQuery, now());
            }
        }

        /** Moves leadership to another node and back. */
        public synchronized void changeLeader() {
            term++;
        }

        private long now() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + skippedMillis.get();
        }

        private synchronized void passTime() {
            if (!stands && replica.nextDeadline().orElse(Long.MAX_VALUE) <= now()) {
                var entryOutcome = replica.apply(new LogEntry(now(), List.of()));
                feed.append(++index, now(), System.currentTimeMillis(), entryOutcome.events());
                pending.wake(entryOutcome.events());
            }
        }

        @Override
        @SuppressWarnings("unchecked") // the query determines the type of its result
        public synchronized <A extends RemoteQueryResult> A ask(RemoteQuery<A> remoteQuery) {
            surprise();
            passTime();
            return (A) replica.query(remoteQuery, now());
        }

        @Override
        @SuppressWarnings("unchecked") // the query determines the type of its result
        public synchronized <A extends RemoteQueryResult> A askLocal(RemoteQuery<A> remoteQuery) {
            passTime();
            var copy = leads || afterwards == null ? replica : afterwards;
            var answer = here ? (A) copy.query(remoteQuery, now()) : null;
            if (questionsLeft > 0 && --questionsLeft == 0) {
                here = afterwards != null;
                leads = false;
            }
            return answer;
        }

        @Override
        public synchronized long confirmTerm() {
            if (!leads) {
                throw new NotLeaderException(InMemoryCoordinationGroup.N2);
            }
            return term;
        }

        @Override
        public Parked park(Topic topic) {
            var waiter = pending.park(topic);
            return new Parked() {
                @Override
                public boolean await(Duration timeout) throws InterruptedException {
                    long end = System.nanoTime() + timeout.toNanos();
                    while (System.nanoTime() < end) {
                        passTime();
                        if (waiter.await(
                                Math.min(TimeUnit.MILLISECONDS.toNanos(10), Math.max(1, end - System.nanoTime())))) {
                            return true;
                        }
                        if (!here) {
                            return false;
                        }
                    }
                    return false;
                }

                @Override
                public void close() {
                    pending.leave(topic, waiter);
                }
            };
        }

        @Override
        public EventFeed events() {
            return here ? feed : null;
        }
    }
}
