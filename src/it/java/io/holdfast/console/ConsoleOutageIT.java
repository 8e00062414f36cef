package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.ResponseGate;
import io.holdfast.fixture.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses the console while nodes or shards are unavailable. */
class ConsoleOutageIT extends ConsoleScenario {

    private static final String QUEUE = "/queues/ui.jobs";

    private final List<String> killed = new ArrayList<>();
    private Launcher launcher;
    private String leader;
    private String own;

    @BeforeEach
    void findNodes() {
        launcher = SharedCluster.launcher();
        leader = SharedCluster.leader();
        own = "n" + SharedCluster.follower();
    }

    @AfterEach
    void startKilledNodes() {
        if (!killed.isEmpty()) {
            killed.forEach(node -> run("start", node));
            killed.clear();
            SharedCluster.awaitStable();
        }
    }

    /** One failover serves all tabs, because each costs a node start. */
    @Test
    void failoverNeitherRepeatsNorLosesAnActionAndIsShownWithoutReloading() {
        api.put(QUEUE, "{shards: 3}");
        var overview = newTab();
        overview.open("cluster", leader + " leads");
        var events = newTab();
        events.open("events?types=queue.created&prefix=ui.", "ui.jobs");
        var createdAt = events.main().locator("tr:has-text('ui.jobs') time").first();
        var time = createdAt.getAttribute("title");
        var creation = newTab();
        creation.open("queues");
        creation.click("Create queue");
        var group = groupLedBy(leader);
        console.open("queues/ui.jobs");
        var gate = new ResponseGate(page, "POST", QUEUE + "/messages/batch");
        console.click("Send message");
        console.field("body").fill("1");
        console.field("group").fill(group);
        console.click("Send");
        gate.awaitHeld();

        kill(leader);

        gate.lose();
        creation.submit(Map.of("name", "ui.created"), "Create", "ui.created was created.");
        assertThat(console.dialog().getByRole(AriaRole.ALERT)).isVisible();
        console.submit(Map.of(), "Send", "was sent.");
        assertThat(api.get(QUEUE + "/messages").path("messages")).hasSize(1);
        console.await("Consumers at " + leader + " are not included.");
        overview.await("2 of 3 nodes are up", "alerts.md#node-down", "Start " + leader + ", or repair its network");
        assertThat(overview.main()).containsText(Pattern.compile("(?!" + leader + ")n\\d leads"));
        events.await("ui.created");
        assertThat(createdAt).hasAttribute("title", time);
    }

    /** A message group whose shard the node leads. Each node leads one of the three. */
    private String groupLedBy(String node) {
        for (int i = 0; ; i++) {
            api.post(QUEUE + "/messages?group=g" + i, "1");
            var shards = api.get(QUEUE + "/stats").path("shards");
            api.post(QUEUE + "/purge", "{}");
            if (shards.valueStream()
                    .anyMatch(shard -> shard.path("ready").asInt() == 1
                            && shard.path("leader").asString().equals(node))) {
                return "g" + i;
            }
            assertThat(i).as("groups tried for %s: %s", node, shards).isLessThan(50);
        }
    }

    @Test
    void nodeWithoutAMajorityShowsItsLocalView() {
        console.open("cluster", leader + " leads");

        Stream.of("n1", "n2", "n3").filter(node -> !node.equals(own)).forEach(this::kill);

        console.await(own + " has no leader.", "1 of 3 nodes is up", "sees no connected majority", "Critical");
        page.navigate(console.url("events"));
        console.await(own + " knows no leader of coordination.");
        page.navigate(console.url("locks"));
        console.await(own + " cannot reach a majority of the cluster.");
        startKilledNodes();
        console.await("All locks");
    }

    /** Three nodes cannot lose one shard alone, so the responses are changed to those of a larger cluster. */
    @Test
    void queueWithAnUnavailableShardKeepsItsPageAndNamesTheShard() {
        api.put(QUEUE, "{shards: 3}");
        addDeadLetter("ui.jobs", "timeout");
        api.post(QUEUE + "/messages", "1");
        reportUnavailableShard("/stats");
        reportUnavailableShard("/consumers");
        page.route(
                Pattern.compile(QUEUE + "/(messages|groups)(\\?|$)"),
                route -> route.fulfill(new Route.FulfillOptions()
                        .setStatus(503)
                        .setBody(NodeApi.json("{status: 503, code: 'no-leader', detail: 'data-1 has no leader'}"))));

        console.open("queues/ui.jobs", "1 message ready", "The counts exclude unavailable shards: 1.");

        console.await("data-1 has no leader");
        console.awaitAbsent("cannot reach a majority", "No messages");
        assertThat(console.control("Pause")).isVisible();
    }

    private void reportUnavailableShard(String path) {
        page.route(Pattern.compile(QUEUE + path), route -> {
            var body = api.get(QUEUE + path).asObject();
            assertThat(body.required("unavailable")).isEmpty();
            body.putArray("unavailable").add(1);
            route.fulfill(new Route.FulfillOptions().setBody(body.toString()));
        });
    }

    private ConsolePage newTab() {
        return new ConsolePage(page.context().newPage(), console.origin());
    }

    private void kill(String node) {
        killed.add(node);
        run("kill", node);
    }

    private void run(String command, String node) {
        var outcome = launcher.run(SharedCluster.COMMAND_LIMIT, command, node);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }
}
