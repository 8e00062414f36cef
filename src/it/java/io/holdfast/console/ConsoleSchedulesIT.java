package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Manages the schedules of a queue through the console. */
class ConsoleSchedulesIT extends ConsoleScenario {

    private static final String SCHEDULES = "/queues/ui-billing-reports/schedules";

    @BeforeEach
    void createQueue() {
        api.put("/queues/ui-billing-reports", "{}");
    }

    @Test
    void scheduleIsAddedPausedRunResumedAndDeleted() {
        console.open("queues/ui-billing-reports");
        console.click("Add schedule");
        console.submit(
                Map.of("name", "leap", "cron", "30 2 29 2 *", "zone", "Europe/Bern", "body", "1"),
                "Add",
                "Europe/Bern");
        console.submit(Map.of("zone", "Europe/Berlin"), "Add", "leap was added.");
        console.await("-02-29 02:30:00");

        act("Pause", Map.of(), "leap was paused.");
        act("Run now", Map.of(), "was sent.");
        assertThat(api.get(SCHEDULES + "/leap").path("paused").asBoolean()).isTrue();
        console.await("Last message", "schedule=leap");

        act("Resume", Map.of(), "leap was resumed.");
        api.put(SCHEDULES + "/leap", "{every: '1s', message: {body: 1}}");
        console.await("skipping", "the previous message was unfinished");

        act("Delete", Map.of("confirmed", "leap"), "leap was deleted.");
        assertThat(api.get(SCHEDULES).path("schedules")).isEmpty();
    }

    private void act(String verb, Map<String, String> fields, String outcome) {
        console.click(console.row("leap"), verb);
        console.submit(fields, verb, outcome);
    }

    @Test
    void listOfSchedulesFitsADesktop() {
        api.put(SCHEDULES + "/monthly-invoices", "{every: '1s', message: {text: 'x'}}");
        page.setViewportSize(1360, 800);

        console.open("schedules?search=ui-billing", "overlap: ");

        assertThat(page.locator("main section").first().evaluate("list => list.scrollWidth - list.clientWidth"))
                .isEqualTo(0);
    }
}
