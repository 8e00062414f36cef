package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.ResponseGate;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Eventually;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Reads past events and their times in the console. */
class ConsoleEventsIT extends ConsoleScenario {

    /** Events outlast a test, so each has a name of its own. */
    private final String name = "ui." + UUID.randomUUID();

    @Test
    void eventHasTheSameRecordedTimeOnEveryNodeWhateverTheBrowsersClock() {
        var before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        acquire(name, openSession("ui-anna"));
        var after = Instant.now();
        var time = timeAt(api);
        assertThat(Instant.parse(time)).isBetween(before, after);
        for (int node = 1; node <= 3; node++) {
            assertThat(timeAt(new NodeApi(SharedCluster.launcher().httpPort(node))))
                    .isEqualTo(time);
        }
        page.clock().setSystemTime(after.plus(3, ChronoUnit.HOURS).toEpochMilli());

        console.open("locks/" + name, "lock.granted");

        // The only time of day: the age of the hold is not converted to one.
        assertThat(times()).hasAttribute("title", time);
    }

    private String timeAt(NodeApi node) {
        var path = "/events?until=newest&prefix=" + name;
        Eventually.until(() -> !node.get(path).path("events").isEmpty());
        return node.get(path).requiredAt("/events/0/time").asString();
    }

    @Test
    void eventsOfADataGroupHaveTimes() {
        api.put("/queues/" + name, "{shards: 3}");

        console.open("events?group=data-0&types=queue.shard-made&prefix=" + name, "queue.shard-made");

        assertThat(times()).hasCount(1);
    }

    @Test
    void prefixAndSearchFindAnEventBehindManyOthers() {
        var session = openSession("ui-anna");
        acquire(name, session);
        ManyLocks.acquire(api, session, 600);
        for (int i = 0; i < 55; i++) {
            release(name + ".other", session, acquire(name + ".other", session));
        }

        console.open("events?types=lock.granted&prefix=" + name);
        assertThat(cell(name)).hasCount(1);

        console.open("events?search=granted+" + name);
        assertThat(cell(name)).hasCount(1);

        console.open("events?prefix=" + name, "lock.released");
        assertThat(times()).hasCount(100);
        console.click("Next page");
        assertThat(times()).hasCount(11);
        assertThat(cell(name)).hasCount(1);
    }

    @Test
    void busyLockShowsItsNewestEventsInItsFirstResponse() {
        var session = openSession("ui-anna");
        var first = acquire(name, session);
        release(name, session, first);
        for (int i = 0; i < 20; i++) {
            release(name, session, acquire(name, session));
        }
        var last = acquire(name, session);

        console.open("locks/" + name + "?token=" + first, "is not valid. It was released by anna");

        assertThat(page.locator("section[aria-label=Events] tbody tr").first()).containsText("token " + last);
        assertThat(console.control("Next page")).isVisible();
    }

    @Test
    void returningToTheEventsDoesNotWaitForANewOne() {
        acquire(name, openSession("ui-anna"));
        console.open("events?prefix=" + name, "lock.granted");
        page.navigate(console.url("help"));
        console.awaitAbsent("lock.granted");

        var request = page.waitForRequest("**/api/v1/events?*", page::goBack);

        assertThat(request.url()).doesNotContain("wait=");
        console.await("lock.granted");
    }

    @Test
    void changedFilterIsLoadingUntilItsResponseArrives() {
        console.open("events?prefix=" + name, "Nothing matches.");
        console.click("Pause updates");
        var gate = new ResponseGate(page, "GET", "/events");

        console.field("prefix").fill(name + ".other");

        gate.awaitHeld();
        console.await("Loading …");
        console.awaitAbsent("Nothing matches.");
        gate.deliver();
        console.await("Nothing matches.");
    }

    @Test
    void endedSessionShowsItsHistoryInsteadOfItsActions() {
        var session = openSession("ui-anna");
        acquire(name, session);
        console.open("sessions/" + session, "End session");

        api.delete("/sessions/" + session);

        console.await("This session ended at", "session.opened", "lock.granted", name);
        console.awaitAbsent("End session", "Expires in");
    }

    private Locator times() {
        return page.locator("td time");
    }

    private Locator cell(String text) {
        return page.locator("td:text-is('" + text + "')");
    }

    /** Returns the token. */
    private String acquire(String lock, String session) {
        return api.post("/locks/" + lock + "/acquire", Map.of("session", session, "owner", "anna"))
                .path("token")
                .asString();
    }

    private void release(String lock, String session, String token) {
        api.post("/locks/" + lock + "/release", Map.of("session", session, "owner", "anna", "token", token));
    }
}
