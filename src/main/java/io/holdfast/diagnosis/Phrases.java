package io.holdfast.diagnosis;

import io.holdfast.core.Bounds;
import java.util.List;
import java.util.Locale;

/** Formats the figures in the sentences of findings. */
public final class Phrases {

    private static final long MINUTE_MILLIS = 60_000;
    private static final List<String> SIZE_UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB");

    private Phrases() {}

    /** For example "1 dead letter" or "12 dead letters". */
    public static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Rounded down to seconds, or from two minutes on to minutes. */
    public static String duration(long millis) {
        long unit = millis < 2 * MINUTE_MILLIS ? 1_000 : MINUTE_MILLIS;
        return Bounds.duration(millis / unit * unit);
    }

    public static String size(long bytes) {
        int unit = Math.min(SIZE_UNITS.size() - 1, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10);
        return unit == 0
                ? counted(bytes, "byte")
                : String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, unit), SIZE_UNITS.get(unit));
    }

    /** For example "n1, n2 and n3"; the list must not be empty. */
    public static String listed(List<String> names) {
        return names.size() == 1
                ? names.getFirst()
                : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
    }
}
