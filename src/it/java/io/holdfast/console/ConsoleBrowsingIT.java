package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends, browses and deletes the messages of a queue through the console. */
class ConsoleBrowsingIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/.ui";

    @BeforeEach
    void createQueue() {
        api.put(QUEUE, "{visibility: '1h'}");
    }

    @Test
    void messagesAreSentBrowsedAndDeleted() {
        var early = IntStream.range(0, 10).mapToObj(index -> Map.of("text", "early-" + index));
        api.post(QUEUE + "/messages/batch", Map.of("messages", early.toList()));
        console.open("queues/.ui", "early-9");

        console.click("Send message");
        console.submit(Map.of("body", "{"), "Send", "This is not valid JSON");
        console.submit(Map.of("body", "{\"id\":1234567890123456789}", "attributes", "city"), "Send", "as name=value");
        console.submit(Map.of("attributes", "city=Zürich", "delay", "soon"), "Send", "is not a duration");
        console.submit(Map.of("delay", "1h"), "Send", "was sent.");

        console.click("Next page");
        console.await("{\"id\":1234567890123456789}", "application/json", "city=Zürich");
        console.awaitAbsent("early-");
        console.click("Delete");
        assertThat(api.get(QUEUE + "/stats").path("delayed").asInt()).isOne();
        console.submit(Map.of(), "Delete", "was deleted.");
        assertThat(api.get(QUEUE + "/stats").path("delayed").asInt()).isZero();
        console.click("Previous page");
        console.await("early-0");
    }

    @Test
    void bodiesAreShownAsSentOneLineEach() {
        var json = "{\"orderId\":1234567890123456789,\"price\":10.10,\"body\":[\",}\"]}";
        var send = QUEUE + "/messages?group=busy";
        api.send("POST", send, json);
        api.send("POST", send, "x".repeat(200_000) + "END", "Content-Type", "text/plain");
        api.post(QUEUE + "/messages/batch", "{messages: [{group: 'busy', base64: 'iVD/', contentType: 'image/png'}]}");
        receive(".ui");

        console.open("queues/.ui", json, "image/png", "base64: iVD/");

        console.awaitAbsent("xxxx", "Message groups blocked");
        console.click("Show 195 KiB");
        console.await("xEND");
    }

    @Test
    void retryInARowRedrivesOnlyTheMessagesOfThatRow() {
        List.of("timeout", "timeout after charge", "timeout after charge")
                .forEach(reason -> addDeadLetter(".ui", reason));
        console.open("queues/.ui", "Retry 2");

        console.click("Retry 1");
        console.submit(Map.of(), "Retry", "1 message is ready again.");

        assertThat(api.get(QUEUE + "/messages?state=dead").findValuesAsString("reason"))
                .containsExactly("timeout after charge", "timeout after charge");
    }

    @Test
    void delayedMessageIsDeliveredNow() {
        api.post(QUEUE + "/messages?delay=150m", "{}");
        console.open("queues/.ui", "its due time, in 2 h");

        console.click("Deliver now");
        console.submit(Map.of(), "Deliver now", "is ready.");

        assertThat(receive(".ui").has("receipt")).isTrue();
    }

    @Test
    void consumersAtAllNodesAreListedWithTheirNodes() {
        var nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> new NodeApi(SharedCluster.launcher().httpPort(node)))
                .toList();
        for (var node : nodes) {
            api.post(QUEUE + "/messages", "{}");
            node.post(QUEUE + "/receive", "{consumer: 'mailer', wait: '20s', visibility: '1h'}");
        }
        var waiting = CompletableFuture.supplyAsync(
                () -> Eventually.until(
                        Duration.ofMinutes(2),
                        "a message for the indexer",
                        () -> nodes.getLast().post(QUEUE + "/receive", "{consumer: 'indexer', wait: '20s'}"),
                        received -> received.has("messages")),
                Thread::startVirtualThread);

        console.open("queues/.ui");

        assertThat(cell("mailer", "Nodes")).hasText("n1, n2, n3");
        assertThat(cell("mailer", "In flight")).hasText("3");
        assertThat(cell("indexer", "Nodes")).hasText("n3");
        assertThat(cell("indexer", "Waiting receives")).hasText("1");
        api.post(QUEUE + "/messages", "{}");
        assertThat(waiting.join().path("messages")).hasSize(1);
    }

    private Locator cell(String row, String column) {
        return console.row(row).locator("[data-head='" + column + "']");
    }
}
