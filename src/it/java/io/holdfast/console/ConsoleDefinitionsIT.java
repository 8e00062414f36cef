package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Creates, edits and deletes queues and subscriptions through the console, and checks the results through the API. */
class ConsoleDefinitionsIT extends ConsoleScenario {

    @Test
    void queueIsCreatedEditedAndDeleted() {
        console.open("queues");
        console.click("Create queue");
        console.submit(Map.of("name", "..", "backoff", "1500ms"), "Create", "cannot be names");
        console.submit(Map.of("name", ".ui/ü", "bytesMax", "much"), "Create", "Maximum size must be a size");
        console.submit(Map.of("bytesMax", "1.5 GiB", "visibility", "90"), "Create", "needs a unit");
        assertThat(api.get("/queues?prefix=.ui").path("queues")).isEmpty();
        console.submit(Map.of("visibility", "90s"), "Create", ".ui/ü was created.");
        var path = "/queues/" + encode(".ui/ü");
        var expected = api.get(path).asObject();
        assertThat(expected.path("bytesMax").asLong()).isEqualTo(1_536L << 20);

        console.click("Edit settings");
        console.submit(Map.of("failuresMax", "7"), "Save", "were saved.");
        var edited = api.get(path);
        expected.put("failuresMax", 7).set("version", edited.path("version"));
        assertThat(edited).isEqualTo(expected);

        console.await("Maximum failures 7");
        console.click("Delete queue");
        console.submit(Map.of("confirmed", ".ui"), "Delete queue", "The name does not match.");
        assertThat(api.get("/queues?prefix=.ui").path("queues")).hasSize(1);
        console.submit(Map.of("confirmed", ".ui/ü"), "Delete queue", ".ui/ü was deleted.");
        assertThat(api.get("/queues?prefix=.ui").path("queues")).isEmpty();
    }

    @Test
    void dialogsDoNotOverwriteAnotherDefinition() {
        api.put("/queues/.ui", "{}");
        console.open("queues");
        console.click("Create queue");
        console.submit(Map.of("name", ".ui"), "Create", "The queue .ui already exists.");

        console.open("queues/.ui");
        console.click("Edit settings");
        api.put("/queues/.ui", "{failuresMax: 9}");
        console.submit(Map.of("failuresMax", "2"), "Save", "has changed since this dialog was opened");

        assertThat(api.get("/queues/.ui").path("failuresMax").asInt()).isEqualTo(9);
    }

    @Test
    void editingOneSettingNeitherResetsNorFreezesAnother() {
        api.put("/queues/.ui", "{topic: '.ui'}");
        api.put("/queues/.ui", "{rate: {count: 1000}, ttl: '1h', topic: '.ui', match: []}");
        console.open("queues/.ui", "Keep dead letters unlimited");

        console.click("Edit settings");
        var rate = console.field("rate").inputValue();
        console.submit(Map.of("rate", rate.replace("1000", "2"), "ttl", "unlimited"), "Save", "were saved.");

        assertThat(api.get("/queues/.ui").toString())
                .contains("{\"count\":2,\"perMillis\":1000,\"burst\":1}", "\"ttlMillis\":0", "\"match\":[]");
    }

    @Test
    void formsHaveEverySettingOfTheApi() throws IOException {
        var schemas = JsonMapper.shared()
                .readTree(Files.readString(Path.of("docs/openapi.json")))
                .at("/components/schemas");
        console.open("help");

        Map.of("queue", "DefineQueueRequest", "cache", "DefineCacheRequest").forEach((kind, schema) -> {
            var ids = (String) page.evaluate(
                    "async kind => (await import('./pages/setting-kinds.js')).SETTINGS[kind].map(({id}) => id).join()",
                    kind);
            assertThat(ids.split(",", -1))
                    .containsAll(schemas.required(schema).required("properties").propertyNames());
        });
    }

    @Test
    void topicShowsItsSubscriptionsAndAMessageShowsWhyItWaits() {
        console.open("topics/.ui", "No subscriptions.");
        console.click("Add subscription");
        console.submit(
                Map.of("name", ".ui.vat", "match", "eu.*", "groupConcurrency", "2", "groupRate", "fast"),
                "Create",
                "100 per 1s");
        console.submit(Map.of("groupRate", "1 per 1h"), "Create", "was created.");
        console.click("Edit settings");
        console.submit(Map.of("messagesMax", "2"), "Save", "were saved.");
        api.post("/topics/.ui/messages?subject=eu.fr&group=g", "{}");
        api.post("/queues/.ui.vat/receive", "{visibility: '1h'}");

        console.open("topics");
        console.click(".ui");
        console.click("Publish message");
        console.submit(Map.of("subject", "eu.de", "group", "g", "body", "1"), "Publish", "Published to 1 queue;");

        console.await(".ui.vat is full");
        assertThat(page.locator(".picture title")).hasText(new String[] {"eu.*", ".ui.vat", ".ui"});
        console.open("queues/.ui.vat", "Largest, full and paused message groups", "the group's rate limit (");
    }

    @Test
    void longNamesBreakNoOtherWordAndTheDiagramStartsAtItsTopic() {
        var name = ".ui" + "x".repeat(120);
        api.put("/queues/" + name, Map.of("topic", name));

        page.setViewportSize(375, 800);
        console.open("topics/" + name, "Routing");
        assertThat(page.locator(".picture .root").boundingBox().x).isBetween(0.0, 100.0);

        page.setViewportSize(1366, 800);
        console.open("queues?prefix=.ui", "open");
        assertThat(page.locator("td .mark").first().boundingBox().height)
                .as("the height of one line")
                .isLessThan(28);
    }
}
