package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;

/** Formats times, sizes and users' text. */
public final class Formats {

    /** A control character, a line or paragraph separator, or a change of text direction. */
    private static final String UNPRINTABLE = "\\p{Cc}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}";

    private static final Pattern UNPRINTABLE_CHARACTER = Pattern.compile("[" + UNPRINTABLE + "]");
    private static final Pattern SHELL_PART =
            Pattern.compile("([" + UNPRINTABLE + "])|(['\\\\])|[^" + UNPRINTABLE + "'\\\\]+");

    private Formats() {}

    /** Returns the text on one line, with a space for each character that could disturb a terminal. */
    public static String printable(String text) {
        return UNPRINTABLE_CHARACTER.matcher(text).replaceAll(" ");
    }

    /** Returns the text as one word for a shell. Backslashes stay outside quotation marks, where fish interprets them. */
    public static String shellWord(String text) {
        if (text.matches("(?!=)[\\w./:=,@+-]+")) {
            return text;
        }
        var word = new StringBuilder();
        for (var parts = SHELL_PART.matcher(text); parts.find(); ) {
            if (parts.group(1) != null) {
                word.append("$'");
                for (byte next : parts.group().getBytes(UTF_8)) {
                    word.append("\\%03o".formatted(next & 0xff));
                }
                word.append('\'');
            } else {
                word.append(parts.group(2) != null ? "\\" + parts.group() : "'" + parts.group() + "'");
            }
        }
        return word.isEmpty() ? "''" : word.toString();
    }

    /** Returns a duration in one unit, rounded down. */
    public static String duration(long millis) {
        long seconds = millis / 1_000;
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 7_200) {
            return seconds / 60 + "m";
        }
        return seconds < 172_800 ? seconds / 3_600 + "h" : seconds / 86_400 + "d";
    }

    /** Returns a duration in the largest unit that needs no rounding. */
    public static String exactDuration(long millis) {
        long[] lengths = {86_400_000, 3_600_000, 60_000, 1_000};
        for (int unit = 0; unit < lengths.length; unit++) {
            if (millis % lengths[unit] == 0) {
                return millis == 0 ? "0s" : millis / lengths[unit] + "dhms".substring(unit, unit + 1);
            }
        }
        return millis + "ms";
    }

    public static String size(long bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
        int unit = 0;
        long tenths = bytes * 10;
        while (tenths >= 10_240 && unit < units.length - 1) {
            unit++;
            tenths = Math.round(bytes * 10.0 / (1L << (10 * unit)));
        }
        return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + " " + units[unit];
    }
}
