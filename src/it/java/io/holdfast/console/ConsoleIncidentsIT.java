package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Resolves incidents among 1,000 queues. From the first page, one click opens the queue, and a second one the remedy.
 * The node is not shared, because the queues of other tests would have findings too.
 */
@Order(Order.DEFAULT)
class ConsoleIncidentsIT extends ConsoleScenario {

    private static final int QUEUES = 1_000;
    private static final int CONCURRENCY = 50;

    private static Launcher launcher;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up", "--nodes", "1");
        assertThat(up.exitCode()).as(up.output()).isZero();
        var node = new NodeApi(launcher.httpPort(1));
        var created = IntStream.range(0, QUEUES)
                .mapToObj("/queues/team-%03d"::formatted)
                .gather(Gatherers.mapConcurrent(
                        CONCURRENCY, path -> node.send("PUT", path, "{}").status()));
        assertThat(created).containsOnly(201);
    }

    @AfterAll
    static void stop() {
        launcher.run(SharedCluster.COMMAND_LIMIT, "down");
    }

    @Override
    int port() {
        return launcher.httpPort(1);
    }

    /** The queue rejects publications although it has fewer bytes than its limit. */
    @Test
    void fullSubscriptionGetsAHigherLimit() {
        api.put("/queues/warehouse", "{topic: 'orders', bytesMax: 1048576}");
        var order = '"' + "x".repeat(100_000) + '"';
        Eventually.until(() -> post("/topics/orders/messages", order) == 429);
        console.open("queues?search=warehouse");
        assertThat(console.row("warehouse").locator(".mark").first()).containsText("full");
        console.open("topics/orders", "warehouse is full");

        console.open("cluster", "The queue warehouse is full, so matching publications to its topic are rejected.");
        console.click(console.finding("warehouse is full"), "Show the queue");
        console.await("matching publications to orders are rejected");
        console.click("Change limits");
        console.submit(Map.of("bytesMax", "1 GiB"), "Save", "were saved.");

        Eventually.until(() -> post("/topics/orders/messages", order) == 201);
        awaitNoFindingAbout("warehouse");
    }

    @Test
    void floodingTenantIsPausedPurgedAndLimited() {
        sendToGroups(index -> "a" + index);
        sendToGroups(index -> "b" + index);
        IntStream.range(0, 12).forEach(_ -> sendToGroups(_ -> "zeta"));

        console.open("cluster", "The group zeta of the queue team-998 has 1200 ready messages");
        console.click(console.finding("team-998"), "Show the group");
        console.await("message group dominant");
        console.click(console.row("zeta"), "Pause");
        console.field("what").selectOption("both");
        console.submit(Map.of(), "Pause", "zeta in team-998 is paused.");
        assertThat(post("/queues/team-998/messages?group=zeta", "1")).isEqualTo(409);
        assertThat(post("/queues/team-998/messages?group=a1", "1")).isEqualTo(201);

        console.click(console.row("zeta"), "Purge");
        console.submit(Map.of("confirmed", "zeta"), "Purge", "1,200 messages deleted.");
        console.await("201 messages ready");
        console.click("Limit each group");
        console.submit(Map.of("groupMessagesMax", "3"), "Save", "were saved.");
        console.click(console.row("zeta"), "Resume");
        console.submit(Map.of(), "Resume", "zeta in team-998 was resumed.");

        assertThat(IntStream.range(0, 4).map(_ -> post("/queues/team-998/messages?group=zeta", "1")))
                .containsExactly(201, 201, 201, 429);
        assertThat(post("/queues/team-998/messages?group=a1", "1")).isEqualTo(201);
        console.open("cluster", "The group zeta of the queue team-998 rejects messages");
        // The group a1 has reached the new limit too.
        api.post("/queues/team-998/purge", "{}");
        awaitNoFindingAbout("team-998");
    }

    private void sendToGroups(IntFunction<String> group) {
        var messages = IntStream.range(0, 100).mapToObj(index -> Map.of("body", index, "group", group.apply(index)));
        api.post("/queues/team-998/messages/batch", Map.of("messages", messages.toList()));
    }

    @Test
    void deadLetterIsRetried() {
        var id = addDeadLetter("team-999", "timeout");
        console.open("queues", "team-000");
        console.click("Dead");
        assertThat(page.locator("td").first()).hasText("team-999");

        console.open("cluster", "The queue team-999 has 1 dead letter.");
        console.click(console.finding("team-999"), "Show the dead letters");
        console.click(console.row(id), "Retry");
        console.submit(Map.of(), "Retry", "1 message is ready again.");

        assertThat(api.get("/queues/team-999/messages/" + id).path("state").asString())
                .isEqualTo("ready");
        awaitNoFindingAbout("team-999");
    }

    @Test
    void scheduleIsFoundAndShowsItsMessage() {
        api.put("/queues/team-500/schedules/leap", """
                {cron: '30 2 29 2 *', zone: 'Europe/Berlin',
                 message: {body: {kind: '<b>'}, attributes: {city: 'Bern'}}}""");

        console.open("schedules", "team-500", "-02-29 02:30:00 +01:00");
        console.click("leap");

        console.await("Bern");
        assertThat(console.main().innerText()).contains("{\n  \"kind\": \"<b>\"\n}");
        api.delete("/queues/team-500/schedules/leap");
    }

    private int post(String path, String json) {
        return api.send("POST", path, json).status();
    }

    private void awaitNoFindingAbout(String queue) {
        console.open("cluster", "alerts.md#single-node");
        assertThat(console.main()).not().containsText(Pattern.compile("is unavailable|are missing|" + queue));
    }
}
