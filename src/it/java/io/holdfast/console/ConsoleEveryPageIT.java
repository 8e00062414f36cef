package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.holdfast.testing.ProveOnly;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks what must hold for every page of the console, with one resource of each kind. */
class ConsoleEveryPageIT extends ConsoleScenario {

    private static final String MARKUP = "<img src=x onerror=\"document.title=0\">";
    private static final Pattern CURL = Pattern.compile("curl -sL '.+?/api/v1(.+)'");
    private static final int PHONE_WIDTH = 390;

    /** The only axe rules that depend on the viewport width or the colour scheme. */
    private static final List<String> VISUAL_RULES =
            List.of("color-contrast", "link-in-text-block", "scrollable-region-focusable", "target-size");

    /** Maps each page to a text that it must show. */
    private final Map<String, String> pages = new LinkedHashMap<>();

    @BeforeEach
    void createContent() {
        var worker = openSessionWithMarkup("ui-worker");
        addLockPages(worker);
        addQueuePages();
        addCachePages();
        addCoordinationPages(worker);
        pages.put("keys", "Authentication is off");
        pages.put("load", "Busiest locks");
        pages.put("capacity", "state-memory");
        pages.put("help", "Swagger UI");
    }

    private String openSessionWithMarkup(String name) {
        return api.post("/sessions", Map.of("name", name, "ttl", "10m", "metadata", Map.of("host", MARKUP)))
                .path("session")
                .asString();
    }

    private void addLockPages(String worker) {
        var acquire = "/locks/ui.ledger/acquire?poll=0s";
        api.post(acquire, Map.of("session", worker, "owner", MARKUP, "comment", MARKUP));
        var waiter = Map.of("session", openSession("ui-web"), "owner", "frontend@web-1.example.com", "wait", "5m");
        var ticket = api.post(acquire, waiter).path("ticket").asString();

        pages.put("events?prefix=ui.", MARKUP);
        pages.put("locks?prefix=ui.", MARKUP);
        pages.put("locks/ui.ledger", MARKUP + " holds this lock");
        pages.put("waits", "ui.ledger");
        pages.put("waits/" + ticket, "Because " + MARKUP + " has held ui.ledger");
        pages.put("sessions?prefix=ui-", "host " + MARKUP);
        pages.put("sessions/" + worker, MARKUP);
    }

    private void addQueuePages() {
        api.put("/queues/ui.jobs", "{failuresMax: 1}");
        api.post("/queues/ui.jobs/messages", Map.of("to", MARKUP));
        var dead = api.post("/queues/ui.jobs/receive", "{consumer: 'mailer', wait: '20s'}")
                .at("/messages/0");
        api.post("/queues/ui.jobs/receipts/" + dead.path("receipt").asString() + "/fail", Map.of("reason", MARKUP));
        var delayed = Map.of("text", MARKUP, "group", "<b>g</b>", "delay", "1h");
        api.post("/queues/ui.jobs/messages/batch", Map.of("messages", List.of(delayed)));
        api.put("/queues/ui.jobs/schedules/yearly", Map.of("cron", "@yearly", "message", Map.of("text", MARKUP)));

        pages.put("cluster", "The queue ui.jobs has 1 dead letter.");
        pages.put("queues?prefix=ui.", "ui.jobs");
        pages.put("queues/ui.jobs", "failures: " + MARKUP);
        pages.put("queues/ui.jobs/" + dead.path("id").asString(), MARKUP);
        pages.put("schedules", "All schedules");
        pages.put("topics", "All topics");
    }

    private void addCachePages() {
        var key = encode("<b>a/b</b>");
        api.put("/caches/ui.users", "{}");
        api.put("/caches/ui.users/entries/" + key, List.of(MARKUP));

        pages.put("caches?prefix=ui.", "ui.users");
        pages.put("caches/ui.users", "<b>a/b</b>");
        pages.put("caches/ui.users/" + key, "Home node:");
    }

    private void addCoordinationPages(String worker) {
        api.put("/semaphores/ui.exports", "{permits: 2}");
        api.post("/semaphores/ui.exports/acquire", Map.of("session", worker, "owner", MARKUP));
        api.post("/elections/ui.boss/campaign", Map.of("session", worker, "candidate", "worker", "value", MARKUP));
        api.put("/groups/ui.api/members/w1", Map.of("session", worker, "value", MARKUP));

        pages.put("semaphores", "ui.exports");
        pages.put("semaphores/ui.exports", MARKUP);
        pages.put("elections", MARKUP);
        pages.put("elections/ui.boss", "worker leads.");
        pages.put("groups", "ui.api");
        pages.put("groups/ui.api", MARKUP);
    }

    @Test
    void pagesEscapeUserTextShowWorkingCommandsAndContactNoOtherHost() {
        var errors = new ArrayList<String>();
        var requested = new ArrayList<String>();
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error")) {
                errors.add(message.text() + " at " + message.location());
            }
        });
        page.onRequest(request -> requested.add(request.url()));

        pages.forEach((path, text) -> {
            console.open(path, text);
            assertThat(page.locator("main img, main b").count())
                    .as("elements made of text at %s", path)
                    .isZero();
            assertThat(curlCommands()).as(path).allSatisfy(this::execute);
        });

        assertThat(errors).isEmpty();
        assertThat(requested).isNotEmpty().allMatch(url -> url.startsWith(console.origin() + '/'));
    }

    private List<String> curlCommands() {
        var buttons = (Integer) console.control("curl").evaluateAll("all => all.map(one => one.click()).length");
        var commands = page.locator("pre.command");
        if (buttons > 0) {
            commands.nth(buttons - 1).waitFor();
        }
        return commands.allTextContents();
    }

    private void execute(String curl) {
        var command = CURL.matcher(curl);
        assertThat(command.matches()).as(curl).isTrue();
        api.get(command.group(1).replace("wait=20s", "wait=0s"));
    }

    @Test
    @ProveOnly
    void pagesHaveNoSeriousAccessibilityViolations() throws IOException {
        page.addInitScript(ConsoleTools.file("axe-core/axe.min.js"));
        pages.forEach((path, text) -> {
            display(1280, ColorScheme.LIGHT);
            console.open(path, text);
            assertThat(violations(Map.of())).as(path).isEmpty();

            display(PHONE_WIDTH, ColorScheme.DARK);
            assertThat(violations(Map.of("runOnly", VISUAL_RULES)))
                    .as("%s, narrow and dark", path)
                    .isEmpty();
            assertThat((Integer) page.evaluate("document.documentElement.scrollWidth"))
                    .as("width of %s", path)
                    .isLessThanOrEqualTo(PHONE_WIDTH);
        });
    }

    private void display(int width, ColorScheme colours) {
        page.setViewportSize(width, 800);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(colours));
    }

    /** The serious and critical violations that axe-core reports. */
    private String violations(Map<String, Object> options) {
        return (String) page.evaluate("""
                async options => (await axe.run(options)).violations
                  .filter(one => ['serious', 'critical'].includes(one.impact))
                  .map(one => `${one.id}: ${one.nodes.map(node => node.html + ' ' + node.failureSummary)}`)
                  .join()""", options);
    }
}
