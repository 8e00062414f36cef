package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.ResponseGate;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The pages of queues, topics and schedules, and the frame around them. */
class ConsoleQueuesIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/ui.jobs";

    @Test
    void sentMessageIsLinkedFoundByItsIdAndShownAsStored() {
        api.put(QUEUE, "{}");
        console.open("queues/ui.jobs");
        console.click("Send message");
        console.submit(Map.of("body", "[1e3,9007199254740993]"), "Send", "was sent.");
        var id = api.get(QUEUE + "/messages").at("/messages/0/id").asString();

        console.click(page.locator(".notice"), id);
        console.await("Message " + id, "[ 1e3, 9007199254740993 ]");

        console.open("queues/ui.jobs");
        console.field("messageId").fill(id + ' ');
        console.click("Find");
        console.await("after 0 attempts");
    }

    @Test
    void largestGroupsCountDelayedMessagesAndOfferTheRest() {
        api.put(QUEUE, "{}");
        var messages = IntStream.range(0, 17)
                .mapToObj(i -> i < 12 ? "{body: 1, group: 'g%d'}".formatted(i) : "{body: 1, group: 'z', delay: '1h'}")
                .toList();
        api.post(QUEUE + "/messages/batch", "{messages: " + messages + "}");
        console.open("queues/ui.jobs", "Showing 10 groups; there may be more.");

        console.click(console.row("z"), "Purge");
        console.submit(Map.of("confirmed", "z"), "Purge", "5 messages deleted.");

        page.getByLabel("All groups, by name").check();
        assertThat(page.locator("[aria-label='Message groups'] tbody tr")).hasCount(12);
    }

    @Test
    void queueThatIsPausedInOneDirectionCanBePausedInTheOther() {
        api.put(QUEUE, "{}");
        api.post(QUEUE + "/pause", "{receive: true}");
        console.open("queues/ui.jobs");

        console.click("Pause");
        console.submit(Map.of(), "Pause", "sending and receiving paused");

        assertThat(console.control("Pause")).hasCount(0);
    }

    @Test
    void publicationNamesTheMatchingQueues() {
        Map.of("ui.eu", "eu.#", "ui.paid", "#.*.paid", "ui.short", "eu.*", "ui.us", "us.#")
                .forEach((queue, pattern) ->
                        api.put("/queues/" + queue, Map.of("topic", "ui.orders", "match", List.of(pattern))));
        console.open("topics/ui.orders", "4 subscriptions");
        console.click("Publish message");

        console.submit(Map.of("subject", "eu.de.paid", "body", "1"), "Publish", "Published to 2 queues;");

        console.await("The subject matches ui.eu, ui.paid.");
    }

    @Test
    void countOfSchedulesOpensOnlyThoseOfItsQueue() {
        for (var queue : List.of("ui.digests", "ui.digests-eu")) {
            api.put("/queues/" + queue, "{}");
            api.put("/queues/" + queue + "/schedules/daily", "{cron: '@daily', message: {body: 1}}");
        }
        console.open("queues");

        console.row("ui.digests").locator("[data-head=Schedules] a").click();

        console.await("Schedules of ui.digests", "daily");
        assertThat(page.locator("tbody tr")).hasCount(1);
    }

    @Test
    void outdatedPageOffersNoActionAndADeletedSubjectLeavesNoContent() {
        api.put(QUEUE, "{}");
        page.clock().install();
        console.open("queues/ui.jobs", "0 messages ready");

        var gate = new ResponseGate(page, "GET", QUEUE + "/consumers");
        page.clock().fastForward(2_000);
        gate.awaitHeld();
        page.clock().fastForward(6_000);
        console.await("is slow to respond");
        gate.deliver();
        console.awaitAbsent("is slow to respond");

        page.route("**/stats", route -> route.abort());
        page.clock().fastForward(15_000);
        console.await("This node is not responding.", "Showing data from");
        assertThat(console.control("Purge")).isDisabled();

        api.delete(QUEUE);
        page.unrouteAll();
        page.clock().fastForward(2_000);
        console.awaitAbsent("messages ready", "Send message", "Showing data from");
        assertThat(console.main().locator(".trouble")).containsText("ui.jobs");
    }

    @Test
    void refusedFilterCanBeCorrectedAfterAReload() {
        api.put(QUEUE, "{}");
        console.open("schedules?prefix=" + "u".repeat(300), "The request is not valid");

        console.field("prefix").fill("ui.");

        console.await("All schedules");
        assertThat(console.field("prefix")).isFocused();
    }

    @Test
    void unknownAddressIsReported() {
        for (var path : List.of("quues", "help/more")) {
            console.open(path, "Page not found");
        }
    }

    @Test
    void longNamesLeaveAllButtonsInViewAndAPhoneHidesTheMenu() {
        var name = "ui." + "w".repeat(120);
        api.put("/queues/" + name, Map.of("topic", name));
        api.post("/queues/" + name + "/messages?group=" + name, "1");
        api.put("/queues/" + name + "/schedules/" + name, "{cron: '@daily', message: {body: 1}}");
        var overflowing = """
                [document.documentElement, ...document.querySelectorAll('section')]
                  .filter(one => one.scrollWidth > one.clientWidth).map(one => one.ariaLabel ?? 'page').join()""";

        for (var path : List.of("queues", "queues/" + name, "schedules", "topics/" + name)) {
            console.open(path);
            page.locator("tbody tr").first().waitFor();
            for (int width : new int[] {1280, 390}) {
                page.setViewportSize(width, 800);
                assertThat(page.evaluate(overflowing))
                        .as("%s at %d", path, width)
                        .isEqualTo("");
            }
        }

        assertThat(page.locator(".bar").boundingBox().height).isLessThan(80);
        console.click("Menu");
        console.click("help");
        console.await("Served by this node");
        assertThat(console.control("queues")).isHidden();
    }
}
