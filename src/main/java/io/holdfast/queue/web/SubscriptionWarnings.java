package io.holdfast.queue.web;

import io.holdfast.queue.QueueSettings;
import io.holdfast.web.NameText;
import io.holdfast.web.RequestInput;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes valid uses of a subscription that are probably mistakes. */
final class SubscriptionWarnings {

    /** The wildcards of NATS and MQTT, as whole words. */
    private static final Pattern FOREIGN_WILDCARD = Pattern.compile("(^|[./])[>+]($|[./])");

    private static final Pattern ANY_WILDCARD = Pattern.compile("\\*|(^|[./])[#>+]($|[./])");

    private SubscriptionWarnings() {}

    /** Returns the warnings about these settings; null if there are none. */
    static @Nullable List<String> of(QueueSettings settings) {
        var subscription = settings.subscription();
        if (subscription == null) {
            return null;
        }
        var warnings = new ArrayList<String>();
        var topic = subscription.topic().value();
        if (ANY_WILDCARD.matcher(topic).find()) {
            warnings.add("the topic " + RequestInput.quoted(topic)
                    + " is a literal name; use one topic, and put wildcards for its subjects in \"match\"");
        }
        if (subscription.match().isEmpty()) {
            warnings.add("\"match\" is empty, so the queue gets no publications; use [\"#\"] to get all");
        }
        for (var pattern : subscription.match()) {
            var flaw = FOREIGN_WILDCARD.matcher(pattern).find()
                    ? "matches > and + literally; use * for one word and # for any number, separated by dots"
                    : NameText.flaw(pattern);
            if (flaw != null) {
                warnings.add(
                        "the pattern " + RequestInput.quoted(pattern) + ' ' + flaw.replace("must not", "should not"));
            }
        }
        return warnings.isEmpty() ? null : warnings;
    }

    /** Returns the warnings about pausing sends to a queue with these settings; null if there are none. */
    static @Nullable List<String> ofSendPause(QueueSettings settings, boolean ofGroup) {
        var subscription = settings.subscription();
        if (subscription == null || subscription.match().isEmpty()) {
            return null;
        }
        return List.of("while sending is paused, matching publications" + (ofGroup ? " of this group" : "")
                + " to the topic " + subscription.topic()
                + (subscription.skips() ? " skip this queue" : " fail for all its queues")
                + "; to stop only the consumers, pause" + (ofGroup ? " the group" : "")
                + " with {\"send\":false,\"receive\":true}");
    }
}
