package io.holdfast.web.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionEvent;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.Http.Answer;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
@Timeout(60)
class EventControllerTest {

    private final String lock = "lock-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final Http http;

    EventControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    @Test
    void eventsAreReturnedInOrderAfterTheStart() {
        var since = http.get("/api/v1/events").string("last");
        var held = acquire("{\"owner\":\"alice\",\"lease\":\"1m\"}");
        release(held);

        var answer = http.get("/api/v1/events?prefix=" + lock + "&since=" + since);

        var events = answer.json().path("events");
        assertThat(events.size()).isEqualTo(2);
        assertThat(events.at("/0/type").asString()).isEqualTo("lock.granted");
        assertThat(events.at("/0/name").asString()).isEqualTo(lock);
        assertThat(events.at("/0/owner").asString()).isEqualTo("alice");
        assertThat(events.at("/0/token").asString()).isEqualTo(held.string("token"));
        assertThat(events.at("/1/type").asString()).isEqualTo("lock.released");
        assertThat(http.get("/api/v1/events?prefix=" + lock + "&since=" + answer.string("last"))
                        .json()
                        .path("events")
                        .size())
                .isZero();
    }

    @Test
    void eventsAreFilteredByType() {
        var since = http.get("/api/v1/events").string("last");
        release(acquire("{\"owner\":\"alice\"}"));

        var events = http.get("/api/v1/events?types=lock.released,deadlock&prefix=" + lock + "&since=" + since)
                .json()
                .path("events");

        assertThat(events.size()).isEqualTo(1);
        assertThat(events.at("/0/type").asString()).isEqualTo("lock.released");
    }

    @Test
    void consecutivePagesHaveNoGapsOrOverlaps() {
        var since = http.get("/api/v1/events").string("last");
        release(acquire("{\"owner\":\"alice\"}"));
        var path = "/api/v1/events?limit=1&prefix=" + lock + "&since=";

        var first = http.get(path + since);
        var second = http.get(path + first.string("last"));

        assertThat(first.json().at("/events/0/type").asString()).isEqualTo("lock.granted");
        assertThat(second.json().at("/events/0/type").asString()).isEqualTo("lock.released");
    }

    @Test
    void longPollReturnsWhenAnEventOccurs() throws Exception {
        var since = http.get("/api/v1/events").string("last");
        var polled = CompletableFuture.supplyAsync(
                () -> http.get("/api/v1/events?wait=30s&prefix=" + lock + "&since=" + since),
                Thread::startVirtualThread);

        acquire("{\"owner\":\"alice\"}");

        assertThat(polled.get(20, TimeUnit.SECONDS).json().at("/events/0/type").asString())
                .isEqualTo("lock.granted");
    }

    @Test
    void invalidQueryIsRejectedWithAReason() {
        assertThat(http.get("/api/v1/events?types=lock.stolen").detail())
                .startsWith("there are no events of type \"lock.stolen\"; there are ")
                .contains(" deadlock, ");
        assertThat(http.get("/api/v1/events?since=yesterday").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/events?prefix=%20").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/events?wait=2m").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/events?limit=501").status()).isEqualTo(400);
    }

    @Test
    void eventIdNoLongerRetainedReturns410() {
        var since = http.get("/api/v1/events").string("last");
        var feed = consensus.events();
        var one = feed.after(feed.floor(), 1);
        acquire("{\"owner\":\"alice\"}");
        var event = feed.after(EventFeed.EventId.parse(since), 1).getFirst().event();
        assertThat(one).isNotNull();
        consensus.fillFeed(event, EventFeed.KEPT_MAX);

        var answer = http.get("/api/v1/events?since=" + since);

        assertThat(answer.status()).isEqualTo(410);
        assertThat(answer.code()).isEqualTo("events-compacted");
        assertThat(http.get("/api/v1/events?limit=1&since=" + answer.string("oldest"))
                        .json()
                        .path("events")
                        .size())
                .isEqualTo(1);
        assertThat(http.get("/api/v1/events?limit=1&since=oldest").status()).isEqualTo(200);
    }

