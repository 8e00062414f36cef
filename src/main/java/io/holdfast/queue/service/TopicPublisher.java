package io.holdfast.queue.service;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.NoSubscription;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.TooManyCopies;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Publishes messages to the subscriptions of a topic, with one command for each request. */
@Component
public final class TopicPublisher {

    /** @param problem why the message was rejected; null if it was accepted */
    public record PublishResult(
            Publication publication, @Nullable Problem problem) {}

    /** What a publication requires of its topic. */
    public enum Requirement {
        NONE,
        SUBSCRIPTION,
        /** A subscription that matches the subject. */
        MATCH
    }

    private static final Publication UNROUTED =
            new Publication(new Acceptance(SendOutcome.NOT_COPIED, 0), 0, 0, 0, null);

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final UnmatchedCounters unmatched;
    private final int bodyMax;

    TopicPublisher(
            CoordinationGroup coordinationGroup,
            ShardRouter shardRouter,
            QueueProperties properties,
            MeterRegistry meters) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        unmatched = new UnmatchedCounters(meters);
        bodyMax = (int) properties.bodyMax().toBytes();
    }

    /** Returns a result for each message. */
    public List<PublishResult> publish(
            TopicName topic, List<ParsedMessage> messages, Requirement requirement, DataGroupMutation mutation) {
        var entries = new ArrayList<PublishCommand.Entry>();
        var invalid = new TreeMap<Integer, Problem>();
        for (int place = 0; place < messages.size(); place++) {
            try {
                entries.add(entry(messages.get(place).orThrow()));
            } catch (ProblemException e) {
                invalid.put(place, e.problem());
            }
        }
        if (entries.isEmpty()) {
            throw new ProblemException(invalid.firstEntry().getValue());
        }
        var publications = submit(command(topic, entries, mutation), requirement == Requirement.NONE, mutation);
        var results = new ArrayList<PublishResult>();
        for (int i = 0; i < entries.size(); i++) {
            var publication = publications.get(i);
            var problem = requirement == Requirement.MATCH && isUnmatched(publication)
                    ? QueueProblems.unmatched(topic, entries.get(i).subject())
                    : problem(publication, entries.get(i));
            results.add(new PublishResult(publication, problem));
        }
        invalid.forEach((place, problem) -> results.add(place, new PublishResult(UNROUTED, problem)));
        return results;
    }

    private PublishCommand.Entry entry(OutgoingMessage message) {
        var newMessage = message.newMessage(bodyMax, OutgoingMessage.TTL_QUEUE_DEFAULT);
        return new PublishCommand.Entry(
                message.subject(), newMessage, message.ttlMillis() == OutgoingMessage.TTL_UNLIMITED);
    }

    private PublishCommand command(TopicName topic, List<PublishCommand.Entry> entries, DataGroupMutation mutation) {
        if (PublishCommand.size(entries) > QueueLimits.SEND_BYTES_MAX) {
            throw new ProblemException(QueueProblems.tooLarge("a batch", QueueLimits.SEND_BYTES_MAX));
        }
        var subjects = PublishCommand.subjects(entries);
        var matching = coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.subscriptions(topic)).stream()
                .map(QueueDefinition::settings)
                .filter(queue -> Objects.requireNonNull(queue.subscription()).matchesAny(subjects))
                .toList();
        var traced = MessageTraceContext.of(mutation, bytesMax(matching))
                .addTo(entries.stream().map(PublishCommand.Entry::message).toList())
                .iterator();
        var messages = new ArrayList<PublishCommand.Entry>();
        for (var entry : entries) {
            messages.add(new PublishCommand.Entry(entry.subject(), traced.next(), entry.neverExpires()));
        }
        return new PublishCommand(topic, messages, matching.size());
    }

    /** The size above which these subscriptions would reject a request even if they were empty. */
    private long bytesMax(List<QueueSettings> matching) {
        var required = matching.stream()
                .filter(queue -> !Objects.requireNonNull(queue.subscription()).skips())
                .toList();
        long perCopy = QueueLimits.COPY_BYTES_MAX / Math.max(1, required.size());
        return required.stream().mapToLong(QueueSettings::bytesMax).reduce(perCopy, Math::min);
    }

    private static boolean isUnmatched(Publication publication) {
        return publication.refusedBy() == null
                && publication.queues() + publication.duplicates() + publication.skipped() == 0;
    }

    private List<Publication> submit(PublishCommand command, boolean isOptional, DataGroupMutation mutation) {
        mutation.check();
        var group = shardRouter.groupOf(command.topic());
        ShardRouter.announceLeader(group, mutation);
        var reply = mutation.submit(group, "", command);
        if (reply.replayed()) {
            mutation.replayed();
        } else if (reply.result() instanceof Published(var publications)) {
            unmatched.add(
                    command.topic(),
                    publications.stream().filter(TopicPublisher::isUnmatched).count());
        }
        return switch (reply.result()) {
            case Published(var publications) -> publications;
            case NoSubscription _
            when isOptional -> Collections.nCopies(command.messages().size(), UNROUTED);
            case NoSubscription _ -> throw new ProblemException(QueueProblems.unknown(command.topic()));
            case TooManyCopies excess -> throw new ProblemException(QueueProblems.tooManyCopies(excess));
            default -> throw Results.unexpected(reply.result());
        };
    }

    private @Nullable Problem problem(Publication publication, PublishCommand.Entry entry) {
        var name = publication.refusedBy();
        if (name == null) {
            return null;
        }
        var queue = publication.acceptance().fate() == SendOutcome.QUEUE_FULL ? shardRouter.known(name) : null;
        var problem = queue != null && entry.size() > queue.settings().bytesMax()
                ? QueueProblems.neverFits(name, queue.settings().bytesMax())
                : QueueProblems.refused(name, publication.acceptance());
        return problem.with("queue", name.value());
    }
}
