package io.holdfast.web;

import static io.holdfast.testing.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http.Answer;
import io.holdfast.web.load.LoadLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Grants to clients that have disconnected are reserved for the {@code claim} time and then go to the next waiter. */
@EdgeTest
class DisconnectedClientTest {

    private static final long CLAIM_MILLIS = 1_000;

    /** Resources that clients wait for. */
    enum Awaited {
        LOCK("/api/v1/locks/%s", "/acquire", "/release", "owner", "token", "/api/v1/tickets/"),
        SEMAPHORE("/api/v1/semaphores/%s", "/acquire", "/release", "owner", "token", null),
        ELECTION("/api/v1/elections/%s", "/campaign", "/resign", "candidate", "term", null);

        private final String path;
        private final String ask;
        private final String giveBack;
        private final String who;
        private final String token;
        private final String tickets;

        Awaited(String path, String ask, String giveBack, String who, String token, String tickets) {
            this.path = path;
            this.ask = ask;
            this.giveBack = giveBack;
            this.who = who;
            this.token = token;
            this.tickets = tickets;
        }

        String ticket(String of, Answer waiting) {
            return (tickets == null ? of + "/tickets/" : tickets) + waiting.string("ticket");
        }
    }

    private final String name = "gone-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final LoadLimit loadLimit;
    private final Http http;
    private final int port;

    DisconnectedClientTest(
            @Autowired InMemoryCoordinationGroup consensus, @Autowired LoadLimit loadLimit, @LocalServerPort int port) {
        this.consensus = consensus;
        this.loadLimit = loadLimit;
        this.http = new Http(port);
        this.port = port;
    }

    @BeforeEach
    void lead() {
        consensus.lead();
        http.put("/api/v1/semaphores/" + name, "{\"permits\":1}");
    }

