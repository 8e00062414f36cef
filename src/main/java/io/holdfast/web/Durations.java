package io.holdfast.web;

import io.holdfast.core.Bounds;
import java.time.DateTimeException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats durations such as {@code 500ms}, {@code 30s}, {@code 1.5h} and {@code 1m 30s}, or ISO-8601. Values are
 * never rounded, and a number other than 0 needs a unit.
 */
public final class Durations {

    private static final int DIGITS = 15;

    /** Longer fractions are rejected, so that fraction times unit fits into 64 bits. */
    private static final int FRACTION_DIGITS = 9;

    private static final int NANOS_PER_MILLI = 1_000_000;

    private Durations() {}

    /** Parses a duration to milliseconds; returns the default if there is none. */
    public static long millis(String field, @Nullable String text, long otherwise) {
        return text == null ? otherwise : millis(field, text);
    }

    public static long millis(String field, String text) {
        long millis = read(text.strip());
        if (millis < 0) {
            throw ProblemException.badRequest(
                    WholeNumber.of(text.strip()) == null
                            ? "\"" + field + "\" is not a duration: " + RequestInput.quoted(text)
                                    + "; write 500ms, 30s, 2m, 1h, 1d, or ISO-8601 such as PT30S"
                            : "\"" + field + "\" needs a unit: write " + text.strip() + "s for seconds, or "
                                    + text.strip() + "ms, not " + RequestInput.quoted(text));
        }
        return millis;
    }

    /** Parses a duration of at most {@code max}. */
    public static long millis(String field, String text, Duration max) {
        long millis = millis(field, text);
        if (millis > max.toMillis()) {
            throw ProblemException.badRequest("\"" + field + "\" must be at most " + words(max.toMillis()) + ", not "
                    + RequestInput.quoted(text));
        }
        return millis;
    }

    /** Parses a duration within these bounds, in milliseconds. */
    public static long millis(String field, String text, long least, long most) {
        long millis = millis(field, text);
        if (millis < least || millis > most) {
            throw ProblemException.badRequest("\"" + field + "\" must be between " + Bounds.duration(least) + " and "
                    + Bounds.duration(most) + ", not " + RequestInput.quoted(text));
        }
        return millis;
    }

    /** Formats a duration for messages, rounded down to milliseconds, seconds, minutes or hours. */
    public static String words(long millis) {
        if (millis < 1_000) {
            return millis + "ms";
        }
        long seconds = millis / 1_000;
        if (seconds < 120) {
            return seconds + "s";
        }
        return seconds < 7_200 ? seconds / 60 + "m" : seconds / 3_600 + "h";
    }

    /** Returns a negative number if the text is not a duration. */
    private static long read(String text) {
        if (text.equals("0")) {
            return 0;
        }
        try {
            return text.startsWith("P") || text.startsWith("p")
                    ? exact(Duration.parse(text))
                    : new Parts(text).millis();
        } catch (DateTimeException | ArithmeticException _) {
            return -1;
        }
    }

    private static long exact(Duration duration) {
        return duration.getNano() % NANOS_PER_MILLI == 0 ? duration.toMillis() : -1;
    }

    /** A parser of numbers with units, in order of decreasing units, such as {@code 1h 30m}. */
    private static final class Parts {

        private final String text;
        private int at;

        private Parts(String text) {
            this.text = text;
        }

        private long millis() {
            long sum = 0;
            long unitBefore = Long.MAX_VALUE;
            do {
                long whole = digits();
                int from = at + 1;
                long fraction = at < text.length() && text.charAt(at) == '.' ? fraction() : 0;
                long scale = fraction < 0 ? 0 : powerOfTen(Math.max(0, at - from));
                skipSpaces();
                long unit = unit();
                if (whole < 0 || fraction < 0 || unit < 0 || unit >= unitBefore || fraction * unit % scale != 0) {
                    return -1;
                }
                sum = Math.addExact(sum, Math.addExact(Math.multiplyExact(whole, unit), fraction * unit / scale));
                unitBefore = unit;
                skipSpaces();
            } while (at < text.length());
            return sum;
        }

        private long fraction() {
            at++;
            int from = at;
            long digits = digits();
            return at - from > FRACTION_DIGITS ? -1 : digits;
        }

        private long digits() {
            int from = at;
            while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            return at == from || at - from > DIGITS ? -1 : Long.parseLong(text, from, at, 10);
        }

        private static long powerOfTen(int digits) {
            long power = 1;
            for (int i = 0; i < digits; i++) {
                power *= 10;
            }
            return power;
        }

        private void skipSpaces() {
            while (at < text.length() && text.charAt(at) == ' ') {
                at++;
            }
        }

        private long unit() {
            int from = at;
            while (at < text.length() && Character.isLetter(text.charAt(at))) {
                at++;
            }
            return switch (text.substring(from, at)) {
                case "ms", "MS" -> 1;
                case "s", "S", "sec" -> 1_000;
                // Upper-case M is not accepted, because it commonly means months.
                case "m", "min" -> 60_000;
                case "h", "H" -> 3_600_000;
                case "d", "D" -> 86_400_000;
                default -> -1;
            };
        }
    }
}
