package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.Shard;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Api;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import io.holdfast.web.SwitchableFeatureLevel;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Boundary cases of queue requests: each either succeeds or is refused with a non-retryable status. */
@EdgeTest
class QueueEdgeCasesTest {

    private final String queue = "/api/v1/queues/" + UUID.randomUUID();
    private final Http http;
    private final SwitchableFeatureLevel featureLevel;

    QueueEdgeCasesTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired SwitchableFeatureLevel featureLevel,
            @LocalServerPort int port) {
        consensus.lead();
        this.featureLevel = featureLevel;
        http = new Http(port);
    }

    @AfterEach
    void restore() {
        featureLevel.set(FeatureBound.CURRENT);
    }

    private void define(String settings) {
        var defined = http.put(queue, settings);
        assertThat(defined.status()).as(defined.text()).isEqualTo(201);
    }

    private JsonNode receive() {
        return http.post(queue + "/receive", "{\"max\":100}").json().path("messages");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"shards\":4,\"inFlightMax\":1} | at least 4",
                "{\"shards\":4,\"messagesMax\":3} | at least 4",
                "{\"deduplicationMode\":\"pending\",\"deduplication\":\"1m\"} | omit one of them"
            })
    void unsatisfiableDefinitionIsRefused(String settings, String remedy) {
        assertThat(http.put(queue, settings).detail()).contains(remedy);
        assertThat(http.get(queue).status()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "4, false"})
    void onlyAQueueWithOneShardNamesItsLeader(int shards, boolean isNamed) {
        define("{\"shards\":" + shards + "}");
        var sent = http.post(queue + "/messages", "1");
        var batch = http.post(queue + "/messages/batch", "{\"messages\":[{\"body\":2}]}");
        var received = http.post(queue + "/receive", "{}");
        var settled =
                http.post(queue + "/settle", "{\"acks\":[" + received.json().at("/messages/0/receipt") + "]}");

        assertThat(List.of(sent, batch, received, settled))
                .allMatch(response -> response.status() < 300)
                .allMatch(response ->
                        String.valueOf(response.header(Api.QUEUE_LEADER)).matches("n[12]") == isNamed);
    }

    @Test
    void defaultMaximumBackoffIsAtLeastTheInitialBackoff() {
        assertThat(http.put(queue, "{\"backoff\":\"10m\"}").string("backoffMaxMillis"))
                .isEqualTo("600000");
    }

    @Test
    void inFlightLimitAppliesAcrossAllShards() {
        define("{\"shards\":4,\"inFlightMax\":5}");
        IntStream.range(0, 40).forEach(i -> http.post(queue + "/messages?group=g" + i, "1"));

        assertThat(receive()).hasSize(5);
    }

    @Test
    void messageExceedingTheCapacityIsRejectedAsTooLarge() {
        define("{\"bytesMax\":100}");

        var refused = http.post(queue + "/messages", '"' + "x".repeat(100) + '"');

        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.detail()).contains("bytesMax");
    }

    @ParameterizedTest
    @CsvSource({"8, 200", "32, 406"})
    void failedRawReceiveDoesNotCountAsADeliveryAttempt(int attributes, int status) {
        define("{}");
        var members = IntStream.range(0, attributes)
                .mapToObj(i -> "\"a%d\":\"%s\"".formatted(i, "x".repeat(1_000)))
                .collect(Collectors.joining(","));
        http.post(queue + "/messages/batch", "{\"messages\":[{\"body\":1,\"attributes\":{" + members + "}}]}");

        assertThat(http.post(queue + "/receive?raw=true", "").status()).isEqualTo(status);

        if (status != 200) {
            assertThat(receive().at("/0/attempt").asInt()).isEqualTo(1);
        }
    }

    @Test
    void anInvalidReceiptDoesNotFailTheOthers() {
        define("{}");
        http.post(queue + "/messages", "1");

        var settled = http.post(
                queue + "/settle",
                "{\"acks\":[\"garbled\",%s]}".formatted(receive().at("/0/receipt")));

        assertThat(settled.json().findValuesAsString("outcome")).containsExactly("invalid", "done");
    }

    @Test
    void groupNamesAreUnicodeNormalized() {
        define("{}");
        http.post(queue + "/messages?group=M%C3%BCller", "1");
        http.post(queue + "/messages?group=Mu%CC%88ller", "2");

        assertThat(http.get(queue + "/groups").json().path("groups")).hasSize(1);
        assertThat(http.get(queue + "/messages?group=Mu%CC%88ller").json().path("messages"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"db timeout, 1", "disk, 0"})
    void theResultOfARedriveCanBeReadAfterItsEnd(String reason, String redriven) {
        define("{\"failuresMax\":1,\"shards\":2}");
        http.post(queue + "/messages", "1");
        http.post(
                queue + "/receipts/" + receive().at("/0/receipt").asString() + "/fail", "{\"reason\":\"db timeout\"}");

        var task = queue + "/redrive?task="
                + http.post(queue + "/redrive", "{\"reason\":\"" + reason + "\"}")
                        .string("task");

        Eventually.until(() -> http.get(task).string("state").equals("COMPLETED"));
        assertThat(http.get(task).string("redriven")).isEqualTo(redriven);
        assertThat(http.get(queue + "/redrive").status()).isEqualTo(404);
        assertThat(http.get(task + "x").code()).isEqualTo("redrive-unknown");
    }

    @Test
    void cancellingAMessageFreesItsDeduplicationId() {
        define("{\"deduplicationMode\":\"pending\"}");
        var send = queue + "/messages?deduplicationId=job";
        var id = http.post(send, "1").string("id");
        assertThat(http.post(send, "1").status()).isEqualTo(200);

        http.delete(queue + "/messages/" + id);

        assertThat(http.post(send, "1").status()).isEqualTo(201);
    }

    @Test
    void optionsThatCloudEventsWouldIgnoreAreRefused() {
        define("{}");
        var event = "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"s\",\"type\":\"t\"}";

        assertThat(sendAs(CloudEvents.BATCH, "?delay=1h", '[' + event + ']').detail())
                .contains("takes no options");
        assertThat(sendAs(CloudEvents.STRUCTURED, "?attribute.a=b", event).detail())
                .contains("extension attributes");
    }

    private Http.Answer sendAs(String type, String query, String body) {
        return http.send(
                http.request(queue + "/messages" + query, "Content-Type", type).POST(BodyPublishers.ofString(body)));
    }

    @Test
    void onePerGroupLeavesTheRestOfEachGroupInTheQueue() {
        define("{}");
        for (var group : "a a b b".split(" ")) {
            http.post(queue + "/messages?group=" + group, "{}");
        }
        http.post(queue + "/messages", "{}");

        var received = http.post(queue + "/receive", "{\"max\": 10, \"onePerGroup\": true}")
                .json();

        assertThat(received.path("messages")
                        .valueStream()
                        .map(message -> message.path("group").asString("")))
                .containsExactlyInAnyOrder("a", "b", "");
    }

    @Test
    void prefetchedMessagesFailByExpiryOnlyOnceStarted(@Autowired ReplicaDataGroups groups) {
        define("{\"failuresMax\": 1}");
        IntStream.range(0, 4).forEach(_ -> http.post(queue + "/messages", "{}"));
        var received = http.post(queue + "/receive", "{\"max\": 3}", "Prefer", "base64, prefetch")
                .json();
        var start = "{\"extends\": [{\"receipt\": %s, \"visibility\": \"1s\"}], \"receive\": {}}"
                .formatted(received.at("/messages/0/receipt"));
        var receipt = queue + "/receipts/" + received.at("/messages/1/receipt").asString();

        var settled = http.post(queue + "/settle", start, "Prefer", "start, prefetch");
        var extended = http.send(http.request(receipt, "Prefer", "start", "Content-Type", "application/json")
                .method("PATCH", BodyPublishers.ofString("{\"visibility\": \"1s\"}")));
        IntStream.range(0, groups.count()).forEach(group -> groups.group(group).pass(Duration.ofMinutes(1)));

        assertThat(settled.json().path("messages")).hasSize(1);
        assertThat(extended.status()).isEqualTo(200);
        var stats = http.get(queue + "/stats").json();
        assertThat(stats.path("dead").asInt()).isEqualTo(2);
        assertThat(stats.path("ready").asInt()).isEqualTo(2);
    }

    @Test
    void aShardGetsTheCurrentRulesAfterTheUpgrade(@Autowired ReplicaDataGroups groups) {
        featureLevel.set(FeatureBound.RELEASED);
        define("{}");
        var shard = new Shard(new QueueName(queue.substring(queue.lastIndexOf('/') + 1)), 0);
        assertThat(isCurrent(groups, shard)).isFalse();

        featureLevel.set(FeatureBound.CURRENT);
        // The reconciler runs once a minute, and at each change of the catalog.
        http.put(queue + "-other", "{}");

        Eventually.until(() -> isCurrent(groups, shard));
    }

    private static boolean isCurrent(ReplicaDataGroups groups, Shard shard) {
        return IntStream.range(0, groups.count())
                .mapToObj(number -> groups.group(number).askLocal(new QueueQuery.ListShards(shard, 1)))
                .flatMap(page -> page.shards().stream())
                .anyMatch(mark -> mark.shard().equals(shard) && mark.level() == FeatureBound.CURRENT);
    }
}
