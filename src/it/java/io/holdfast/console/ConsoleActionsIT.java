package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Browser;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.Http;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Manages queues and caches through the web console of a follower, and checks the results through the API. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class ConsoleActionsIT {

    @TempDir
    private static Path profile;

    private static Browser browser;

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
        page = new ConsolePage(
                browser, "http://127.0.0.1:" + SharedCluster.launcher().httpPort(SharedCluster.follower()));
        browser.reset();
        page.open("queues", "All queues");
    }

    @AfterEach
    void removeContent() {
        page.run("""
                for (const kind of ['queue', 'cache'])
                  for (const one of (await send('GET', `/${kind}s?prefix=.ui`))[`${kind}s`])
                    await send('DELETE', `/${kind}s/${encodeURIComponent(one[kind])}`);""");
    }

    @Test
    void queueIsCreatedEditedAndDeleted() {
        page.click("Create queue");
        submit(Map.of("name", "..", "backoff", "1500ms"), "Create", "cannot be names");
        submit(Map.of("name", ".ui/ü", "bytesMax", "much"), "Create", "Maximum size must be a size");
        submit(Map.of("bytesMax", "1.5 GiB", "visibility", "90"), "Create", "needs a unit");
        assertThat(get("/queues?prefix=.ui").path("queues")).isEmpty();
        submit(Map.of("visibility", "90s"), "Create", ".ui/ü was created.");
        var expected = get("/queues/.ui%2Fü").asObject();
        assertThat(expected.path("bytesMax").asLong()).isEqualTo(1_536L << 20);

        page.click("Edit settings");
        submit(Map.of("failuresMax", "7"), "Save", "were saved.");
        var edited = get("/queues/.ui%2Fü");
        expected.put("failuresMax", 7).set("version", edited.path("version"));
        assertThat(edited).isEqualTo(expected);

        page.await("Maximum failures\n7");
        page.click("Delete queue");
        submit(Map.of("confirmed", ".ui"), "Delete queue", "The name does not match.");
        assertThat(get("/queues?prefix=.ui").path("queues")).hasSize(1);
        submit(Map.of("confirmed", ".ui/ü"), "Delete queue", ".ui/ü was deleted.");
        assertThat(get("/queues?prefix=.ui").path("queues")).isEmpty();
    }

    @Test
    void dialogsDoNotOverwriteAnotherDefinition() {
        page.run("await send('PUT', '/queues/.ui', {});");
        page.click("Create queue");
        submit(Map.of("name", ".ui"), "Create", "The queue .ui already exists.");
        page.click("Cancel");

        page.open("queues/.ui");
        page.click("Edit settings");
        page.run("await send('PUT', '/queues/.ui', {failuresMax: 9});");
        submit(Map.of("failuresMax", "2"), "Save", "has changed since this dialog was opened");

        assertThat(get("/queues/.ui").path("failuresMax").asInt()).isEqualTo(9);
    }

    @Test
    void topicShowsItsSubscriptionsAndAMessageShowsWhyItWaits() {
        page.open("topics/.ui", "No subscriptions.");
        page.click("Add subscription");
        submit(
                Map.of("name", ".ui.vat", "match", "eu.*", "groupConcurrency", "2", "groupRate", "fast"),
                "Create",
                "100 per 1s");
        submit(Map.of("groupRate", "1 per 1h"), "Create", "was created.");
        page.click("Edit settings");
        submit(Map.of("messagesMax", "2"), "Save", "were saved.");
        page.run("""
                await send('POST', '/topics/.ui/messages?subject=eu.fr&group=g', {});
                await send('POST', '/queues/.ui.vat/receive', {visibility: '1h'});""");

        page.open("topics", ".ui");
        page.click(".ui");
        page.click("Publish message");
        submit(Map.of("subject", "eu.de", "group", "g", "body", "1"), "Publish", "Published to 1 queue;");

        page.await(".ui.vat is full");
        assertThat(strings("return [...document.querySelectorAll('.picture title')].map(one => one.textContent);"))
                .containsExactly("eu.*", ".ui.vat", ".ui");
        page.open("queues/.ui.vat", "Largest, full and paused message groups", "the group's rate limit (");
    }

    @Test
    void editingOneSettingNeitherResetsNorFreezesAnother() {
        page.run("""
                await send('PUT', '/queues/.ui', {topic: '.ui'});
                await send('PUT', '/queues/.ui', {rate: {count: 1000}, ttl: '1h', topic: '.ui', match: []});""");
        page.open("queues/.ui", "Keep dead letters\nunlimited");

        page.click("Edit settings");
        var rate = page.run("return part().querySelector('[name=rate]').value;").asString();
        submit(Map.of("rate", rate.replace("1000", "2"), "ttl", "unlimited"), "Save", "were saved.");

        assertThat(get("/queues/.ui").toString())
                .contains("{\"count\":2,\"perMillis\":1000,\"burst\":1}", "\"ttlMillis\":0", "\"match\":[]");
    }

    @Test
    void retryInARowRedrivesOnlyTheMessagesOfThatRow() {
        page.run("""
                await send('PUT', '/queues/.ui', {visibility: '1h'});
                for (const reason of ['timeout', 'timeout after charge', 'timeout after charge']) {
                  await send('POST', '/queues/.ui/messages', {});
                  const {messages: [{receipt}]} = await send('POST', '/queues/.ui/receive', {wait: '20s'});
                  await send('POST', `/queues/.ui/receipts/${receipt}/dead`, {reason});
                }""");
        page.open("queues/.ui", "Retry 2");

        page.click("Retry 1");
        submit(Map.of(), "Retry", "1 message is ready again.");

        assertThat(get("/queues/.ui/messages?state=dead").findValuesAsString("reason"))
                .containsExactly("timeout after charge", "timeout after charge");
    }

    @Test
    void delayedMessageIsDeliveredNowAndItsConsumerAtAnotherNodeIsListed() {
        page.run("await send('PUT', '/queues/.ui', {}); await send('POST', '/queues/.ui/messages?delay=150m', {});");
        page.open("queues/.ui", "its due time, in 2 h");

        page.click("Deliver now");
        submit(Map.of(), "Deliver now", "is ready.");

        var received = new Http(SharedCluster.launcher().httpPort(3))
                .post("/api/v1/queues/.ui/receive?wait=20s&consumer=mailer", "{}", "Holdfast-Routing", "forward");
        assertThat(received.json().path("messages")).hasSize(1);
        page.await("mailer\tn3");
    }

    @Test
    void scheduleIsAddedPausedRunResumedAndDeleted() {
        page.run("await send('PUT', '/queues/.ui', {});");
        page.open("queues/.ui");
        page.click("Add schedule");
        submit(Map.of("name", "leap", "cron", "30 2 29 2 *", "zone", "Europe/Bern", "body", "1"), "Add", "Europe/Bern");
        submit(Map.of("zone", "Europe/Berlin"), "Add", "leap was added.");
        page.await("-02-29 02:30:00");

        page.clickInRow("leap", "Pause");
        submit(Map.of(), "Pause", "leap was paused.");
        page.clickInRow("leap", "Run now");
        submit(Map.of(), "Run now", "was sent.");
        var schedule = get("/queues/.ui/schedules/leap");
        assertThat(schedule.path("paused").asBoolean()).isTrue();
        page.await("Last message", "schedule=leap");

        page.clickInRow("leap", "Resume");
        submit(Map.of(), "Resume", "leap was resumed.");
        page.run("await send('PUT', '/queues/.ui/schedules/leap', {every: '1s', message: {body: 1}});");
        page.await("skipping", "the previous message was unfinished");

        page.clickInRow("leap", "Delete");
        submit(Map.of("confirmed", "leap"), "Delete", "leap was deleted.");
        assertThat(get("/queues/.ui/schedules").path("schedules")).isEmpty();
    }

    @Test
    void replacedValueKeepsItsTagsAndLifetime() {
        page.run("""
                await send('PUT', '/caches/.ui', {ttl: '1d'});
                await send('POST', '/caches/.ui/entries/batch-put', {items: [
                  {key: 'offer', value: 1, ttl: '1h', staleIfError: '5m', tags: ['sale', 'a, b']}, {key: 'lasting', value: 1, ttl: '0s'}]});""");

        for (var key : List.of("lasting", "offer")) {
            page.open("caches/.ui/" + key);
            page.click("Replace value");
            submit(Map.of("value", "2"), "Replace", key + " was written");
        }

        page.await("a, b");
        var offer = get("/caches/.ui/entries/offer/line");
        assertThat(offer.path("tags")).extracting(JsonNode::asString).containsExactlyInAnyOrder("sale", "a, b");
        assertThat(offer.path("freshMillis").asLong()).isBetween(3_000_000L, 3_700_000L);
        assertThat(offer.path("staleIfErrorMillis").asLong()).isEqualTo(300_000);
        assertThat(get("/caches/.ui/entries/lasting/line").hasNonNull("freshMillis"))
                .isFalse();
    }

    @Test
    void entriesAreDeletedByPrefix() {
        page.run("""
                await send('PUT', '/caches/.ui', {});
                await send('POST', '/caches/.ui/entries/batch-put', {items: ['a.1', 'a.2', 'b'].map(key => ({key, value: 1}))});""");
        page.open("caches/.ui?prefix=a.");

        page.click("Delete by prefix");
        submit(Map.of("confirmed", ".ui"), "Delete entries", "2 entries deleted.");

        assertThat(get("/caches/.ui/entries").findValuesAsString("key")).containsExactly("b");
    }

    @Test
    void longNamesBreakNoOtherWordAndTheDiagramStartsAtItsTopic() {
        var name = ".ui" + "x".repeat(120);
        page.run("await send('PUT', '/queues/%s', {topic: '%s'});".formatted(name, name));

        browser.show(375, 800, "light");
        page.open("topics/" + name, "Routing");
        assertThat(page.run("return document.querySelector('.picture .root').getBoundingClientRect().x;")
                        .asDouble())
                .isBetween(0.0, 100.0);

        browser.show(1366, 800, "light");
        page.open("queues?prefix=.ui", "open");
        assertThat(page.run("return document.querySelector('td .mark').getBoundingClientRect().height;")
                        .asDouble())
                .as("the height of one line")
                .isLessThan(28);
    }

    @Test
    void watchedValuesFollowChanges() {
        page.run("await send('PUT', '/caches/.ui', {eviction: 'none'});");
        page.open("caches/.ui?values=true", "never evicted");
        page.run("await send('PUT', '/caches/.ui/entries/currency', 'EUR');");
        page.await("\"EUR\"");
    }

    @Test
    void formsHaveEverySettingOfTheApi() throws Exception {
        var schemas = JsonMapper.shared()
                .readTree(Files.readString(Path.of("docs/openapi.json")))
                .at("/components/schemas");

        Map.of("queue", "DefineQueueRequest", "cache", "DefineCacheRequest")
                .forEach((kind, schema) -> assertThat(strings("return (await import('./pages/settings.js')).SETTINGS."
                                + kind + ".map(({id}) => id);"))
                        .containsAll(
                                schemas.required(schema).required("properties").propertyNames()));
    }

    @Test
    void messagesAreSentBrowsedAndDeleted() {
        page.run("""
                await send('PUT', '/queues/.ui', {});
                await send('POST', '/queues/.ui/messages/batch', {messages: Array.from({length: 10}, (_, index) => ({text: `early-${index}`}))});""");
        page.open("queues/.ui", "early-9");

        page.click("Send message");
        submit(Map.of("body", "{"), "Send", "This is not valid JSON");
        submit(Map.of("body", "{\"id\":1234567890123456789}", "attributes", "city"), "Send", "as name=value");
        submit(Map.of("attributes", "city=Zürich", "delay", "soon"), "Send", "is not a duration");
        submit(Map.of("delay", "1h"), "Send", "was sent.");

        page.click("Next page");
        page.await("{\"id\":1234567890123456789}", "application/json", "city=Zürich");
        assertThat(page.text()).doesNotContain("early-");
        page.click("Delete");
        assertThat(get("/queues/.ui/stats").path("delayed").asInt()).isOne();
        submit(Map.of(), "Delete", "was deleted.");
        assertThat(get("/queues/.ui/stats").path("delayed").asInt()).isZero();
        page.click("Previous page");
        page.await("early-0");
    }

    @Test
    void cacheAndItsEntriesAreCreatedChangedAndDeleted() {
        page.open("caches");
        page.click("Create cache");
        submit(Map.of("name", ".ui", "jitter", "10"), "Create", ".ui was created.");
        page.click("Edit settings");
        submit(Map.of("ttl", "1h"), "Save", "were saved.");
        assertThat(get("/caches/.ui").toString()).contains("\"ttlMillis\":3600000", "\"jitterPercent\":10");

        submit(Map.of("lookup", "a/b?"), "Look up", "There is no such entry");
        page.click("Write entry");
        submit(Map.of("value", "1"), "Write", "a/b? was written");
        page.click("Replace value");
        submit(Map.of("value", "2"), "Replace", "a/b? was written");
        page.run("await until(() => !document.querySelector('dialog'));");

        page.open("caches/.ui", "a/b?");
        page.click("Write entry");
        submit(Map.of("key", "a/b?", "value", "3"), "Write", "a/b? already exists.");
        page.click("Cancel");
        assertThat(get("/caches/.ui/entries/a%2Fb%3F").asInt()).isEqualTo(2);

        page.click("Delete");
        submit(Map.of(), "Delete entry", "No entries.");
        page.click("Delete cache");
        submit(Map.of("confirmed", ".ui"), "Delete cache", ".ui was deleted.");
        assertThat(get("/caches?prefix=.ui").path("caches")).isEmpty();
    }

    @Test
    void sortAndSearchReachBeyondTheFirstPage() {
        page.run("""
                await send('PUT', '/caches/.ui', {});
                const items = Array.from({length: 600}, (_, index) => ({key: `user-${1000 + index}`, value: 'x'.repeat(1 + index)}));
                await send('POST', '/caches/.ui/entries/batch-put', {items});""");
        var keys = "[...document.querySelectorAll('td[data-head=Key]')].map(cell => cell.textContent)";
        page.open("caches/.ui", "Next page");

        page.click("Size");
        page.run("await until(() => " + keys + ".length === 100);");
        assertThat(strings("return " + keys)).startsWith("user-1599").endsWith("user-1500");

        page.fill("search", "99 SER");
        page.run("await until(() => " + keys + ".length < 100);");
        assertThat(strings("return " + keys))
                .containsExactly("user-1599", "user-1499", "user-1399", "user-1299", "user-1199", "user-1099");
    }

    @Test
    void chartsOpenWithTheHistoryOfAllShards() {
        page.run("""
                // Only the 100 oldest have a history, and earlier tests may have left more.
                for (const kind of ['queue', 'cache'])
                  for (const one of (await send('GET', `/${kind}s?limit=500`))[`${kind}s`].slice(99))
                    await send('DELETE', `/${kind}s/${encodeURIComponent(one[kind])}`).catch(() => {});
                await send('PUT', '/queues/.ui', {shards: 3});
                await send('POST', '/queues/.ui/messages/batch', {messages: Array.from({length: 42}, (_, index) => ({body: 1, group: `g${index}`}))});
                await send('PUT', '/caches/.ui', {});
                await send('PUT', '/caches/.ui/entries/k', 1);
                const latest = async (of, series) => (await send('GET', `${of}/history`)).series[series]?.at(-1);
                while (await latest('/queues/.ui', 'messagesReady') !== 42 || await latest('/caches/.ui', 'cacheEntries') !== 1)
                  await new Promise(resume => setTimeout(resume, 250));""");
        browser.reset();

        page.open("queues/.ui", "ready 42");
        assertThat(page.run("return document.querySelectorAll('figure .area').length;")
                        .asInt())
                .isGreaterThanOrEqualTo(3);
        page.open("cluster", "Messages ready");
        var total = page.run("return await until(() => /Messages ready\\s+([\\d,]+)/.exec(seen())?.[1]);")
                .asString();
        assertThat(Long.parseLong(total.replace(",", ""))).isGreaterThanOrEqualTo(42);
        assertThat(strings("return [document.querySelector('h1').textContent];"))
                .containsExactly(get("/cluster").path("name").asString());
    }

    @Test
    void menuHidesPagesThatTheKeyCannotRead() {
        assertThat(strings("""
                const {app, redraw} = await import('./state.js');
                app.me = {principal: 'billing', role: 'writer', rules: ['writer@lock:billing.'], authenticationRequired: true};
                redraw();
                return [...document.querySelectorAll('.bar nav a')].map(link => link.textContent);""")).containsExactly("overview", "help", "locks", "sessions");
    }

    private void submit(Map<String, String> fields, String button, String outcome) {
        fields.forEach(page::fill);
        page.click(button);
        page.await(outcome);
    }

    private JsonNode get(String path) {
        return page.run("return send('GET', '" + path + "');");
    }

    private List<String> strings(String script) {
        return page.run(script).valueStream().map(JsonNode::asString).toList();
    }
}
