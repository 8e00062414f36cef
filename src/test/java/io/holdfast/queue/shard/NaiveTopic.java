package io.holdfast.queue.shard;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.NoSubscription;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.Subscription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A reference model of publishing. */
final class NaiveTopic {

    private NaiveTopic() {}

    static boolean matches(String pattern, String subject) {
        var expression =
                ("." + pattern).replace(".#", "(/\\w+)*").replace(".*", "/\\w+").replace('.', '/');
        return (subject.isEmpty() ? "" : "/" + subject.replace('.', '/')).matches(expression);
    }

    static QueueResult publish(long sequence, PublishCommand command, Collection<NaiveShard> shards, int level) {
        var results = new ArrayList<Publication>();
        var blocked = new HashMap<String, Publication>();
        for (var entry : command.messages()) {
            var matching = shards.stream()
                    .filter(shard -> shard.settings.subscription().match().stream()
                            .anyMatch(pattern -> matches(pattern, entry.subject())))
                    .toList();
            var message = entry.message();
            var result =
                    publish(sequence * 1024 + results.size(), message, matching, blocked.get(message.group()), level);
            if (message.group() != null && result.acceptance().fate().isTemporary()) {
                blocked.put(message.group(), result);
            }
            results.add(result);
        }
        return shards.isEmpty() ? new NoSubscription() : new Published(results);
    }

    private static Publication publish(
            long number, NewMessage message, List<NaiveShard> shards, @Nullable Publication blocked, int level) {
        boolean isolates = level >= FeatureBound.ISOLATION;
        var deciding = shards.stream()
                .filter(shard -> !isolates || !shard.settings.subscription().skips())
                .toList();
        if (blocked != null && isolates && deciding.isEmpty()) {
            return blocked;
        }
        var skipping = new ArrayList<NaiveShard>();
        for (var shard : shards) {
            var check = shard.check(number, message);
            if (!deciding.contains(shard)) {
                if (!check.fate().isAccepted()) {
                    skipping.add(shard);
                }
                continue;
            }
            if (blocked != null && check.fate() != SendOutcome.DUPLICATE) {
                return blocked;
            }
            if (check.fate().isTemporary() && shard.settings.subscription().whenFull() == Subscription.WhenFull.SKIP) {
                skipping.add(shard);
            } else if (!check.fate().isAccepted()) {
                return new Publication(shard.accept(number, message), 0, 0, 0, shard.shard.queue());
            }
        }
        skipping.forEach(shard -> shard.shardCounters.skipped++);
        var accepted = shards.stream()
                .filter(shard -> !skipping.contains(shard))
                .map(shard -> shard.accept(number, message))
                .toList();
        int added = (int)
                accepted.stream().filter(one -> one.fate() == SendOutcome.SENT).count();
        var newest = accepted.stream()
                .max(Comparator.comparingLong(Acceptance::message))
                .orElse(new Acceptance(isolates ? SendOutcome.NOT_COPIED : SendOutcome.SENT, 0));
        return new Publication(newest, added, accepted.size() - added, skipping.size(), null);
    }
}
