package io.holdfast.nodes.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeRole;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class PlacementControllerTest {

    private static final String PLACEMENT = "/api/v1/cluster/placement";

    private final Http http;

    PlacementControllerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        http = new Http(port);
        consensus.lead();
        for (var location :
                List.of(new Locate("near", "", "eu", NodeRole.AUTO), new Locate("far", "", "ap", NodeRole.EDGE))) {
            var node = location.node();
            consensus.submit(new Request(
                    null, 0, null, new Enlist(node, node, "127.0.0.1:1", "http://" + node, "http://" + node)));
            consensus.submit(new Request(null, 0, null, location));
        }
    }

    @Test
    void leaderRegionsAreSetAndCleared() {
        for (var regions : List.of("[\"eu\"]", "[]")) {
            assertThat(http.put(PLACEMENT, "{\"leaderRegions\":" + regions + "}")
                            .text())
                    .isEqualTo(http.get(PLACEMENT).text())
                    .contains("{\"leaderRegions\":" + regions + ",\"regions\":[\"eu\"]}");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            null | is missing
            [null] | is missing
            ["EU"] | choose from eu
            ["eu", "ap"] | choose from eu
            ["eu", "eu"] | only once
            [""] | 1 to 63
            """)
    void invalidRegionsAreRefusedAndChangeNothing(String regions, String detail) {
        var answer = http.put(PLACEMENT, "{\"leaderRegions\":" + regions + "}");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(detail);
        assertThat(http.get(PLACEMENT).json().path("leaderRegions")).isEmpty();
    }
}
