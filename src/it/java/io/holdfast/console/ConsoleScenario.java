package io.holdfast.console;

import com.microsoft.playwright.Page;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.SharedCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;

/**
 * Tests the console of a follower of the {@link SharedCluster}, in a new browser context. After each test, the queues,
 * caches, semaphores and sessions whose names start with {@code ui} or {@code .ui} are deleted.
 */
@InBrowser
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
abstract class ConsoleScenario {

    Page page;
    ConsolePage console;

    /** The API of the node that serves the console. */
    NodeApi api;

    @BeforeEach
    final void connect(Page page) {
        int port = port();
        this.page = page;
        console = new ConsolePage(page, "http://127.0.0.1:" + port);
        api = api(port);
    }

    /** The HTTP port of the node that serves the console. */
    int port() {
        return SharedCluster.launcher().httpPort(SharedCluster.follower());
    }

    NodeApi api(int port) {
        return new NodeApi(port);
    }

    /** The prefixes of the names that are deleted after each test. */
    List<String> ownPrefixes() {
        return List.of("ui", ".ui");
    }

    @AfterEach
    final void deleteContent() {
        for (var kind : List.of("session", "queue", "cache", "semaphore")) {
            ownPrefixes().forEach(prefix -> deleteAll(kind, prefix));
        }
    }

    private void deleteAll(String kind, String prefix) {
        var list = kind + 's';
        for (JsonNode one :
                api.get("/%s?limit=500&prefix=%s".formatted(list, prefix)).path(list)) {
            // A session may have expired meanwhile.
            api.send("DELETE", '/' + list + '/' + encode(one.path(kind).asString()), "");
        }
    }

    /** Opens a session that outlasts the test unless its name has one of {@link #ownPrefixes}, and returns its id. */
    final String openSession(String name) {
        return api.post("/sessions", "{name: '%s', ttl: '10m'}".formatted(name))
                .path("session")
                .asString();
    }

    /** Receives a message of a queue that has one, or soon will. */
    final JsonNode receive(String queue) {
        return api.post("/queues/" + encode(queue) + "/receive", "{wait: '20s'}")
                .requiredAt("/messages/0");
    }

    /** Sends a message to a queue that has no ready ones, makes it a dead letter, and returns its id. */
    final String addDeadLetter(String queue, String reason) {
        var path = "/queues/" + encode(queue);
        api.post(path + "/messages", "{}");
        var message = receive(queue);
        api.post(path + "/receipts/" + message.path("receipt").asString() + "/dead", Map.of("reason", reason));
        return message.path("id").asString();
    }

    /** Encodes a name for a path or a query. */
    static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
