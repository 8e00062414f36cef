package io.holdfast.queue.web;

import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings that an application requires of a queue that may already exist. Only the settings that it names count.
 * Limits and timeouts never conflict, because an operator may have tuned them.
 *
 * @param named the request, in which the other settings are null
 * @param wanted the parsed request
 */
record DeclaredQueue(DefineQueueRequest named, QueueSettings wanted) {

    /**
     * Returns the patterns of the queue, followed by the declared ones that it lacks; null if it lacks none.
     *
     * @throws ProblemException if the queue could lose or reorder messages that the declared one would not
     */
    @Nullable
    List<String> extendedPatterns(QueueDefinition queue) {
        requireFixedSettings(queue);
        requireGuarantees(queue);
        var declared = wanted.subscription();
        var existing = queue.settings().subscription();
        if (declared == null || existing == null || existing.match().containsAll(declared.match())) {
            return null;
        }
        var patterns = new LinkedHashSet<>(existing.match());
        patterns.addAll(declared.match());
        return List.copyOf(patterns);
    }

    private void requireFixedSettings(QueueDefinition queue) {
        var actual = queue.settings();
        if (named.topic() != null && !Objects.equals(wanted.topic(), actual.topic())) {
            throw fixed(queue, "does not subscribe to the topic " + wanted.topic());
        }
        if (named.session() != null && !Objects.equals(wanted.session(), actual.session())) {
            throw fixed(queue, "does not belong to this session");
        }
        if (named.shards() instanceof Number && wanted.shards() == 1 && actual.shards() > 1) {
            throw fixed(queue, "has " + actual.shards() + " shards, which do not keep one order");
        }
        if (named.onFailure() != null && wanted.onFailure() != OnFailure.SKIP && !actual.hasOrderedGroups()) {
            throw fixed(queue, "has \"groupConcurrency\", so its groups are unordered");
        }
    }

    private void requireGuarantees(QueueDefinition queue) {
        var actual = queue.settings();
        var current = QueueDefinitionKind.request(actual);
        if (named.onFailure() != null && strictness(actual.onFailure()) < strictness(wanted.onFailure())) {
            throw conflict(queue, "onFailure", current.onFailure());
        }
        if (named.onExpiry() != null && wanted.expiry() == Expiry.BURY && actual.expiry() == Expiry.DROP) {
            throw conflict(queue, "onExpiry", current.onExpiry());
        }
        if (named.whenFull() != null && !wanted.skipsWhenFull() && actual.skipsWhenFull()) {
            throw conflict(queue, "whenFull", current.whenFull());
        }
        if (named.deduplicationMode() != null && wanted.deduplicationMode() != actual.deduplicationMode()) {
            throw conflict(queue, "deduplicationMode", current.deduplicationMode());
        }
        if (named.ttl() != null && wanted.ttlMillis() == 0 && actual.ttlMillis() > 0) {
            throw conflict(queue, "ttl", current.ttl());
        }
        if (named.keepDead() != null && wanted.deadMillis() == 0 && actual.deadMillis() > 0) {
            throw conflict(queue, "keepDead", current.keepDead());
        }
    }

    /** Ranks the actions by how long they keep later messages from overtaking a failed one. */
    private static int strictness(OnFailure action) {
        return switch (action) {
            case SKIP -> 0;
            case BLOCK -> 1;
            case BURY_GROUP -> 2;
        };
    }

    private static ProblemException fixed(QueueDefinition queue, String difference) {
        return new ProblemException(QueueProblems.fixedDifferently(queue.queue(), difference));
    }

    private static ProblemException conflict(QueueDefinition queue, String setting, @Nullable String value) {
        return new ProblemException(Problem.of(
                ProblemType.SETTING_CONFLICT,
                queue.queue() + " exists with \"" + setting + "\" " + value
                        + ", so it could lose or reorder messages; change that with update or holdfast queue set,"
                        + " or omit the setting"));
    }
}