    @Test
    void aStreamResumesAfterAGapWhileAFullFeedMovesOn() {
        var since = http.get("/api/v1/events").string("last");
        var held = acquire("{\"owner\":\"alice\"}");
        var event = consensus
                .events()
                .after(EventFeed.EventId.parse(since), 1)
                .getFirst()
                .event();
        consensus.fillFeed(event, EventFeed.KEPT_MAX);

        var gap = http.get("/api/v1/events", "Accept", "text/event-stream", "Last-Event-ID", since)
                .text();
        release(held);

        assertThat(gap).contains("event: gap");
        assertThat(http.get("/api/v1/events?since=" + idOf(gap)).text()).contains("lock.released");
    }

    /** Otherwise a client would wait forever for events after its cluster was replaced. */
    @Test
    void futureEventIdReturns410() {
        for (var since : List.of("999999999-0", "999999999-0.0-0.0-0.0-0")) {
            var path = since.contains(".") ? "/api/v1/caches/" + lock + "/events" : "/api/v1/events";
            http.put("/api/v1/caches/" + lock, "{}");

            var before = http.get(path).string("last");
            var polling = CompletableFuture.supplyAsync(
                    () -> http.get(path + "?wait=30s&since=" + since), Thread::startVirtualThread);
            var streamed = http.get(path, "Accept", "text/event-stream", "Last-Event-ID", since);
            var polled = polling.join();
            var after = http.get(path).string("last");

            assertThat(polled.status()).as(polled.text()).isEqualTo(410);
            assertThat(polled.code()).isEqualTo("events-compacted");
            assertThat(streamed.status())
                    .as("an EventSource gives up at any other status")
                    .isEqualTo(200);
            var gap = idOf(streamed.text());
            assertThat(streamed.text()).contains("id: " + gap + "\nevent: gap\n");
            // Data groups have events at any time, when entries and messages of other tests expire.
            assertIsBetween(gap, before, after);
            assertIsBetween(polled.string("oldest"), before, after);
            acquire("{\"owner\":\"alice\"}");
            var next = http.get(path + "?since=" + polled.string("oldest"));
            assertThat(next.status()).as(next.text()).isEqualTo(200);
        }
    }

    @Test
    void aStreamSendsEventsAndCanBeResumed() throws Exception {
        var since = http.get("/api/v1/events").string("last");
        release(acquire("{\"owner\":\"alice\"}"));

        var first = stream("?prefix=" + lock + "&since=" + since, null, 1);
        var resumed = stream("?prefix=" + lock, idOf(first.getFirst()), 1);

        assertThat(first.getFirst()).contains("event: lock.granted").contains("\"owner\":\"alice\"");
        assertThat(resumed.getFirst()).contains("event: lock.released");
    }

    /** Compares the position in each group of a feed. */
    private static void assertIsBetween(String id, String earliest, String latest) {
        var positions = positions(id);
        var from = positions(earliest);
        var to = positions(latest);
        assertThat(positions).hasSameSizeAs(from);
        for (int group = 0; group < positions.size(); group++) {
            assertThat(positions.get(group)).isBetween(from.get(group), to.get(group));
        }
    }

    private static List<EventFeed.EventId> positions(String id) {
        return Stream.of(id.split("[.]", -1)).map(EventFeed.EventId::parse).toList();
    }

    private static String idOf(String event) {
        return event.lines()
                .filter(line -> line.startsWith("id: "))
                .findFirst()
                .orElseThrow()
                .substring(4);
    }

