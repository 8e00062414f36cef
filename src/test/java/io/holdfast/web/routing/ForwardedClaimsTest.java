package io.holdfast.web.routing;

import static io.holdfast.testing.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.web.Api;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.FakeLeader;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.RawClient;
import io.holdfast.web.load.LoadLimit;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The grant of a forwarded request is claimed by the forwarding node, which knows whether the client is still connected. */
@EdgeTest
class ForwardedClaimsTest {

    private static final String WAITING = "{\"owner\":\"worker\",\"wait\":\"5m\"}";

    private final FakeLeader n2 = new FakeLeader("n2");
    private final String lock = "/api/v1/locks/forwarded-" + UUID.randomUUID();
    private final InMemoryCoordinationGroup consensus;
    private final LoadLimit loadLimit;
    private final Http http;
    private final int port;

    ForwardedClaimsTest(
            @Autowired InMemoryCoordinationGroup consensus, @Autowired LoadLimit loadLimit, @LocalServerPort int port) {
        this.consensus = consensus;
        this.loadLimit = loadLimit;
        this.http = new Http(port);
        this.port = port;
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    @AfterEach
    void close() {
        n2.close();
    }

    @Test
    void grantIsClaimedByTheForwardingNodeNotTheLeader() {
        var held = http.post(lock + "/acquire", "{\"owner\":\"alice\"}");
        var waiting = http.post(lock + "/acquire?poll=0s", WAITING, Api.IDEMPOTENCY_KEY, lock);
        http.post(
                lock + "/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}".formatted(held.string("session"), held.string("token")));

        var told = http.post(
                lock + "/acquire?poll=0s", WAITING, Api.IDEMPOTENCY_KEY, lock, Api.FORWARDED, "n2", Api.CLAIMS, "n2");

        var path = "/api/v1/tickets/" + waiting.string("ticket");
        assertThat(told.status()).isEqualTo(200);
        assertThat(told.string("state")).isEqualTo("HELD");
        assertThat(told.header(RequestOrigin.UNCLAIMED)).isEqualTo(path);
        assertThat(isClaimed()).isFalse();
        assertThat(http.get(path).string("token")).isEqualTo(told.string("token"));
        assertThat(isClaimed()).isTrue();
    }

    private boolean isClaimed() {
        return http.get(lock).json().path("holders").get(0).path("claimed").asBoolean(true);
    }

    @Test
    void connectedClientGetsItsClaimedGrant() {
        consensus.follow(n2.clusterNode());
        n2.then(exchange -> grant(exchange)).then(200, "{\"state\":\"HELD\"}");

        var answer = http.post(lock + "/acquire", WAITING, Api.ROUTING, "forward");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().path("ttlMillis").asInt()).isEqualTo(30_000);
        assertThat(answer.header(RequestOrigin.UNCLAIMED)).isNull();
        assertThat(n2.asked()).hasSize(2);
        assertThat(n2.asked().get(0).header(Api.CLAIMS)).isEqualTo("n1");
        assertThat(n2.asked().get(1).method()).isEqualTo("GET");
        assertThat(n2.asked().get(1).uri()).hasToString("/api/v1/tickets/7");
        assertThat(n2.asked().get(1).header(Api.CLAIMS)).isNull();
    }

    @Test
    void grantThatPassedToAnotherWaiterIsNotReported() {
        consensus.follow(n2.clusterNode());
        n2.then(exchange -> grant(exchange)).then(409, "{\"code\":\"grant-unclaimed\"}");

        var answer = http.post(lock + "/acquire", WAITING, Api.ROUTING, "forward");

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("grant-unclaimed");
    }

    /** The grant exists, so the answer must not say that nothing was changed. */
    @Test
    void losingLeadershipTwiceLeavesTheOutcomeUnknown() {
        consensus.failNext(() -> {
            consensus.follow(n2.clusterNode());
            return new NotLeaderException(n2.clusterNode());
        });
        n2.then(exchange -> grant(exchange)).then(exchange -> {
            consensus.lead();
            n2.send(exchange, 503, "{}");
        });

        var answer = http.post(lock + "/acquire", WAITING, Api.ROUTING, "forward");

        assertThat(answer.code()).isEqualTo("outcome-unknown");
    }

    @Test
    void nothingIsClaimedForADisconnectedClient() throws Exception {
        consensus.follow(n2.clusterNode());
        var arrived = new CountDownLatch(1);
        var granted = new CountDownLatch(1);
        n2.then(exchange -> {
            arrived.countDown();
            granted.await();
            grant(exchange);
        });
        try (var client = new RawClient(port)) {
            client.send("POST", lock + "/acquire", WAITING, Api.ROUTING, "forward");
            arrived.await();
        }
        granted.countDown();
        until(() -> loadLimit.requests() == 0);

        assertThat(n2.asked()).hasSize(1);
    }

    /** The closed connection tells the leader that the client has stopped waiting. */
    @Test
    void waitEndsWhenTheClientDisconnects() throws Exception {
        consensus.follow(n2.clusterNode());
        var over = new CountDownLatch(1);
        n2.then(exchange -> over.await());
        try (var client = new RawClient(port)) {
            client.send("POST", lock + "/acquire", WAITING, Api.ROUTING, "forward");
            until(() -> n2.asked().size() == 1);
        }

        until(() -> loadLimit.requests() == 0);
        over.countDown();
    }

    private void grant(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().set(RequestOrigin.UNCLAIMED, "/api/v1/tickets/7");
        n2.send(exchange, 200, "{\"state\":\"HELD\",\"ttlMillis\":30000}");
    }
}
