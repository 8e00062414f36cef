package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Api;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.FakeLeader;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests a spare, which is not a cluster member and forwards requests to the leader. */
@EdgeTest
class SpareFilterTest {

    private static final String BEARER = "Bearer hf_0a1b2c3d4e5f6071_secret";

    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private final FakeLeader n2 = new FakeLeader("n2");

    SpareFilterTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    @BeforeEach
    void standBy() {
        consensus.standBy(n2.clusterNode());
    }

    @AfterEach
    void lead() {
        consensus.lead();
        n2.close();
    }

    @Test
    void readsAreAnsweredByTheLeader() {
        var answer = http.get("/api/v1/locks/printer?x=a%20b", "Authorization", BEARER);

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.string("from")).isEqualTo("n2");
        assertThat(answer.header(Api.LEADER)).isEqualTo("n2");
        assertThat(n2.asked()).singleElement().satisfies(asked -> {
            assertThat(asked.uri()).hasToString("/api/v1/locks/printer?x=a%20b");
            assertThat(asked.header("Authorization"))
                    .as("the leader authenticates the caller")
                    .isEqualTo(BEARER);
        });
    }

    /** A node that is not a spare would handle these writes itself. */
    @Test
    void spareRoutesWritesToTheLeader() {
        var answer = http.post("/api/v1/queues/jobs/messages", "{\"a\":1}", Api.ROUTING, "forward");

        assertThat(answer.string("from")).isEqualTo("n2");
        assertThat(n2.asked()).singleElement().satisfies(asked -> {
            assertThat(asked.method()).isEqualTo("POST");
            assertThat(asked.body()).isEqualTo("{\"a\":1}");
            assertThat(asked.header(Api.IDEMPOTENCY_KEY)).isEqualTo(answer.header(Api.IDEMPOTENCY_KEY));
        });
    }

    @Test
    void spareRejectsEventStreams() {
        var answer = http.get("/api/v1/events", "Accept", "text/event-stream");

        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.text()).contains("connect to another");
        assertThat(n2.asked()).isEmpty();
    }

    /** A backup may be larger than the heap, where forwarded responses are buffered. */
    @Test
    void spareRedirectsBackupRequestsToTheLeader() {
        var answer = http.get("/api/v1/backup");

        assertThat(answer.status()).isEqualTo(307);
        assertThat(answer.header("Location")).endsWith("/api/v1/backup");
        assertThat(n2.asked()).isEmpty();
    }

    @Test
    void spareServesNodeLocalEndpointsItself() {
        assertThat(http.get("/api/v1/cluster").string("node")).isEqualTo("n1");
        assertThat(n2.asked()).isEmpty();
    }

    @Test
    void spareRejectsRequestsWithoutALeader() {
        consensus.standBy(null);

        assertThat(http.get("/api/v1/locks/printer").code()).isEqualTo("no-leader");
    }
}
