package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dead letters are grouped by their cause, and a retry takes only those that it names. */
class ConsoleDeadLettersIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/ui.dead";
    private static final String STATUS = "Request failed with status code ";

    @BeforeEach
    void createQueue() {
        api.put(QUEUE, "{failuresMax: 1, visibility: '1h'}");
    }

    private void fail(int count, IntFunction<String> failure) {
        var bodies = IntStream.range(0, count).mapToObj(i -> Map.of("body", i)).toList();
        api.post(QUEUE + "/messages/batch", Map.of("messages", bodies));
        var receipts = api.post(QUEUE + "/receive", Map.of("max", count, "wait", "20s"))
                .findValuesAsString("receipt");
        var fails = IntStream.range(0, count)
                .mapToObj(i -> Map.of("receipt", receipts.get(i), "reason", failure.apply(i)))
                .toList();
        api.post(QUEUE + "/settle", Map.of("fails", fails));
    }

    private List<String> remainingFailures() {
        return api.get(QUEUE + "/messages?state=dead").findValuesAsString("failure");
    }

    @Test
    void codesSeparateFailuresButIdentifiersAndStackFramesDoNot() {
        fail(5, i -> "Customer " + new UUID(31L * i, -i) + " not found");
        fail(4, i -> "Traceback (most recent call last):\n  File \"" + "a".repeat(i) + ".py\"\nKeyError: 'id'");
        fail(5, i -> STATUS + (i < 3 ? 503 : 404));
        fail(1, _ -> "Traceback (most recent call last):\n  File \"a.py\"\nTimeoutError");
        console.open("queues/ui.dead");

        assertThat(page.locator("[data-head=Failure]")).hasText(new String[] {
            "Customer # not found", "KeyError: 'id'", STATUS + 503, STATUS + 404, "TimeoutError"
        });
        console.click(console.row(STATUS + 503), "Retry 3");
        assertThat(console.dialog()).containsText("Failure: " + STATUS + 503);
        console.submit(Map.of(), "Retry", "3 messages are ready again.");

        assertThat(remainingFailures()).hasSize(12).doesNotContain(STATUS + 503);
    }

    @Test
    void indentedLinesSeparateFailuresUnlessTheyAreFrames() {
        fail(5, i -> "Rejected: {\n  \"status\": " + (i < 3 ? 503 : 404) + "\n}\n    at send" + "s".repeat(i));
        console.open("queues/ui.dead");

        assertThat(page.locator("[data-head=Failure]"))
                .hasText(new String[] {"Rejected: { \"status\": 503 }", "Rejected: { \"status\": 404 }"});
    }

    @Test
    void similarDeadLettersAreFoundBeyondTheFirstPageByTheirWholeFailure() {
        var others = List.of("order 7: 404", "order 8: 503 after the charge");
        fail(100, i -> "order " + i + ": 503");
        fail(12, i -> i < 2 ? others.get(i) : "order " + i + ": 503");
        console.open("queues/ui.dead");

        console.click("Retry similar");
        console.await("Retry 110 messages");
        console.submit(Map.of(), "Retry", "110 messages are ready again.");

        assertThat(remainingFailures()).isEqualTo(others);
    }

    @Test
    void redriveReportsAnEmptyMatchAndCanBeStoppedAfterAReload() {
        fail(100, _ -> "timeout");
        console.open("queues/ui.dead");
        console.click("Redrive all");
        console.submit(Map.of("reason", "other"), "Redrive", "Nothing was redriven");
        console.submit(Map.of("reason", "", "perSecond", "1"), "Redrive", "Redrive started.");

        console.open("queues/ui.dead", "Redrive in progress");
        console.click("Stop redrive");
        console.submit(Map.of(), "Stop redrive", "The last redrive was stopped");

        assertThat(api.send("GET", QUEUE + "/redrive", "").code()).isEqualTo("redrive-unknown");
        assertThat(remainingFailures()).isNotEmpty();
    }
}
