package io.holdfast.queue.service;

import io.holdfast.core.Bounds;
import io.holdfast.web.RequestInput;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.support.CronExpression;

/** Parses cron expressions, and rejects those that Unix cron and Spring would interpret differently. */
public final class CronSyntax {

    private static final int LENGTH_MAX = 512;
    private static final Set<String> WILDCARDS = Set.of("*", "?", "*/1");
    private static final Pattern STEP = Pattern.compile("/\\+?(\\d+)");
    private static final Pattern DAYS_BEFORE_LAST = Pattern.compile("L-(\\d+)");

    /** A larger offset can leave the month, and Spring then returns times in the past. */
    private static final int DAYS_BEFORE_LAST_MAX = 27;

    /** At the edges of a month, Spring's nearest weekday depends on the start of the search. */
    private static final Pattern EDGE_WEEKDAY = Pattern.compile("\\b0*(1|28|29|30|31)W");

    /** Without an end, Spring steps up to a Sunday of 7, and other implementations up to Saturday. */
    private static final Pattern OPEN_STEP = Pattern.compile("(^|,)[^,-]*/");

    /** Spring replaces names with digits, so it would read JANFEB as 12. */
    private static final Pattern LONG_NAME = Pattern.compile("[A-Z]{3}[A-KM-Z\\d]|\\d[A-Z]{3}");

    /** The number of values of each field, beginning with the seconds. */
    private static final List<Integer> FIELD_SIZES = List.of(60, 60, 24, 31, 12, 7);

    private static final List<String> FIELD_NAMES =
            List.of("second", "minute", "hour", "day of month", "month", "day of week");
    private static final List<String> FIELD_RANGES =
            List.of("0 to 59", "0 to 59", "0 to 23", "1 to 31", "1 to 12", "0 to 7");

    /** A line of a crontab: a macro or five fields, followed by a word that is neither a day of the week nor a year. */
    private static final Pattern WITH_COMMAND = Pattern.compile(
            "(@[a-z]+|[^ =@]+( [^ ]+){4}) (?![\\d*?]|L\\b|SUN|MON|TUE|WED|THU|FRI|SAT).+", Pattern.CASE_INSENSITIVE);

    private static final Pattern NUMBERED_WEEKDAY = Pattern.compile("(^|[,-])\\d");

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

    /** Describes how Quartz differs for a valid expression; null if it does not, or there is no expression. */
    public static @Nullable String quartzDifference(@Nullable String cron) {
        if (cron == null || !cron.contains("?")) {
            return null;
        }
        // Six fields with a question mark are the usual form in Quartz.
        var fields = fields(cron);
        boolean isQuartz = fields.size() == cron.split(" ", -1).length;
        return isQuartz && NUMBERED_WEEKDAY.matcher(fields.get(DAY_OF_WEEK)).find()
                ? "day of week 1 is Monday here, but Sunday in Quartz; use the names SUN to SAT"
                : null;
    }

