package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class LoadControllerTest {

    private static final String LOAD = "/api/v1/cluster/load";

    @Test
    void reportListsKeysByRateAndNamesMissingNodes(
            @Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        var http = new Http(port);
        http.put("/api/v1/caches/loaded", "{}");
        // Discards the reads of other tests.
        http.get(LOAD);
        List.of("a", "b%2Fc", "b%2Fc", "b%2Fc").forEach(key -> http.get("/api/v1/caches/loaded/entries/" + key));

        var report = http.get(LOAD).json();

        assertThat(report.path("readKeys").findValuesAsString("key")).containsExactly("b/c", "a");
        assertThat(report.path("readKeys").findValuesAsString("requestsPerSecond"))
                .containsExactly("0.05", "0.02");
        assertThat(report.at("/groups/0/leader").isNull()).isTrue();
        assertThat(report.path("missing")).hasToString("[{\"node\":\"n2\",\"reason\":\"EARLIER_VERSION\"}]");
    }
}
