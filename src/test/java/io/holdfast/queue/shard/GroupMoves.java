package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueSettings;
import io.holdfast.testing.SeededRandom;
import java.util.List;

/** Adds the operations on single groups and messages of feature level 7 to a sequence of {@link QueueMove}s. */
final class GroupMoves {

    private final SeededRandom random;

    private GroupMoves(SeededRandom random) {
        this.random = random;
    }

    static List<QueueMove> draw(SeededRandom random, int count) {
        return ExtendedMoves.draw(random, count).stream()
                .map(new GroupMoves(random)::vary)
                .toList();
    }

    private QueueMove vary(QueueMove move) {
        return switch (move) {
            case QueueMove.ConfigureMove make ->
                new QueueMove.ConfigureMove(
                        make.shard(), make.births(), make.newer(), limit(make.settings()), FeatureBound.ISOLATION);
            case QueueMove.SendMove send ->
                new QueueMove.SendMove(
                        send.shard(),
                        send.drafts().stream().map(this::prioritize).toList());
            case QueueMove.PurgeMove purge
            when random.percent(70) ->
                new QueueMove.PurgeMove(
                        purge.shard(), purge.states(), purge.ageMillis(), purge.back(), random.pick(QueueMove.GROUPS));
            case QueueMove.CancelMove cancel
            when random.percent(70) ->
                new QueueMove.PauseMove(
                        cancel.shard(),
                        random.percent(30),
                        random.percent(60),
                        random.below(4) * 800L,
                        random.pick(List.of(Directions.values())),
                        random.pick(QueueMove.GROUPS));
            case QueueMove.RedriveMove redrive
            when random.percent(60) -> new QueueMove.RedriveMessagesMove(redrive.shard(), random.below(15));
            default -> move;
        };
    }

    private QueueSettings limit(QueueSettings base) {
        var subscription = base.subscription();
        return settings()
                .topic(
                        base.topic().value(),
                        subscription.whenFull(),
                        subscription.match().toArray(String[]::new))
                .concurrency(base.groupConcurrency())
                .rate(base.rate())
                .groupRate(base.groupRate())
                .groupMessagesMax(random.percent(50) ? 0 : 1 + random.below(10))
                .of(base);
    }

    private NewMessage prioritize(NewMessage message) {
        return new NewMessage(
                message.group(),
                message.deduplicationId(),
                message.fingerprint(),
                random.percent(30) ? random.below(10) : message.priority(),
                message.delayMillis(),
                message.ttlMillis(),
                message.payload());
    }
}