    private static void check(String cron) {
        require(
                cron.startsWith("@every") || !WITH_COMMAND.matcher(cron).matches(),
                "it must not include a command; specify only the times, and put the job in \"message\"");
        if (cron.startsWith("@")) {
            require(
                    CronExpression.isValidExpression(cron),
                    "use @hourly, @daily, @weekly, @monthly or @yearly, or specify a period in \"every\"");
            return;
        }
        var fields = fields(cron);
        require(cron.matches("\\p{ASCII}*"), "it must consist of ASCII characters");
        require(!cron.contains("="), "specify the time zone in \"zone\"");
        require(
                fields.size() == FIELD_SIZES.size(),
                "it must have five fields (minute, hour, day of month, month, day of week), or six with seconds first");
        require(
                fields.stream().noneMatch(LONG_NAME.asPredicate()),
                "names must have three letters and be separated, as in MON,WED or JAN-MAR");
        var weekday = fields.get(DAY_OF_WEEK);
        if (!WILDCARDS.contains(weekday)) {
            require(
                    WILDCARDS.contains(fields.get(DAY_OF_MONTH)),
                    "restricting both the day of month and the day of week is ambiguous; for a day such as the first"
                            + " Monday of the month, use * and MON#1, and for days that match either field, use two schedules");
            require(
                    !OPEN_STEP.matcher(weekday).find(),
                    "a step over the days of the week is ambiguous; list them, as in MON,WED");
        }
        for (int i = 0; i < fields.size(); i++) {
            require(
                    isAtMost(STEP, fields.get(i), FIELD_SIZES.get(i)),
                    "a step exceeds the range of its field; use \"every\" for such a period");
        }
        require(
                isAtMost(DAYS_BEFORE_LAST, fields.get(DAY_OF_MONTH), DAYS_BEFORE_LAST_MAX),
                "not every month has that day; use at most L-" + DAYS_BEFORE_LAST_MAX);
        require(!EDGE_WEEKDAY.matcher(fields.get(DAY_OF_MONTH)).find(), "use W with the days 2 to 27, or use LW");
        IntStream.range(0, fields.size()).forEach(index -> checkField(index, fields.get(index)));
        require(parse(cron).next(LocalDate.EPOCH.atStartOfDay()) != null, "it never matches; check the day and month");
    }

    /** Parses one field alone, because Spring's messages quote an expression with seconds, and name no field. */
    private static void checkField(int index, String field) {
        var alone = new ArrayList<>(Collections.nCopies(FIELD_SIZES.size(), "*"));
        alone.set(index, field);
        try {
            var unused = CronExpression.parse(String.join(" ", alone));
        } catch (IllegalArgumentException | DateTimeException e) {
            var cause = NestedExceptionUtils.getMostSpecificCause(e);
            var text = String.valueOf(cause.getMessage());
            String rule;
            if (text.startsWith("Minimum value")) {
                rule = "a range cannot wrap around; split it, as in 22-23,0-6 or FRI-SAT,SUN-MON";
            } else if (text.startsWith("Incrementer delta")) {
                rule = "a step must be 1 or higher";
            } else {
                rule = "each value must be a number from " + FIELD_RANGES.get(index)
                        + (index > DAY_OF_MONTH ? ", or a name of three letters such as JAN or MON" : "");
            }
            throw new IllegalArgumentException(
                    "the " + FIELD_NAMES.get(index) + " " + field + " is invalid; " + rule, e);
        }
    }

    private static boolean isAtMost(Pattern number, String field, int max) {
        return number.matcher(field).results().allMatch(match -> Double.parseDouble(match.group(1)) <= max);
    }

    private static void require(boolean condition, String cause) {
        if (!condition) {
            throw new IllegalArgumentException(cause);
        }
    }

    static CronExpression parse(String cron) {
        return CronExpression.parse(String.join(" ", fields(cron)));
    }

    /** Whether the hour field is a wildcard or an equivalent, such as {@code 0/1} or {@code 0-23}. */
    static boolean matchesEveryHour(String cron) {
        if (cron.startsWith("@")) {
            return cron.equalsIgnoreCase("@hourly");
        }
        var field = fields(cron).get(HOUR);
        if (WILDCARDS.contains(field)) {
            return true;
        }
        if (field.chars().allMatch(Character::isDigit)) { // the usual case needs no second parse
            return false;
        }
        var hours = parse("0 " + field + " * * *");
        return IntStream.range(0, FIELD_SIZES.get(HOUR))
                .mapToObj(hour -> LocalDate.EPOCH.atTime(hour, 0))
                .allMatch(time -> time.equals(hours.next(time.minusNanos(1))));
    }

    private static List<String> fields(String cron) {
        var fields = List.of(cron.toUpperCase(Locale.ROOT).split(" ", -1));
        return fields.size() == FIELD_SIZES.size() - 1 ? fields("0 " + cron) : fields;
    }
}
