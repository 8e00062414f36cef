package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Subscription;
import io.holdfast.queue.TopicName;
import io.holdfast.testing.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds topics, limits and the rules of feature level 6 to a sequence of {@link QueueMove}s. */
final class ExtendedMoves {

    private static final String TOPIC = "t";
    private static final List<String> SUBJECTS = List.of("", "a", "a.b", "b.b", "a.b.c");
    private static final List<String> PATTERNS = List.of("#", "a.#", "*.b", "#.c", "a");

    private final SeededRandom random;
    private final boolean isUnordered;

    private ExtendedMoves(SeededRandom random) {
        this.random = random;
        isUnordered = random.percent(50);
    }

    static List<QueueMove> draw(SeededRandom random, int count) {
        return QueueMove.draw(random, count).stream()
                .map(new ExtendedMoves(random)::extend)
                .toList();
    }

    private QueueMove extend(QueueMove move) {
        return switch (move) {
            case QueueMove.ConfigureMove make ->
                new QueueMove.ConfigureMove(
                        make.shard(), make.births(), make.newer(), extend(make.settings()), FeatureBound.TOPICS);
            case QueueMove.SendMove send
            when random.percent(50) ->
                new QueueMove.PublishMove(new PublishCommand(
                        new TopicName(TOPIC),
                        send.drafts().stream().map(this::entry).toList(),
                        0));
            case QueueMove.PauseMove pause ->
                new QueueMove.PauseMove(
                        pause.shard(),
                        random.percent(50),
                        random.percent(50),
                        pause.forMillis(),
                        random.pick(List.of(Directions.values())),
                        null);
            default -> move;
        };
    }

    private PublishCommand.Entry entry(NewMessage message) {
        return new PublishCommand.Entry(random.pick(SUBJECTS), message, false);
    }

    private QueueSettings extend(QueueSettings base) {
        return settings()
                .topic(
                        TOPIC,
                        random.pick(List.of(Subscription.WhenFull.values())),
                        random.pick(PATTERNS),
                        random.pick(PATTERNS))
                .concurrency(isUnordered ? 1 + random.below(4) : 0)
                .rate(rate())
                .groupRate(rate())
                .of(base);
    }

    private @Nullable DeliveryRate rate() {
        return random.percent(50)
                ? null
                : new DeliveryRate(1 + random.below(7), 1 + random.below(3_000), 1 + random.below(4));
    }
}
