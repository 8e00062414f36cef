package io.holdfast.queue.service;

import io.holdfast.queue.QueueLimits;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The id of a message in the API: its shard, and its number there in hexadecimal, such as {@code 2-1f40400}. */
public record MessageId(int shard, long number) {

    private static final Pattern FORM = Pattern.compile("(\\d{1,2})-([0-9a-f]{1,16})");

    public static MessageId parse(String text) {
        var message = read(text);
        if (message == null || message.number <= 0) {
            throw ProblemException.badRequest(
                    "a message id must have the form 2-1f40400, not " + RequestInput.quoted(text));
        }
        return message;
    }

    /** Parses the position after a page; number 0 is before all messages of the shard. */
    public static MessageId cursor(String text) {
        var message = read(text);
        if (message == null || message.number < 0) {
            throw ProblemException.badRequest(
                    "the cursor does not come from this list; pass the \"cursor\" of a page unchanged");
        }
        return message;
    }

    private static @Nullable MessageId read(String text) {
        var matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        int shard = Integer.parseInt(matcher.group(1));
        return shard < QueueLimits.SHARDS_MAX
                ? new MessageId(shard, Long.parseUnsignedLong(matcher.group(2), 16))
                : null;
    }

    @Override
    public String toString() {
        return shard + "-" + Long.toHexString(number);
    }
}
