package io.holdfast.queue.web;

import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Subscription;
import io.holdfast.web.NameText;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the settings with which a subscription misses publications that it was probably meant to get. New ones are
 * refused. Those that are already stored remain valid, and are reported as warnings.
 */
final class SubscriptionWarnings {

    /** The wildcards of NATS and MQTT, as whole words. */
    private static final Pattern FOREIGN_WILDCARD = Pattern.compile("(^|[./])[>+]($|[./])");

    private static final Pattern ANY_WILDCARD = Pattern.compile("\\*|(^|[./])[#>+]($|[./])");

    private static final String NO_PATTERN =
            "\"match\" is empty, so the queue gets no publications; use [\"#\"] to get all";

    private SubscriptionWarnings() {}

    /** Returns the warnings about these settings; null if there are none. */
    static @Nullable List<String> of(QueueSettings settings) {
        var subscription = settings.subscription();
        if (subscription == null) {
            return null;
        }
        var warnings = mistakes(subscription);
        if (subscription.match().isEmpty()) {
            warnings.add(NO_PATTERN);
        }
        return warnings.isEmpty() ? null : warnings;
    }

    /**
     * Refuses the mistakes that the current subscription does not have. Only an existing queue may match nothing, so
     * that it can be drained: generated clients send an empty list for one that was not set.
     */
    static void refuseNew(Subscription requested, @Nullable Subscription current) {
        var mistakes = mistakes(requested);
        if (current != null) {
            mistakes.removeAll(mistakes(current));
        } else if (requested.match().isEmpty()) {
            mistakes.add(NO_PATTERN);
        }
        if (!mistakes.isEmpty()) {
            throw ProblemException.badRequest(mistakes.getFirst());
        }
    }

    private static List<String> mistakes(Subscription subscription) {
        var mistakes = new ArrayList<String>();
        var topic = subscription.topic().value();
        if (ANY_WILDCARD.matcher(topic).find()) {
            mistakes.add("the topic " + RequestInput.quoted(topic)
                    + " must not have wildcards; use one topic, and put wildcards for its subjects in \"match\"");
        }
        for (var pattern : subscription.match()) {
            var flaw = FOREIGN_WILDCARD.matcher(pattern).find()
                    ? "must not use > or + as a wildcard; use * for one word and # for any number, separated by dots"
                    : NameText.flaw(pattern);
            if (flaw != null) {
                mistakes.add("the pattern " + RequestInput.quoted(pattern) + ' ' + flaw);
            }
        }
        return mistakes;
    }
}
