package io.holdfast.queue.service;

import io.holdfast.core.Bounds;
import io.holdfast.web.RequestInput;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.scheduling.support.CronExpression;

/** Parses cron expressions, and rejects those that Unix cron and Spring would interpret differently. */
public final class CronSyntax {

    private static final int LENGTH_MAX = 512;
    private static final Set<String> WILDCARDS = Set.of("*", "?", "*/1");
    private static final Pattern STEP = Pattern.compile("/(\\d+)");

    /** The number of values of each field, beginning with the seconds. */
    private static final List<Integer> FIELD_SIZES = List.of(60, 60, 24, 31, 12, 7);

    private static final int HOUR = 2;
    private static final int DAY_OF_MONTH = 3;
    private static final int DAY_OF_WEEK = 5;

    private CronSyntax() {}

    /**
     * Validates an expression, and returns it without extra blanks.
     *
     * @throws IllegalArgumentException with the cause
     */
    public static String normalize(String text) {
        Bounds.check("the length of \"cron\"", text.length(), 1, LENGTH_MAX);
        var cron = text.replaceAll("[\\h\\v]+", " ").strip();
        try {
            check(cron);
            return cron;
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "\"cron\" cannot be " + RequestInput.quoted(cron) + ": " + e.getMessage(), e);
        }
    }

    private static void check(String cron) {
        if (cron.startsWith("@")) {
            require(CronExpression.isValidExpression(cron), "use @hourly, @daily, @weekly, @monthly or @yearly");
            return;
        }
        var fields = fields(cron);
        require(!cron.contains("="), "specify the time zone in \"zone\"");
        require(
                fields.size() == FIELD_SIZES.size(),
                "it must have five fields (minute, hour, day of month, month, day of week), or six with seconds first");
        var expression = parse(cron);
        var weekday = fields.get(DAY_OF_WEEK);
        if (!WILDCARDS.contains(weekday)) {
            require(
                    WILDCARDS.contains(fields.get(DAY_OF_MONTH)),
                    "restricting both the day of month and the day of week is ambiguous; set one of them to *");
            require(!weekday.contains("*/"), "a step over the days of the week is ambiguous; list them, as in MON,WED");
        }
        for (int i = 0; i < fields.size(); i++) {
            int size = FIELD_SIZES.get(i);
            require(
                    STEP.matcher(fields.get(i)).results().allMatch(step -> Integer.parseInt(step.group(1)) <= size),
                    "a step exceeds the range of its field; use \"every\" for such a period");
        }
        require(expression.next(LocalDate.EPOCH.atStartOfDay()) != null, "it never matches; check the day and month");
    }

    private static void require(boolean condition, String cause) {
        if (!condition) {
            throw new IllegalArgumentException(cause);
        }
    }

    static CronExpression parse(String cron) {
        return CronExpression.parse(String.join(" ", fields(cron)));
    }

    static boolean matchesEveryHour(String cron) {
        return cron.startsWith("@") ? cron.equalsIgnoreCase("@hourly") : WILDCARDS.contains(fields(cron).get(HOUR));
    }

    private static List<String> fields(String cron) {
        var fields = List.of(cron.toUpperCase(Locale.ROOT).split(" ", -1));
        return fields.size() == FIELD_SIZES.size() - 1 ? fields("0 " + cron) : fields;
    }
}
