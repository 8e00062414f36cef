package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests {@code GET /caches?stats=true}, which lists the caches with their statistics. */
@EdgeTest
class CacheSummariesTest {

    private static final String CACHES = "/api/v1/caches";

    private final String name = "summed-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final ReplicaDataGroups groups;
    private final Http http;

    CacheSummariesTest(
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

    private void fill() {
        http.put(CACHES + "/" + name, "{}");
        for (int i = 0; i < 9; i++) {
            var written = http.put(CACHES + "/" + name + "/entries/key-" + i, "{}");
            assertThat(written.status()).as(written.text()).isIn(200, 201);
        }
    }

    private JsonNode listed() {
        return http.get(CACHES + "?stats=true&prefix=" + name).json().at("/caches/0");
    }

    @Test
    void summaryMatchesTheCacheStats() {
        fill();
        http.get(CACHES + "/" + name + "/entries/key-1");
        http.get(CACHES + "/" + name + "/entries/missing");

        var listed = listed();
        var whole = http.get(CACHES + "/" + name + "/stats").json();

        assertThat(listed.path("cache").asString()).isEqualTo(name);
        assertThat(listed.path("maxBytes")).isEqualTo(whole.path("maxBytes"));
        var stats = listed.path("stats");
        assertThat(stats.path("entries").asInt()).isEqualTo(9);
        assertThat(stats.path("hitRatio").asDouble()).isEqualTo(0.5);
        for (var figure : new String[] {"entries", "bytes", "dirty", "dirtyBytes", "gets", "hitRatio"}) {
            assertThat(stats.path(figure)).as(figure).isEqualTo(whole.path(figure));
        }
        assertThat(stats.path("unavailableGroups").size()).isZero();
    }

    @Test
    void groupsWithoutALocalReplicaAreListed() {
        fill();
        var there = http.get(CACHES + "/" + name + "/stats").json().at("/groups/1");
        groups.group(1).beHere(false);

        var stats = listed().path("stats");

        assertThat(stats.path("entries").asInt())
                .isEqualTo(9 - there.path("entries").asInt());
        assertThat(stats.path("unavailableGroups").valueStream().map(JsonNode::asString))
                .containsExactly("data-1");
    }

    @Test
    void listWithoutStatsHasNoSummaries() {
        http.put(CACHES + "/" + name, "{}");

        assertThat(http.get(CACHES + "?prefix=" + name).json().at("/caches/0").has("stats"))
                .isFalse();
        assertThat(http.get(CACHES + "?limit=500").status()).isEqualTo(200);
    }

    @Test
    void aPageHasFiftyRowsAtMost() {
        var refused = http.get(CACHES + "?stats=true&limit=51");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).contains("between 1 and 50");
        assertThat(http.get(CACHES + "?stats=true&limit=50").status()).isEqualTo(200);
    }
}
