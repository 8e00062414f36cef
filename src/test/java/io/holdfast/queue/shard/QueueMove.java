package io.holdfast.queue.shard;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A random shard operation. It is valid in any state, so the shrinker can remove any operation from a sequence. */
sealed interface QueueMove {

    List<Shard> SHARDS = List.of(new Shard(new QueueName("a"), 0), new Shard(new QueueName("b"), 1));
    List<String> GROUPS = List.of("g", "h", "i");
    List<String> IDS = List.of("x", "y", "z");

    record ConfigureMove(Shard shard, int births, boolean newer, QueueSettings settings, int level)
            implements QueueMove {}

    /** See {@link ScheduleMoves#command}. */
    record ScheduleMove(long seed) implements QueueMove {}

    record DropMove(Shard shard, int births) implements QueueMove {}

    record SendMove(Shard shard, List<NewMessage> drafts) implements QueueMove {}

    record PublishMove(PublishCommand command) implements QueueMove {}

    record ReceiveMove(Shard shard, int max, int bytesMax, long visibilityMillis, String consumer)
            implements QueueMove {}

    record SettleMove(Shard shard, List<Pick> picks) implements QueueMove {}

    record SettleAndReceiveMove(SettleMove decide, ReceiveMove take) implements QueueMove {}

    /** @param back selects a current or past lease, counting back from the newest (0) */
    record Pick(
            int back,
            Verdict verdict,
            long millis,
            @Nullable String reason,
            boolean madeUp) {}

    /** @param back selects a current or past message, counting back from the newest (0) */
    record CancelMove(Shard shard, int back) implements QueueMove {}

    record RescheduleMove(Shard shard, int back, long delayMillis, int priority) implements QueueMove {}

    record PurgeMove(
            Shard shard,
            List<MessageState> states,
            long ageMillis,
            int back,
            @Nullable String group) implements QueueMove {}

    record PauseMove(
            Shard shard,
            boolean sending,
            boolean receiving,
            long forMillis,
            Directions directions,
            @Nullable String group)
            implements QueueMove {}

    record RedriveMove(
            Shard shard,
            String task,
            @Nullable String group,
            @Nullable String reason,
            int perSecond) implements QueueMove {}

    /** @param back selects ten current or past messages, counting back from the newest (0) */
    record RedriveMessagesMove(Shard shard, int back) implements QueueMove {}

    record CancelRedriveMove(Shard shard, String task) implements QueueMove {}

    record Pass(long millis) implements QueueMove {}

    /** Saves the machine with its storage, and loads a new one. */
    record Reload() implements QueueMove {}

    static List<QueueMove> draw(SeededRandom seededRandom, int count) {
        var moves = new ArrayList<QueueMove>(count);
        boolean floods = seededRandom.percent(4);
        SHARDS.forEach(shard ->
                moves.add(new ConfigureMove(shard, 0, true, settings(seededRandom, floods), level(seededRandom, 50))));
        while (moves.size() < count) {
            moves.add(draw(seededRandom, floods));
        }
        return moves;
    }

    private static QueueMove draw(SeededRandom seededRandom, boolean floods) {
        var shard = seededRandom.percent(80) ? SHARDS.getFirst() : SHARDS.getLast();
        int dice = seededRandom.below(100);
        if (dice < 24) {
            return new SendMove(shard, drafts(seededRandom, floods));
        }
        if (dice < 42) {
            return take(seededRandom, shard, floods);
        }
        if (dice < 60) {
            return decide(seededRandom, shard, floods);
        }
        if (dice < 65) {
            return new SettleAndReceiveMove(decide(seededRandom, shard, floods), take(seededRandom, shard, floods));
        }
        if (dice < 69) {
            return new CancelMove(shard, seededRandom.below(12));
        }
        if (dice < 73) {
            return new RescheduleMove(
                    shard,
                    seededRandom.below(12),
                    Math.max(-1, seededRandom.below(4) * 700L - 700),
                    seededRandom.below(4) - 1);
        }
        if (dice < 75) {
            return new PurgeMove(
                    shard, states(seededRandom), some(seededRandom, 60, 3_000), seededRandom.below(20) - 5, null);
        }
        if (dice < 77) {
            return new PauseMove(
                    shard,
                    seededRandom.percent(30),
                    seededRandom.percent(30),
                    some(seededRandom, 30, 3_000),
                    Directions.BOTH,
                    null);
        }
        if (dice < 81) {
            return revive(seededRandom, shard);
        }
        if (dice < 82) {
            return new CancelRedriveMove(shard, seededRandom.pick(IDS));
        }
        if (dice < 84) {
            return seededRandom.percent(70)
                    ? new ConfigureMove(
                            shard,
                            seededRandom.percent(10) ? 1 : 0,
                            seededRandom.percent(80),
                            settings(seededRandom, floods),
                            level(seededRandom, 30))
                    : new DropMove(shard, seededRandom.percent(20) ? 0 : -1);
        }
        return dice < 97 ? new Pass(seededRandom.between(0, 1_500)) : new Reload();
    }

