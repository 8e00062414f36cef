package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Browser;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests how the console presents the diagnosis, on a node that requires keys. Responses that this node cannot give,
 * such as those of other releases, are substituted in the browser.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.INTERFACES)
class ConsoleFindingsIT {

    private static final String WELL = "Nothing needs attention.";
    private static final String UNAVAILABLE = "The diagnosis is unavailable.";
    private static final String EMPTY_REPORT = "Response.json({status: 'ok', missing: [], findings: [], omitted: {}})";

    /** Functions that use the key of the page. */
    private static final String API = """
            const {call, key, path} = await import('./api.js');
            const post = (to, body) => call('POST', to, {body});
            const create = queue => call('PUT', path`/queues/${queue}`, {body: {}});
            const deadLetter = async queue => {
              const of = path`/queues/${queue}`;
              await post(`${of}/messages`, {});
              const {messages: [{receipt}]} = await post(`${of}/receive`, {wait: '20s'});
              await post(`${of}/receipts/${receipt}/dead`, {});
            };
            """;

    @TempDir
    private static Path home;

    @TempDir
    private static Path profile;

    private static Browser browser;
    private static Launcher launcher;
    private static ConsolePage page;
    private static String adminKey;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.startIfInstalled(profile);
        launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        launcher.set("HOLDFAST_SECURITY_AUTHENTICATION", "required");
        var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up", "--nodes", "1");
        assertThat(up.exitCode()).as(up.output()).isZero();
        adminKey = Files.readString(home.resolve(".holdfast/admin-key")).strip();
        page = new ConsolePage(browser, "http://127.0.0.1:" + launcher.httpPort(1));
    }

    @AfterAll
    static void end() {
        if (browser != null) {
            browser.close();
        }
        if (launcher != null) {
            launcher.run(SharedCluster.COMMAND_LIMIT, "down");
        }
    }

    @BeforeEach
    void openAsAdministrator() {
        browser.reset();
        page.open("help");
        useKey(adminKey);
    }

    @AfterEach
    void deleteQueues() {
        useKey(adminKey);
        page.run(
                API
                        + "for (const {queue} of (await call('GET', '/queues')).queues) await call('DELETE', path`/queues/${queue}`);");
    }

    @Test
    void namesStayTextInThePageInLinksAndInCommands() {
        var queue = "-<b>it's</b> \"$(touch expanded)\" #?%41";
        var group = "-<img src=x>  `touch expanded` 'a'&b=!c";
        var names = "const queue = %s, group = %s;".formatted(json(queue), json(group));
        page.run(API + names + """
                await create(queue);
                await post(path`/queues/${queue}/messages` + `?group=${encodeURIComponent(group)}`, {});
                await post(path`/queues/${queue}/pause`, {group});""");

        page.open("cluster", "The group %s of the queue %s is paused".formatted(group, queue));
        assertThat(strings("main b, main img")).isEmpty();
        var command = strings("[data-code=queue-paused] .command").getFirst();
        assertThat(command).startsWith("holdfast --url http://127.0.0.1:");
        page.clickInFinding(queue, "Show the group");
        page.await("Browse messages");
        assertThat(strings("h1")).containsExactly(queue);
        assertThat(page.run("return document.querySelector('[name=group]').value;")
                        .asString())
                .isEqualTo(group);

        var pasted = launcher.shell(SharedCluster.COMMAND_LIMIT, "HOLDFAST_KEY=" + adminKey + " ./" + command);

        assertThat(pasted.exitCode()).as(pasted.output()).isZero();
        assertThat(home.resolve("expanded")).doesNotExist();
        assertThat(page.run(API + names + "return (await call('GET', path`/queues/${queue}/stats`)).pausedGroups;")
                        .asInt(-1))
                .isZero();
    }

    @Test
    void resumeButtonResumesOnlyItsGroup() {
        page.run(API + """
                await create('hooks');
                for (const group of ['acme', 'zeta']) await post('/queues/hooks/pause', {group});""");
        page.open("cluster", "The group acme", "The group zeta");

        page.clickInFinding("The group zeta", "Resume");
        page.click("Resume");

        page.await("zeta in hooks was resumed.");
        page.run("await until(() => seen().includes('The group acme') && !seen().includes('The group zeta'));");
    }

    @Test
    void omittedFindingsAreCountedAndTheirRowsKeepTheirFigures() {
        page.run(API + "for (const queue of 'abcdefg') { await create(queue); await deadLetter(queue); }");
        page.open("cluster", "2 more findings: dead letters.");
        assertThat(strings("[data-code=dead-letters]")).hasSize(5);

        page.clickInFinding("2 more findings", "Show queues by dead letters");

        page.await("All queues");
        assertThat(strings("[aria-sort=descending]")).containsExactly("Dead");
        assertThat(strings("td[data-head=Dead]")).hasSize(7).containsOnly("1");
        assertThat(strings("td .marked")).hasSize(5).allMatch(mark -> mark.endsWith("dead letters"));
    }

    @Test
    void restrictedKeyGetsOnlyItsFindingsAndNoActions() {
        var token = page.run(API + """
                for (const queue of ['billing.jobs', 'payroll.jobs']) {
                  await create(queue);
                  await deadLetter(queue);
                  await post(`/queues/${queue}/pause`, {});
                }
                return (await post('/keys', {principal: 'billing', role: 'reader', rules: ['queue:billing.']})).token;""").asString();
        page.open("cluster", "The queue payroll.jobs has 1 dead letter.", "The queue payroll.jobs is paused");

        page.click("Sign out");
        page.fill("key", token);
        delayDiagnosis();
        page.click("Sign in");
        page.await("billing, reader", "Raft groups");
        assertThat(page.text()).doesNotContain("payroll");
        page.run("proceed();");

        page.await("The queue billing.jobs has 1 dead letter.", "The queue billing.jobs is paused");
        assertThat(page.text()).doesNotContain("payroll", UNAVAILABLE);
        assertThat(strings(".findings button")).isEmpty();
        page.clickInFinding("billing.jobs", "Show the dead letters");
        page.await("1 dead", "The reasons are shown to keys that may write");
    }

    @Test
    void linksLeadOnlyToPagesThatTheKeyMayUse() {
        substituteFindings("""
                finding('group-saturated', {kind: 'raft-group', name: 'data-0'}), finding('limit-near', {kind: 'limit', name: 'sessions'}),
                finding('deadlocks', {kind: 'cluster', name: ''}), finding('key-expiring', {kind: 'keys', name: ''}),
                finding('write-back-stalled', {kind: 'cache', name: 'a/b'}), finding('schedule-late', {kind: 'queue', name: 'q', schedule: 'a?b'})""");
        var links = "return [...document.querySelectorAll('.findings a')].map(link => link.hash).join(' ');";
        page.open("cluster", "About key-expiring");
        assertThat(page.run(links).asString())
                .isEqualTo("#/load #/capacity #/waits #/keys #/caches/a%2Fb #/schedules/q/a%3Fb");

        useKey(page.run(API
                        + "return (await post('/keys', {principal: 'p', role: 'reader', rules: ['queue:q']})).token;")
                .asString());

        page.await("p, reader", "About key-expiring");
        assertThat(page.run(links).asString()).isEqualTo("#/schedules/q/a%3Fb");
    }

    @Test
    void findingsMarkOnlyTheRowsOfTheirSubjects() {
        page.run(API + """
                await create('q');
                for (const name of ['one', 'two']) {
                  await call('PUT', `/caches/${name}`, {body: {}});
                  await call('PUT', `/queues/q/schedules/${name}`, {body: {cron: '@yearly', message: {text: 'x'}}});
                  await post(`/queues/q/messages?group=${name}`, {});
                }""");
        substituteFindings("""
                finding('disk-low', {kind: 'node', name: 'n1'}), finding('leader-changes', {kind: 'raft-group', name: 'coordination'}),
                finding('write-back-stalled', {kind: 'cache', name: 'one'}), finding('limit-near', {kind: 'topic', name: 'two'}),
                finding('schedule-late', {kind: 'queue', name: 'q', schedule: 'one'}),
                finding('message-group-stuck', {kind: 'queue', name: 'q', group: 'two'})""");

        assertThat(marksOn("cluster")).containsExactly("n1: disk low", "coordination: leader changes");
        assertThat(marksOn("caches")).containsExactly("one: write back stalled");
        assertThat(marksOn("queues")).containsExactly("q: schedule late", "q: message group stuck");
        assertThat(marksOn("queues/q")).containsExactly("two: message group stuck", "one: schedule late");
        assertThat(marksOn("schedules")).containsExactly("q: schedule late");
    }

    @Test
    void reportOfALaterVersionIsShown() {
        substitute("""
                Response.json({status: 'fatal', missing: ['n7', 'n8'], omitted: {constructor: 3, 'only-counted': 1}, findings: [
                  {code: 'constructor', severity: 'fatal', subject: {kind: 'stream', name: 's'}, sinceMillis: 125000,
                   summary: 'The stream s has stopped.', remedy: 'Start it.', command: ['stream', 'start', '', '=s'], docs: 'streams.md#stopped'}]})""");

        page.open(
                "cluster",
                "Fatal",
                "for 2 min 5 s",
                "The stream s has stopped.",
                "Start it.",
                "holdfast --url http://127.0.0.1:" + launcher.httpPort(1) + " stream start '' '=s'",
                "streams.md#stopped",
                "3 more findings: constructor.",
                "1 more finding: only counted.",
                "The findings of n7, n8 are missing.");

        assertThat(page.text()).doesNotContain(WELL);
        assertThat(strings(".findings a")).isEmpty();
    }

    @Test
    void failedDiagnosisIsNeverShownAsHealthy() {
        substitute(EMPTY_REPORT);
        page.open("cluster", WELL);

        for (var failure : List.of(
                List.of("Response.json({}, {status: 500})", "The node returned 500."),
                List.of("new Response('<html>')", "The response is not a diagnosis."),
                List.of("Promise.reject(new TypeError())", "This node is not responding."))) {
            substitute(failure.getFirst());
            page.await(UNAVAILABLE, failure.getLast());
            assertThat(page.text()).contains("Raft groups").doesNotContain(WELL);
        }
        page.open("queues", "All queues", UNAVAILABLE);

        substitute(EMPTY_REPORT);
        page.open("cluster", WELL);
        assertThat(page.text()).doesNotContain(UNAVAILABLE);
    }

    @Test
    void firstPageDoesNotWaitForASlowDiagnosis() {
        delayDiagnosis();

        page.open("cluster", "Raft groups", UNAVAILABLE, "There has been no response for");
        assertThat(page.text()).doesNotContain(WELL);

        page.run("proceed();");
        page.await("alerts.md#single-node");
        assertThat(page.text()).doesNotContain(UNAVAILABLE);
    }

    private static void useKey(String token) {
        page.run(API + "key.set(" + json(token) + "); await (await import('./identity.js')).loadIdentity();");
    }

    /** @param response an expression that replaces the response of the diagnosis; {@code real()} is the node's */
    private static void substitute(String response) {
        page.run("""
                window.original ??= fetch.bind(window);
                window.fetch = async (url, options) => {
                  const real = () => original(url, options);
                  return url.endsWith('/cluster/diagnosis') ? %s : real();
                };""".formatted(response));
    }

    private static void substituteFindings(String findings) {
        page.run("""
                window.finding = (code, subject) =>
                  ({code, subject, severity: 'warning', sinceMillis: 0, summary: `About ${code}`, remedy: '', docs: ''});""");
        substitute("Response.json({status: 'warning', missing: [], omitted: {}, findings: [" + findings + "]})");
    }

    /** Holds back the diagnosis until the page calls {@code proceed()}. */
    private static void delayDiagnosis() {
        page.run("window.gate = new Promise(resolve => { window.proceed = resolve; });");
        substitute("gate.then(real)");
    }

    /** The first cell of each marked row, with the mark. */
    private static List<String> marksOn(String path) {
        page.open(path);
        return page.run("""
                await until(() => document.querySelector('.marked'));
                return [...document.querySelectorAll('.marked')]
                  .map(mark => `${mark.closest('tr').cells[0].firstChild.textContent}: ${mark.textContent.slice(2)}`);""").valueStream().map(JsonNode::asString).toList();
    }

    private static List<String> strings(String selector) {
        return page.run("return [...document.querySelectorAll(" + json(selector) + ")].map(one => one.textContent);")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static String json(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }
}
