package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisReport.Item;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.harness.HttpApi;
import io.holdfast.testing.Eventually;
import java.util.Collections;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The queue of one scenario, and the user who operates it. */
record ScenarioQueue(ClusterUser user, String name) {

    private static final int BATCH_MAX = 100;

    String path() {
        return "/queues/" + HttpApi.encoded(name);
    }

    void define(Map<String, ?> settings) {
        user.put(path(), settings);
    }

    /** @param settings a JSON object */
    void set(String settings) {
        user.run("queue", "set", name, settings);
    }

    void send(int count) {
        send(count, Map.of("body", 1));
    }

    void send(int count, String group) {
        send(count, Map.of("body", 1, "group", group));
    }

    void send(int count, Map<String, ?> message) {
        for (int left = count; left > 0; left -= BATCH_MAX) {
            var batch = Map.of("messages", Collections.nCopies(Math.min(left, BATCH_MAX), message));
            assertThat(user.post(path() + "/messages/batch", batch).path("messages"))
                    .allSatisfy(sent -> assertThat(sent.path("status").asInt())
                            .as("%s", sent)
                            .isEqualTo(201));
        }
    }

    /** Receives a message, and leaves it in flight. */
    JsonNode receive() {
        var options = Map.of("wait", "5s", "visibility", "10m");
        return Eventually.until(
                ClusterUser.TIMEOUT,
                "a message of " + name,
                () -> user.post(path() + "/receive", options).at("/messages/0"),
                JsonNode::isObject);
    }

    void acknowledge(JsonNode message) {
        user.delete(receipt(message));
    }

    void fail(JsonNode message, String retryDelay) {
        user.post(receipt(message) + "/fail", Map.of("delay", retryDelay));
    }

    void deadLetter(JsonNode message) {
        user.post(receipt(message) + "/dead", Map.of("reason", "invalid"));
    }

    private String receipt(JsonNode message) {
        return path() + "/receipts/" + message.path("receipt").asString();
    }

    /** Starts a consumer that acknowledges every message. */
    Repeater consumer() {
        return new Repeater(() -> user.tryPost(path() + "/receive", Map.of("max", BATCH_MAX))
                .body()
                .path("messages")
                .forEach(this::acknowledge));
    }

    Item awaitFinding(FindingCode code, String remedy) {
        return user.awaitFinding(code, "queue " + name, remedy);
    }

    /** Also asserts the message group of the subject. */
    Item awaitFinding(FindingCode code, String group, String remedy) {
        var finding = awaitFinding(code, remedy);
        assertThat(finding.json().at("/subject/group").asString("")).isEqualTo(group);
        return finding;
    }

    void awaitGone(FindingCode code) {
        user.awaitGone(code, "queue " + name);
    }

    void consumeUntilGone(FindingCode code) {
        try (var _ = consumer()) {
            awaitGone(code);
        }
    }
}
