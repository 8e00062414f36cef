package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Route;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.ResponseGate;
import io.holdfast.fixture.SecuredNode;
import io.holdfast.fixture.SharedCluster;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the console presents the diagnosis. Responses that this node cannot give, such as those of other releases,
 * are substituted in the browser.
 */
class ConsoleFindingsIT extends SecuredConsoleScenario {

    private static final String DIAGNOSIS = "/cluster/diagnosis";
    private static final String WELL = "Nothing needs attention.";
    private static final String UNAVAILABLE = "The diagnosis is unavailable.";
    private static final String EMPTY_REPORT = "{status: 'ok', missing: [], findings: [], omitted: {}}";

    @BeforeEach
    void signInAsAdministrator() {
        signIn(adminKey());
    }

    @Test
    void namesStayTextInThePageInLinksAndInCommands() {
        var queue = "-<b>it's</b> \"$(touch expanded)\" #?%41";
        var group = "-<img src=x>  `touch expanded` 'a'&b=!c";
        var path = "/queues/" + encode(queue);
        api.put(path, "{}");
        api.post(path + "/messages?group=" + encode(group), "{}");
        api.post(path + "/pause", Map.of("group", group));

        console.open("cluster", "The group %s of the queue %s is paused".formatted(group, queue));
        assertThat(page.locator("main b, main img")).hasCount(0);
        var command = page.locator("[data-code=queue-paused] .command").first().textContent();
        assertThat(command).startsWith("holdfast --url " + console.origin());
        console.click(console.finding(queue), "Show the group");
        assertThat(page.locator("h1")).hasText(queue);
        assertThat(console.field("group")).hasValue(group);

        var pasted = SecuredNode.shared()
                .launcher()
                .shell(
                        SharedCluster.COMMAND_LIMIT,
                        "HOLDFAST_KEY=" + adminKey() + " ./" + command + " && test ! -e expanded");

        assertThat(pasted.exitCode()).as(pasted.output()).isZero();
        assertThat(api.get(path + "/stats").path("pausedGroups").asInt(-1)).isZero();
    }

    @Test
    void resumeButtonResumesOnlyItsGroup() {
        api.put("/queues/hooks", "{}");
        List.of("acme", "zeta").forEach(group -> api.post("/queues/hooks/pause", Map.of("group", group)));
        console.open("cluster", "The group acme", "The group zeta");

        console.click(console.finding("The group zeta"), "Resume");
        console.submit(Map.of(), "Resume", "zeta in hooks was resumed.");

        console.awaitAbsent("The group zeta");
        console.await("The group acme");
    }

    @Test
    void omittedFindingsAreCountedAndTheirRowsKeepTheirFigures() {
        List.of("a", "b", "c", "d", "e", "f", "g").forEach(this::createWithDeadLetter);
        console.open("cluster", "2 more findings: dead letters.");
        assertThat(page.locator("[data-code=dead-letters]")).hasCount(5);

        console.click(console.finding("2 more findings"), "Show queues by dead letters");

        assertThat(page.locator("[aria-sort=descending]")).hasText("Dead");
        assertThat(page.locator("td[data-head=Dead]").allTextContents())
                .hasSize(7)
                .containsOnly("1");
        assertThat(page.locator("td .marked").allTextContents())
                .hasSize(5)
                .allMatch(mark -> mark.endsWith("dead letters"));
    }

    @Test
    void restrictedKeyGetsOnlyItsFindingsAndNoActions() {
        for (var queue : List.of("billing.jobs", "payroll.jobs")) {
            createWithDeadLetter(queue);
            api.post("/queues/" + queue + "/pause", "{}");
        }
        console.open("cluster", "The queue payroll.jobs has 1 dead letter.", "The queue payroll.jobs is paused");

        console.click("Sign out");
        console.await("This cluster requires an API key");
        var gate = new ResponseGate(page, "GET", DIAGNOSIS);
        console.signIn(createKey("billing", "reader", "queue:billing."));
        console.await("billing, reader", "Raft groups");
        assertThat(console.main().innerText()).doesNotContain("payroll");
        gate.deliver();

        console.await("The queue billing.jobs has 1 dead letter.", "The queue billing.jobs is paused");
        assertThat(console.main().innerText()).doesNotContain("payroll", UNAVAILABLE);
        assertThat(page.locator(".findings button")).hasCount(0);
        console.click(console.finding("billing.jobs"), "Show the dead letters");
        console.await("1 dead", "The reasons are shown to keys that may write");
    }

    @Test
    void linksLeadOnlyToPagesThatTheKeyMayUse() {
        substituteFindings(
                finding("group-saturated", "kind: 'raft-group', name: 'data-0'"),
                finding("limit-near", "kind: 'limit', name: 'sessions'"),
                finding("deadlocks", "kind: 'cluster', name: ''"),
                finding("key-expiring", "kind: 'keys', name: ''"),
                finding("write-back-stalled", "kind: 'cache', name: 'a/b'"),
                finding("schedule-late", "kind: 'queue', name: 'q', schedule: 'a?b'"));
        console.open("cluster", "About key-expiring");
        assertThat(linksOfFindings()).isEqualTo("#/load #/capacity #/waits #/keys #/caches/a%2Fb #/schedules/q/a%3Fb");

        console.click("Sign out");
        console.signIn(createKey("p", "reader", "queue:q"));

        console.await("p, reader", "About key-expiring");
        assertThat(linksOfFindings()).isEqualTo("#/schedules/q/a%3Fb");
    }

