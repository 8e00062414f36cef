package io.holdfast.queue.shard;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.TooManyCopies;
import io.holdfast.queue.Subject;
import io.holdfast.queue.shard.TopicIndex.Subscriber;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link PublishCommand}. A message is checked against all matching shards before it is added to any.
 *
 * <p>From {@link FeatureBound#ISOLATION}, only the matching subscribers that do not skip decide whether a message is
 * accepted. Adding any other subscriber changes nothing for the publisher or the existing queues.
 */
final class TopicFanOut {

    private static final Acceptance NO_ROOM = new Acceptance(SendOutcome.QUEUE_FULL, 0);

    private final QueueStepContext step;
    private final boolean isolates;

    /** The subscribers that skip all messages of the command, for lack of room or because of their size. */
    private final Set<QueueName> excluded = new TreeSet<>();

    /** The rejection of each message group, which its later messages must not overtake. */
    private final Map<String, Publication> blockedGroups = new TreeMap<>();

    TopicFanOut(QueueStepContext step, int level) {
        this.step = step;
        isolates = level >= FeatureBound.ISOLATION;
    }

    QueueResult publish(PublishCommand command, Collection<Subscriber> subscribers) {
        if (subscribers.isEmpty()) {
            return new QueueResult.NoSubscription();
        }
        excluded.addAll(command.withoutRoom());
        var bySubject = new TreeMap<String, List<Subscriber>>();
        var targets = command.messages().stream()
                .map(entry -> bySubject.computeIfAbsent(entry.subject(), subject -> matching(subject, subscribers)))
                .toList();
        var excess = limitCopies(command.messages(), targets);
        if (excess != null) {
            return excess;
        }
        var results = new ArrayList<Publication>();
        for (int i = 0; i < targets.size(); i++) {
            results.add(publish(step.number(i), command.messages().get(i), targets.get(i)));
        }
        return new Published(results);
    }

    private static List<Subscriber> matching(String text, Collection<Subscriber> subscribers) {
        var subject = new Subject(text);
        return subscribers.stream().filter(each -> each.wants(subject)).toList();
    }

    /** Whether the subscriber has no influence on the acceptance of a message. */
    private boolean isOptional(Subscriber subscriber) {
        return isolates && subscriber.skipsWhenFull();
    }

    /** Returns a rejection if the required copies exceed the limits, and excludes optional ones that do. */
    private @Nullable TooManyCopies limitCopies(List<PublishCommand.Entry> entries, List<List<Subscriber>> targets) {
        // Oldest first, so that a new subscriber never displaces an existing one.
        var optionalBytes =
                new TreeMap<Subscriber, Long>(Comparator.comparingLong((Subscriber each) -> each.shard().birth)
                        .thenComparing(Subscriber::queue));
        int copies = 0;
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            long size = entries.get(i).size();
            for (var target : targets.get(i)) {
                if (!isOptional(target)) {
                    copies++;
                    bytes += size;
                } else if (!excluded.contains(target.queue())) {
                    optionalBytes.merge(target, size, Long::sum);
                }
            }
        }
        excludeBeyond(QueueLimits.COPY_BYTES_MAX - bytes, optionalBytes);
        boolean fits = isolates
                ? bytes <= QueueLimits.COPY_BYTES_MAX
                : copies <= QueueLimits.LEVEL_6_COPIES_MAX && bytes <= QueueLimits.LEVEL_6_COPY_BYTES_MAX;
        return fits ? null : new TooManyCopies(copies, bytes);
    }

    private void excludeBeyond(long bytesMax, Map<Subscriber, Long> sizes) {
        long left = bytesMax;
        for (var size : sizes.entrySet()) {
            if (size.getValue() <= left) {
                left -= size.getValue();
            } else {
                excluded.add(size.getKey().queue());
            }
        }
    }

    private Publication publish(long number, PublishCommand.Entry entry, List<Subscriber> targets) {
        var group = entry.message().group();
        var blocked = group == null ? null : blockedGroups.get(group);
        if (blocked != null && isolates && targets.stream().allMatch(this::isOptional)) {
            return blocked;
        }
        var checks = new ArrayList<Acceptance>(targets.size());
        for (var target : targets) {
            var check = sender(target).check(step, number, copyFor(target, entry), null);
            var fate = check.fate();
            if (isOptional(target)) {
                check = fate == SendOutcome.SENT && excluded.contains(target.queue()) ? NO_ROOM : check;
            } else if (blocked != null && fate != SendOutcome.DUPLICATE) {
                return blocked;
            } else if (!fate.isAccepted() && !(target.skipsWhenFull() && fate.isTemporary())) {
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
        var result = new Acceptance(isolates ? SendOutcome.NOT_COPIED : SendOutcome.SENT, 0);
        for (int i = 0; i < targets.size(); i++) {
            var shard = targets.get(i).shard();
            var check = checks.get(i);
            if (check.fate().isAccepted()) {
                sender(targets.get(i)).commit(step, copyFor(targets.get(i), entry), check);
                added += check.message() == number ? 1 : 0;
                result = check.message() > result.message() ? check : result;
            } else {
                shard.shardCounters.skipped++;
                skipped++;
            }
        }
        return new Publication(result, added, targets.size() - added - skipped, skipped, null);
    }

    /** An optional subscriber with ordered groups keeps their order, instead of missing a message with a priority. */
    private NewMessage copyFor(Subscriber target, PublishCommand.Entry entry) {
        var settings = target.shard().settings;
        var message = entry.neverExpires() ? entry.message().withTtl(settings.longestTtlMillis()) : entry.message();
        return message.hasPriorityInGroup() && settings.hasOrderedGroups() && isOptional(target)
                ? message.withoutPriority()
                : message;
    }

    private static SendCommands sender(Subscriber target) {
        return new SendCommands(target.shard(), new MessageLifecycle(target.shard()));
    }
}
