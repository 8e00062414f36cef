package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery.ListShards;
import io.holdfast.queue.QueueQueryResult.ShardMark;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.catalog.QueueCatalogResult;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ReplicaDataGroups;
import io.holdfast.web.SwitchableFeatureLevel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that shards are reconciled with the catalog, regardless of which updates they missed. */
class ShardReconcilerTest {

    private static final QueueName JOBS = new QueueName("jobs");

    private final InMemoryCoordinationGroup consensus =
            new InMemoryCoordinationGroup(List.of(QueueCatalogPrimitive.CATALOG));
    private final ReplicaDataGroups groups = new ReplicaDataGroups(2, List.of(QueuePrimitive.QUEUES));
    private final ParallelCalls parallelCalls = new ParallelCalls();
    private final SwitchableFeatureLevel featureLevel = new SwitchableFeatureLevel();
    private final ShardRouter shardRouter = new ShardRouter(consensus, groups, parallelCalls, featureLevel);
    private final ShardReconciler reconciler = new ShardReconciler(consensus, shardRouter);

    @AfterEach
    void close() {
        parallelCalls.close();
    }

    private QueueCatalogResult ask(QueueCatalogCommand command) {
        return (QueueCatalogResult) consensus
                .submit(new Request(null, 0, null, null, command, FeatureBound.CURRENT, 0))
                .result();
    }

    private void define(int shardCount, int failuresMax) {
        ask(new QueueCatalogCommand.Define(JOBS, settings(shardCount, failuresMax), QueueCatalogCommand.ANY_VERSION));
    }

    private static QueueSettings settings(int shardCount, int failuresMax) {
        var other = QueueSettings.DEFAULT;
        return new QueueSettings(
                shardCount,
                other.visibilityMillis(),
                failuresMax,
                other.attemptsMax(),
                other.backoffMillis(),
                other.backoffMillisMax(),
                other.ttlMillis(),
                other.expiry(),
                other.deduplicationMillis(),
                other.messagesMax(),
                other.bytesMax(),
                other.inFlightMax(),
                other.onFailure(),
                other.deadMillis(),
                other.deduplicationMode());
    }

    private List<ShardMark> marks(int group) {
        return groups.group(group)
                .askLocal(new ListShards(ListShards.FIRST, 10))
                .shards();
    }

    private List<ShardMark> marks() {
        var all = new ArrayList<>(marks(0));
        all.addAll(marks(1));
        return all;
    }

    private List<DataGroup> all() {
        return shardRouter.groups();
    }

    @Test
    void missingShardsAreCreated() {
        define(4, 5);

        assertThat(reconciler.reconcile(all())).isTrue();

        assertThat(marks()).hasSize(4).allMatch(mark -> mark.birth() == 1 && mark.version() == 1);
    }

    @Test
    void shardsGetNewSettings() {
        define(2, 5);
        reconciler.reconcile(all());
        define(2, 7);

        reconciler.reconcile(all());

        assertThat(marks()).hasSize(2).allMatch(mark -> mark.birth() == 1 && mark.version() == 2);
    }

    @Test
    void shardsFollowANewFeatureLevelAtTheNextTick() {
        featureLevel.set(FeatureBound.FIRST);
        define(2, 5);
        reconciler.tick();
        assertThat(marks()).hasSize(2).allMatch(mark -> mark.level() == FeatureBound.FIRST);
        featureLevel.set(FeatureBound.CURRENT);

        reconciler.tick();

        assertThat(marks()).hasSize(2).allMatch(mark -> mark.level() == FeatureBound.CURRENT);
    }

    @Test
    void shardsOfADeletedQueueAreDropped() {
        define(2, 5);
        reconciler.reconcile(all());
        ask(new QueueCatalogCommand.Delete(JOBS, QueueCatalogCommand.ANY_VERSION));

        reconciler.reconcile(all());

        assertThat(marks()).isEmpty();
    }

    @Test
    void shardsBeyondTheFirstPageAreDropped() {
        var queues = IntStream.range(0, 3 * QueueLimits.SHARD_PAGE_MAX / QueueLimits.SHARDS_MAX)
                .mapToObj(i -> new QueueName("q" + i))
                .toList();
        var settings = settings(QueueLimits.SHARDS_MAX, 5);
        queues.forEach(queue -> ask(new QueueCatalogCommand.Define(queue, settings, QueueCatalogCommand.ANY_VERSION)));
        reconciler.reconcile(all());
        var firstPage = groups.group(0).askLocal(new ListShards(ListShards.FIRST, QueueLimits.SHARD_PAGE_MAX));
        assertThat(firstPage.next()).isNotNull();
        queues.forEach(queue -> ask(new QueueCatalogCommand.Delete(queue, QueueCatalogCommand.ANY_VERSION)));

        reconciler.reconcile(all());

        assertThat(marks()).isEmpty();
    }

