package io.holdfast.lock.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

@EdgeTest
class LockBatchControllerTest {

    private static final String BATCH = "/api/v1/locks/batch";

    private final String lock = "batch-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private String session;

    LockBatchControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void openSession() {
        consensus.lead();
        session = http.post("/api/v1/sessions", "{\"ttl\":\"10m\"}").string("session");
    }

    @Test
    void eachOperationHasItsOwnResult() {
        var results = send(acquire("alice", "0s"), acquire("bob", "0s"), acquire("carol", "1m"), release("dora", "1"));

        assertThat(statuses(results)).containsExactly(200, 409, 202, 409);
        assertThat(results.at("/0/held/owner").asString()).isEqualTo("alice");
        assertThat(results.at("/1/problem/code").asString()).isEqualTo("lock-held");
        assertThat(results.at("/2/waiting/position").asInt()).isEqualTo(1);
        assertThat(results.at("/2/waiting/holders/0/owner").asString()).isEqualTo("alice");
        assertThat(results.at("/3/problem/code").asString()).isEqualTo("lock-lost");
    }

    @Test
    void lockPassesOnInOneCommitAndIsAnnouncedOnTheFeed() {
        var results = send(acquire("alice", "0s"), acquire("bob", "1m"));
        int before = consensus.submitted().size();

        send(release("alice", results.at("/0/held/token").asString()));
        consensus.pass(61_000);

        var events = http.get("/api/v1/sessions/" + session + "/events?since=oldest&types=lock.granted&waited")
                .json()
                .path("events")
                .valueStream()
                .filter(event -> event.path("name").asString().equals(lock))
                .toList();
        assertThat(events).hasSize(1);
        assertThat(events.getFirst().path("ticket")).isEqualTo(results.at("/1/waiting/ticket"));
        assertThat(state().path("token")).isEqualTo(events.getFirst().path("token"));
        assertThat(consensus.submitted()).hasSize(before + 1);
    }

    @Test
    void grantAfterThePollIsAnnouncedOnTheFeed() {
        var token = send(acquire("alice", "0s")).at("/0/held/token").asString();
        var bob = keyed("b", acquire("bob", "1m"));
        long start = System.nanoTime();

        assertThat(poll("100ms", bob).json().at("/results/0/status").asInt()).isEqualTo(202);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        send(release("alice", token));

        assertThat(announcedGrants("&waited")).isEqualTo(1);
        assertThat(send(bob).at("/0/held/owner").asString()).isEqualTo("bob");
    }

    @Test
    void grantThatAPollReturnsIsOmittedFromTheFeedOfWaits() {
        var token = send(acquire("alice", "0s")).at("/0/held/token").asString();

        var answer = poll("1s", acquire("bob", "1m"), release("alice", token));

        assertThat(answer.json().at("/results/0/held/owner").asString()).isEqualTo("bob");
        assertThat(announcedGrants("&waited")).isZero();
        assertThat(announcedGrants("")).isEqualTo(2);
    }

