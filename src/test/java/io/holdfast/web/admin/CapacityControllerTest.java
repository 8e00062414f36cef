package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class CapacityControllerTest {

    @Test
    void reportAndMetricsShowTheUsage(@LocalServerPort int port) {
        var http = new Http(port);
        long before = used(http, "locks");

        http.post("/api/v1/locks/capacity/acquire", "{\"owner\":\"a\",\"ttl\":\"1m\"}");

        assertThat(used(http, "locks")).isEqualTo(before + 1);
        assertThat(used(http, "requests")).isPositive();
        assertThat(http.get("/actuator/prometheus").text())
                .containsPattern("holdfast_limit_used\\{.*limit=\"locks\".*} " + (before + 1))
                .containsPattern("holdfast_limit_ratio\\{.*limit=\"locks\"")
                .doesNotContainPattern("holdfast_limit_ratio\\{.*limit=\"events\"")
                .contains("holdfast_audit_retention_seconds");
    }

    private static long used(Http http, String limit) {
        var report = http.get("/api/v1/cluster/capacity").json();
        assertThat(report.path("missing")).hasToString("[\"n2\"]");
        return report.path("limits")
                .valueStream()
                .filter(row -> row.path("limit").asString().equals(limit))
                .findAny()
                .orElseThrow()
                .path("used")
                .asLong();
    }

    @Test
    void fullestNodeIsShownAndOnlyRejectingLimitsWarn() {
        var report = CapacityView.of(
                List.of(
                        usage(Limit.EVENTS, "n1", 100),
                        usage(Limit.LOCKS, "n1", 79),
                        usage(Limit.DISK, "n1", 10),
                        usage(Limit.DISK, "n2", 80)),
                List.of());

        assertThat(report.limits())
                .extracting(row -> row.limit() + " " + row.node() + " " + row.warning())
                .containsExactly("disk n2 true", "locks n1 false", "events n1 false");
        assertThat(report.limits()).allMatch(row -> row.consumer().equals("queue jobs"));
        assertThat(report.withoutConsumers().toString()).doesNotContain("jobs");
    }

    private static CapacityView.LimitView usage(Limit limit, String node, int percent) {
        return CapacityView.LimitView.of(limit, node, new UsageTally.Usage(LimitConsumer.queue("jobs"), percent, 100));
    }
}
