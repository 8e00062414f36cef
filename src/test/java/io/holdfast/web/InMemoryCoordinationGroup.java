package io.holdfast.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.PeerView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.cluster.RequestReply;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.cluster.StateReader;
import io.holdfast.cluster.TopicWaiters;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.Event;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.testing.Replicas;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An in-memory coordination group of one replica with the real state machines. It is the leader unless a test changes
 * that. Cluster time advances only by {@link #pass}, so nothing expires while a test is delayed, and the leases of
 * earlier tests cause no events in the background.
 */
public final class InMemoryCoordinationGroup implements CoordinationGroup, SessionLeases, UsageSource {

    public static final ClusterNode N1 = clusterNode("n1", 8081);
    public static final ClusterNode N2 = clusterNode("n2", 8082);
    public static final long REMAINING_MILLIS = 28_000;

    private final Replica replica;
    private final TopicWaiters pending = new TopicWaiters();
    private final EventFeed feed = new EventFeed();
    private long index;
    private final Deque<Supplier<? extends RuntimeException>> failures = new ArrayDeque<>();
    private final List<Request> submitted = new ArrayList<>();
    private volatile ClusterNode leader = N1;
    private volatile RaftRole role = RaftRole.LEADER;
    private volatile boolean dataGroupsAreLed = true;
    private volatile boolean leaderIsSilent;
    private volatile boolean spare;
    private volatile boolean stopping;
    private volatile boolean dataLeaderIsSilent;
    private volatile NodeStatus thirdNode;
    private volatile int keepAlives;
    private volatile String clusterId = "0c1d2e3f";
    private volatile long passedMillis;
    private volatile Duration lastDeferral = Duration.ZERO;

    /** A group that has only locks. */
    public InMemoryCoordinationGroup() {
        this(List.of(LockPrimitive.LOCKS));
    }

    public InMemoryCoordinationGroup(List<Primitive<?, ?>> primitives) {
        replica = Replicas.of(primitives);
    }

    @Override
    public List<Supplier<RequestReply>> submitAll(List<Request> requests, Duration deferral) {
        lastDeferral = deferral;
        return requests.stream().map(this::outcomeOf).toList();
    }

    public Duration lastDeferral() {
        return lastDeferral;
    }

    private Supplier<RequestReply> outcomeOf(Request request) {
        try {
            var reply = submit(request);
            return () -> reply;
        } catch (ClusterException e) {
            return () -> {
                throw e;
            };
        }
    }

    /** Sets the id of the cluster. */
    public InMemoryCoordinationGroup named(String id) {
        clusterId = id;
        return this;
    }

    public static ClusterNode clusterNode(String node, int port) {
        return new ClusterNode(node, node, "127.0.0.1:" + (port - 1_000), URI.create("http://127.0.0.1:" + port));
    }

    /** Makes this node the leader. */
    public void lead() {
        dataGroupsAreLed = true;
        dataLeaderIsSilent = false;
        thirdNode = null;
        spare = false;
        stopping = false;
        role = RaftRole.LEADER;
        leader = N1;
    }

    /** Ends all waits, as a node does when it stops. */
    public void stop() {
        stopping = true;
    }

    @Override
    public boolean endsForwardedWaits() {
        return stopping;
    }

    /** Makes another node the leader; null means that there is none. */
    public void follow(ClusterNode other) {
        role = other == null ? RaftRole.CANDIDATE : RaftRole.FOLLOWER;
        leader = other;
        // Last, or a waiting request could take the previous leader for responsive.
        leaderIsSilent = false;
    }

    /** Makes another node the leader, from which no heartbeats arrive. */
    public void followSilent(ClusterNode other) {
        follow(other);
        leaderIsSilent = true;
    }

    /** Makes this node a spare and the given node the leader; null means that no leader is known. */
    public void standBy(ClusterNode other) {
        follow(other);
        spare = true;
    }

    @Override
    public boolean isSpare() {
        return spare;
    }

    /** Makes the leader of the data group unknown to this node. */
    public void muteDataLeader() {
        dataLeaderIsSilent = true;
    }

    /** Adds the voter n3, with which this node exchanges only the pings of the failure detector. */
    public void addFollower(PeerState state, long lastContactMillis) {
        var n3 = new ClusterNode("n3", "n3", "127.0.0.1:7083", URI.create("http://127.0.0.1:8083"));
        thirdNode = new NodeStatus(n3, MembershipState.VOTER, state, -1, lastContactMillis);
    }

    /** Leaves the data group without a leader; the coordination group is not affected. */
    public void loseDataLeader() {
        dataGroupsAreLed = false;
    }

    public void close() {
        role = RaftRole.CLOSED;
        leader = null;
    }

    /** Advances cluster time, and expires everything that is due by then. */
    public synchronized void pass(long millis) {
        passedMillis += millis;
        expire();
    }

    private void expire() {
        while (replica.nextDeadline().orElse(Long.MAX_VALUE) <= nowMillis()) {
            apply(List.of());
        }
    }

    /** Makes this node the leader, and discards the injected failures that no request has consumed. */
    synchronized void heal() {
        lead();
        failures.clear();
    }

    /** Makes the next client request fail before it changes anything. */
    public synchronized void failNext(Supplier<ClusterException> failure) {
        failures.add(failure);
    }

    /** Lets the next client request succeed, so that the next injected failure affects the request after it. */
    public synchronized void succeedNext() {
        failures.add(() -> null);
    }

    /** Makes the next client request throw an unexpected exception. */
    synchronized void breakNext(RuntimeException defect) {
        failures.add(() -> defect);
    }

    private void failWhereAsked() {
        var next = isReconciler() ? null : failures.poll();
        var failure = next == null ? null : next.get();
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Whether the request comes from a background reconciler. These run at any time, and would sometimes consume the failure
     * that is meant for a client.
     */
    static boolean isReconciler() {
        return Stream.of(PeriodicWork.SHARD_RECONCILER, PeriodicWork.CACHE_RECONCILER)
                .map(PeriodicWork::threadName)
                .anyMatch(Thread.currentThread().getName()::equals);
    }

    /** Publishes the event several times. */
    public synchronized void fillFeed(Event event, int times) {
        for (int i = 0; i < times; i++) {
            feed.append(++index, nowMillis(), System.currentTimeMillis(), List.of(event));
        }
    }

    public synchronized List<Request> submitted() {
        return List.copyOf(submitted);
    }

    /** The number of keepalives of existing sessions. */
    public int keepAlives() {
        return keepAlives;
    }

    @Override
    public synchronized RequestReply submit(Request request) {
        submitted.add(request);
        failWhereAsked();
        var elsewhere = leader;
        if (role != RaftRole.LEADER) {
            throw elsewhere == null ? new NoLeaderException("nobody leads") : new NotLeaderException(elsewhere);
        }
        var outcome = apply(List.of(request)).getFirst();
        return new RequestReply(outcome.result(), outcome.sequence(), outcome.replayed());
    }

    private List<RequestOutcome> apply(List<Request> requests) {
        var entryOutcome = replica.apply(new LogEntry(nowMillis(), requests));
        feed.append(++index, nowMillis(), System.currentTimeMillis(), entryOutcome.events());
        pending.wake(entryOutcome.events());
        return entryOutcome.outcomes();
    }

    @Override
    public long nowMillis() {
        return passedMillis;
    }

    @Override
    public synchronized <M extends Machine<?>, A> A read(Primitive<?, M> primitive, StateReader<M, A> stateReader) {
        failWhereAsked();
        return readLocal(primitive, stateReader);
    }

    @Override
    public synchronized <M extends Machine<?>, A> A readLocal(
            Primitive<?, M> primitive, StateReader<M, A> stateReader) {
        expire();
        return stateReader.ask(replica.machine(primitive), nowMillis());
    }

    @Override
    public <M extends Machine<?>, A> A await(
            Primitive<?, M> primitive,
            StateReader<M, A> stateReader,
            Predicate<A> settled,
            Topic topic,
            Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            var waiter = pending.park(topic);
            try {
                var answer = readLocal(primitive, stateReader);
                long left = end - System.nanoTime();
                if (settled.test(answer) || left <= 0 || stopping) {
                    return answer;
                }
                waiter.await(Math.min(left, TimeUnit.MILLISECONDS.toNanos(20)));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            } finally {
                pending.leave(topic, waiter);
            }
        }
    }

    @Override
    public EventFeed events() {
        return feed;
    }

    @Override
    public ClusterView view() {
        var peers = new ArrayList<>(List.of(
                new PeerView(N1, role == RaftRole.LEADER ? 7 : -1, role == RaftRole.LEADER ? 0 : -1),
                new PeerView(N2, role == RaftRole.LEADER ? 6 : -1, role == RaftRole.LEADER ? 12 : -1)));
        var nodes = new ArrayList<NodeStatus>();
        peers.forEach(peer -> nodes.add(new NodeStatus(
                peer.member(), MembershipState.VOTER, PeerState.ALIVE, peer.matchIndex(), peer.lastContactMillis())));
        var third = thirdNode;
        if (third != null) {
            peers.add(new PeerView(third.member(), -1, -1));
            nodes.add(third);
        }
        var group =
                new RaftGroupView("coordination", "n1", role, leader != null, 3, leader, 7, 6, 0, 5, "cafe", 4, peers);
        var dataPeers = List.of(new PeerView(N1, 9, 0), new PeerView(N2, -1, dataLeaderIsSilent ? 90_000 : 12));
        var dataLeader = dataGroupsAreLed && leader != null ? N2 : null;
        var data = new RaftGroupView(
                "data-0",
                "n1",
                role == RaftRole.CLOSED ? role : RaftRole.FOLLOWER,
                dataLeader != null,
                2,
                dataLeader,
                9,
                9,
                0,
                0,
                "",
                -1,
                dataPeers);
        return new ClusterView("n1", clusterId, List.of(group, data), nodes);
    }

    @Override
    public String node() {
        return "n1";
    }

    @Override
    public boolean leads() {
        return role == RaftRole.LEADER;
    }

    @Override
    public boolean hearsLeader() {
        return !leaderIsSilent;
    }

    @Override
    public ClusterNode leader() {
        return leader;
    }

    @Override
    public long leaderChanges(String group) {
        return 2;
    }

    @Override
    public synchronized OptionalLong keepAlive(SessionId session) {
        failWhereAsked();
        var view = replica.sessions().find(session);
        if (view == null) {
            return OptionalLong.empty();
        }
        keepAlives++;
        return OptionalLong.of(view.ttlMillis());
    }

    @Override
    public OptionalLong remainingMillis(SessionId session) {
        return role == RaftRole.LEADER ? OptionalLong.of(REMAINING_MILLIS) : OptionalLong.empty();
    }

    @Override
    public synchronized void reportUsage(UsageReport report) {
        replica.reportUsage(report);
    }
}
