package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;
import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Request;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Settlement;
import io.holdfast.testing.Concurrent;
import io.holdfast.wire.Codec;
import java.io.OutputStream;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing that a node of feature level 6 cannot read is written while the cluster has that level. */
@Concurrent
class ShardFeatureLevelTest {

    private static final int PREVIOUS = FeatureBound.TOPICS;

    private final Codec codec = new Codec(List.of(QueuePrimitive.QUEUES), () -> PREVIOUS);

    static List<QueueCommand> newCommands() {
        return List.of(
                new QueueCommand.Configure(JOBS, 1, 1, QueueSettings.DEFAULT, FeatureBound.ISOLATION),
                new QueueCommand.Configure(
                        JOBS, 1, 1, settings().groupMessagesMax(1).build(), PREVIOUS),
                new QueueCommand.Send(JOBS, List.of(QueueFixture.newMessage("a", 1, 0))),
                new QueueCommand.Pause(JOBS, true, true, 0, Directions.BOTH, "a"),
                new QueueCommand.Purge(JOBS, List.of(), 0, 0, "a"),
                new QueueCommand.RedriveMessages(JOBS, "task", List.of(new QueueCommand.MessageNumber(1))));
    }

    @ParameterizedTest
    @MethodSource("newCommands")
    void newCommandWaitsForTheUpgrade(QueueCommand command) {
        assertThatThrownBy(() -> codec.encodeRequest(new Request(null, 0, null, command)))
                .isInstanceOf(FeatureMissingException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {PREVIOUS, FeatureBound.ISOLATION})
    void snapshotsNeedOnlyTheLevelOfTheShard(int level) {
        var base = new QueueFixture.SettingsBuilder();
        base.bytesMax = 7;
        var queue = new QueueFixture();
        queue.configure(base.settings(), level);
        List.of("a", "a", "a").forEach(queue::send);
        queue.settle(queue.receiveOne(), Settlement.Verdict.BURY);
        queue.pass(1_000);
        var needed = new TreeSet<Integer>();
        var sink = codec.rowSink(OutputStream.nullOutputStream(), needed::add);

        queue.machine().save(sink);

        assertThat(needed.last()).isEqualTo(level);
    }
}
