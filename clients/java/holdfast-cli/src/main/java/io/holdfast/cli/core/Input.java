package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and validates what the user provides. */
public final class Input {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

    private Input() {}

    /** Reads a line, and nothing after it, so that the rest remains for a command. Returns null at the end. */
    public static @Nullable String line(InputStream in) throws IOException {
        var line = new ByteArrayOutputStream();
        int next;
        while ((next = in.read()) >= 0 && next != '\n') {
            line.write(next);
        }
        return next < 0 && line.size() == 0 ? null : line.toString(UTF_8);
    }

    /** Parses the value of an option that this program interprets itself. */
    public static Duration duration(String option, String text) {
        var parts = DURATION.matcher(text);
        if (!parts.matches()) {
            throw CommandFailure.misused(option + " must be a duration such as 30s, 2m or 1h, not '" + text + "'");
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    /** Returns a name or key, unless it would make a path address another resource. */
    public static String name(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..")) {
            throw CommandFailure.misused("'" + name + "' cannot be a name or a key in a request");
        }
        return name;
    }

    /** Returns the value of an option, unless it cannot be sent in a header. */
    public static String headerValue(String option, String value) {
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw CommandFailure.misused(option + " must be one line without control characters");
        }
        return value;
    }
}
