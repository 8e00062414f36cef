package io.holdfast.queue.shard;

import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.Subject;
import io.holdfast.queue.shard.TopicIndex.Subscriber;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies a {@link PublishCommand}. A message is checked against all matching shards before it is added to any. */
final class TopicFanOut {

    private final QueueStepContext step;

    /** The rejection of each message group, which its later messages must not overtake. */
    private final Map<String, Publication> blockedGroups = new TreeMap<>();

    TopicFanOut(QueueStepContext step) {
        this.step = step;
    }

    QueueResult publish(PublishCommand command, Collection<Subscriber> subscribers) {
        if (subscribers.isEmpty()) {
            return new QueueResult.NoSubscription();
        }
        var targets = new ArrayList<List<Subscriber>>();
        int copies = 0;
        long bytes = 0;
        for (var entry : command.messages()) {
            var subject = new Subject(entry.subject());
            var matching = subscribers.stream()
                    .filter(subscriber -> subscriber.wants(subject))
                    .toList();
            targets.add(matching);
            copies += matching.size();
            bytes += (long) matching.size() * entry.size();
        }
        if (copies > QueueLimits.COPIES_MAX || bytes > QueueLimits.COPY_BYTES_MAX) {
            return new QueueResult.TooManyCopies(copies, bytes);
        }
        var results = new ArrayList<Publication>();
        for (int i = 0; i < targets.size(); i++) {
            results.add(publish(step.number(i), command.messages().get(i), targets.get(i)));
        }
        return new Published(results);
    }

    private Publication publish(long number, PublishCommand.Entry entry, List<Subscriber> targets) {
        var group = entry.message().group();
        var blocked = group == null ? null : blockedGroups.get(group);
        var checks = new ArrayList<Acceptance>(targets.size());
        for (var target : targets) {
            var check = sender(target).check(step, number, entry.message(), null);
            if (blocked != null && check.fate() != SendOutcome.DUPLICATE) {
                return blocked;
            }
            if (!check.fate().isAccepted()
                    && !(target.skipsWhenFull() && check.fate().isTemporary())) {
                return reject(target.shard(), group, check);
            }
            checks.add(check);
        }
        return add(number, entry, targets, checks);
    }

    private Publication reject(ShardState shard, @Nullable String group, Acceptance check) {
        shard.shardCounters.refused++;
        var rejection = new Publication(check, 0, 0, 0, shard.shard.queue());
        if (group != null && check.fate().isTemporary()) {
            blockedGroups.put(group, rejection);
        }
        return rejection;
    }

    private Publication add(
            long number, PublishCommand.Entry entry, List<Subscriber> targets, List<Acceptance> checks) {
        int added = 0;
        int skipped = 0;
        var result = new Acceptance(SendOutcome.SENT, 0);
        for (int i = 0; i < targets.size(); i++) {
            var shard = targets.get(i).shard();
            var check = checks.get(i);
            if (check.fate().isAccepted()) {
                var message = entry.neverExpires()
                        ? entry.message().withTtl(shard.settings.longestTtlMillis())
                        : entry.message();
                sender(targets.get(i)).commit(step, message, check);
                added += check.message() == number ? 1 : 0;
                result = check.message() > result.message() ? check : result;
            } else {
                shard.shardCounters.skipped++;
                skipped++;
            }
        }
        return new Publication(result, added, targets.size() - added - skipped, skipped, null);
    }

    private static SendCommands sender(Subscriber target) {
        return new SendCommands(target.shard(), new MessageLifecycle(target.shard()));
    }
}
