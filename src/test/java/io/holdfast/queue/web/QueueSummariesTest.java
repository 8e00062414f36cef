package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests {@code GET /queues?stats=true}, which lists the queues with their statistics. */
@EdgeTest
class QueueSummariesTest {

    private static final String QUEUES = "/api/v1/queues";

    private final String name = "summed-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final ReplicaDataGroups groups;
    private final Http http;

    QueueSummariesTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        this.consensus = consensus;
        this.groups = groups;
        http = new Http(port);
    }

    @BeforeEach
    @AfterEach
    void beThere() {
        consensus.lead();
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).beHere(true);
        }
    }

    private JsonNode listed() {
        return http.get(QUEUES + "?stats=true&prefix=" + name).json().at("/queues/0");
    }

    private void send(String group) {
        var sent = http.post(QUEUES + "/" + name + "/messages", "{}", "Holdfast-Group", group);
        assertThat(sent.status()).as(sent.text()).isEqualTo(201);
    }

    @Test
    void summaryMatchesTheQueueStats() {
        http.put(QUEUES + "/" + name, "{\"shards\": 3}");
        for (int i = 0; i < 9; i++) {
            send("group-" + i);
        }
        http.post(QUEUES + "/" + name + "/receive", "{\"max\": 2}");

        var listed = listed();
        var whole = http.get(QUEUES + "/" + name + "/stats").json();

        assertThat(listed.path("queue").asString()).isEqualTo(name);
        assertThat(listed.path("shards").asInt()).isEqualTo(3);
        var stats = listed.path("stats");
        assertThat(stats.path("ready").asInt() + stats.path("inFlight").asInt()).isEqualTo(9);
        assertThat(stats.path("inFlight").asInt()).isPositive();
        for (var figure : new String[] {"ready", "inFlight", "delayed", "dead", "bytes", "sendingPaused", "counts"}) {
            assertThat(stats.path(figure)).as(figure).isEqualTo(whole.path(figure));
        }
        assertThat(stats.path("counts").path("sent").asInt()).isEqualTo(9);
        assertThat(stats.path("unavailableGroups").size()).isZero();
    }

    @Test
    void groupsWithoutALocalReplicaAreListed() {
        http.put(QUEUES + "/" + name, "{\"shards\": 3}");
        for (int i = 0; i < 9; i++) {
            send("group-" + i);
        }
        var shards = http.get(QUEUES + "/" + name + "/stats").json().path("shards");
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).beHere(shards.at("/1/group").asString().equals("data-" + i));
        }

        var stats = listed().path("stats");

        assertThat(stats.path("ready")).isEqualTo(shards.at("/1/ready"));
        assertThat(stats.path("unavailableGroups").valueStream().map(JsonNode::asString))
                .containsExactlyInAnyOrder(
                        shards.at("/0/group").asString(), shards.at("/2/group").asString());
    }

    @Test
    void listWithoutStatsHasNoSummaries() {
        http.put(QUEUES + "/" + name, "{}");

        assertThat(http.get(QUEUES + "?prefix=" + name).json().at("/queues/0").has("stats"))
                .isFalse();
        assertThat(http.get(QUEUES + "?limit=500").status()).isEqualTo(200);
    }

    @Test
    void aPageHasFiftyRowsAtMost() {
        for (int i = 0; i < 51; i++) {
            http.put(QUEUES + "/" + name + "-" + i, "{}");
        }

        var first = http.get(QUEUES + "?stats=true&prefix=" + name);
        var second = http.get(QUEUES + "?stats=true&prefix=" + name + "&cursor=" + first.string("cursor"));

        assertThat(first.json().path("queues").size()).isEqualTo(50);
        assertThat(second.json().path("queues").size()).isEqualTo(1);
        assertThat(second.json().path("cursor").isNull()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "stats=true&limit=51, 'with \"stats\", \"limit\" must be between 1 and 50, not 51'",
        "stats=true&limit=0, '\"limit\" must be between 1 and 500, not 0'",
        "stats=perhaps, '\"stats\" must be true or false, not \"perhaps\"'"
    })
    void invalidInputIsRejectedWithAReason(String query, String detail) {
        var refused = http.get(QUEUES + "?" + query);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).startsWith(detail);
    }
}
