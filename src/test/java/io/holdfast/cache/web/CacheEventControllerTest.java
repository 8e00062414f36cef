package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.EventFeed;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

@EdgeTest
@Timeout(60)
class CacheEventControllerTest {

    private static final AtomicInteger CACHES = new AtomicInteger();

    private final ReplicaDataGroups groups;
    private final Http http;
    private final String cache = "/api/v1/caches/told-" + CACHES.incrementAndGet();
    private final String feed = cache + "/events";

    CacheEventControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        consensus.lead();
        this.groups = groups;
        this.http = new Http(port);
    }

    @BeforeEach
    void create() {
        http.put(cache, "{}");
        http.put(cache + "-too", "{}");
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            http.put(cache + "/entries/key" + i, "1");
            http.put(cache + "-too/entries/other" + i, "1");
        }
    }

    private static List<String> keys(JsonNode events) {
        return events.findValuesAsString("key");
    }

    @Test
    void feedHasOnlyThisCachesEventsFromAllGroups() {
        var since = http.get(feed).string("last");
        write(12);

        var told = http.get(feed + "?since=" + since).json();
        http.delete(cache + "/entries/key3");
        var more = http.get(feed + "?since=" + told.path("last").asString()).json();

        assertThat(keys(told))
                .hasSize(12)
                .doesNotHaveDuplicates()
                .allSatisfy(key -> assertThat(key).startsWith("key"));
        assertThat(told.findValuesAsString("group")).contains("data-0", "data-1", "data-2");
        assertThat(more.path("events").size()).isOne();
        assertThat(more.at("/events/0/type").asString()).isEqualTo("cache.removed");
        assertThat(http.get(feed + "?since=oldest").json().at("/events/0/type").asString())
                .isEqualTo("cache.created");
    }

    @Test
    void aStreamIsResumedAfterAnyOfItsEvents() throws Exception {
        var since = http.get(feed).string("last");
        write(12);

        var first = stream("?since=" + since, "", 5);
        var rest = stream("", first.getLast().substring("id: ".length()), 7);

        var seen = String.join("", first) + String.join("", rest);
        for (int i = 0; i < 12; i++) {
            assertThat(seen).containsOnlyOnce("\"key\":\"key" + i + "\"");
        }
    }

    /** Reads the lines of this many events, and returns the id of the last. */
    private List<String> stream(String query, String lastEventId, int count) throws Exception {
        var request = http.request(feed + query, "Accept", "text/event-stream");
        if (!lastEventId.isEmpty()) {
            request.header("Last-Event-ID", lastEventId);
        }
        try (var client = HttpClient.newHttpClient()) {
            var lines =
                    client.send(request.build(), BodyHandlers.ofLines()).body().iterator();
            var seen = new ArrayList<String>();
            var id = "";
            for (int events = 0; events < count; ) {
                var line = lines.next();
                id = line.startsWith("id: ") ? line : id;
                if (line.startsWith("data: ")) {
                    seen.add(line);
                    events++;
                }
            }
            client.shutdownNow();
            seen.add(id);
            return seen;
        }
    }

    @Test
    void longPollReturnsOnAnEventFromAnyGroup() throws Exception {
        for (var key : List.of("a", "b", "c", "d")) {
            var since = http.get(feed).string("last");
            var polled = CompletableFuture.supplyAsync(
                    () -> http.get(feed + "?wait=30s&since=" + since), Thread::startVirtualThread);

            http.put(cache + "/entries/" + key, "1");

            assertThat(keys(polled.get(20, TimeUnit.SECONDS).json())).containsExactly(key);
        }
    }

    /** Simulates the gap in a group's events that results from installing a snapshot. */
    @Test
    void gapInOneGroupResumesFromTheRetainedEventsOfAll() {
        var since = http.get(feed).string("last");
        write(12);
        var lost = groups.group(0).events();
        lost.skipTo(EventFeed.EventId.endOf(lost.last().index()));

        var gone = http.get(feed + "?since=" + since);
        var rest = http.get(feed + "?since=" + gone.string("oldest"));

        assertThat(gone.status()).isEqualTo(410);
        assertThat(gone.code()).isEqualTo("events-compacted");
        assertThat(rest.json().findValuesAsString("group"))
                .contains("data-1", "data-2")
                .doesNotContain("data-0");
    }

    @Test
    void unservableFeedRequestsAreRejectedWithAReason() {
        groups.group(1).beHere(false);
        var elsewhere = http.get(feed);
        groups.group(1).beHere(true);

        assertThat(elsewhere.status()).isEqualTo(503);
        assertThat(elsewhere.detail()).contains("data-1");
        assertThat(http.get(feed + "?since=12-0").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/caches/nobody/events").code()).isEqualTo("cache-unknown");
    }
}
