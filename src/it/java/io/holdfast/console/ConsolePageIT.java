package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Browser;
import io.holdfast.fixture.Browser.Key;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Speed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web console of a follower in a browser. {@code KeysIT} covers keys and roles. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class ConsolePageIT {

    private static final Path CONTENT = Path.of("src/test/resources/console/content.js");
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);
    private static final int LOCKS = 10_000;
    private static final long FIRST_PAGE_MILLIS_MAX = 1_000;
    private static final int MEASUREMENTS_MAX = 10;
    private static final int SOAK_SECONDS = 120;

    /** The only axe rules that depend on the viewport width or the colour scheme. */
    private static final String VISUAL_RULES =
            "{runOnly: ['color-contrast', 'link-in-text-block', 'scrollable-region-focusable', 'target-size']}";

    /** Acquires many locks in one session, in batches of the maximum size. */
    private static final String MANY_LOCKS = """
            const {session} = await send('POST', '/sessions', {name: 'console-many', ttl: '10m'});
            const names = Array.from({length: COUNT}, (_, index) => ({name: `many.${String(index).padStart(5, '0')}`}));
            const requests = [];
            while (names.length > 0) requests.push({session, owner: 'many', locks: names.splice(0, 64)});
            const client = async () => {
              for (let body = requests.pop(); body; body = requests.pop()) await send('POST', '/locks/acquire-all', body);
            };
            await Promise.all(Array.from({length: 8}, client));
            """.replace("COUNT", Integer.toString(LOCKS));

    /** Runs the curl commands shown on a page, and returns those whose status is not 200. */
    private static final String COMMANDS_OF_PANELS = """
            const buttons = [...document.querySelectorAll('main button')].filter(one => one.textContent === 'curl');
            buttons.forEach(button => button.click());
            const commands = await until(() => {
              const shown = [...document.querySelectorAll('pre.command')].map(one => one.textContent);
              return shown.length >= buttons.length && shown;
            });
            const failed = [];
            for (const command of commands) {
              const address = /^curl -sL '(.+)'$/.exec(command)?.[1].replace('wait=20s', 'wait=0s');
              const {status} = await fetch(address, {headers: {'Holdfast-Routing': 'forward'}});
              if (status !== 200) failed.push(`${command}: ${status}`);
            }
            return failed.join();""";

    @TempDir
    private static Path profile;

    private static Browser browser;

    private Launcher launcher;
    private String leader;
    private String origin;
    private ConsolePage page;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.startIfInstalled(profile);
    }

    @AfterAll
    static void end() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void openAtAFollower() {
        launcher = SharedCluster.launcher();
        leader = SharedCluster.leader();
        origin = "http://127.0.0.1:" + launcher.httpPort(leader.equals("n1") ? 2 : 1);
        page = new ConsolePage(browser, origin);
        browser.reset();
        page.open("cluster", leader + " leads");
    }

    @AfterEach
    void removeContent() {
        page.run("""
                const {sessions} = await send('GET', '/sessions?prefix=console-');
                for (const {session} of sessions) await send('DELETE', `/sessions/${session}`);
                for (const one of ['queues/console.jobs', 'caches/console.users', 'semaphores/console.exports'])
                  await send('DELETE', `/${one}`).catch(() => {});""");
    }

    /** Maps each page to a text that it must show. */
    private Map<String, String> pages() throws Exception {
        var made = page.run(Files.readString(CONTENT));
        var text = made.path("text").asString();
        var pages = new LinkedHashMap<String, String>();
        // First, because this page shows only the events of the latest log entries.
        pages.put("events?prefix=console.", text);
        pages.put("cluster", "The queue console.jobs has 1 dead letter.");
        pages.put("locks?prefix=console.", text);
        pages.put("locks/console.ledger", text + " holds this lock");
        pages.put("waits", "console.ledger");
        pages.put("waits/" + made.path("ticket").asString(), "Because " + text + " has held console.ledger");
        pages.put("sessions?prefix=console-", "host " + text);
        pages.put("sessions/" + made.path("worker").asString(), text);
        pages.put("queues", "console.jobs");
        pages.put("queues/console.jobs", "failures: " + text);
        var dead = page.run("return (await send('GET', '/queues/console.jobs/messages?state=dead')).messages[0].id;");
        pages.put("queues/console.jobs/" + dead.asString(), text);
        pages.put("schedules", "All schedules");
        pages.put("caches", "console.users");
        pages.put("caches/console.users", "<b>a/b</b>");
        pages.put("caches/console.users/%3Cb%3Ea%2Fb%3C%2Fb%3E", "Home node:");
        pages.put("topics", "All topics");
        pages.put("semaphores", "console.exports");
        pages.put("semaphores/console.exports", text);
        pages.put("elections", text);
        pages.put("elections/console.boss", "worker leads.");
        pages.put("groups", "console.api");
        pages.put("groups/console.api", text);
        pages.put("keys", "Authentication is off");
        pages.put("load", "Busiest locks");
        pages.put("capacity", "state-memory");
        pages.put("help", "Swagger UI");
        return pages;
    }

    @Test
    void pagesEscapeUserTextAndContactNoOtherHost() throws Exception {
        for (var one : pages().entrySet()) {
            page.open(one.getKey(), one.getValue());
            assertThat(page.run("return document.querySelectorAll('main img, main b').length;")
                            .asInt())
                    .as("elements made of text at %s", one.getKey())
                    .isZero();
        }

        // A restarted node returns 410 for earlier events, and the page continues from the oldest available one.
        assertThat(browser.errors())
                .filteredOn(error -> !error.contains("status of 410"))
                .isEmpty();
        assertThat(browser.requested())
                .isNotEmpty()
                .allMatch(url -> url.startsWith(origin + '/') || url.equals("about:blank"));
    }

    /** Each command is executed as a fetch from the page. */
    @Test
    void everyPanelShowsAWorkingCurlCommand() throws Exception {
        for (var one : pages().entrySet()) {
            page.open(one.getKey(), one.getValue());
            assertThat(page.run(COMMANDS_OF_PANELS).asString()).as(one.getKey()).isEmpty();
        }
    }

    @Test
    void followerShowsSessionExpiry() throws Exception {
        pages();
        page.open("sessions?prefix=console-", "Expires in");
    }

    @Test
    void pagesHaveNoSeriousAccessibilityViolations() throws Exception {
        var axe = Files.readString(ConsoleTools.file("axe-core/axe.min.js"));
        var pages = pages();
        page.run(axe + ";");
        for (var one : pages.entrySet()) {
            browser.show(1280, 800, "light");
            page.open(one.getKey(), one.getValue());
            assertThat(findings("{}")).as(one.getKey()).isEmpty();
            browser.show(390, 800, "dark");
            assertThat(findings(VISUAL_RULES))
                    .as("%s, narrow and dark", one.getKey())
                    .isEmpty();
            assertThat(page.run("return document.documentElement.scrollWidth;").asInt())
                    .as("width of %s", one.getKey())
                    .isLessThanOrEqualTo(390);
        }
    }

    /** The serious and critical violations that axe-core reports. */
    private String findings(String options) {
        return page.run("const options = " + options + ";" + """
                const {violations} = await axe.run(options);
                return violations.filter(one => ['serious', 'critical'].includes(one.impact))
                  .map(one => `${one.id}: ${one.nodes.map(node => node.html + ' ' + node.failureSummary).join()}`).join();""").asString();
    }

    @Test
    void rootBlockerOfAWaitChainCanBeForceReleased() {
        var ticket = page.run("""
                const open = async name => ({owner: name, session: (await send('POST', '/sessions', {name: `console-${name}`, ttl: '5m'})).session});
                const [anna, ben, cleo] = [await open('anna'), await open('ben'), await open('cleo')];
                const acquire = (lock, who, wait) => send('POST', `/locks/chain.${lock}/acquire?poll=0s`, {...who, wait});
                await acquire('first', ben);
                await acquire('second', cleo);
                await acquire('second', ben, '5m');
                return (await acquire('first', anna, '5m')).ticket;""").asString();

        page.open(
                "waits/" + ticket,
                "Why is anna waiting?",
                "Because cleo has held chain.second",
                "cleo",
                "is not waiting");
        page.click("Force release of chain.second");
        page.fill("reason", "cleo is on holiday");
        page.fill("confirmed", "chain.first");
        page.click("Release now");
        page.await("The name does not match.");
        page.fill("confirmed", "chain.second");
        page.click("Release now");

        page.await(
                "chain.second was force-released from 1 holder.",
                "Because ben has held chain.first",
                "cleo is on holiday");
    }

    @Test
    void aNewLeaderIsShownWithoutReloading() {
        page.run("window.loadedOnce = true;");

        assertThat(launcher.run(COMMAND_TIMEOUT, "kill", leader).exitCode()).isZero();
        try {
            page.run("await until(() => / leads/.test(seen()) && !seen().includes('" + leader + " leads'));");
            page.await("2 of 3 nodes are up", "alerts.md#node-down", "Start " + leader + ", or repair its network");

            assertThat(page.run("return window.loadedOnce;").asBoolean()).isTrue();
        } finally {
            assertThat(launcher.run(COMMAND_TIMEOUT, "start", leader).exitCode())
                    .isZero();
        }
    }

    @Test
    void nodeWithoutAMajorityShowsItsLocalView() {
        int own = leader.equals("n1") ? 2 : 1;
        var others = IntStream.rangeClosed(1, 3)
                .filter(node -> node != own)
                .mapToObj(node -> "n" + node)
                .toList();
        others.forEach(
                node -> assertThat(launcher.run(COMMAND_TIMEOUT, "kill", node).exitCode())
                        .isZero());
        try {
            page.await("n" + own + " has no leader.", "1 of 3 nodes is up", "sees no connected majority", "Critical");
            page.click("locks");
            page.await("n" + own + " cannot reach a majority of the cluster.");
        } finally {
            others.forEach(node -> assertThat(
                            launcher.run(COMMAND_TIMEOUT, "start", node).exitCode())
                    .isZero());
        }
        page.await("All locks");
    }

    @Test
    void allControlsAreReachableByKeyboard() throws Exception {
        pages();
        page.open("locks/console.ledger", "Request release");
        int elements = page.run("""
                window.reached = new Set();
                addEventListener('focusin', event => reached.add(event.target));
                window.usable = [...document.querySelectorAll('a[href], button, input, select')];
                return usable.length;""").asInt();
        for (int i = 0; i <= elements; i++) {
            browser.press(Key.Tab);
        }
        assertThat(page.run("return usable.filter(one => !reached.has(one)).map(one => one.outerHTML).join();")
                        .asString())
                .isEmpty();

        for (int i = 0; i <= elements && !focused().equals("Request release"); i++) {
            browser.press(Key.Tab);
        }
        browser.press(Key.Enter);
        page.await("Request lock release");
        browser.type("the ledger has to be closed");
        browser.press(Key.Enter);

        page.await(
                "Release requested from 1 holder of console.ledger.", "release requested: the ledger has to be closed");
    }

    private String focused() {
        return page.run("return document.activeElement.textContent;").asString();
    }

    @Test
    @Speed
    void tenThousandLocksAreShownWithinASecond() {
        page.run(MANY_LOCKS);
        long fastest = Long.MAX_VALUE;
        for (int i = 0; i < MEASUREMENTS_MAX && fastest >= FIRST_PAGE_MILLIS_MAX; i++) {
            page.open("cluster", "Raft groups");
            fastest = Math.min(fastest, page.run("""
                    const begun = performance.now();
                    location.hash = '#/locks?prefix=many.';
                    await until(() => seen().includes('many.00000'));
                    return Math.round(performance.now() - begun);""").asLong());
        }

        assertThat(fastest).as("milliseconds").isLessThan(FIRST_PAGE_MILLIS_MAX);
    }

    @Test
    @Speed
    @EnabledIfSystemProperty(named = "holdfast.soak", matches = "true")
    void openPageDoesNotLeakMemory() throws Exception {
        page.run(MANY_LOCKS);
        page.open("locks?prefix=many.", "many.00000");
        TimeUnit.SECONDS.sleep(SOAK_SECONDS / 4);
        long before = browser.usedMemory();
        TimeUnit.SECONDS.sleep(SOAK_SECONDS);

        assertThat(browser.usedMemory()).as("bytes of objects in the page").isLessThan(before + before / 4);
    }

    @Test
    void bodiesAreShownAsSentOneLineEach() {
        page.run("""
        await send('PUT', '/queues/console.jobs', {});
        const post = (query, body, type) => fetch(`../api/v1/queues/console.jobs/messages${query}`,
          {method: 'POST', body, headers: {'Content-Type': type}});
        await post('?group=busy', '{"orderId":1234567890123456789,"price":10.10,"body":[",}"]}', 'application/json');
        await post('?group=busy', 'x'.repeat(200000) + 'END', 'text/plain');
        await post('?group=busy', new Uint8Array([137, 80, 255]), 'image/png');
        await send('POST', '/queues/console.jobs/receive', {});""");

        page.open(
                "queues/console.jobs",
                "{\"orderId\":1234567890123456789,\"price\":10.10,\"body\":[\",}\"]}",
                "image/png",
                "base64: iVD/");

        assertThat(page.text()).doesNotContain("xxxx", "Message groups blocked");
        page.click("Show 195 KiB");
        page.await("xEND");
    }

    @Test
    void loadedValueIsHiddenWhenItsVersionChanges() {
        page.run(
                "await send('PUT', '/caches/console.users', {}); await send('PUT', '/caches/console.users/entries/k', 'first');");
        page.open("caches/console.users/k", "Load value");
        page.click("Load value");
        page.await("\"first\"");

        page.run("await send('PUT', '/caches/console.users/entries/k', 'second');");

        page.await("Load value");
        assertThat(page.text()).doesNotContain("\"first\"");
    }

    @Test
    void cacheWithClientCopiesListsItsClients() {
        page.run("await send('PUT', '/caches/console.users', {clientCopies: true});");
        page.open("caches/console.users", "Clients that keep copies");

        // A lease that is not polled ends soon, so new ones are opened until the page has been refreshed.
        page.run("""
                let count = 0;
                const timer = setInterval(() => send('POST', `/cache-clients/reader-${count++}/leases`).catch(() => {}), 300);
                try { await until(() => document.body.innerText.includes('reader-')); } finally { clearInterval(timer); }""");
    }

    @Test
    void sessionCountsIncludeUnlistedLocks() {
        var session = page.run(
                        MANY_LOCKS.replace(Integer.toString(LOCKS), "132").replace("many.", "counted.")
                                + "return session;")
                .asString();
        page.open("sessions/" + session, "Locks: the first 100 of 132");
    }

    @Test
    void waitGraphKeepsPodNameSuffixesVisible() {
        page.run("""
        for (const owner of ['x2k4p', 'm8q1z']) {
          const {session} = await send('POST', '/sessions', {name: 'console-pod', ttl: '1m'});
          await send('POST', '/locks/console.pods/acquire?poll=0s', {session, owner: `billing-service-7d9f8b6c5-${owner}`, wait: '1m'});
        }""");

        page.open("waits", "console.pods");

        assertThat(page.run(
                                "return [...document.querySelectorAll('.picture text')].map(one => one.firstChild.data).join(' ');")
                        .asString())
                .contains("…", "-x2k4p", "-m8q1z");
    }
}
