package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.web.Api;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.FakeLeader;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "holdfast.leader-wait=300ms",
            "holdfast.forward.connect-timeout=30s",
            "holdfast.tracing.sampling=1",
            "holdfast.tracing.headers=Authorization=" + FakeCollector.AUTHORIZATION
        })
@DirtiesContext
@Slow
class TracingTest {

    private static final String CLIENT_SPAN = "00000000000000c1";

    private static FakeCollector collector;

    private final String trace = UUID.randomUUID().toString().replace("-", "");
    private final String parent = "00-" + trace + '-' + CLIENT_SPAN + "-01";
    private final InMemoryCoordinationGroup consensus;
    private final Http http;

    TracingTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        http = new Http(port);
        consensus.lead();
    }

    @DynamicPropertySource
    static void endpoint(DynamicPropertyRegistry properties) throws IOException {
        collector = new FakeCollector();
        properties.add("holdfast.tracing.endpoint", collector::url);
    }

    @AfterAll
    static void stop() {
        collector.close();
    }

    @Test
    void aContendedAcquisitionHasSpansForCommitAndWait() {
        http.post("/api/v1/locks/busy/acquire", "{\"owner\":\"a\",\"ttl\":\"5m\"}");

        http.post("/api/v1/locks/busy/acquire?poll=300ms", "{\"owner\":\"b\",\"wait\":\"1m\"}", "traceparent", parent);

        var request = collector.await(trace, "POST /api/v1/locks/{name}/acquire");
        var wait = collector.await(trace, "lock wait");
        assertThat(request.parent()).isEqualTo(CLIENT_SPAN);
        assertThat(request.failed()).isFalse();
        assertThat(request.attributes())
                .containsEntry("holdfast.resource", "busy")
                .containsEntry("http.response.status_code", "202");
        assertThat(List.of(wait.parent(), collector.await(trace, "commit").parent()))
                .containsOnly(request.id());
        assertThat(wait.nanos()).isBetween(200_000_000L, request.nanos());
    }

    @Test
    void aCacheWriteHasACommitSpanAndDoesNotRevealItsKey() {
        http.put("/api/v1/caches/users", "{}");

        http.put("/api/v1/caches/users/entries/confidential", "{}", "traceparent", parent);

        collector.await(trace, "PUT /api/v1/caches/{cache}/entries/{key}");
        assertThat(collector.await(trace, "commit").attributes().get("holdfast.group"))
                .startsWith("data-");
        assertThat(collector.spans().toString()).doesNotContain("confidential");
    }

    @Test
    void aForwardedRequestCarriesTheSpanOfTheFollower() {
        try (var leader = new FakeLeader("n2")) {
            consensus.follow(leader.clusterNode());

            http.post("/api/v1/sessions", "{}", "traceparent", parent, Api.ROUTING, "forward");

            assertThat(leader.asked().getFirst().header("traceparent"))
                    .isEqualTo(parent.replace(
                            CLIENT_SPAN, collector.await(trace, "POST").id()));
        }
    }

    @Test
    void aServerErrorFailsTheSpan() {
        consensus.follow(null);

        assertThat(http.post("/api/v1/sessions", "{}", "traceparent", parent).status())
                .isEqualTo(503);

        assertThat(collector.await(trace, "POST").failed()).isTrue();
    }

    @Test
    void anUnsampledParentIsObeyedAndAnInvalidOneStartsANewTrace() {
        http.get("/api/v1/locks/unsampled", "traceparent", parent.replaceFirst("01$", "00"));
        http.get("/livez", "traceparent", parent);
        http.get("/api/v1/locks/root", "traceparent", "invalid");

        Eventually.until(() -> collector.spans().stream()
                .anyMatch(span ->
                        span.attributes().containsValue("root") && span.parent().isEmpty()));
        assertThat(collector.spans()).noneMatch(span -> span.trace().equals(trace));
    }
}
