package io.holdfast.semaphore.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.semaphore.SemaphoreCommand.Claim;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.Http.Answer;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class SemaphoreControllerTest {

    /** Every test has its own semaphore, because all share one cluster. */
    private final String semaphore = "semaphore-" + UUID.randomUUID();

    private final InMemoryCoordinationGroup consensus;
    private final Http http;

    SemaphoreControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void lead() {
        consensus.lead();
        http.put(path(""), "{\"permits\":3}");
    }

    @Test
    void aSemaphoreIsCreatedOnceAndResizedAfterwards() {
        var created = http.put(path("-new"), "{\"permits\":3}");
        var resized = http.put(path("-new"), "{\"permits\":5}");

        assertThat(created.status()).isEqualTo(201);
        assertThat(created.header("Location")).isEqualTo(path("-new"));
        assertThat(resized.status()).isEqualTo(200);
        assertThat(resized.json().path("permits").asInt()).isEqualTo(5);
        assertThat(resized.json().path("before").asInt()).isEqualTo(3);
    }

    @Test
    void theEventFeedReportsChangesOfASemaphore() {
        var last = http.get("/api/v1/events").string("last");
        var db = path("-told");

        http.put(db, "{\"permits\":3}");
        http.put(db, "{\"permits\":3}");
        http.put(db, "{\"permits\":5}");
        http.post(db + "/drain", "");
        http.post(db + "/drain", "");
        http.put(db, "{\"permits\":4}");
        http.post(db + "/undrain", "");
        http.delete(db);

        var told = http.get("/api/v1/events?prefix=" + semaphore + "-told&since=" + last)
                .json()
                .path("events");
        assertThat(told.findValuesAsString("type"))
                .containsExactly(
                        "semaphore.defined",
                        "semaphore.resized",
                        "semaphore.drained",
                        "semaphore.resized",
                        "semaphore.undrained",
                        "semaphore.deleted");
        assertThat(told.at("/1/before").asInt()).isEqualTo(3);
        assertThat(told.at("/1/permits").asInt()).isEqualTo(5);
        assertThat(told.at("/2/held").asInt()).isZero();
    }

    @Test
    void sizeIsRequiredAndValidated() {
        assertThat(http.put(path(""), "{}").detail()).contains("permits");
        assertThat(http.put(path(""), "{\"permits\":0}").status()).isEqualTo(400);
        assertThat(http.put(path(""), "{\"permits\":\"many\"}").status()).isEqualTo(400);
    }

    @Test
    void permitsAreGrantedWithAToken() {
        var answer = acquire("{\"owner\":\"alice\",\"permits\":2}");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.string("semaphore")).isEqualTo(semaphore);
        assertThat(answer.string("state")).isEqualTo("HELD");
        assertThat(answer.json().path("permits").asInt()).isEqualTo(2);
        assertThat(answer.json().path("token").isString()).isTrue();
        assertThat(answer.json().path("leaseMillis").isNull()).isTrue();
        assertThat(answer.json().path("ttlMillis").asLong()).isEqualTo(30_000);
    }

    @Test
    void anUnknownSemaphoreIsReported() {
        var answer = http.post(path("-none/acquire"), "{\"owner\":\"alice\"}");

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.code()).isEqualTo("semaphore-unknown");
        assertThat(http.get(path("-none")).code()).isEqualTo("semaphore-unknown");
        assertThat(http.post(path("-none/drain"), "").code()).isEqualTo("semaphore-unknown");
    }

    @Test
    void requestForUnavailablePermitsReportsTheHolders() {
        acquire("{\"owner\":\"alice\",\"permits\":2}");

        var answer = acquire("{\"owner\":\"bob\",\"permits\":2}");

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("permits-exhausted");
        assertThat(answer.detail()).startsWith(semaphore + " has 1 of 3 permits");
        assertThat(answer.json().at("/holders/0/owner").asString()).isEqualTo("alice");
    }

    @Test
    void aRequestForMoreThanTheSizeIsRefused() {
        assertThat(acquire("{\"owner\":\"alice\",\"permits\":4,\"wait\":\"1m\"}")
                        .code())
                .isEqualTo("permits-exceed-size");
    }

    @Test
    void aWaitingRequestIsAnsweredWhenPermitsAreReleasedAndClaimsThem() throws Exception {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var waiting = CompletableFuture.supplyAsync(
                () -> acquire("{\"owner\":\"bob\",\"wait\":\"30s\",\"lease\":\"1m\"}"), Thread::startVirtualThread);
        awaitWaiters(1);

        release(holder);

        var answer = waiting.get(20, TimeUnit.SECONDS);
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.string("owner")).isEqualTo("bob");
        assertThat(answer.json().path("leaseMillis").asLong()).isBetween(50_000L, 60_000L);
        assertThat(state().at("/holders/0/claimed").asBoolean()).isTrue();
        assertThat(claims()).isPositive();
    }

    private long claims() {
        return consensus.submitted().stream()
                .filter(request -> request.command() instanceof Claim)
                .count();
    }

    @Test
    void pollClaimsTheGrantBeforeResponding() {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var ticket = enqueue("bob", "");
        release(holder);
        assertThat(state().at("/holders/0/claimed").asBoolean()).isFalse();

        var answer = http.get(path("/tickets/" + ticket.string("ticket")));

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.string("state")).isEqualTo("HELD");
        assertThat(state().at("/holders/0/claimed").asBoolean()).isTrue();
    }

    @Test
    void claimedGrantIsNotClaimedAgain() {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var ticket = enqueue("bob", "");
        release(holder);
        var path = path("/tickets/" + ticket.string("ticket"));
        http.get(path);
        long before = claims();

        assertThat(http.get(path).status()).isEqualTo(200);
        assertThat(claims()).isEqualTo(before);
    }

    /**
     * A follower cannot claim a grant itself: it forwards the request to the leader, and reports an error if that is
     * unreachable.
     */
    @Test
    void aFollowerDoesNotReportAGrantThatIsNotClaimed() {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var ticket = enqueue("bob", "");
        release(holder);
        var path = path("/tickets/" + ticket.string("ticket"));
        consensus.follow(InMemoryCoordinationGroup.clusterNode("n2", Ports.free()));

        var answer = http.get(path);

        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.code()).isEqualTo("no-leader");
        consensus.lead();
        assertThat(http.get(path).status()).isEqualTo(200);
        consensus.follow(InMemoryCoordinationGroup.N2);
        assertThat(http.get(path).status()).isEqualTo(200);
    }

    @Test
    void anUnclaimedGrantPassesToTheNextWaiter() {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var late = enqueue("bob", ",\"claim\":\"1s\"");
        enqueue("carol", "");
        release(holder);
        var path = path("/tickets/" + late.string("ticket"));
        consensus.pass(1_000);
        assertThat(state().at("/holders/0/owner").asString()).isEqualTo("carol");

        var answer = http.get(path);

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("grant-unclaimed");
    }

    @Test
    void waitLongerThanThePollTimeoutReturnsATicket() {
        acquire("{\"owner\":\"alice\",\"permits\":2}");
        enqueue("carol", "");

        var answer = enqueue("bob", "");

        assertThat(answer.status()).isEqualTo(202);
        assertThat(answer.string("state")).isEqualTo("WAITING");
        assertThat(answer.json().path("position").asInt()).isEqualTo(2);
        assertThat(answer.json().path("available").asInt()).isEqualTo(1);
        assertThat(answer.json().at("/ahead/0/owner").asString()).isEqualTo("carol");
    }

    @Test
    void aWaitThatTimesOutIsReported() throws Exception {
        acquire("{\"owner\":\"alice\",\"permits\":3}");

        var waiting = CompletableFuture.supplyAsync(
                () -> acquire("{\"owner\":\"bob\",\"wait\":\"30s\"}"), Thread::startVirtualThread);
        awaitWaiters(1);
        consensus.pass(30_000);
        var answer = waiting.get(20, TimeUnit.SECONDS);

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("wait-timeout");
    }

    @Test
    void secondWaitOfAnOwnerIsRefusedWithItsTicket() {
        var session = http.post("/api/v1/sessions", "{}").string("session");
        acquire("{\"owner\":\"alice\",\"permits\":3}");
        var body = "{\"session\":\"%s\",\"owner\":\"bob\",\"wait\":\"1m\"}".formatted(session);
        var first = acquire("?poll=0s", body);

        var second = acquire("?poll=0s", body);

        assertThat(second.code()).isEqualTo("owner-busy");
        assertThat(second.string("ticket")).isEqualTo(first.string("ticket"));
    }

    @Test
    void shrinkingASemaphoreEndsWaitsForMoreThanItsSize() {
        acquire("{\"owner\":\"alice\",\"permits\":3}");
        var ticket = acquire("?poll=0s", "{\"owner\":\"bob\",\"permits\":3,\"wait\":\"1m\"}");
        http.put(path(""), "{\"permits\":2}");

        var answer = http.get(path("/tickets/" + ticket.string("ticket")));

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("permits-exceed-size");
    }

    @Test
    void permitsAreReleasedOneByOneOrTogether() {
        var held = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var body = "{\"session\":\"%s\",\"token\":\"%s\"%s}";
        var session = held.string("session");
        var token = held.string("token");

        var one = http.post(path("/release"), body.formatted(session, token, ",\"permits\":1"));
        var rest = http.post(path("/release"), body.formatted(session, token, ""));

        assertThat(one.string("state")).isEqualTo("HELD");
        assertThat(one.json().path("permits").asInt()).isEqualTo(2);
        assertThat(rest.string("state")).isEqualTo("RELEASED");
        assertThat(state().path("available").asInt()).isEqualTo(3);
    }

    @Test
    void partialReleaseClaimsTheRemainingPermits() {
        var answer = http.post(path("/release"), releaseOfOneUnclaimed());

        assertThat(answer.json().path("permits").asInt()).isEqualTo(1);
        assertThat(state().at("/holders/0/claimed").asBoolean()).isTrue();
    }

    /** Responding "nothing was changed" would make the client release another permit. */
    @Test
    void partialReleaseCanBeRetriedIfClaimingTheRemainderFails() {
        var release = releaseOfOneUnclaimed();
        consensus.succeedNext();
        consensus.failNext(() -> new NoLeaderException("an election"));

        var unknown = http.post(path("/release"), release, "Idempotency-Key", "one");
        var repeated = http.post(path("/release"), release, "Idempotency-Key", "one");

        assertThat(unknown.code()).isEqualTo("outcome-unknown");
        assertThat(repeated.json().path("permits").asInt()).isEqualTo(1);
        assertThat(state().at("/holders/0/permits").asInt()).isEqualTo(1);
        assertThat(state().at("/holders/0/claimed").asBoolean()).isTrue();
    }

    /** A request to release one of two permits that were granted to a waiter but not yet claimed. */
    private String releaseOfOneUnclaimed() {
        var holder = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var waiting = enqueue("bob", "");
        release(holder);
        var granted = state().at("/holders/0");
        assertThat(granted.path("claimed").asBoolean()).isFalse();
        return "{\"session\":\"%s\",\"token\":\"%s\",\"permits\":1}"
                .formatted(waiting.string("session"), granted.path("token").asString());
    }

    @Test
    void lateReleaseDoesNotAffectANewerHold() {
        var session = http.post("/api/v1/sessions", "{}").string("session");
        var held = acquire("{\"session\":\"%s\"}".formatted(session));
        release(held);

        var answer = release(held);

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("permits-lost");
    }

    @Test
    void permitsOfOthersCannotBeReleased() {
        var held = acquire("{\"owner\":\"alice\"}");
        var session = http.post("/api/v1/sessions", "{}").string("session");

        var answer = http.post(
                path("/release"), "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(session, held.string("token")));

        assertThat(answer.code()).isEqualTo("not-yours");
    }

    @Test
    void aHoldIsExtended() {
        var held = acquire("{\"owner\":\"alice\",\"lease\":\"1s\"}");

        var answer = http.post(
                path("/extend"),
                "{\"session\":\"%s\",\"token\":\"%s\",\"lease\":\"1m\"}"
                        .formatted(held.string("session"), held.string("token")));

        assertThat(answer.json().path("leaseMillis").asLong()).isEqualTo(60_000);
    }

    @Test
    void drainedSemaphoreGrantsNothingUntilUndrained() {
        http.post(path("/drain"), "");

        var refused = acquire("{\"owner\":\"alice\"}");
        var undrained = http.post(path("/undrain"), "");

        assertThat(refused.code()).isEqualTo("permits-exhausted");
        assertThat(refused.detail()).contains("drained");
        assertThat(undrained.string("state")).isEqualTo("OPEN");
        assertThat(acquire("{\"owner\":\"alice\"}").status()).isEqualTo(200);
    }

    @Test
    void semaphoreInUseCannotBeDeleted() {
        var held = acquire("{\"owner\":\"alice\"}");

        assertThat(http.delete(path("")).code()).isEqualTo("semaphore-in-use");
        release(held);
        assertThat(http.delete(path("")).string("state")).isEqualTo("DELETED");
        assertThat(http.get(path("")).status()).isEqualTo(404);
    }

    @Test
    void onlyTheOwningSessionCanCancelATicket() {
        acquire("{\"owner\":\"alice\",\"permits\":3}");
        var waiting = enqueue("bob", "");
        var path = path("/tickets/" + waiting.string("ticket"));
        var other = http.post("/api/v1/sessions", "{}").string("session");

        assertThat(http.delete(path + "?session=" + other).code()).isEqualTo("not-yours");
        assertThat(http.delete(path + "?session=" + waiting.string("session")).string("state"))
                .isEqualTo("CANCELLED");
        assertThat(http.get(path).code()).isEqualTo("wait-cancelled");
    }

    @Test
    void aTicketIsCancelledUnderItsSemaphoreOnly() {
        acquire("{\"owner\":\"alice\",\"permits\":3}");
        var waiting = enqueue("bob", "");
        var ticket = "/tickets/" + waiting.string("ticket");

        var refusal = http.delete(path("-other" + ticket + "?session=" + waiting.string("session")));

        assertThat(refusal.status()).isEqualTo(404);
        assertThat(refusal.code()).isEqualTo("ticket-unknown");
        assertThat(http.get(path(ticket)).status()).isEqualTo(202);
    }

    @Test
    void aTicketIsFoundUnderItsSemaphoreOnly() {
        acquire("{\"owner\":\"alice\",\"permits\":3}");
        var waiting = enqueue("bob", "");

        assertThat(http.get(path("-other/tickets/" + waiting.string("ticket"))).code())
                .isEqualTo("ticket-unknown");
        assertThat(http.get(path("/tickets/999999999")).status()).isEqualTo(404);
    }

    @Test
    void aSessionShowsItsPermitsAndWaits() {
        var session = http.post("/api/v1/sessions", "{}").string("session");
        acquire("{\"session\":\"%s\",\"permits\":3}".formatted(session));
        acquire("?poll=0s", "{\"session\":\"%s\",\"owner\":\"x\",\"wait\":\"1m\"}".formatted(session));

        var answer = http.get("/api/v1/sessions/" + session).json();

        assertThat(answer.at("/permits/0/semaphore").asString()).isEqualTo(semaphore);
        assertThat(answer.at("/permits/0/permits").asInt()).isEqualTo(3);
        assertThat(answer.at("/permitWaits/0/position").asInt()).isEqualTo(1);
    }

    @Test
    void semaphoresAreListedPageByPage() {
        http.put(path("-2"), "{\"permits\":1}");

        var first = http.get("/api/v1/semaphores?limit=1&prefix=" + semaphore);
        var second = http.get("/api/v1/semaphores?limit=1&prefix=" + semaphore + "&cursor=" + first.string("cursor"));

        assertThat(first.json().at("/semaphores/0/semaphore").asString()).isEqualTo(semaphore);
        assertThat(second.json().at("/semaphores/0/semaphore").asString()).isEqualTo(semaphore + "-2");
        assertThat(http.get("/api/v1/semaphores?prefix=a%0Ab").status()).isEqualTo(400);
    }

    @Test
    void retryReplaysTheResponse() {
        var first = http.post(path("/acquire"), "{\"owner\":\"alice\"}", "Idempotency-Key", semaphore);

        var second = http.post(path("/acquire"), "{\"owner\":\"alice\"}", "Idempotency-Key", semaphore);

        assertThat(second.text()).isEqualTo(first.text());
        assertThat(state().path("held").asInt()).isEqualTo(1);
    }

    private tools.jackson.databind.JsonNode state() {
        return http.get(path("")).json();
    }

    private Answer enqueue(String owner, String more) {
        return acquire("?poll=0s", "{\"owner\":\"%s\",\"permits\":2,\"wait\":\"1m\"%s}".formatted(owner, more));
    }

    @Test
    void aReleaseOfMoreThanIsHeldIsRefused() {
        var held = acquire("{\"owner\":\"alice\",\"permits\":2}");
        var body = "{\"session\":\"%s\",\"token\":\"%s\",\"permits\":%d}";
        var tooMany = body.formatted(held.string("session"), held.string("token"), 3);

        var answer = http.post(path("/release"), tooMany, "Idempotency-Key", semaphore + "-3");
        var repeated = http.post(path("/release"), tooMany, "Idempotency-Key", semaphore + "-3");

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("permits-exceed-grant");
        assertThat(answer.detail()).contains("fewer than 3 permits", "none was released");
        assertThat(repeated.code()).isEqualTo("permits-exceed-grant");
        assertThat(http.get(path("")).json().path("available").asInt()).isEqualTo(1);
    }

    @Test
    void retriedPartialReleaseIsIdempotent() {
        var held = acquire("{\"owner\":\"alice\",\"permits\":3}");
        var body = "{\"session\":\"%s\",\"token\":\"%s\",\"permits\":2}"
                .formatted(held.string("session"), held.string("token"));

        var first = http.post(path("/release"), body, "Idempotency-Key", semaphore + "-2");
        var repeated = http.post(path("/release"), body, "Idempotency-Key", semaphore + "-2");

        assertThat(first.json().path("permits").asInt()).isEqualTo(1);
        assertThat(repeated.status()).isEqualTo(200);
        assertThat(repeated.text()).isEqualTo(first.text());
    }

    @Test
    void sameOwnerInAnotherSessionGetsASessionHint() {
        acquire("{\"owner\":\"alice\",\"permits\":3}");

        assertThat(acquire("{\"owner\":\"alice\"}").detail()).contains("send that \"session\"");
        assertThat(acquire("{\"owner\":\"bob\"}").detail()).doesNotContain("\"session\"");
    }

    private Answer acquire(String body) {
        return acquire("", body);
    }

    private Answer acquire(String query, String body) {
        return http.post(path("/acquire" + query), body);
    }

    private Answer release(Answer held) {
        return http.post(
                path("/release"),
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(held.string("session"), held.string("token")));
    }

    private String path(String rest) {
        return "/api/v1/semaphores/" + semaphore + rest;
    }

    private void awaitWaiters(int count) throws InterruptedException {
        Eventually.until(() -> state().path("waiterCount").asInt() >= count);
        assertThat(state().path("waiterCount").asInt()).isEqualTo(count);
    }

    @Test
    void aConditionalDefinitionLeavesAnExistingSemaphoreAlone() {
        var path = "/api/v1/semaphores/" + UUID.randomUUID();
        assertThat(http.put(path, "{\"permits\":2}", "If-None-Match", "*").status())
                .isEqualTo(201);

        assertThat(http.put(path, "{\"permits\":5}", "If-None-Match", "*").status())
                .isEqualTo(412);

        assertThat(http.get(path).string("permits")).isEqualTo("2");
    }
}