    private Object linksOfFindings() {
        return page.locator(".findings a").evaluateAll("links => links.map(link => link.hash).join(' ')");
    }

    @Test
    void findingsMarkOnlyTheRowsOfTheirSubjects() {
        api.put("/queues/q", "{}");
        for (var name : List.of("one", "two")) {
            api.put("/caches/" + name, "{}");
            api.put("/queues/q/schedules/" + name, "{cron: '@yearly', message: {text: 'x'}}");
            api.post("/queues/q/messages?group=" + name, "{}");
        }
        substituteFindings(
                finding("disk-low", "kind: 'node', name: 'n1'"),
                finding("leader-changes", "kind: 'raft-group', name: 'coordination'"),
                finding("write-back-stalled", "kind: 'cache', name: 'one'"),
                finding("limit-near", "kind: 'topic', name: 'two'"),
                finding("schedule-late", "kind: 'queue', name: 'q', schedule: 'one'"),
                finding("message-group-stuck", "kind: 'queue', name: 'q', group: 'two'"));

        assertThat(marksOn("cluster")).containsExactly("n1: disk low", "coordination: leader changes");
        assertThat(marksOn("caches")).containsExactly("one: write back stalled");
        assertThat(marksOn("queues")).containsExactly("q: schedule late", "q: message group stuck");
        assertThat(marksOn("queues/q")).containsExactly("two: message group stuck", "one: schedule late");
        assertThat(marksOn("schedules")).containsExactly("q: schedule late");
    }

    /** The first cell of each marked row, with the mark. */
    private List<Object> marksOn(String path) {
        console.open(path);
        var marks = page.locator(".marked");
        marks.first().waitFor();
        return marks.all().stream()
                .map(
                        mark -> mark.evaluate(
                                "mark => `${mark.closest('tr').cells[0].firstChild.textContent}: ${mark.textContent.slice(2)}`"))
                .toList();
    }

    @Test
    void reportOfALaterVersionIsShown() {
        substitute("""
                {status: 'fatal', missing: ['n7', 'n8'], omitted: {constructor: 3, 'only-counted': 1}, findings: [
                  {code: 'constructor', severity: 'fatal', subject: {kind: 'stream', name: 's'}, sinceMillis: 125000,
                   summary: 'The stream s has stopped.', remedy: 'Start it.', command: ['stream', 'start', '', '=s'],
                   docs: 'streams.md#stopped'}]}""");

        console.open(
                "cluster",
                "Fatal",
                "for 2 min 5 s",
                "The stream s has stopped.",
                "Start it.",
                "holdfast --url " + console.origin() + " stream start '' '=s'",
                "streams.md#stopped",
                "3 more findings: constructor.",
                "1 more finding: only counted.",
                "The findings of n7, n8 are missing.");

        assertThat(console.main().innerText()).doesNotContain(WELL);
        assertThat(page.locator(".findings a")).hasCount(0);
    }

    @Test
    void failedDiagnosisIsNeverShownAsHealthy() {
        substitute(EMPTY_REPORT);
        console.open("cluster", WELL);

        assertUnavailable(
                route -> route.fulfill(new Route.FulfillOptions().setStatus(500).setBody("{}")),
                "The node returned 500.");
        assertUnavailable(
                route -> route.fulfill(new Route.FulfillOptions().setBody("{}")), "The response is not a diagnosis.");
        assertUnavailable(Route::abort, "This node is not responding.");
        console.click("queues");
        console.await("All queues", UNAVAILABLE);

        substitute(EMPTY_REPORT);
        console.click("overview");
        console.await(WELL);
        assertThat(console.main().innerText()).doesNotContain(UNAVAILABLE);
    }

    private void assertUnavailable(Consumer<Route> failure, String cause) {
        page.route("**" + DIAGNOSIS, failure);
        console.await(UNAVAILABLE, cause);
        assertThat(console.main().innerText()).contains("Raft groups").doesNotContain(WELL);
    }

    @Test
    void firstPageDoesNotWaitForASlowDiagnosis() {
        var gate = new ResponseGate(page, "GET", DIAGNOSIS);

        console.open("cluster", "Raft groups", UNAVAILABLE, "There has been no response for");
        assertThat(console.main().innerText()).doesNotContain(WELL);

        gate.deliver();
        console.await("alerts.md#single-node");
        assertThat(console.main().innerText()).doesNotContain(UNAVAILABLE);
    }

    private void createWithDeadLetter(String queue) {
        api.put("/queues/" + queue, "{}");
        addDeadLetter(queue, "timeout");
    }

    private void substitute(String report) {
        page.route("**" + DIAGNOSIS, route -> route.fulfill(new Route.FulfillOptions().setBody(NodeApi.json(report))));
    }

    private void substituteFindings(String... findings) {
        substitute("{status: 'warning', missing: [], omitted: {}, findings: [" + String.join(", ", findings) + "]}");
    }

    private static String finding(String code, String subject) {
        return "{code: '%s', subject: {%s}, severity: 'warning', sinceMillis: 0, summary: 'About %s', remedy: '', docs: ''}"
                .formatted(code, subject, code);
    }
}
