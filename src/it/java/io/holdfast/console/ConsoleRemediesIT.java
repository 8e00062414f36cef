package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that a redrive, a purge or a pause in the console affects only the messages that were selected. */
class ConsoleRemediesIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/ui.jobs";
    private static final String DEAD_LETTERS = "[aria-label^=Dead]";

    @Test
    void deadLettersAreGroupedByFailureAndOneGroupIsRetried() {
        api.put(QUEUE, "{failuresMax: 1, visibility: '1h'}");
        var message = Map.<String, Object>of(
                "text", "{\"order\":1234567890123456789,\"note\":\"<b>a, b</b>\",\"lines\":[]}",
                "contentType", "application/json",
                "attributes", Map.of("trace", "f".repeat(200)));
        var exception = "<b>" + "com.example.".repeat(12) + "Exception</b>: order %c%c\n\tat Ledger.post";
        sendAndFail(
                message, 100, index -> index < 30 ? "503" : exception.formatted('a' + index / 10, 'a' + index % 10));

        for (int width : new int[] {390, 1360}) {
            page.setViewportSize(width, 800);
            console.open("queues/ui.jobs?state=dead", "66 other failures");
            assertThat(page.locator(DEAD_LETTERS).boundingBox().height).isLessThan(1_000);
        }
        console.click(console.row("503"), "Retry 30");
        console.submit(Map.of(), "Retry", "30 messages are ready again.");
        assertThat(page.locator("[data-head=Reason]").first()).containsText("com.example");
        assertThat(page.locator("section")
                        .evaluateAll("all => all.filter(one => one.scrollWidth > one.clientWidth).length"))
                .isEqualTo(0);

        page.locator("[data-head=Example] a").first().click();
        console.await("Last failure", "Exception</b>: order ", "f".repeat(200));
        assertThat(console.main().innerText())
                .contains(
                        "\tat Ledger.post",
                        "{\n  \"order\": 1234567890123456789,\n  \"note\": \"<b>a, b</b>\",\n  \"lines\": []\n}");
        assertThat(page.locator("main b")).hasCount(0);
        console.click("Delete");
        console.submit(Map.of(), "Delete", "69 dead");
    }

    /** @param reason the reason of each failure by its index; empty for none */
    private void sendAndFail(Map<String, Object> message, int count, IntFunction<String> reason) {
        api.post(QUEUE + "/messages/batch", Map.of("messages", Collections.nCopies(count, message)));
        var received = api.post(QUEUE + "/receive", Map.of("max", count, "wait", "20s"))
                .findValuesAsString("receipt");
        assertThat(received).hasSize(count);
        var fails = IntStream.range(0, count)
                .mapToObj(index -> reason.apply(index).isEmpty()
                        ? Map.of("receipt", received.get(index))
                        : Map.of("receipt", received.get(index), "reason", reason.apply(index)));
        api.post(QUEUE + "/settle", Map.of("fails", fails.toList()));
    }

    @Test
    void groupThatDeadLettersHaveFilledIsPurgedByItsExactName() {
        var send = QUEUE + "/messages?group=a%20%20b";
        api.put(QUEUE, "{groupMessagesMax: 1}");
        api.post(send, "{}");
        api.post(QUEUE + "/receipts/" + receive("ui.jobs").path("receipt").asString() + "/dead", "{}");
        console.open("queues?search=ui.jobs", "1 full group");
        console.open("queues/ui.jobs");

        console.click(console.row("a  b"), "Purge");
        assertThat(console.dialog().innerText()).contains("Type a  b to confirm");
        console.submit(Map.of("confirmed", "a  b"), "Purge", "1 message deleted.");

        assertThat(api.send("POST", send, "1").status()).isEqualTo(201);
    }

    /** Enters a blank in each filter of each destructive dialog. It is refused, or sent for the server to check. */
    @Test
    void blankFilterNeverWidensADestructiveAction() {
        api.put("/caches/ui.jobs", "{}");
        api.put("/caches/ui.jobs/entries/k", "1");
        api.put(QUEUE, "{}");
        addDeadLetter("ui.jobs", "timeout");
        api.post(QUEUE + "/messages?group=a", "{}");
        page.route("**/api/v1/**", route -> {
            if (route.request().method().equals("GET")) {
                route.fallback();
            } else {
                route.abort();
            }
        });

        console.open("queues/ui.jobs");
        assertBlanksAreRefused("Purge", "group");
        assertBlanksAreRefused("Pause", "group");
        assertBlanksAreRefused("Pause", "for");
        assertBlanksAreSent("Redrive all", "reason");
        assertBlanksAreRefused("Redrive all", "group");
        console.open("caches/ui.jobs");
        assertBlanksAreSent("Delete by prefix", "prefix");
    }

    private void assertBlanksAreRefused(String action, String filter) {
        for (var blank : List.of(" ", "\u00a0")) {
            console.click(action);
            console.field(filter).fill(blank);
            console.field("confirmed").all().forEach(field -> field.fill("ui.jobs"));

            console.field(filter).press("Enter");

            assertThat(console.dialog().getByRole(AriaRole.ALERT)).containsText("contains only spaces");
            page.keyboard().press("Escape");
        }
    }

    private void assertBlanksAreSent(String action, String filter) {
        for (var blank : List.of(" ", "\u00a0")) {
            console.click(action);
            console.field(filter).fill(blank);
            console.field("confirmed").all().forEach(field -> field.fill("ui.jobs"));

            var sent = page.waitForRequest(
                    request -> !request.method().equals("GET"),
                    () -> console.field(filter).press("Enter"));

            assertThat(sent.url() + sent.postData())
                    .as("%s in %s", filter, action)
                    .containsAnyOf(filter + '=' + encode(blank), "\"%s\":\"%s\"".formatted(filter, blank));
            console.dialog().getByRole(AriaRole.ALERT).waitFor();
            page.keyboard().press("Escape");
        }
    }
}
