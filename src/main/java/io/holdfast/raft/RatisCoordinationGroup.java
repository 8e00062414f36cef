package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.RequestReply;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.cluster.StateReader;
import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.log.ProposalBatcher;
import io.holdfast.raft.membership.ClusterViews;
import io.holdfast.raft.membership.CoordinationStatus;
import io.holdfast.raft.membership.LinkSurvey;
import io.holdfast.raft.membership.MetadataCopy;
import io.holdfast.raft.ratis.PeerContacts;
import io.holdfast.replica.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Provides access to the coordination group through the local replica, or the copy of a node without a vote. */
record RatisCoordinationGroup(
        LocalNode local,
        CoordinationStatus status,
        MetadataCopy copy,
        LinkSurvey links,
        NodeHealth health,
        ClusterViews views,
        List<StateChangeLog> stateChangeLogs)
        implements CoordinationGroup, SessionLeases {

    private LocalGroup coordination() {
        if (copy.isInUse()) {
            throw copy.redirection();
        }
        var group = local.openCoordination();
        if (group == null) {
            throw new NoLeaderException(status.absence());
        }
        return group;
    }

    @Override
    public RequestReply submit(Request request) {
        return reply(coordination().submit(request));
    }

    @Override
    public List<Supplier<RequestReply>> submitAll(List<Request> requests, Duration deferral) {
        return coordination().submitAll(requests, deferral).stream()
                .<Supplier<RequestReply>>map(outcome -> () -> reply(ProposalBatcher.await(outcome)))
                .toList();
    }

    private static RequestReply reply(RequestOutcome outcome) {
        return new RequestReply(outcome.result(), outcome.sequence(), outcome.replayed());
    }

    @Override
    public <M extends Machine<?>, A extends @Nullable Object> A read(
            Primitive<?, M> primitive, StateReader<M, A> stateReader) {
        if (copy.isInUse()) {
            return copy.read(primitive, stateReader);
        }
        var group = coordination();
        group.awaitFresh();
        return ask(group, primitive, stateReader);
    }

    @Override
    public <M extends Machine<?>, A extends @Nullable Object> A readLocal(
            Primitive<?, M> primitive, StateReader<M, A> stateReader) {
        return copy.isInUse() ? copy.readLocal(primitive, stateReader) : ask(coordination(), primitive, stateReader);
    }

    @Override
    public <M extends Machine<?> & GuardVerifier> boolean holds(Primitive<?, M> primitive, Guard guard) {
        return copy.isInUse() ? copy.holds(primitive, guard) : CoordinationGroup.super.holds(primitive, guard);
    }

    private static <M extends Machine<?>, A extends @Nullable Object> A ask(
            LocalGroup group, Primitive<?, M> primitive, StateReader<M, A> stateReader) {
        long now = group.nowMillis();
        return group.state().read(replica -> stateReader.ask(replica.machine(primitive), now));
    }

    @Override
    public <M extends Machine<?>, A extends @Nullable Object> A await(
            Primitive<?, M> primitive,
            StateReader<M, A> stateReader,
            Predicate<A> settled,
            Topic topic,
            Duration timeout) {
        if (copy.isInUse()) {
            return copy.await(primitive, stateReader, settled, timeout);
        }
        var group = coordination();
        var pending = group.state().topicWaiters();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            group.state().trust().requireNotRevoked();
            var parked = pending.park(topic);
            var answer = ask(group, primitive, stateReader);
            long left = deadline - System.nanoTime();
            if (left <= 0 || settled.test(answer) || local.isLeaving()) {
                pending.leave(topic, parked);
                return answer;
            }
            try {
                if (!parked.await(left)) {
                    pending.leave(topic, parked);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                pending.leave(topic, parked);
                return answer;
            }
        }
    }

    @Override
    public EventFeed events() {
        var state = coordination().state();
        state.trust().requireNotRevoked();
        return state.feed();
    }

    @Override
    public long nowMillis() {
        return coordination().nowMillis();
    }

    @Override
    public OptionalLong keepAlive(SessionId session) {
        return coordination().leaderTasks().keepAlive(session);
    }

    @Override
    public OptionalLong remainingMillis(SessionId session) {
        var group = local.openCoordination();
        return group == null ? OptionalLong.empty() : group.leaderTasks().remainingMillis(session);
    }

    @Override
    public boolean leads() {
        var group = local.openCoordination();
        return group != null && group.takesRequests();
    }

    @Override
    public @Nullable ClusterNode leader() {
        return status.leader();
    }

    @Override
    public boolean hearsLeader() {
        var group = local.openCoordination();
        return group == null || copy.isInUse() || PeerContacts.hearsLeader(group.division());
    }

    @Override
    public @Nullable String leaderObstacle() {
        return links.obstacle(GROUP);
    }

    @Override
    public @Nullable String isolation() {
        var isolation = links.isolation();
        return isolation == null ? health.unreadiness() : isolation;
    }

    @Override
    public @Nullable String abstention() {
        var abstention = local.abstention();
        return abstention == null ? null : abstention.describe(node());
    }

    @Override
    public boolean isSpare() {
        return local.isSpare();
    }

    @Override
    public boolean endsForwardedWaits() {
        return local.isLeaving();
    }

    @Override
    public String node() {
        return local.identity().node();
    }

    @Override
    public long leaderChanges(String group) {
        return stateChangeLogs.stream()
                .filter(stateChangeLog -> stateChangeLog.group().equals(group))
                .mapToLong(StateChangeLog::leaderChanges)
                .sum();
    }

    @Override
    public ClusterView view() {
        return views.cluster();
    }

    @Override
    public boolean respondsSlowly() {
        return health.respondsSlowly();
    }
}
