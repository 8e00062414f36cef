package io.holdfast.queue.redis;

import static io.holdfast.queue.redis.MirrorFixture.JOBS;
import static io.holdfast.queue.redis.MirrorFixture.STREAM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.QueueMirrorControl.Refusal;
import io.holdfast.cluster.QueueMirrorControl.State;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueCommand.Drop;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueQuery.OfShard;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.StringRedisTemplate;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests the mirror with a real Redis, failures of Redis and of the cluster included. */
@NeedsRedis
@Timeout(120)
@Concurrent
class MirrorTest {

    @TempDir
    private Path directory;

    private RedisServer redis;
    private MirrorFixture cluster;

    @BeforeEach
    void start() throws IOException {
        redis = new RedisServer(directory);
        cluster = new MirrorFixture(redis, "old");
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
        redis.close();
    }

    private static NewMessage newMessage(String body) {
        return new NewMessage(null, null, 0, 0, 0, 0, payload(body));
    }

    private static NewMessage grouped(String group, String body) {
        return new NewMessage(group, null, 0, 0, 0, 0, payload(body));
    }

    private static Payload payload(String body) {
        return new Payload(body.getBytes(StandardCharsets.UTF_8));
    }

    private List<Long> send(int count) {
        var numbers = new ArrayList<Long>();
        for (int i = 0; i < count; i++) {
            numbers.add(cluster.send(newMessage("message " + i)));
        }
        return numbers;
    }

    /** Simulates the loss of the cluster by replacing it with a new, empty one. */
    private void lose(String next) {
        cluster.close();
        cluster = new MirrorFixture(redis, next);
    }

    private void restore() {
        assertThat(cluster.restore().missing()).isEmpty();
    }

    @Test
    void messagesAreMirroredInOrder() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(250);

        cluster.mirror();