    private static int level(SeededRandom seededRandom, int chanceOfRevised) {
        return seededRandom.percent(chanceOfRevised) ? FeatureBound.REVISED_RULES : FeatureBound.FIRST;
    }

    private static ReceiveMove take(SeededRandom seededRandom, Shard shard, boolean floods) {
        return new ReceiveMove(
                shard,
                floods ? 1 + seededRandom.below(100) : 1 + seededRandom.below(6),
                seededRandom.percent(80) ? 1_000 : 1 + seededRandom.below(20),
                seededRandom.percent(60) ? 0 : seededRandom.between(1_000, 3_000),
                seededRandom.percent(50) ? "" : seededRandom.pick(IDS));
    }

    private static SettleMove decide(SeededRandom seededRandom, Shard shard, boolean floods) {
        var picks = new ArrayList<Pick>();
        int back = seededRandom.below(8);
        for (int i = floods ? 1 + seededRandom.below(100) : 1 + seededRandom.below(4); i > 0; i--) {
            picks.add(pick(seededRandom, back++));
            back += seededRandom.percent(30) ? seededRandom.below(4) : 0;
        }
        return new SettleMove(shard, seededRandom.percent(50) ? picks.reversed() : picks);
    }

    private static Pick pick(SeededRandom seededRandom, int back) {
        int dice = seededRandom.below(100);
        var verdict = dice < 40
                ? Verdict.ACK
                : dice < 65
                        ? Verdict.FAIL
                        : dice < 76
                                ? Verdict.RELEASE
                                : dice < 84 ? Verdict.UNSEEN : dice < 94 ? Verdict.EXTEND : Verdict.BURY;
        long millis =
                verdict == Verdict.EXTEND ? seededRandom.between(1_000, 4_000) : seededRandom.below(4) * 500L - 500;
        var reason = seededRandom.percent(60) ? null : seededRandom.percent(80) ? "why " + seededRandom.pick(IDS) : "";
        return new Pick(back, verdict, Math.max(-1, millis), reason, seededRandom.percent(4));
    }

    private static RedriveMove revive(SeededRandom seededRandom, Shard shard) {
        return new RedriveMove(
                shard,
                seededRandom.pick(IDS),
                seededRandom.percent(70) ? null : seededRandom.pick(GROUPS),
                seededRandom.percent(70) ? null : seededRandom.pick(List.of("fail", "why", "group", "")),
                seededRandom.percent(50) ? 0 : 1 + seededRandom.below(5));
    }

    private static List<MessageState> states(SeededRandom seededRandom) {
        var states = new ArrayList<MessageState>();
        for (var state : MessageState.values()) {
            if (seededRandom.percent(50)) {
                states.add(state);
            }
        }
        return states;
    }

    private static List<NewMessage> drafts(SeededRandom seededRandom, boolean floods) {
        var newMessages = new ArrayList<NewMessage>();
        for (int i = floods && seededRandom.percent(50) ? 100 : 1 + seededRandom.below(4); i > 0; i--) {
            var group = seededRandom.percent(40) ? null : seededRandom.pick(GROUPS);
            newMessages.add(new NewMessage(
                    group,
                    seededRandom.percent(80) ? null : seededRandom.pick(IDS),
                    seededRandom.below(2),
                    group == null && seededRandom.percent(40) ? 1 + seededRandom.below(9) : 0,
                    some(seededRandom, 75, 2_500),
                    some(seededRandom, 80, 5_000),
                    new Payload(new byte[seededRandom.below(9)])));
        }
        return newMessages;
    }

    private static QueueSettings settings(SeededRandom seededRandom, boolean floods) {
        long backoff = some(seededRandom, 30, 1_000);
        return new QueueSettings(
                1 + seededRandom.below(3),
                seededRandom.between(1_000, 2_500),
                1 + seededRandom.below(4),
                2 + seededRandom.below(4),
                backoff,
                backoff + seededRandom.below(2_000),
                some(seededRandom, 60, 6_000),
                seededRandom.percent(50) ? Expiry.DROP : Expiry.BURY,
                some(seededRandom, 30, 3_000),
                seededRandom.percent(80) || floods ? 400 : 4 + seededRandom.below(30),
                seededRandom.percent(80) || floods ? 100_000 : 10 + seededRandom.below(100),
                seededRandom.percent(70) || floods ? 1_000 : 1 + seededRandom.below(6),
                seededRandom.pick(List.of(OnFailure.values())),
                some(seededRandom, 60, 4_000),
                seededRandom.percent(70)
                        ? QueueSettings.DeduplicationMode.WINDOW
                        : QueueSettings.DeduplicationMode.PENDING);
    }

    /**
     * Returns 0 with the given probability, otherwise a random duration up to the maximum. Durations are short, so
     * that most deadlines expire within one run.
     */
    private static long some(SeededRandom seededRandom, int chanceOfNone, int max) {
        return seededRandom.percent(chanceOfNone) ? 0 : 1 + seededRandom.below(max);
    }
}
