package io.holdfast.lock.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.FakeLeader;
import io.holdfast.web.Http;
import io.holdfast.web.Http.Answer;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests {@code GET /wait-graph?ticket=}, which explains why a ticket is waiting without modifying it. */
@EdgeTest
class WaitChainControllerTest {

    private static final String GRAPH = "/api/v1/wait-graph";

    private final String disk = "disk-" + UUID.randomUUID();
    private final String tape = "tape-" + UUID.randomUUID();

    private final InMemoryCoordinationGroup consensus;
    private final Http http;

    WaitChainControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    private Answer acquire(String lock, String body) {
        return http.post("/api/v1/locks/" + lock + "/acquire?poll=0s", body);
    }

    private Answer chain(Answer waiting) {
        return http.get(GRAPH + "?ticket=" + waiting.string("ticket"));
    }

    @Test
    void chainEndsAtAnOwnerThatIsNotWaiting() {
        acquire(tape, "{\"owner\":\"alice\",\"lease\":\"5m\",\"comment\":\"backup\"}");
        var bob = acquire(disk, "{\"owner\":\"bob\"}");
        acquire(tape, "{\"session\":\"%s\",\"owner\":\"bob\",\"wait\":\"1m\"}".formatted(bob.string("session")));
        var carol = acquire(disk, "{\"owner\":\"carol\",\"wait\":\"1m\"}");
        acquire(disk, "{\"owner\":\"dave\",\"wait\":\"1m\"}");

        var chain = chain(carol);

        assertThat(chain.status()).as(chain.text()).isEqualTo(200);
        assertThat(chain.string("state")).isEqualTo("WAITING");
        var links = chain.json().path("links");
        assertThat(links.size()).isEqualTo(2);
        assertThat(links.at("/0/owner").asString()).isEqualTo("carol");
        assertThat(links.at("/0/blocker").asString()).isEqualTo("bob");
        assertThat(links.at("/1/owner").asString()).isEqualTo("bob");
        assertThat(links.at("/1/lock").asString()).isEqualTo(tape);
        assertThat(links.at("/1/blocker").asString()).isEqualTo("alice");
        assertThat(links.at("/1/blockerSessionRemainingMillis").asLong())
                .isEqualTo(InMemoryCoordinationGroup.REMAINING_MILLIS);
        assertThat(links.at("/1/held/heldMillis").asLong()).isNotNegative();
        assertThat(links.at("/1/held/leaseRemainingMillis").asLong()).isBetween(1L, 300_000L);
        assertThat(links.at("/1/held/comment").asString()).isEqualTo("backup");
        assertThat(http.get(GRAPH + "?format=mermaid&ticket=" + carol.string("ticket"))
                        .text())
                .contains("alice", "bob", "carol")
                .doesNotContain("dave");
    }

    /** In contrast, {@code GET /tickets/N} does claim the grant. */
    @Test
    void readingTheChainDoesNotClaimAGrant() {
        var alice = acquire(disk, "{\"owner\":\"alice\"}");
        var bob = acquire(disk, "{\"owner\":\"bob\",\"wait\":\"1m\"}");
        http.post(
                "/api/v1/locks/" + disk + "/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(alice.string("session"), alice.string("token")));
        int before = consensus.submitted().size();

        var chain = chain(bob);

        assertThat(chain.string("state")).isEqualTo("GRANTED");
        assertThat(chain.json().path("links").size()).isZero();
        assertThat(consensus.submitted()).hasSize(before);
        assertThat(http.get("/api/v1/locks/" + disk)
                        .json()
                        .at("/holders/0/claimed")
                        .asBoolean(true))
                .isFalse();
    }

    @Test
    void chainReportsTheLockDelay() {
        acquire(disk, "{\"owner\":\"alice\"}");
        http.post("/api/v1/locks/" + disk + "/force-release", "{\"reason\":\"stuck\",\"lockDelay\":\"30s\"}");
        var bob = acquire(disk, "{\"owner\":\"bob\",\"wait\":\"1m\"}");

        var chain = chain(bob);

        assertThat(chain.json().path("links").size()).isZero();
        assertThat(chain.json().path("delayRemainingMillis").asLong()).isBetween(1L, 30_000L);
        var delays = http.get(GRAPH + "?prefix=" + disk).json().path("delays");
        assertThat(delays.findValuesAsString("ticket")).containsExactly(bob.string("ticket"));
        assertThat(delays.at("/0/remainingMillis").asLong()).isBetween(1L, 30_000L);
    }

    @Test
    void forcedReleaseOfOneSessionSparesHoldersOfTheSameName() {
        var first = acquire(disk, "{\"owner\":\"worker\",\"mode\":\"S\"}");
        var second = acquire(disk, "{\"owner\":\"worker\",\"mode\":\"S\"}");

        http.post(
                "/api/v1/locks/" + disk + "/force-release",
                "{\"reason\":\"stuck\",\"session\":\"%s\"}".formatted(first.string("session")));

        assertThat(http.get("/api/v1/locks/" + disk).json().findValuesAsString("session"))
                .containsExactly(second.string("session"));
    }

    @Test
    void limitBoundsTheListedOwnersButNotTheirCounts() {
        for (var mode : List.of("S", "S", "X", "X", "X")) {
            acquire(disk, "{\"owner\":\"worker\",\"mode\":\"%s\",\"wait\":\"1m\"}".formatted(mode));
        }

        var lock = http.get("/api/v1/locks/" + disk + "?limit=1").json();

        assertThat(lock.path("holders").size()).isOne();
        assertThat(lock.path("holderCount").asInt()).isEqualTo(2);
        assertThat(lock.path("waiters").size()).isOne();
        assertThat(lock.path("waiterCount").asInt()).isEqualTo(3);
        assertThat(http.get("/api/v1/locks/" + disk + "?limit=10001").detail()).contains("between 1 and 10000");
    }

    /** Only the leader knows when sessions expire. */
    @Test
    void followerForwardsChainQueriesToTheLeader() {
        try (var n2 = new FakeLeader("n2")) {
            consensus.follow(n2.clusterNode());

            var answer = http.get(GRAPH + "?ticket=17");
            assertThat(http.get(GRAPH).status()).isEqualTo(200);

            assertThat(answer.string("from")).isEqualTo("n2");
            assertThat(n2.asked())
                    .extracting(asked -> asked.method() + " " + asked.uri())
                    .containsExactly("GET " + GRAPH + "?ticket=17");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ticket=999999, 404, ticket-unknown, there is no such ticket",
        "ticket=abc, 400, bad-request, must be a number from an earlier response",
        "ticket=, 400, bad-request, must be a number from an earlier response",
        "ticket=17&prefix=a, 400, bad-request, cannot be combined"
    })
    void invalidInputIsRejectedWithAReason(String query, int status, String code, String detail) {
        var refused = http.get(GRAPH + "?" + query);

        assertThat(refused.status()).isEqualTo(status);
        assertThat(refused.code()).isEqualTo(code);
        assertThat(refused.detail()).contains(detail);
    }
}
