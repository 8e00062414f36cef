package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The trace context of a send reaches the consumer, even if the node exports no spans. */
@EdgeTest
class MessageTraceTest {

    private static final String PARENT = "00-" + "a".repeat(32) + '-' + "b".repeat(16) + "-01";

    private final String queue = "/api/v1/queues/traced-" + UUID.randomUUID();
    private final Http http;

    MessageTraceTest(@LocalServerPort int port) {
        http = new Http(port);
    }

    @BeforeEach
    void define(@Autowired InMemoryCoordinationGroup consensus) {
        consensus.lead();
        http.put(queue, "{\"shards\":1}");
    }

    private List<String> received(String attribute) {
        return http.post(queue + "/receive", "{\"max\":10}")
                .json()
                .path("messages")
                .valueStream()
                .map(message -> message.path("attributes").path(attribute).asString(""))
                .toList();
    }

    @Test
    void theConsumerReceivesParentAndState() {
        http.post(queue + "/messages", "1", "traceparent", PARENT, "tracestate", "a=b");

        var attributes = http.post(queue + "/receive", "{}").json().at("/messages/0/attributes");

        assertThat(attributes.path("traceparent").asString()).isEqualTo(PARENT);
        assertThat(attributes.path("tracestate").asString()).isEqualTo("a=b");
    }

    @Test
    void aMessageOfABatchKeepsItsOwnContext() {
        http.post(queue + "/messages/batch", """
                {"messages": [{"body": 1}, {"body": 2, "attributes": {"traceparent": "own"}}]}""", "traceparent", PARENT);

        assertThat(received("traceparent")).containsExactly(PARENT, "own");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Idempotency-Key", "Holdfast-Deduplication-Id"})
    void aRetryFromAnotherSpanIsRecognized(String header) {
        var id = UUID.randomUUID().toString();
        http.post(queue + "/messages", "1", header, id, "traceparent", PARENT);

        var retry = http.post(queue + "/messages", "1", header, id, "traceparent", PARENT.replace('b', 'c'));

        assertThat(retry.status()).as(retry.text()).isIn(200, 201);
        assertThat(received("traceparent")).containsExactly(PARENT);
    }

    @ParameterizedTest
    @CsvSource({"traceparent,200", "tracestate,200", "baggage,200", "b3,200", "x-b3-spanid,200", "tenant,422"})
    void onlyTraceAttributesMayDifferInADuplicate(String attribute, int status) {
        var path = queue + "/messages?deduplicationId=1&attribute." + attribute;
        http.post(path + "=first", "1");

        assertThat(http.post(path + "=second", "1").status()).isEqualTo(status);
        assertThat(received(attribute)).containsExactly("first");
    }

    @Test
    void aContextThatIsInvalidOrDoesNotFitIsOmitted() {
        var full =
                IntStream.range(0, 32).mapToObj(i -> "attribute.a" + i + "=x").collect(Collectors.joining("&"));

        http.post(queue + "/messages", "1", "traceparent", PARENT.replace('a', '0'));
        http.post(queue + "/messages?" + full, "2", "traceparent", PARENT);

        assertThat(received("traceparent")).containsExactly("", "");
    }
}
