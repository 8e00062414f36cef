package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import io.holdfast.fixture.ResponseGate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A dialog does what it shows, once, and stays usable. */
class ConsoleDialogsIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/ui.jobs";

    @BeforeEach
    void createQueue() {
        api.put(QUEUE, "{topic: 'ui.orders', match: ['a,b'], groupMessagesMax: 5, rate: {count: 10}}");
    }

    @Test
    void runningActionCannotBeCancelled() {
        api.post(QUEUE + "/messages", "1");
        console.open("queues");
        console.click("ui.jobs");
        var gate = new ResponseGate(page, "POST", "/purge");
        console.click("Purge");
        console.field("state").selectOption("ready");
        console.await("All ready messages of the whole queue ui.jobs, now 1");
        console.field("confirmed").fill("ui.jobs");
        console.click("Purge");
        gate.awaitHeld();

        assertThat(console.control("Cancel")).isDisabled();
        for (int i = 0; i < 3; i++) {
            page.keyboard().press("Escape");
        }
        page.goBack();
        console.await("All queues");
        assertThat(console.dialog()).containsText("Waiting for the response");

        gate.deliver();
        console.await("1 message deleted.");
        assertThat(console.dialog()).hasCount(0);
    }

    @Test
    void repetitionAfterALostResponseSendsOneMessageAndTheNextDialogAnother() {
        console.open("queues/ui.jobs");
        var gate = new ResponseGate(page, "POST", "/messages/batch");
        console.click("Send message");
        console.field("body").fill("1");
        console.click("Send");
        gate.lose();
        console.await("The change may have been made.");

        console.submit(Map.of("delay", "soon"), "Send", "is not a duration");
        console.submit(Map.of("delay", ""), "Send", "was sent.");
        assertThat(api.get(QUEUE + "/stats").path("ready").asInt()).isEqualTo(1);

        console.click("Send message");
        assertThat(page.locator(".notice")).hasCount(0);
        console.submit(Map.of("body", "1"), "Send", "was sent.");
        assertThat(api.get(QUEUE + "/stats").path("ready").asInt()).isEqualTo(2);
    }

    @Test
    void rejectedWriteIsExecutedAgain() {
        api.post(QUEUE + "/pause", "{send: true}");
        console.open("queues/ui.jobs");
        console.click("Send message");
        console.submit(Map.of("body", "1"), "Send", "paused");
        console.dialog().locator(".problem").waitFor();

        api.post(QUEUE + "/resume", "{}");

        console.submit(Map.of(), "Send", "was sent.");
    }

    @Test
    void settingsAcceptCommasAndUnlimitedAndOnlyEditedOnesAreSent() {
        console.open("queues/ui.jobs");
        console.click("Edit settings");
        var edits = Map.of("match", "a,b\neu.*.paid, refund.#", "rate", "unlimited", "groupMessagesMax", "Unlimited");

        var request = page.waitForRequest(
                one -> one.method().equals("PATCH"), () -> console.submit(edits, "Save", "were saved."));

        assertThat(request.postData())
                .isEqualTo("{\"groupMessagesMax\":null,\"rate\":null,\"match\":[\"a,b\",\"eu.*.paid\",\"refund.#\"]}");
    }

    @Test
    void groupIsTrimmedButNeverToTheWholeQueue() {
        console.open("queues/ui.jobs");
        console.click("Pause");

        console.submit(Map.of("group", " "), "Pause", "Message group contains only spaces.");
        console.submit(Map.of("group", "acme "), "Pause", "is paused.");

        assertThat(api.get(QUEUE + "/groups?paused=true").findValuesAsString("group"))
                .containsExactly("acme");
        assertThat(api.get(QUEUE + "/stats").path("receivingPaused").asBoolean())
                .isFalse();
    }

    @Test
    void errorAndButtonsOfALongDialogAreInView() {
        console.open("queues");
        console.click("Create queue");
        console.field("name").fill("ui.new");
        console.field("shards").fill("many");
        console.field("shards").press("Enter");

        for (int width : new int[] {1280, 390}) {
            page.setViewportSize(width, 800);
            for (var part : List.of(console.dialog().locator(".problem"), console.control("Create"))) {
                assertThat(part).isInViewport(new IsInViewportOptions().setRatio(1));
            }
        }
    }
}
