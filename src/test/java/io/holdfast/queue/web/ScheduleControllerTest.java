package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.Request;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.service.ScheduleOperations;
import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.Page;
import io.holdfast.web.SettableScheduleClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@EdgeTest
class ScheduleControllerTest {

    private static final String PATH = "queues/$q/schedules/s";
    private static final String HOURLY = "{'every':'1h','message':{'body':1}}";
    private static final String QUARTZ = "{'cron':'0 0 12 ? * 2','message':{'body':1}}";

    private final QueueCalls calls;
    private final SettableScheduleClock clock;

    ScheduleControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired SettableScheduleClock clock,
            @LocalServerPort int port) {
        consensus.lead();
        calls = new QueueCalls(port);
        this.clock = clock;
    }

    @BeforeEach
    void createQueue() {
        clock.set("2027-03-27T12:00:00Z");
        calls.put("q", "{}");
    }

    @AfterEach
    void deleteQueue() {
        calls.delete("queues/$q");
        clock.reset();
    }

    private Http.Answer define(String settings, String... headers) {
        return calls.put("q/schedules/s", settings, headers);
    }

    /** Sets the time of day, and waits until the schedule has the value. */
    private void awaitAt(String time, String pointer, String value) {
        clock.set("2027-03-27T" + time + ":00Z");
        Eventually.until(() -> calls.get(PATH).at(pointer).asString("").equals(value), () -> "" + calls.get(PATH));
    }

    @Test
    void definitionShowsTheNextTimesAndIsIdempotent() {
        var nightly = "{'cron':'30 2 * * *','zone':'Europe/Berlin','message':{'body':1}}";
        var created = define(nightly);
        var repeated = define(nightly);

        assertThat(List.of(created.status(), repeated.status())).containsExactly(201, 200);
        assertThat(QueueCalls.each(created.json().path("next"), ""))
                .containsExactly("2027-03-28T03:30:00+02:00", "2027-03-29T02:30:00+02:00", "2027-03-30T02:30:00+02:00");
        assertThat(repeated.json()).isEqualTo(created.json()).isEqualTo(calls.get(PATH));
        assertThat(define(HOURLY, "If-None-Match", "*").code()).isEqualTo("version-differs");
        assertThat(define(HOURLY, "If-Match", created.header("ETag")).status()).isEqualTo(200);
    }

    @Test
    void unfinishedMessageCausesSkipsUntilItIsPurged() {
        define(HOURLY);
        awaitAt("13:00", "/sent", "1");
        awaitAt("14:00", "/lastSkip/reason", "overlap");
        calls.post("queues/$q/purge", "{}");
        awaitAt("15:00", "/sent", "2");

        assertThat(calls.peek("q", "/attributes/scheduled-at")).containsExactly("2027-03-27T15:00:00Z");
        assertThat(calls.peek("q", "/attributes/schedule")).containsExactly("s");
        assertThat(calls.peek("q", "/id"))
                .containsExactly(calls.get(PATH).at("/lastMessage/id").asString());
    }

    @Test
    void fullQueueIsRetriedWithinCatchUpAndThenCounted() {
        calls.put("q", "{'messagesMax':1}");
        calls.post("queues/$q/messages", "1");
        define("{'every':'1h','catchUp':'10m','message':{'body':1}}");
        awaitAt("13:00", "/blocked", "queue-full");
        awaitAt("13:11", "/skipped/queueFull", "1");
        awaitAt("14:00", "/blocked", "queue-full");
        calls.post("queues/$q/purge", "{}");
        awaitAt("14:09", "/sent", "1");

        assertThat(calls.peek("q", "/attributes/scheduled-at")).containsExactly("2027-03-27T14:00:00Z");
    }

    @Test
    void pauseSurvivesADeclarationAndResumingSendsNoBacklog() {
        define(HOURLY);
        assertThat(calls.post(PATH + "/pause", "").json().path("next")).isEmpty();
        assertThat(define(HOURLY).string("paused")).isEqualTo("true");
        clock.set("2027-03-27T15:01:00Z");

        var resumed = calls.post(PATH + "/resume", "").json();

        assertThat(resumed.at("/next/0").asString()).isEqualTo("2027-03-27T16:00:00Z");
        assertThat(calls.peek("q", "/id")).isEmpty();
    }

    @Test
    void manualRunIsIdempotentAndObeysOverlap() {
        define(HOURLY);
        var run = calls.post(PATH + "/run", "", "Idempotency-Key", calls.prefix);

        assertThat(calls.post(PATH + "/run", "", "Idempotency-Key", calls.prefix)
                        .json())
                .isEqualTo(run.json());
        assertThat(calls.post(PATH + "/run", "").code()).isEqualTo("schedule-overlap");
        assertThat(calls.peek("q", "/attributes/scheduled-at")).containsExactly("2027-03-27T12:00:00.000Z");
    }

    @Test
    void listIsPagedAndDeletionsRemoveSchedules() {
        List.of("a", "b1", "b2", "s").forEach(name -> calls.put("q/schedules/" + name, HOURLY));
        var list = "queues/$q/schedules?prefix=b&limit=1";
        var first = calls.get(list);
        var second = calls.get(list + "&cursor=" + first.path("cursor").asString());

        assertThat(first.findValuesAsString("schedule")).containsExactly("b1");
        assertThat(second.findValuesAsString("schedule")).containsExactly("b2");
        assertThat(second.has("cursor")).isFalse();
        assertThat(calls.delete(PATH).string("state")).isEqualTo("DELETED");
        assertThat(calls.delete(PATH).code()).isEqualTo("schedule-unknown");

        calls.delete("queues/$q");
        calls.put("q", "{}");
        assertThat(calls.get("queues/$q/schedules").toString()).isEqualTo("{\"schedules\":[]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'body':{'b':[1.5,null],'a':'x'},'attributes':{'k':'v'},'priority':3}",
                "{'text':'x','group':'g','delay':'5s','ttl':'2m'}",
                "{'text':'{ }','contentType':'application/json'}",
                "{'base64':'/w=='}"
            })
    void messageIsShownAsItWasDefined(String message) {
        define("{'every':'1h','message':" + message + "}");

        assertThat(calls.get(PATH).path("message"))
                .isEqualTo(JsonMapper.shared().readTree(calls.expand(message)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'paused':true                      | 'body':1                               | exactly one
            'every':'1h','cron':'@daily'       | 'body':1                               | exactly one
            'every':'500ms'                    | 'body':1                               | between 1s
            'every':'1500ms'                   | 'body':1                               | whole seconds
            'every':'1d','zone':'Asia/Tokyo'   | 'body':1                               | does not depend
            'cron':'@daily','zone':'GMT+2'     | 'body':1                               | IANA
            'cron':'0 0 31 4 *'                | 'body':1                               | never matches
            'every':'1h','catchUp':'0'         | 'body':1                               | between 1s
            'every':'1h','overlap':'replace'   | 'body':1                               | allow
            'every':'1h'                       | 'body':1,'deduplicationId':'a'         | recurring
            'every':'1h'                       | 'body':1,'group':'g','priority':1      | priority
            'every':'1h'                       | 'body':1,'attributes':{'Schedule':'a'} | adds the attributes
            """)
    void invalidDefinitionNamesTheCauseAndChangesNothing(String settings, String message, String cause) {
        var before = define(HOURLY).json();

        var refused = define("{" + settings + ",'message':{" + message + "}}");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).contains(cause);
        assertThat(calls.get(PATH)).isEqualTo(before);
    }

    @Test
    void unsuitableQueueOrOversizedMessageIsRefused() {
        var session = calls.post("sessions", "{'ttl':'5m'}").string("session");
        calls.put("temporary", "{'session':'" + session + "'}");
        calls.put("sharded", "{'shards':2}");

        assertThat(calls.put("temporary/schedules/s", HOURLY).code()).isEqualTo("schedule-unsupported");
        assertThat(calls.put("sharded/schedules/s", HOURLY).code()).isEqualTo("schedule-unsupported");
        assertThat(calls.put("missing/schedules/s", HOURLY).code()).isEqualTo("queue-unknown");
        assertThat(define("{'every':'1h','message':{'text':'" + "x".repeat(33_000) + "'}}")
                        .status())
                .isEqualTo(413);
        calls.delete("sessions/" + session);
    }

    @Test
    void exportedDefinitionsPlanNoChangeAndOnlyAnExplicitSettingResumes() {
        define(HOURLY);
        var exported = calls.get("definitions?prefix=$");
        calls.post(PATH + "/pause", "");
        var resuming = "{'schedules':{'$q':{'s':{'every':'60m','paused':false,'message':{'body':1}}}}}";

        assertThat(exported.path("schedules").toString()).isEqualTo(calls.expand("{'$q':{'s':" + HOURLY + "}}"));
        assertThat(calls.post("definitions/plan", exported.toString()).string("unchanged"))
                .isEqualTo("2");
        var change = calls.post("definitions/plan", resuming).json().at("/changes/0");
        assertThat(change.findValuesAsString("setting")).containsExactly("paused");
        assertThat(define(change.path("settings").toString()).string("paused")).isEqualTo("false");
    }

    @Test
    void planChecksSchedulesAgainstTheQueuesOfTheSameFile() {
        var section = "'schedules':{'$new':{'s':" + HOURLY + "}}}";

        var plan = calls.post("definitions/plan", "{'queues':{'$new':{}}," + section)
                .json();

        assertThat(QueueCalls.each(plan.path("changes"), "/queue")).containsExactly("", calls.expand("$new"));
        assertThat(calls.post("definitions/plan", "{" + section).detail()).contains("there is no queue");
        assertThat(calls.post("definitions/plan", "{'queues':{'$new':{'shards':2}}," + section)
                        .detail())
                .contains(calls.expand("$new"), "several shards");
    }

    private JsonNode receive(String wait) {
        return calls.post("queues/$q/receive", "{'max':10,'visibility':'10m','wait':'" + wait + "'}")
                .json()
                .path("messages");
    }

    private String receipt(JsonNode messages) {
        assertThat(messages).hasSize(1);
        assertThat(messages.path(0).hasNonNull("group")).isFalse();
        return "queues/$q/receipts/" + messages.at("/0/receipt").asString();
    }

    @Test
    void redrivenMessagesRunOneAtATimeAndDelayLaterRuns() {
        define(HOURLY);
        for (int i = 0; i < 2; i++) {
            calls.post(PATH + "/run", "");
            calls.post(receipt(receive("20s")) + "/dead", "{}");
        }
        calls.post(PATH + "/run", "");
        var running = receipt(receive("20s"));

        calls.post("queues/$q/redrive", "{}");
        Eventually.until(() -> calls.stat("q", "/dead").equals("0"));

        assertThat(receive("0s")).isEmpty();
        assertThat(calls.peek("q", "/waitReason")).containsExactly("schedule-overlap", "schedule-overlap", "");
        for (int i = 0; i < 2; i++) {
            calls.delete(running);
            assertThat(calls.post(PATH + "/run", "").detail())
                    .contains("stop the worker")
                    .doesNotContain("cancel");
            running = receipt(receive("20s"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "resume", "timing"})
    void repairEndsTheSeriesOfSkips(String repair) {
        define(HOURLY);
        awaitAt("13:00", "/sent", "1");
        awaitAt("14:00", "/consecutiveSkips", "1");
        awaitAt("15:00", "/consecutiveSkips", "2");
        var listed = calls.get("queues?stats=true&prefix=$").at("/queues/0/stats");
        assertThat(listed.path("schedules").asInt()).isEqualTo(1);
        assertThat(listed.path("skippingSchedules").asInt()).isEqualTo(1);
        calls.post("queues/$q/purge", "{}");

        switch (repair) {
            case "run" -> calls.post(PATH + "/run", "");
            case "resume" -> List.of("/pause", "/resume").forEach(action -> calls.post(PATH + action, ""));
            default -> define(HOURLY.replace("1h", "2h"));
        }

        assertThat(calls.get(PATH).path("consecutiveSkips").asInt()).isZero();
        assertThat(calls.stat("q", "/skippingSchedules")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 500})
    void schedulesOfAllQueuesAreListedOnceInOrder(int limit) {
        var queues = List.of("q", "qa", "qb", "qc", "qd", "r");
        var expected = new ArrayList<String>();
        for (var queue : queues) {
            calls.put(queue, "{}");
            for (var name : List.of("a", "b")) {
                calls.put(queue + "/schedules/" + name, HOURLY);
                expected.add(calls.prefix + queue + name);
            }
        }
        var listed = new ArrayList<String>();
        var cursor = "";

        do {
            var page = calls.get("schedules?prefix=$q&limit=" + limit + "&cursor=" + cursor);
            assertThat(page.path("schedules")).hasSizeLessThanOrEqualTo(limit);
            page.path("schedules")
                    .forEach(one -> listed.add(
                            one.path("queue").asString() + one.path("schedule").asString()));
            cursor = page.path("cursor").asString("");
        } while (!cursor.isEmpty());

        assertThat(listed).isEqualTo(expected.subList(0, 10));
        queues.forEach(queue -> calls.delete("queues/$" + queue));
        assertThat(calls.get("schedules?prefix=$").path("schedules")).isEmpty();
        assertThat(calls.get("schedules?cursor=" + Page.cursorAfter("q"))
                        .path("detail")
                        .asString())
                .contains("cursor");
    }

    @Test
    void planReportsAScheduleThatStaysPaused() {
        var file = "{'schedules':{'$q':{'s':" + HOURLY + "}}}";
        define(HOURLY);
        assertThat(calls.post("definitions/plan", file).json().has("warnings")).isFalse();

        calls.post(PATH + "/pause", "");

        assertThat(calls.post("definitions/plan", file).json().at("/warnings/0").asString())
                .contains(calls.expand("s of $q"), "stays paused");
        assertThat(calls.post("definitions/plan", file.replace("'every'", "'paused':true,'every'"))
                        .json()
                        .has("warnings"))
                .isFalse();
    }

    @Test
    void planShowsARemovedSetting() {
        define("{'cron':'@daily','message':{'body':1}}");

        var change = calls.post("definitions/plan", "{'schedules':{'$q':{'s':" + HOURLY + "}}}")
                .json()
                .at("/changes/0");

        assertThat(change.findValuesAsString("setting")).containsExactly("cron", "every");
        assertThat(change.findValuesAsString("after")).containsExactly("none", "1h");
        assertThat(change.path("settings").toString()).isEqualTo(calls.expand(HOURLY));
    }

    @Test
    void numberedWeekdaysOfQuartzAreRejected() {
        var plan = calls.post("definitions/plan", "{'schedules':{'$q':{'s':" + QUARTZ + "}}}");

        for (var answer : List.of(plan, define(QUARTZ))) {
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.detail()).contains("Quartz", "SUN to SAT");
        }
        assertThat(define(HOURLY).status()).isEqualTo(201);
        assertThat(define(QUARTZ).status()).isEqualTo(400);
    }

    @Test
    void storedScheduleKeepsItsNumberedWeekdays(@Autowired ScheduleOperations schedules) {
        define(HOURLY);
        var target = schedules.target(calls.expand("$q"), "s");
        var hourly = schedules.get(target).definition();
        var timing = new ScheduleDefinition.Timing("0 0 12 ? * 2", 0, "UTC");
        var stored = new ScheduleDefinition(timing, hourly.overlap(), hourly.catchUpMillis(), hourly.message());
        long next = Instant.parse("2027-03-30T12:00:00Z").toEpochMilli();
        target.group()
                .submitOwn(Request.unkeyed(new ScheduleCommand.DefineSchedule(
                        target.id(), stored, ScheduleCommand.Activity.UNCHANGED, next, Command.ANY_VERSION, null)));

        var declared = define(QUARTZ).json();

        assertThat(declared.at("/next/1").asString()).as("a Tuesday").startsWith("2027-04-06");
        assertThat(declared.at("/warnings/0").asString()).contains("Quartz");
        assertThat(calls.post("definitions/plan", "{'schedules':{'$q':{'s':" + QUARTZ + "}}}")
                        .status())
                .isEqualTo(200);
        assertThat(define(QUARTZ.replace("* 2", "* 3")).status()).isEqualTo(400);
    }

    @Test
    void latestMissedOccurrenceIsSentHoweverLate() {
        define("{'cron':'30 2 * * *','message':{'body':1}}");

        clock.set("2027-03-30T23:00:00Z");

        Eventually.until(() -> calls.get(PATH).path("sent").asInt() == 1, () -> "" + calls.get(PATH));
        assertThat(calls.get(PATH).at("/lastMessage/scheduledAt").asString()).isEqualTo("2027-03-30T02:30:00Z");
        assertThat(calls.get(PATH).at("/skipped/missed").asInt()).isEqualTo(2);
    }
}