    @Test
    void invalidPollChangesNothing() {
        for (var time : List.of("2s", "-1s", "soon")) {
            var answer = poll(time, acquire("alice", "0s"));
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.string("detail")).contains("poll");
        }
        assertThat(state().path("state").asString()).isEqualTo("FREE");
    }

    @Test
    void acquisitionBehindAWaiterIsDeferredByAFractionOfItsWait() {
        send(acquire("alice", "0s"), acquire("bob", "1m"));

        assertThat(deferral("300ms", acquire("carol", "1m"))).hasMillis(20);
        assertThat(deferral("50ms", acquire("dora", "1m"))).hasMillis(5);
        assertThat(deferral("50ms", acquire("erin", "30ms"))).hasMillis(3);
    }

    @Test
    void batchThatMayCompleteWithoutAnotherGrantIsNotDeferred() {
        assertThat(deferral("50ms", acquire("alice", "1m"))).as("free lock").isZero();
        assertThat(deferral("50ms", acquire("bob", "1m"))).as("first waiter").isZero();
        assertThat(deferral("50ms", acquire("alice", "1m"))).as("re-entry").isZero();
        assertThat(deferral("50ms", acquire("carol", "0s"))).as("no wait").isZero();
        assertThat(deferral("0s", acquire("dora", "1m"))).as("no poll").isZero();
        var release = release("alice", state().path("token").asString());
        assertThat(deferral("50ms", acquire("erin", "1m"), release)).isZero();
    }

    private Duration deferral(String time, String... operations) {
        assertThat(poll(time, operations).status()).isEqualTo(200);
        return consensus.lastDeferral();
    }

    private Http.Answer poll(String time, String... operations) {
        return http.post(BATCH, polled(time, operations));
    }

    private static String polled(String time, String... operations) {
        return "{\"poll\": \"" + time + "\", " + body(operations).substring(1);
    }

    private long announcedGrants(String query) {
        return http.get("/api/v1/sessions/" + session + "/events?since=oldest&types=lock.granted" + query)
                .json()
                .path("events")
                .valueStream()
                .filter(event -> event.path("name").asString().equals(lock))
                .count();
    }

    @Test
    void cancellationReturnsAnUnwantedGrant() {
        var results = send(acquire("alice", "0s"), acquire("bob", "1m"));

        var ended = send(release("alice", results.at("/0/held/token").asString()), """
                {"cancel": {"session": "%s", "ticket": %s}}""".formatted(
                        session, results.at("/1/waiting/ticket")));

        assertThat(ended.at("/1/cancelled/state").asString()).isEqualTo("RELEASED");
        assertThat(state().path("state").asString()).isEqualTo("FREE");
    }

    @Test
    void operationIsReplayedInAnotherBatchWithItsCurrentState() {
        var alice = keyed("a", acquire("alice", "0s"));
        var bob = keyed("b", acquire("bob", "1m"));
        var token = send(alice, bob).at("/0/held/token").asString();

        var results = send(release("alice", token), bob, alice, keyed("a", acquire("carol", "0s")));

        assertThat(statuses(results)).containsExactly(200, 200, 200, 422);
        assertThat(results.at("/1/replayed").asBoolean()).isTrue();
        assertThat(results.at("/1/held/token")).isEqualTo(state().path("token"));
        assertThat(results.at("/2/held/token").asString()).isEqualTo(token);
        assertThat(state().at("/holders/0/holdCount").asInt()).isEqualTo(1);
    }

    @Test
    void partlyAppliedBatchHasAnUnknownOutcomeAndCanBeRepeatedUnderItsKey() {
        var body = polled("0s", acquire("alice", "1m"), acquire("bob", "1m"));
        consensus.failNext(() -> new OverloadedException("full"));

        assertThat(http.post(BATCH, body, "Idempotency-Key", lock).code()).isEqualTo("outcome-unknown");
        var results = http.post(BATCH, body, "Idempotency-Key", lock).json().path("results");

        assertThat(statuses(results)).containsExactly(202, 200);
        assertThat(results.at("/1/replayed").asBoolean()).isTrue();
    }

    @Test
    void batchThatChangedNothingReportsWhy() {
        consensus.failNext(() -> new OverloadedException("full"));

        assertThat(http.post(BATCH, body(acquire("alice", "0s"))).code()).isEqualTo("overloaded");
    }

    @Test
    void lackOfMemoryRejectsOnlyItsOperation() {
        consensus.failNext(() -> new NoRoomException(NoRoomException.Resource.MEMORY, "full"));

        assertThat(statuses(send(acquire("alice", "0s"), acquire("bob", "0s")))).containsExactly(429, 200);
    }

    @Test
    void fenceGuardsEveryOperation() {
        var answer = http.post(
                BATCH, polled("0s", acquire("alice", "0s"), acquire("bob", "1m")), "If-Fence", "lock=none;token=1");

        assertThat(statuses(answer.json().path("results"))).containsExactly(412, 412);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'lock':'a'} | exactly one of",
                "{'lock':'a','acquire':{},'release':{}} | exactly one of",
                "{'acquire':{}} | lock",
                "{'lock':'a','acquire':{'owner':'a'}} | session",
                "{'lock':'a','acquire':{'claim':'5s'}} | claim",
                "{'lock':'a','acquire':{'ttl':'5s'}} | ttl",
                "{'lock':'a','cancel':{}} | omit",
                "{'cancel':{}} | ticket",
                "{'key':'a b','cancel':{}} | idempotency key"
            })
    void invalidOperationIsRejectedAlone(String operation, String detail) {
        var results = send(operation.replace('\'', '"'), acquire("alice", "0s"));

        assertThat(statuses(results)).containsExactly(400, 200);
        assertThat(results.at("/0/problem/detail").asString()).contains(detail);
    }

    @Test
    void malformedBatchChangesNothing() {
        var valid = acquire("alice", "0s");
        var tooMany = Collections.nCopies(LockBatchRequest.OPERATIONS_MAX + 1, valid);

        for (var body : List.of(
                "{}", body(), body(valid, "null"), body(valid, "{\"lok\":1}"), body(tooMany.toArray(String[]::new)))) {
            assertThat(http.post(BATCH, body).status()).isEqualTo(400);
        }
        assertThat(state().path("state").asString()).isEqualTo("FREE");
    }

    @Test
    void singleRequestCannotWaiveItsClaim() {
        var answer = http.post("/api/v1/locks/" + lock + "/acquire", "{\"owner\":\"a\",\"claim\":\"0s\"}");

        assertThat(answer.status()).isEqualTo(400);
    }

    private String acquire(String owner, String wait) {
        return """
                {"lock": "%s", "acquire": {"session": "%s", "owner": "%s", "wait": "%s"}}""".formatted(lock, session, owner, wait);
    }

    private String release(String owner, String token) {
        return """
                {"lock": "%s", "release": {"session": "%s", "owner": "%s", "token": "%s"}}""".formatted(lock, session, owner, token);
    }

    private String keyed(String key, String operation) {
        return "{\"key\": \"" + lock + key + "\", " + operation.substring(1);
    }

    private static String body(String... operations) {
        return "{\"operations\": [" + String.join(",", operations) + "]}";
    }

    private JsonNode send(String... operations) {
        var answer = poll("0s", operations);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().path("results");
    }

    private static List<Integer> statuses(JsonNode results) {
        return results.valueStream()
                .map(result -> result.path("status").asInt())
                .toList();
    }

    private JsonNode state() {
        return http.get("/api/v1/locks/" + lock).json();
    }
}