        assertThat(cluster.mirrored()).isEqualTo(numbers);
        assertThat(cluster.worker.view().state()).isEqualTo(State.KEEPING);
        assertThat(cluster.worker.view().added()).isEqualTo(250);
        assertThat(cluster.store.sequences()).containsKey("coordination");
    }

    @Test
    void deletedMessagesAreRemovedFromTheMirror() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(450);
        cluster.mirror();
        var left = new ArrayList<>(numbers);
        for (int i = 0; i < 450; i++) {
            if (i < 3 || (i > 100 && i < 350) || i > 440) {
                cluster.ask(new Cancel(JOBS, numbers.get(i)));
                left.remove(numbers.get(i));
            }
        }

        cluster.mirror();

        assertThat(cluster.mirrored()).isEqualTo(left);
        assertThat(cluster.worker.view().removed()).isEqualTo(450 - left.size());
    }

    /**
     * A missing replica must not be mistaken for deleted messages. The next leader would not repair the mirror,
     * because it adds only messages that were never in the stream.
     */
    @Test
    void nothingIsRemovedWhenTheGroupMovesAwayDuringAnUpdate() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(5);
        cluster.mirror();
        cluster.ask(new Cancel(JOBS, numbers.getFirst()));
        var left = numbers.subList(1, 5);

        for (int questions = 1; questions < 10; questions++) {
            stay();
            cluster.group(JOBS).leaveAfter(questions);
            cluster.worker.tick();
            assertThat(cluster.mirrored()).as("%d questions", questions).containsAll(left);

            stay();
            cluster.group(JOBS).beginAnewAfter(questions);
            cluster.worker.tick();
            assertThat(cluster.mirrored()).as("%d questions", questions).containsAll(left);
        }
        stay();
        cluster.mirror();

        assertThat(cluster.mirrored()).isEqualTo(left);
    }

    /** A count that missed a state would keep finished messages, or make each check write the stream anew. */
    @Test
    void checkOfAnIntactMirrorChangesNothingWhateverTheStatesOfItsMessages() {
        cluster.define(QueueSettings.DEFAULT);
        send(3);
        cluster.send(grouped("a", "first"));
        cluster.send(grouped("a", "blocked"));
        cluster.send(new NewMessage(null, null, 0, 0, 600_000, 0, payload("delayed")));
        var received = (Delivered) cluster.ask(new QueueCommand.Receive(JOBS, 2, 1 << 20, 600_000, "", 1));
        var lease = received.leases().getFirst();
        var burial = new Settlement(lease.message(), lease.lease(), lease.nonce(), Verdict.BURY, 0, null);
        cluster.ask(new QueueCommand.Settle(JOBS, List.of(burial)));
        cluster.mirror();

        cluster.pass(Duration.ofMinutes(1));
        cluster.mirror();

        assertThat(cluster.messages()).extracting(MessageView::state).contains(MessageState.values());
        assertThat(cluster.worker.view().added()).isEqualTo(cluster.messages().size());
        assertThat(cluster.worker.view().removed()).isZero();
    }

    private void stay() {
        cluster.group(JOBS).leaveAfter(0);
        cluster.group(JOBS).beHere(true);
        cluster.group(JOBS).lead(true);
    }

    @Test
    void purgeEmptiesTheStreamAndLaterMessagesAreStillMirrored() {
        cluster.define(QueueSettings.DEFAULT);
        send(5);
        cluster.mirror();
        cluster.ask(new Purge(JOBS, List.of(MessageState.READY), 0, 0));

        cluster.mirror();
        assertThat(cluster.mirrored()).isEmpty();

        var more = send(2);
        cluster.mirror();
        assertThat(cluster.mirrored()).isEqualTo(more);
    }

    @Test
    void twoConcurrentWritersAddEachMessageOnce() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(3);
        cluster.mirror();
        var fourth = cluster.send(newMessage("fourth"));
        var row = MirrorRow.of(cluster.messages().getLast(), payload("fourth"), 0);

        assertThat(cluster.store.add(STREAM, numbers.getLast(), List.of(row))).isEqualTo(fourth);
        assertThat(cluster.store.add(STREAM, numbers.getLast(), List.of(row))).isEqualTo(fourth);
        cluster.mirror();

        numbers.add(fourth);
        assertThat(cluster.mirrored()).isEqualTo(numbers);
    }

    @Test
    void aRedisThatLostItsDataIsFilledAgain() throws IOException {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(20);
        cluster.mirror();
        redis.kill();
        cluster.timeout.shorten();
        numbers.addAll(send(5));
        assertThatThrownBy(cluster.worker::tick).isInstanceOf(MirrorStore.Unreachable.class);

        redis.start();
        cluster.timeout.restore();
        Eventually.until(() -> {
            try {
                cluster.mirror();
                return true;
            } catch (MirrorStore.Unreachable _) {
                return false;
            }
        });

        assertThat(cluster.mirrored()).isEqualTo(numbers);
        assertThat(cluster.store.queues()).containsKey("jobs");
    }

    @Test
    void aDeletedQueueIsRemovedFromTheMirror() {
        var defined = cluster.define(QueueSettings.DEFAULT);
        send(3);
        cluster.mirror();
        cluster.consensus.submit(new Request(null, 0, null, new Delete(JOBS.queue(), QueueCatalogCommand.ANY_VERSION)));
        cluster.ask(new Drop(JOBS, defined.birth()));

        cluster.mirror();

        assertThat(cluster.store.queues()).isEmpty();
        assertThat(cluster.mirrored()).isEmpty();
    }

    @Test
    void aRecreatedQueueIsMirroredAgain() {
        var defined = cluster.define(QueueSettings.DEFAULT);
        send(3);
        cluster.mirror();
        cluster.consensus.submit(new Request(null, 0, null, new Delete(JOBS.queue(), QueueCatalogCommand.ANY_VERSION)));
        cluster.ask(new Drop(JOBS, defined.birth()));
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(2);

        cluster.mirror();
        cluster.mirror();

        assertThat(cluster.mirrored()).isEqualTo(numbers);
    }

    @Test
    void queuesOfAnotherClusterAreNotChanged() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(7);
        cluster.mirror();

        lose("new");
        cluster.mirror();

        assertThat(cluster.worker.view().state()).isEqualTo(State.FOREIGN);
        assertThat(cluster.worker.view().cluster()).isEqualTo("old");
        assertThat(cluster.mirrored()).isEqualTo(numbers);
    }

    @Test
    void queuesAreRestoredInANewCluster() {
        var settings = new QueueSettings(
                1,
                5_000,
                3,
                7,
                10,
                20,
                0,
                QueueSettings.Expiry.DROP,
                0,
                1_000,
                1 << 20,
                9,
                QueueSettings.OnFailure.SKIP,
                0,
                QueueSettings.DeduplicationMode.PENDING);
        cluster.define(settings);
        cluster.send(grouped("a", "a1"));
        cluster.send(new NewMessage(null, null, 0, 7, 0, 0, payload("urgent")));
        cluster.send(grouped("a", "a2"));
        cluster.send(new NewMessage(null, null, 0, 0, 60_000, 0, payload("later")));
        cluster.send(new NewMessage(null, null, 0, 0, 0, 30_000, payload("soon over")));
        cluster.mirror();
        long highest = cluster.mirrored().getLast();

        lose("new");
        cluster.pass(Duration.ofSeconds(40));
        cluster.mirror();
        restore();
        cluster.mirror();

        assertThat(cluster.worker.view().restored().messages()).isEqualTo(4);
        assertThat(cluster.worker.view().restored().expired()).isEqualTo(1);
        assertThat(cluster.messages())
                .extracting(view -> new String(view.payload().bytes(), StandardCharsets.UTF_8))
                .containsExactly("a1", "urgent", "a2", "later");
        assertThat(cluster.messages()).extracting(MessageView::group).containsExactly("a", null, "a", null);
        assertThat(cluster.messages().get(1).priority()).isEqualTo(7);
        assertThat(cluster.messages().getLast().state()).isEqualTo(MessageState.DELAYED);
        assertThat(cluster.messages().getLast().remainingMillis()).isBetween(10_000L, 20_000L);
        assertThat(cluster.messages()).allMatch(view -> view.message() > highest + QueueRestore.SEQUENCE_GAP);
        assertThat(cluster.mirrored())
                .isEqualTo(cluster.messages().stream().map(MessageView::message).toList());
        assertThat(cluster.worker.view().state()).isEqualTo(State.KEEPING);
        assertThat(cluster.define(settings).created()).isFalse();
    }

    @Test
    void restoreKeepsMessagesBeyondLoweredLimits() {
        cluster.define(QueueSettings.DEFAULT);
        send(50);
        ObjectNode fields = JsonMapper.shared().valueToTree(QueueSettings.DEFAULT);
        var lowered =
                JsonMapper.shared().treeToValue(fields.put("messagesMax", 10).put("bytesMax", 20), QueueSettings.class);
        cluster.define(lowered);
        cluster.mirror();
        lose("new");

        restore();
        cluster.mirror();

        assertThat(cluster.messages()).hasSize(50);
        assertThat(cluster.mirrored()).hasSize(50);
        assertThat(new MirroredQueues(cluster.store, JsonMapper.shared()).settings())
                .containsEntry(JOBS.queue(), lowered);
        assertThat(send(1)).as("the number of a refused message").containsExactly(0L);
    }

    @Test
    void refusedMessageFailsTheRestoreAndKeepsTheMirror() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(5);
        cluster.mirror();
        lose("new");
        cluster.store.own("restoring:new");
        cluster.define(QueueSettings.DEFAULT);
        cluster.ask(new QueueCommand.Pause(JOBS, true, false, 0));

        assertThat(cluster.worker.restore()).isNull();
        Eventually.until(() -> cluster.worker.view().restored().failure().contains("jobs refused a message"));
        cluster.mirror();
        assertThat(cluster.mirrored()).isEqualTo(numbers);

        cluster.ask(new QueueCommand.Pause(JOBS, false, false, 0));
        restore();
        assertThat(cluster.messages()).hasSize(5);
    }

    @Test
    void anInterruptedRestoreContinuesWhereItStopped() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(250);
        cluster.mirror();
        lose("new");
        cluster.group(JOBS).failNext(() -> new NoLeaderException("an election"));
        assertThat(cluster.worker.restore()).isNull();
        Eventually.until(() -> !cluster.worker.view().restored().failure().isEmpty());
        cluster.define(QueueSettings.DEFAULT);
        send(120);
        cluster.store.putProgress(STREAM, numbers.get(119));

        restore();

        assertThat(cluster.worker.view().restored().messages()).isEqualTo(130);
        assertThat(cluster.group(JOBS).ask(new OfShard(JOBS)).ready()).isEqualTo(250);
    }

    @Test
    void restoreAndDiscardRequireAnEmptyClusterAndAnotherClustersMirror() {
        cluster.define(QueueSettings.DEFAULT);
        send(3);
        cluster.mirror();
        assertThat(cluster.worker.restore()).isEqualTo(Refusal.NOTHING_LEFT);
        assertThat(cluster.worker.discard()).isEqualTo(Refusal.NOTHING_LEFT);

        lose("new");
        cluster.define(QueueSettings.DEFAULT);
        var own = send(1);
        cluster.mirror();
        assertThat(cluster.worker.restore()).isEqualTo(Refusal.NOT_EMPTY);

        assertThat(cluster.worker.discard()).isNull();
        cluster.mirror();
        assertThat(cluster.mirrored()).isEqualTo(own);
    }

    @Test
    void discardKeepsOtherKeysWithTheSamePrefix() {
        cluster.define(QueueSettings.DEFAULT);
        send(3);
        cluster.mirror();
        lose("new");
        var keys = new StringRedisTemplate(cluster.factory);
        keys.opsForValue().set("holdfast:cache:entry", "value");

        assertThat(cluster.worker.discard()).isNull();

        assertThat(keys.opsForValue().get("holdfast:cache:entry")).isEqualTo("value");
        assertThat(cluster.mirrored()).isEmpty();
        assertThat(cluster.store.queues()).isEmpty();
        assertThat(cluster.store.sequences()).isEmpty();
        assertThat(cluster.store.manifest()).isEmpty();
    }

    @Test
    void discardDeletesSeveralPagesOfKeys() {
        cluster.define(QueueSettings.DEFAULT);
        send(1);
        cluster.mirror();
        lose("new");
        var keys = new StringRedisTemplate(cluster.factory);
        for (int i = 0; i < 1_500; i++) {
            keys.opsForValue().set("holdfast:queue:" + i, "");
        }

        assertThat(cluster.worker.discard()).isNull();

        try (var left =
                keys.scan(ScanOptions.scanOptions().match("holdfast:queue:*").build())) {
            assertThat(left.stream()).isEmpty();
        }
    }

    @Test
    void aFullRedisIsEmptiedWhileAdditionsFail() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(5);
        cluster.mirror();
        limitMemory("1");
        var later = send(1);
        numbers.forEach(number -> cluster.ask(new Cancel(JOBS, number)));

        cluster.worker.run();

        assertThat(cluster.mirrored()).isEmpty();
        assertThat(cluster.worker.view().state()).isEqualTo(State.UNREACHABLE);
        limitMemory("0");
        cluster.mirror();
        assertThat(cluster.mirrored()).isEqualTo(later);
        assertThat(cluster.worker.view().state()).isEqualTo(State.KEEPING);
    }

    @Test
    void aFullRedisKeepsRestoredMessagesUntilTheirCopiesAreAdded() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(5);
        cluster.mirror();
        lose("new");
        restore();
        limitMemory("1");

        cluster.worker.run();

        assertThat(cluster.mirrored()).isEqualTo(numbers);
        limitMemory("0");
        cluster.mirror();
        assertThat(cluster.mirrored()).hasSize(5).doesNotContainAnyElementsOf(numbers);
    }

    @Test
    void aNewLeaderEmptiesTheStreamOfAnEmptyShard() {
        cluster.define(QueueSettings.DEFAULT);
        var numbers = send(5);
        cluster.mirror();
        numbers.forEach(number -> cluster.ask(new Cancel(JOBS, number)));

        new ShardMirror(STREAM, cluster.store, InstantSource.system())
                .round(cluster.group(JOBS), new HashMap<>(), null);

        assertThat(cluster.mirrored()).isEmpty();
    }

    private void limitMemory(String bytes) {
        redis.call(commands -> commands.configSet("maxmemory", bytes));
    }

    @Test
    void queueRecreatedAsASubscriptionInAnotherGroupIsMirroredAndRestored() {
        cluster.define(QueueSettings.DEFAULT);
        send(20);
        cluster.mirror();
        var oldGroup = cluster.group(JOBS);
        var settings = QueueSettings.DEFAULT;
        for (int i = 0; cluster.group(JOBS).equals(oldGroup); i++) {
            cluster.consensus.submit(
                    new Request(null, 0, null, new QueueCatalogCommand.Delete(JOBS.queue(), Command.ANY_VERSION)));
            settings = SettingsVariant.settings()
                    .topic("t:" + i)
                    .concurrency(2)
                    .rate(DeliveryRate.of(5, 1_000))
                    .build();
            cluster.define(settings);
        }
        var numbers = send(2);

        cluster.mirror();
        assertThat(cluster.mirrored()).isEqualTo(numbers);
        assertThat(cluster.store.read(STREAM, 0, 100)).isEmpty();
        lose("new");
        restore();

        assertThat(cluster.messages()).hasSize(2);
        assertThat(cluster.define(settings).created()).isFalse();
    }

    @Test
    void temporaryQueueIsNotMirrored() {
        var session = new SessionId(1, 1);
        var settings = SettingsVariant.settings().session(session).build();
        cluster.ask(new QueueCommand.Configure(JOBS, 1, 1, settings));
        send(1);

        cluster.mirror();
        new MirroredQueues(cluster.store, JsonMapper.shared())
                .write(Map.of(), List.of(new QueueDefinition(JOBS.queue(), settings, 1, 1, null)));

        assertThat(cluster.mirrored()).isEmpty();
        assertThat(cluster.store.queues()).isEmpty();
    }

    @Test
    void deadLetterIsRemovedWhenItsRetentionEnds() {
        var settings = new QueueSettings(
                1,
                5_000,
                3,
                7,
                0,
                0,
                60_000,
                QueueSettings.Expiry.BURY,
                0,
                10,
                1 << 20,
                9,
                QueueSettings.OnFailure.SKIP,
                60_000,
                QueueSettings.DeduplicationMode.WINDOW);
        var defined = cluster.define(settings);
        cluster.ask(
                new QueueCommand.Configure(JOBS, defined.birth(), defined.version(), settings, FeatureBound.CURRENT));
        send(1);
        cluster.group(JOBS).pass(Duration.ofMinutes(2));
        cluster.mirror();
        assertThat(cluster.mirrored()).hasSize(1);

        cluster.group(JOBS).pass(Duration.ofMinutes(2));
        cluster.mirror();

        assertThat(cluster.mirrored()).isEmpty();
    }
}
