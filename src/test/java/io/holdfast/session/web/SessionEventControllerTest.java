package io.holdfast.session.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.Http.Answer;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests {@code GET /sessions/{session}/events}, the feed of a session's resources. */
@EdgeTest
@Timeout(60)
class SessionEventControllerTest {

    private final String disk = "disk-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private String session;
    private String feed;

    SessionEventControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void open() {
        consensus.lead();
        session = http.post("/api/v1/sessions", "{\"ttl\":\"1m\"}").string("session");
        feed = "/api/v1/sessions/" + session + "/events";
    }

    private Answer acquire(String lock) {
        return http.post(
                "/api/v1/locks/" + lock + "/acquire", "{\"session\":\"%s\",\"owner\":\"alice\"}".formatted(session));
    }

    private void force(String lock) {
        var taken = http.post("/api/v1/locks/" + lock + "/force-release", "{\"reason\":\"stuck\"}");
        assertThat(taken.status()).as(taken.text()).isEqualTo(200);
    }

    private static List<String> types(Answer events) {
        return events.json().path("events").findValuesAsString("type");
    }

    @Test
    void feedHasExactlyTheEventsOfTheSessionsResources() {
        var since = http.get(feed).string("last");
        acquire(disk);
        http.post("/api/v1/locks/" + disk + "-2/acquire", "{\"owner\":\"bob\"}");
        http.put("/api/v1/semaphores/" + disk, "{\"permits\":2}");
        http.post(
                "/api/v1/semaphores/" + disk + "/acquire",
                "{\"session\":\"%s\",\"owner\":\"alice\"}".formatted(session));
        http.post(
                "/api/v1/elections/" + disk + "/campaign",
                "{\"session\":\"%s\",\"candidate\":\"alice\"}".formatted(session));
        http.post("/api/v1/locks/" + disk + "/revoke-request", "{\"reason\":\"maintenance\",\"grace\":\"1m\"}");

        var events = http.get(feed + "?since=" + since);

        assertThat(types(events))
                .containsExactly("lock.granted", "semaphore.granted", "election.elected", "lock.revoke-requested");
        assertThat(events.json().path("events").findValuesAsString("session")).containsOnly(session);
        assertThat(types(http.get(feed + "?since=oldest")).getFirst()).isEqualTo("session.opened");
        assertThat(types(http.get(feed + "?since=" + events.string("last")))).isEmpty();
    }

    @Test
    void aLongPollIsAnsweredAsSoonAsALockIsLost() throws Exception {
        acquire(disk);
        var since = http.get(feed).string("last");
        var polled = CompletableFuture.supplyAsync(
                () -> http.get(feed + "?wait=50s&since=" + since), Thread::startVirtualThread);

        force(disk);

        var lost = polled.get(30, TimeUnit.SECONDS);
        assertThat(types(lost)).containsExactly("lock.lost");
        assertThat(lost.json().at("/events/0/name").asString()).isEqualTo(disk);
        assertThat(lost.json().at("/events/0/cause").asString()).isEqualTo("forced");
    }

    @Test
    void feedCanBeFilteredToLosses() throws Exception {
        var losses = feed + "?types=lock.lost,semaphore.lost&wait=50s&since="
                + http.get(feed).string("last");
        acquire(disk);
        var polled = CompletableFuture.supplyAsync(() -> http.get(losses), Thread::startVirtualThread);
        acquire(disk + "-2");

        force(disk);

        assertThat(types(polled.get(30, TimeUnit.SECONDS))).containsExactly("lock.lost");
        assertThat(http.get(feed + "?types=lock.found").text()).contains("no events of type");
        http.delete("/api/v1/sessions/" + session);
        assertThat(types(http.get(losses))).contains("session.ended").doesNotContain("lock.granted");
    }

    @Test
    void feedOfAnEndedSessionReturnsGoneAfterItsLastEvents() {
        acquire(disk);
        var since = http.get(feed).string("last");
        http.delete("/api/v1/sessions/" + session);

        var rest = http.get(feed + "?since=" + since);
        var gone = http.get(feed + "?wait=50s&since=" + rest.string("last"));

        assertThat(types(rest)).containsExactlyInAnyOrder("lock.lost", "session.ended");
        assertThat(gone.status()).isEqualTo(410);
        assertThat(gone.code()).isEqualTo("session-gone");
        assertThat(http.get(feed).code()).isEqualTo("session-gone");
    }

    @Test
    void aStreamEndsWithItsSession() throws Exception {
        acquire(disk);
        var request = http.request(feed, "Accept", "text/event-stream");
        try (var client = HttpClient.newHttpClient()) {
            var lines =
                    client.send(request.build(), BodyHandlers.ofLines()).body().iterator();
            assertThat(lines.next()).startsWith("retry:");

            http.delete("/api/v1/sessions/" + session);

            var rest = new StringBuilder();
            lines.forEachRemaining(line -> rest.append(line).append('\n'));
            assertThat(rest).contains("event: lock.lost", "event: session.ended");
        }
    }

    @Test
    void invalidInputIsRejectedWithAReason() {
        var unknown = http.get("/api/v1/sessions/00000000000000000000000000000000/events");

        assertThat(unknown.status()).isEqualTo(410);
        assertThat(unknown.code()).isEqualTo("session-gone");
        assertThat(http.get("/api/v1/sessions/nobody/events").detail()).contains("32 hexadecimal digits");
        assertThat(http.get(feed + "?since=yesterday").detail()).contains("\"since\" must be an event id");
        assertThat(http.get(feed + "?wait=2h").status()).isEqualTo(400);
    }
}
