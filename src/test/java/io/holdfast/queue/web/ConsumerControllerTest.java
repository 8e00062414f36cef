package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests the list of consumers on a node that cannot reach the others. */
@EdgeTest
class ConsumerControllerTest {

    private final String queue = "/api/v1/queues/consumed-" + UUID.randomUUID();
    private final Http http;

    ConsumerControllerTest(@Autowired InMemoryCoordinationGroup coordination, @LocalServerPort int port) {
        coordination.lead();
        http = new Http(port);
        http.put(queue, "{\"visibility\":\"1h\"}");
    }

    @Test
    void pagesStartWithTheUnnamedAndIncludeReceivesOfSettlements() {
        http.post(queue + "/messages/batch", "{\"messages\":[{\"body\":1},{\"body\":2},{\"body\":3}]}");
        var receipt = http.post(queue + "/receive", "{}").json().at("/messages/0/receipt");
        http.post(queue + "/settle", "{\"acks\":[" + receipt + "],\"receive\":{\"consumer\":\"w\",\"max\":2}}");

        var first = http.get(queue + "/consumers?limit=1");
        var second = http.get(queue + "/consumers?limit=1&cursor=" + first.string("cursor"));

        assertThat(first.text()).contains("\"consumer\":\"\",\"waiting\":0,\"inFlight\":0");
        assertThat(second.text())
                .contains("\"consumer\":\"w\",\"waiting\":0,\"inFlight\":2", "\"nodes\":[\"n1\"]", "\"cursor\":null");
        assertThat(http.get(queue + "/consumers?prefix=w").json().path("consumers"))
                .hasSize(1);
    }

    @Test
    void nodesThatDoNotAnswerAreNamed() {
        for (var path : List.of("/consumers", "/stats")) {
            assertThat(http.get(queue + path).json().path("missingNodes"))
                    .extracting(JsonNode::asString)
                    .contains("n2")
                    .doesNotContain("n1");
        }
    }

    @Test
    void invalidNamesAndConsumersOfADeletedQueueAreNotListed() {
        http.post(queue + "/receive?consumer=old", "{}");
        http.delete(queue);
        http.put(queue, "{}");

        assertThat(http.post(queue + "/receive?consumer=" + "x".repeat(1_000), "{}")
                        .status())
                .isEqualTo(400);
        assertThat(http.get(queue + "/consumers").text()).contains("\"consumers\":[]");
    }
}