    /** Reads the first events of a stream and then disconnects. */
    private List<String> stream(String query, String lastEventId, int count) throws Exception {
        var request = http.request("/api/v1/events" + query).header("Accept", "text/event-stream");
        if (lastEventId != null) {
            request.header("Last-Event-ID", lastEventId);
        }
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(request.build(), BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type"))
                    .hasValueSatisfying(type -> assertThat(type).startsWith("text/event-stream"));
            var events = new ArrayList<String>();
            try (var lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                var event = new StringBuilder();
                while (events.size() < count) {
                    var line = lines.readLine();
                    if (!line.isEmpty()) {
                        event.append(line).append('\n');
                    } else {
                        if (event.indexOf("data: ") >= 0) {
                            events.add(event.toString());
                        }
                        event.setLength(0);
                    }
                }
            }
            client.shutdownNow();
            return events;
        }
    }

    @Test
    void responseIncludesTheCurrentClusterTime() {
        var since = http.get("/api/v1/events").string("last");
        acquire("{\"owner\":\"alice\"}");
        consensus.pass(60_000);

        var answer =
                http.get("/api/v1/events?prefix=" + lock + "&since=" + since).json();

        long ago = answer.path("nowMillis").asLong()
                - answer.at("/events/0/atMillis").asLong();
        assertThat(ago).isEqualTo(60_000);
        assertThat(http.get("/api/v1/events?group=data-0").json().has("nowMillis"))
                .isFalse();
    }

    @Test
    void eventHasTheTimeOfItsLogEntry() {
        var before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        acquire("{\"owner\":\"alice\"}");
        var after = Instant.now();
        consensus.pass(60_000);

        var time = http.get("/api/v1/events?until=newest&prefix=" + lock).json().at("/events/0/time");

        assertThat(Instant.parse(time.asString())).isBetween(before, after);
    }

    @Test
    void pastEventsArePagedFromTheNewestHoweverManyOthersFollow() {
        release(acquire("{\"owner\":\"alice\"}"));
        acquire("{\"owner\":\"bob\"}");
        consensus.fillFeed(new SessionEvent.Opened(new SessionId(1, 1), 1_000), 2_500);
        var path = "/api/v1/events?limit=2&prefix=" + lock + "&until=";

        var newest = http.get(path + "newest");
        var oldest = http.get(path + newest.string("earlier"));

        assertThat(newest.json().findValuesAsString("type")).containsExactly("lock.released", "lock.granted");
        assertThat(newest.string("last")).isEqualTo(http.get("/api/v1/events").string("last"));
        assertThat(oldest.json().findValuesAsString("owner")).containsExactly("alice");
        assertThat(oldest.json().has("earlier")).isFalse();
    }

    @Test
    void pastEventsThatAreNoLongerRetainedAreReported() {
        acquire("{\"owner\":\"alice\"}");
        consensus.fillFeed(new SessionEvent.Opened(new SessionId(1, 1), 1_000), EventFeed.KEPT_MAX);

        var answer = http.get("/api/v1/events?until=newest&prefix=" + lock).json();

        assertThat(answer.path("events").size()).isZero();
        assertThat(answer.path("truncated").asBoolean()).isTrue();
    }

    @Test
    void pastEventsOfAnEndedSessionAreReturned() {
        var held = acquire("{\"owner\":\"alice\"}");
        release(held);

        var answer = http.get("/api/v1/sessions/" + held.string("session") + "/events?until=newest");

        assertThat(answer.json().findValuesAsString("type"))
                .containsExactly("session.opened", "lock.granted", "lock.released", "session.ended");
    }

    @Test
    void invalidRequestForPastEventsIsRejected() {
        assertThat(http.get("/api/v1/events?until=now").detail()).contains("must be an event id or newest");
        assertThat(http.get("/api/v1/events?until=newest&since=oldest").detail())
                .contains("cannot be combined");
        assertThat(http.get("/api/v1/events?until=newest&wait=1s").detail()).contains("cannot be combined");
    }

    private Answer acquire(String body) {
        return http.post("/api/v1/locks/" + lock + "/acquire", body);
    }

    private void release(Answer held) {
        http.post(
                "/api/v1/locks/" + lock + "/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(held.string("session"), held.string("token")));
    }
}