    @ParameterizedTest
    @EnumSource
    void disconnectedClientGetsNoGrant(Awaited thing) throws Exception {
        var path = thing.path.formatted(name);
        var held = http.post(path + thing.ask, asks(thing, "alice", session(), "0s"));
        var worker = session();
        try (var client = new RawClient(port)) {
            client.send("POST", path + thing.ask, asks(thing, "worker", worker, "5m"));
            until(() -> waiters(path) == 1);
        }
        giveBack(thing, path, held);

        assertIsPassedOn(thing, path);
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatDisconnectsWhilePollingGetsNoGrant(Awaited thing) throws Exception {
        var path = thing.path.formatted(name);
        var held = http.post(path + thing.ask, asks(thing, "alice", session(), "0s"));
        var waiting = http.post(path + thing.ask + "?poll=0s", asks(thing, "worker", session(), "5m"));
        try (var client = new RawClient(port)) {
            client.send("GET", thing.ticket(path, waiting) + "?wait=30s", "");
            until(() -> loadLimit.requests() == 1);
        }
        giveBack(thing, path, held);

        assertIsPassedOn(thing, path);
    }

    @Test
    void everyLongPollEndsSoonAfterItsClientDisconnects() throws Exception {
        var polls = longPolls();
        var clients = new ArrayList<RawClient>();
        try {
            for (var poll : polls) {
                clients.add(new RawClient(port));
                clients.getLast().send(poll.json().isEmpty() ? "GET" : "POST", poll.path(), poll.json());
            }
            until(() -> loadLimit.requests() == polls.size());
        } finally {
            for (var client : clients) {
                client.close();
            }
        }

        until(Duration.ofSeconds(20), "the polls to end", loadLimit::requests, requests -> requests == 0);
    }

    private record Poll(String path, String json) {}

    /** Each would be held for 45 s. */
    private List<Poll> longPolls() {
        var polls = new ArrayList<Poll>();
        for (var thing : Awaited.values()) {
            var path = thing.path.formatted(name);
            http.post(path + thing.ask, asks(thing, "alice", session(), "0s"));
            var waiting = http.post(path + thing.ask + "?poll=0s", asks(thing, "bob", session(), "5m"));
            var withoutSession = "{\"%s\":\"dave\",\"ttl\":\"1h\",\"wait\":\"5m\"}".formatted(thing.who);
            polls.add(new Poll(thing.ticket(path, waiting) + "?wait=45s", ""));
            polls.add(new Poll(path + thing.ask + "?poll=45s", asks(thing, "carol", session(), "5m")));
            polls.add(new Poll(path + thing.ask + "?poll=45s", withoutSession));
        }
        for (var path : List.of("/api/v1/elections/quiet-" + name, "/api/v1/groups/" + name)) {
            polls.add(new Poll(path + "?wait=45s&after=" + http.get(path).string("version"), ""));
        }
        polls.add(new Poll("/api/v1/events?wait=45s&prefix=quiet-" + name, ""));
        polls.add(new Poll("/api/v1/sessions/" + session() + "/events?wait=45s", ""));
        return polls;
    }

    /** The session of the disconnected client stays alive. */
    private void assertIsPassedOn(Awaited thing, String path) {
        assertThat(http.post(path + thing.ask, asks(thing, "bob", session(), "0s"))
                        .status())
                .isEqualTo(409);
        consensus.pass(CLAIM_MILLIS + 1);

        assertThat(http.post(path + thing.ask, asks(thing, "bob", session(), "0s"))
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @EnumSource
    void pipelinedRequestDoesNotHideADisconnect(Awaited thing) throws Exception {
        var path = thing.path.formatted(name);
        var held = http.post(path + thing.ask, asks(thing, "alice", session(), "0s"));
        try (var client = new RawClient(port)) {
            client.send("POST", path + thing.ask, asks(thing, "worker", session(), "5m"));
            client.send("GET", path, "");
            until(() -> waiters(path) == 1);
            giveBack(thing, path, held);

            assertThat(client.status()).isEqualTo(200);
            assertThat(client.status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void reconnectingClientGetsItsGrantExactlyOnce(Awaited thing) throws Exception {
        var path = thing.path.formatted(name);
        var held = http.post(path + thing.ask, asks(thing, "alice", session(), "0s"));
        var worker = session();
        try (var client = new RawClient(port)) {
            client.send("POST", path + thing.ask, asks(thing, "worker", worker, "5m"));
            until(() -> waiters(path) == 1);
        }
        giveBack(thing, path, held);

        var again = http.post(path + thing.ask, asks(thing, "worker", worker, "0s"), Api.IDEMPOTENCY_KEY, name);
        var repeated = http.post(path + thing.ask, asks(thing, "worker", worker, "0s"), Api.IDEMPOTENCY_KEY, name);
        consensus.pass(CLAIM_MILLIS + 1);

        assertThat(again.status()).isEqualTo(200);
        assertThat(again.string(thing.token)).isNotEmpty();
        assertThat(again.json().path("holdCount").asInt(1)).isEqualTo(1);
        assertThat(repeated.text()).isEqualTo(again.text());
        giveBack(thing, path, again);
        assertThat(http.post(path + thing.ask, asks(thing, "bob", session(), "0s"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void reconnectingClientGetsAllItsLocks() throws Exception {
        var locks = "\"locks\":[{\"name\":\"%s\"},{\"name\":\"%s-2\",\"mode\":\"S\"}]".formatted(name, name);
        var held = http.post("/api/v1/locks/" + name + "/acquire", asks(Awaited.LOCK, "alice", session(), "0s"));
        var all = "/api/v1/locks/acquire-all";
        var asked = asks(Awaited.LOCK, "worker", session(), "5m").replace("}", "," + locks + "}");
        try (var client = new RawClient(port)) {
            client.send("POST", all, asked);
            until(() -> waiters("/api/v1/locks/" + name) == 1);
        }
        giveBack(Awaited.LOCK, "/api/v1/locks/" + name, held);

        var again = http.post(all, asked);

        assertThat(again.status()).isEqualTo(200);
        assertThat(again.json().path("locks")).hasSize(2);
    }

    /** There is nothing to claim here: the owner already holds the lock. */
    @Test
    void holdIsNotConvertedForADisconnectedClient() throws Exception {
        var path = "/api/v1/locks/" + name;
        var shared = "{\"session\":\"%s\",\"owner\":\"%s\",\"mode\":\"S\"}";
        var other = http.post(path + "/acquire", shared.formatted(session(), "alice"));
        var held = http.post(path + "/acquire", shared.formatted(session(), "worker"));
        try (var client = new RawClient(port)) {
            client.send(
                    "POST",
                    path + "/convert",
                    "{\"session\":\"%s\",\"token\":\"%s\",\"to\":\"X\",\"wait\":\"5m\"}"
                            .formatted(held.string("session"), held.string("token")));
            until(() -> waiters(path) == 1);
        }

        until(() -> waiters(path) == 0);
        giveBack(Awaited.LOCK, path, other);
        var lock = http.get(path).json();
        assertThat(lock.path("mode").asString()).isEqualTo("S");
        assertThat(lock.path("token").asString()).isEqualTo(held.string("token"));
    }

    private int waiters(String path) {
        return http.get(path)
                .json()
                .path(path.contains("elections") ? "candidateCount" : "waiterCount")
                .asInt();
    }

    private String session() {
        return http.post("/api/v1/sessions", "{\"ttl\":\"1h\"}").string("session");
    }

    private static String asks(Awaited thing, String who, String session, String timeout) {
        return "{\"%s\":\"%s\",\"session\":\"%s\",\"wait\":\"%s\",\"claim\":\"%dms\"}"
                .formatted(thing.who, who, session, timeout, CLAIM_MILLIS);
    }

    private void giveBack(Awaited thing, String path, Answer held) {
        var answer = http.post(
                path + thing.giveBack,
                "{\"session\":\"%s\",\"%s\":\"%s\"}"
                        .formatted(held.string("session"), thing.token, held.string(thing.token)));
        assertThat(answer.status()).isEqualTo(200);
    }
}
