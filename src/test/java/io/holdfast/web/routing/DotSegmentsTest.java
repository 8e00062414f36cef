package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class DotSegmentsTest {

    @ParameterizedTest
    @CsvSource({
        "PUT, caches/dots/entries/NAME",
        "DELETE, caches/dots/entries/NAME",
        "POST, caches/dots/entries/NAME/increment",
        "PUT, caches/NAME/entries/NAME",
        "PUT, caches/NAME",
        "PUT, queues/NAME",
        "DELETE, queues/NAME",
        "POST, queues/NAME/messages",
        "POST, queues/NAME/receive",
        "PUT, semaphores/NAME",
        "POST, locks/NAME/acquire"
    })
    void changeOfADotSegmentIsABadRequest(
            String method, String path, @Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        var http = new Http(port);
        http.put("/api/v1/caches/dots", "{}");

        for (var name : List.of("..", ".", "%2e%2E")) {
            var answer =
                    http.send(http.request("/api/v1/" + path.replace("NAME", name), "Content-Type", "application/json")
                            .method(method, BodyPublishers.ofString(method.equals("DELETE") ? "" : "{}")));

            assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        }
    }
}
