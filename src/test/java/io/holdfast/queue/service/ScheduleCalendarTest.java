package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.queue.ScheduleCommand.Plan;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.testing.Concurrent;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Concurrent
class ScheduleCalendarTest {

    private static ScheduleCalendar calendar(String cron, String zone) {
        return new ScheduleCalendar(new ScheduleDefinition.Timing(CronSyntax.normalize(cron), 0, zone));
    }

    private static long millis(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' 30  2 * * * '   | UTC                 | 2027-01-01T02:30Z      | 2027-01-02T02:30Z
            */15 * * * * *    | UTC                 | 2027-01-01T00:00:00.5Z | 2027-01-01T00:00:15Z
            @Daily            | Asia/Kolkata        | 2027-01-01T00:00Z      | 2027-01-02T00:00+05:30
            0 9 * feb Mon-fri | UTC                 | 2027-01-01T00:00Z      | 2027-02-01T09:00Z
            0 0 * * 0         | UTC                 | 2027-01-01T00:00Z      | 2027-01-03T00:00Z
            0 0 * * 7         | UTC                 | 2027-01-01T00:00Z      | 2027-01-03T00:00Z
            0 0 * * sun-thu   | UTC                 | 2027-01-01T00:00Z      | 2027-01-03T00:00Z
            0 0 0 ? * MON#2   | UTC                 | 2027-01-01T00:00Z      | 2027-01-11T00:00Z
            0 0 * * sun-sat/3 | UTC                 | 2027-01-03T00:00Z      | 2027-01-06T00:00Z
            0 0 * jul friL    | UTC                 | 2027-01-01T00:00Z      | 2027-07-30T00:00Z
            0 0 l * *         | UTC                 | 2027-02-01T00:00Z      | 2027-02-28T00:00Z
            0 0 29 2 *        | UTC                 | 2027-01-01T00:00Z      | 2028-02-29T00:00Z
            30 2 * * *        | Europe/Berlin       | 2027-03-27T12:00Z      | 2027-03-28T03:30+02:00
            30 2 * * *        | Europe/Berlin       | 2027-03-28T03:10+02:00 | 2027-03-28T03:30+02:00
            30 2,3 * * *      | Europe/Berlin       | 2027-03-28T03:30+02:00 | 2027-03-29T02:30+02:00
            30 2 * * *        | Europe/Berlin       | 2027-10-30T12:00Z      | 2027-10-31T02:30+02:00
            30 2 * * *        | Europe/Berlin       | 2027-10-31T02:10+01:00 | 2027-11-01T02:30+01:00
            0 30 0/1 * * ?    | Europe/Berlin       | 2027-10-31T02:30+02:00 | 2027-10-31T02:30+01:00
            30 0-23 * * *     | Europe/Berlin       | 2027-10-31T02:30+02:00 | 2027-10-31T02:30+01:00
            30 0-22 * * *     | Europe/Berlin       | 2027-10-31T02:30+02:00 | 2027-10-31T03:30+01:00
            30 * * * *        | Europe/Berlin       | 2027-10-31T02:30+02:00 | 2027-10-31T02:30+01:00
            @hourly           | Europe/Berlin       | 2027-10-31T02:00+02:00 | 2027-10-31T02:00+01:00
            @hourly           | Europe/Berlin       | 2027-03-28T01:00+01:00 | 2027-03-28T03:00+02:00
            20,40 2 * * *     | Australia/Lord_Howe | 2027-10-03T01:00+10:30 | 2027-10-03T02:40+11:00
            20,40 2 * * *     | Australia/Lord_Howe | 2027-10-03T02:40+11:00 | 2027-10-03T02:50+11:00
            """)
    void nextOccurrenceFollowsTheExpressionAndTheZone(String cron, String zone, String after, String expected) {
        var calendar = calendar(cron, zone);

        assertThat(calendar.after(millis(after))).isEqualTo(millis(expected));
        assertThat(calendar.after(millis(expected) - 1)).isEqualTo(millis(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 13 * FRI          | ambiguous
            0 0 */2 * 1           | ambiguous
            0 0 * * */2           | ambiguous
            0 0 * * SUN/2         | ambiguous
            0 0 * * 2-3,1/2       | ambiguous
            0 0 * * Monday        | three letters
            0 0 1 JANFEB *        | three letters
            0 0 1 JAN1 *          | three letters
            @every 5m             | "every"
            0 0 30 2 *            | never matches
            */90 * * * *          | use "every"
            */0 * * * *           | 1 or higher
            0 24 * * *            | 24
            0 0 * * 8             | 8
            ' '                   | five fields
            0 0 12 * * ? 2027     | five fields
            0 12 * * ? *          | ?
            CRON_TZ=UTC 0 0 * * * | "zone"
            0 0 L-40 * *          | L-27
            5/2147483647 * * * *  | use "every"
            0 0 1W * *            | 2 to 27
            0 0 31w * *           | 2 to 27
            0 0 * * monday        | three letters
            @reboot               | @daily
            30 2 * * * /bin/a.sh  | must not include a command
            30 2 * * * backup x=1 | must not include a command
            @daily backup         | must not include a command
            0 22-6 * * *          | the hour 22-6 is invalid; a range cannot wrap around
            0 0 * * FRI-MON       | the day of week FRI-MON is invalid; a range cannot wrap around
            60 * * * *            | the minute 60 is invalid; each value must be a number from 0 to 59
            0 0 1-7 * MON         | MON#1
            """)
    void ambiguousOrImpossibleExpressionIsRejected(String cron, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CronSyntax.normalize(cron))
                .withMessageContaining(cause)
                .withMessageNotContaining("in cron expression");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 12 ? * 2-6     | true
            0 0 12 ? * 6L      | true
            0 0 12 ? * MON,4#2 | true
            0 0 12 ? * MON#2   | false
            0 0 12 1 * ?       | false
            0 0 12 * * 2-6     | false
            0 12 ? * 2-6       | false
            @daily             | false
            """)
    void onlyNumberedWeekdaysInTheFormOfQuartzAreAmbiguous(String cron, boolean isAmbiguous) {
        assertThat(CronSyntax.quartzDifference(CronSyntax.normalize(cron)) != null)
                .isEqualTo(isAmbiguous);
    }

    @Test
    void periodAndEquivalentExpressionHaveEqualPlans() {
        var every = new ScheduleCalendar(new ScheduleDefinition.Timing(null, 10_000, "UTC"));
        var cron = calendar("*/10 * * * * *", "UTC");

        assertThat(every.plan(10_000, 42_000, 2_000)).isEqualTo(new Plan(3, 30_000, 40_000, 50_000, 42_500));
        assertThat(every.plan(10_000, 42_001, 2_000)).isEqualTo(new Plan(4, 40_000, 0, 50_000, 0));
        for (long now = 10_001; now < 90_000; now += 333) {
            assertThat(cron.plan(10_001, now, 5_000)).isEqualTo(every.plan(10_001, now, 5_000));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"L-27 * *", "LW * *", "2W * *", "27W * *", "31 * *", "* * 5L", "* * 1#5", "* 2 5#5"})
    void occurrencesDoNotDependOnTheStartOfTheSearch(String days) {
        var calendar = calendar("30 12 " + days, "UTC");
        long end = millis("2034-01-01T00:00Z");
        long next = calendar.after(millis("2027-01-01T00:00Z"));

        for (long now = millis("2027-01-01T00:00Z"); now < end; now += 23 * 3_600_000) {
            next = next > now ? next : calendar.after(next);
            assertThat(Instant.ofEpochMilli(calendar.after(now)))
                    .as("after %s", Instant.ofEpochMilli(now))
                    .isEqualTo(Instant.ofEpochMilli(next))
                    .isBefore("2100-01-01T00:00:00Z");
        }
    }
}
