package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Renews docs/images/console-*.png, on a cluster of its own. Runs only with {@code -Dholdfast.screenshots=true}. */
@InBrowser
@EnabledIfSystemProperty(named = "holdfast.screenshots", matches = "true")
class ConsoleScreenshotsIT {

    private static final Path IMAGES = Path.of("docs/images");
    private static final int WIDTH = 1360;
    private static final int TRAFFIC_SECONDS = 60;
    private static final int CUSTOMERS = 5;
    private static final int PRODUCTS = 200;

    private final Random random = new Random(1);
    private Launcher launcher;
    private Page page;
    private ConsolePage console;
    private NodeApi api;

    @BeforeEach
    void startCluster(Page page, @TempDir Path home) throws IOException {
        launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        launcher.set("HOLDFAST_CLUSTER_NAME", "shop");
        launcher.set("HOLDFAST_HISTORY_INTERVAL", "2s");
        var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up");
        assertThat(up.exitCode()).as(up.output()).isZero();
        this.page = page;
        console = new ConsolePage(page, "http://127.0.0.1:" + launcher.httpPort(1));
        api = new NodeApi(launcher.httpPort(1));
    }

    @AfterEach
    void stopCluster() {
        launcher.run(SharedCluster.COMMAND_LIMIT, "down");
    }

    @Test
    void screenshotsAreRenewed() {
        var export = openSession("nightly-export");
        acquire("ledger", export, "nightly-export", "closing December");
        runShop();
        console.open("cluster", "Raft groups", "Nothing needs attention.");
        save("cluster", 960);

        showQueue();
        showWaits(openSession("billing"), openSession("checkout"));
        showEntry();
    }

    /** Generates traffic for the charts. */
    private void runShop() {
        api.put("/queues/payments", "{}");
        api.put("/caches/products", "{}");
        var session = openSession("shop");
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TRAFFIC_SECONDS);
        while (System.nanoTime() - end < 0) {
            var lock = "order." + random.nextInt(1_000);
            var token = acquire(lock, session, "shop", "checkout").required("token");
            var product = "/caches/products/entries/product-" + random.nextInt(PRODUCTS);
            if (api.send("GET", product, "").status() == 404) {
                api.put(product, Map.of("price", random.nextInt(100)));
            }
            api.post("/queues/payments/messages?group=customer-" + random.nextInt(CUSTOMERS), Map.of("order", lock));
            if (random.nextInt(20) > 0) {
                api.delete(receive());
            }
            api.post("/locks/" + lock + "/release", Map.of("session", session, "token", token));
            page.waitForTimeout(random.nextInt(150));
        }
    }

    private void showQueue() {
        settle("dead", Map.of("reason", "unknown VAT id"));
        settle("dead", Map.of("reason", "unknown VAT id"));
        settle("fail", Map.of("reason", "tax service timed out", "delay", "5m"));
        console.open("queues/payments", "unknown VAT id", "tax service timed out");
        save("queue", 884);
    }

    private void showWaits(String billing, String checkout) {
        var pod = "billing-7d9f8b6c5-x2k4p";
        acquire("invoice.42", billing, pod, "monthly run");
        acquire("ledger", billing, pod, "monthly run");
        var ticket = acquire("invoice.42", checkout, "checkout-2", "refund")
                .path("ticket")
                .asString();
        console.open("waits/" + ticket, "closing December");
        save("waits", 720);
    }

    /** Two nodes share a copy, a third writes, and one of the two reads again. */
    private void showEntry() {
        api.put("/caches/products/entries/teapot", "{price: 24}");
        console.open("caches/products/teapot");
        readThrough("n1");
        readThrough("n2");
        console.click("Write through n3");
        console.submit(Map.of("value", "{\"price\":19}"), "Write", "teapot was written");
        readThrough("n1");
        console.open("caches/products/teapot", "Transitions");
        save("entry", 960);
    }

    private void readThrough(String node) {
        page.waitForResponse(
                response -> response.url().contains("/probe"), () -> console.click("Read through " + node));
    }

    private void settle(String outcome, Map<String, String> body) {
        api.post(receive() + '/' + outcome, body);
    }

    /** Returns the path of the receipt. */
    private String receive() {
        var receipt = api.post("/queues/payments/receive", "{wait: '20s'}").requiredAt("/messages/0/receipt");
        return "/queues/payments/receipts/" + receipt.asString();
    }

    private String openSession(String name) {
        return api.post("/sessions", Map.of("name", name, "ttl", "10m"))
                .path("session")
                .asString();
    }

    private JsonNode acquire(String lock, String session, String owner, String comment) {
        return api.post(
                "/locks/" + lock + "/acquire?poll=0s",
                Map.of("session", session, "owner", owner, "comment", comment, "wait", "5m"));
    }

    private void save(String name, int height) {
        page.setViewportSize(WIDTH, height);
        page.screenshot(new Page.ScreenshotOptions().setPath(IMAGES.resolve("console-" + name + ".png")));
    }
}
