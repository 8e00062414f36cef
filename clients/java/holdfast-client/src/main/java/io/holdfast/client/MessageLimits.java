package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Checks messages against the limits of the server before they are sent. */
final class MessageLimits {

    private static final System.Logger LOG = System.getLogger(MessageLimits.class.getName());

    private static final int BYTES_MAX = 1 << 20;
    private static final int DEFAULT_BODY_BYTES_MAX = 256 << 10;
    private static final int PRIORITY_MAX = 9;
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(6);
    private static final Pattern ATTRIBUTE_NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");
    private static final Pattern CONTENT_TYPE = Pattern.compile("[ -~]{1,255}");

    /** The largest body that the cluster is assumed to accept. */
    private final AtomicInteger acceptedBytes = new AtomicInteger(DEFAULT_BODY_BYTES_MAX);

    /** Follows a probe that timed out, so that the other messages of a batch do not wait as well. */
    private volatile Wait suspension = Wait.NONE;

    /** The destinations that are briefly assumed to have unordered groups, so that a batch needs only one request. */
    private final Map<Destination<?>, Wait> unordered = new ConcurrentHashMap<>();

    void check(Message message, Destination<?> destination) {
        checkOptions(message);
        var attributes = message.attributes();
        requireRange("the number of attributes", attributes.size(), 0, 32);
        attributes.forEach((name, value) -> {
            require(
                    ATTRIBUTE_NAME.matcher(name).matches(),
                    "the attribute name \"" + name + "\" must have 1 to 64 characters from a-z, 0-9 and . _ -,"
                            + " and begin with a letter or digit");
            requireRange("the size in bytes of the attribute " + name, bytes(value), 0, 1_024);
        });
        require(
                CONTENT_TYPE.matcher(message.body().type()).matches(),
                "the content type must have 1 to 255 ASCII characters");
        int size = message.body().bytes().length;
        requireRange("the size in bytes of a message body", size, 0, BYTES_MAX);
        if (size > acceptedBytes.get() && suspension.isOver()) {
            probe(size, destination);
        }
        if (!message.groupName().isEmpty()
                && !message.option("priority").orElse("0").equals("0")) {
            requireUnorderedGroups(destination);
        }
    }

    private void requireUnorderedGroups(Destination<?> destination) {
        unordered.values().removeIf(Wait::isOver);
        if (unordered.containsKey(destination)) {
            return;
        }
        try {
            for (var queue : destination.definitions(PROBE_LIMIT)) {
                require(
                        queue.number("groupConcurrency", 0) > 0,
                        "a message in a group cannot have a priority, because the queue " + queue.text("queue")
                                + " has no groupConcurrency; omit one of them");
            }
        } catch (ClusterUnavailableException e) {
            LOG.log(Level.WARNING, "could not check whether groups may have priorities: {0}", e.getMessage());
        }
        unordered.put(destination, Wait.of(Duration.ofSeconds(1)));
    }

    private static void checkOptions(Message message) {
        message.option("group")
                .ifPresent(group ->
                        requireRange("the length of a group", normalize(group).length(), 1, 128));
        message.option("deduplicationId")
                .ifPresent(id -> requireRange("the length of a deduplication id", id.length(), 1, 128));
        int priority = message.option("priority").map(Integer::parseInt).orElse(0);
        requireRange("the priority", priority, 0, PRIORITY_MAX);
        for (var name : List.of("delay", "ttl")) {
            long millis = Long.parseLong(message.option(name).orElse("0ms").replace("ms", ""));
            require(
                    millis >= 0 && millis <= Duration.ofDays(365).toMillis(),
                    "the " + name + " must be from 0 to 365 days");
        }
    }

    /**
     * Tests a size against the configurable limit, which nodes do not publish. The probe has an invalid priority, so it
     * is never stored, and a node checks the size first.
     */
    private void probe(int size, Destination<?> destination) {
        var probe = Message.of(new Content("application/octet-stream", new byte[size]))
                .priority(PRIORITY_MAX + 1);
        try {
            destination.cluster().send(destination.request(probe).accepting(400).within(PROBE_LIMIT));
            acceptedBytes.accumulateAndGet(size, Math::max);
        } catch (HoldfastException e) {
            if (e.status() == 413) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            if (e.isTemporary()) {
                suspension = Wait.of(Duration.ofSeconds(1));
            }
            LOG.log(
                    Level.WARNING,
                    "could not check whether a body of {0} bytes is too large: {1}",
                    size,
                    e.getMessage());
        }
    }

    private static String normalize(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void requireRange(String what, int value, int min, int max) {
        require(value >= min && value <= max, what + " must be from " + min + " to " + max + ", but is " + value);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