    @Test
    void aRecreatedQueueGetsNewShards() {
        define(3, 5);
        reconciler.reconcile(all());
        ask(new QueueCatalogCommand.Delete(JOBS, QueueCatalogCommand.ANY_VERSION));
        define(1, 5);

        reconciler.reconcile(all());

        assertThat(marks())
                .containsExactly(
                        new ShardMark(new Shard(JOBS, 0), 3, 3, true, true, null, false, FeatureBound.CURRENT));
    }

    @Test
    void onlyShardsThatThisNodeLeadsAreReconciled() {
        define(4, 5);

        reconciler.reconcile(List.of(groups.group(1)));

        assertThat(marks(0)).isEmpty();
        assertThat(marks(1)).hasSize(2);
    }

    @Test
    void currentShardsAreNotChanged() {
        define(2, 5);
        reconciler.reconcile(all());
        groups.group(0).forget();
        groups.group(1).forget();

        assertThat(reconciler.reconcile(all())).isTrue();

        assertThat(groups.group(0).submitted()).isEmpty();
        assertThat(groups.group(1).submitted()).isEmpty();
    }

    @Test
    void metersShowTheContentOfTheShards() {
        define(2, 5);
        reconciler.reconcile(all());
        groups.group(0).submit(new Request(null, 0, null, new QueueCommand.Pause(new Shard(JOBS, 0), false, true, 0)));
        var registry = new SimpleMeterRegistry();

        new QueueMeters(consensus, shardRouter, registry, 100).measure();

        assertThat(registry.get("holdfast.queue.messages")
                        .tags("queue", "jobs", "state", "ready")
                        .gauge()
                        .value())
                .isZero();
        assertThat(registry.get("holdfast.queue.oldest.ready")
                        .tag("queue", "jobs")
                        .gauge()
                        .value())
                .isZero();
    }

    @Test
    void queueRecreatedUnderAnotherTopicLeavesItsGroupAndSurvivesLateCleanup() {
        var topics = IntStream.range(0, 20)
                .mapToObj(i -> new TopicName("t" + i))
                .collect(Collectors.toMap(shardRouter::groupOf, TopicName::value, (first, _) -> first));
        subscribe(topics.get(groups.group(0)));
        var deleted = (QueueCatalogResult.Deleted) ask(new QueueCatalogCommand.Delete(JOBS, Command.ANY_VERSION));

        subscribe(topics.get(groups.group(1)));
        assertThat(marks(0)).isEmpty();
        assertThat(marks(1)).hasSize(1);

        ask(new QueueCatalogCommand.Delete(JOBS, Command.ANY_VERSION));
        subscribe(topics.get(groups.group(0)));
        shardRouter.drop(JOBS, deleted);
        assertThat(marks()).hasSize(1).isEqualTo(marks(0));
    }

    @Test
    void recreatedQueueContinuesItsIdsInAnyGroup() {
        var visited = new HashSet<DataGroup>();
        var ids = new ArrayList<Long>();
        var shard = new Shard(JOBS, 0);
        var send = new QueueCommand.Send(shard, List.of(new NewMessage(null, null, 0, 0, 0, 0, Payload.NONE)));
        for (int life = 0; life < 12; life++) {
            if (life % 3 == 0) {
                define(1, 5);
                reconciler.reconcile(all());
            } else {
                subscribe("t" + life);
            }
            var group = shardRouter.groupOf(shardRouter.current(JOBS), shard);
            visited.add(group);
            for (int i = 0; i < 10; i++) {
                var sent = (QueueResult.Sent) ShardRouter.propose(group, send).result();
                ids.add(sent.messages().getFirst().message());
            }
            ask(new QueueCatalogCommand.Delete(JOBS, Command.ANY_VERSION));
        }

        assertThat(visited).hasSize(2);
        assertThat(ids).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void onlyTheCreationOfARecreatedQueueNeedsTheOtherGroups() {
        define(1, 5);
        var home = shardRouter.groupOf(shardRouter.current(JOBS), new Shard(JOBS, 0));
        var other = groups.group(1 - all().indexOf(home));
        other.failNext(() -> new NoLeaderException("an election is in progress"));
        assertThat(shardRouter.configure(shardRouter.current(JOBS))).isEmpty();

        ask(new QueueCatalogCommand.Delete(JOBS, Command.ANY_VERSION));
        define(1, 5);
        assertThat(shardRouter.configure(shardRouter.current(JOBS))).containsExactly(0);
        assertThat(reconciler.reconcile(all())).isTrue();

        define(1, 7);
        other.failNext(() -> new NoLeaderException("an election is in progress"));
        assertThat(shardRouter.configure(shardRouter.current(JOBS))).isEmpty();
    }

    private void subscribe(String topic) {
        ask(new QueueCatalogCommand.Define(
                JOBS, SettingsVariant.settings().topic(topic).build(), Command.ANY_VERSION));
        reconciler.reconcile(all());
    }
}
