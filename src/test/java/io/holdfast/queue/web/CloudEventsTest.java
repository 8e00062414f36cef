package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The HTTP binding of CloudEvents 1.0. */
@EdgeTest
class CloudEventsTest {

    private static final AtomicInteger QUEUES = new AtomicInteger();
    private static final String STRUCTURED = "application/cloudevents+json";
    private static final String BATCH = "application/cloudevents-batch+json";

    private final Http http;
    private final String queue = "/api/v1/queues/events-" + QUEUES.incrementAndGet();

    CloudEventsTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @BeforeEach
    void create() {
        http.put(queue, "{}");
    }

    private Http.Answer send(String type, String body, String... headers) {
        return http.send(http.request(queue + "/messages", headers)
                .header("Content-Type", type)
                .POST(BodyPublishers.ofString(body)));
    }

    private static String event(String id, String more) {
        return "{\"specversion\": \"1.0\", \"id\": \"" + id + "\", \"source\": \"/s\", \"type\": \"t\"" + more + "}";
    }

    private Http.Answer received() {
        return http.send(http.request(queue + "/receive?raw=true").POST(BodyPublishers.noBody()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ", \"data\": {\"n\": 1}, \"data_base64\": null              | {\"n\":1} | application/json",
                ", \"data\": null, \"data_base64\": \"aGk=\"                | hi        | application/json",
                ", \"data\": \"hi\", \"datacontenttype\": \"text/plain\"    | hi        | text/plain",
                ", \"data\": \"hi\", \"datacontenttype\": null              | \"hi\"    | application/json",
            })
    void nullAttributeIsOmitted(String more, String body, String type) {
        assertThat(send(STRUCTURED, event("1", more)).status()).isEqualTo(201);

        var received = received();

        assertThat(received.text()).isEqualTo(body);
        assertThat(received.header("Content-Type")).isEqualTo(type);
    }

    @Test
    void dataAndBase64DataAreMutuallyExclusive() {
        var refused = send(STRUCTURED, event("1", ", \"data\": 1, \"data_base64\": \"aGk=\""));

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).contains("both \"data\" and \"data_base64\"");
    }

    /** See section 3.1.3.2 of the binding. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Euro%20%E2%82%AC%20%F0%9F%98%80 | Euro %E2%82%AC %F0%9F%98%80",
                "two words                       | two words",
                "\"two words\"                   | two words",
                "\"say \\\"hi\\\" \\\\\"         | say %22hi%22 \\",
                "\"caf%c3%a9\"                   | caf%C3%A9",
                "a+b                             | a+b",
                "%2541                           | %2541",
                "\"                              | %22",
            })
    void attributesInHeadersAreUnquotedAndDecodedOnce(String sent, String back) {
        var answer = send(
                "text/plain",
                "x",
                "ce-specversion",
                "1.0",
                "ce-id",
                "1",
                "ce-source",
                "\"/s\"",
                "ce-type",
                "t",
                "ce-subject",
                sent);

        var received = received();

        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
        assertThat(received.header("ce-subject")).isEqualTo(back);
        assertThat(received.header("ce-source")).isEqualTo("/s");
    }

    /** See section 3.3 of the binding. */
    @Test
    void aBatchIsOneMessagePerEvent() {
        var batch = "[" + event("1", ", \"data\": 1") + "," + event("2", ", \"data\": 2") + "]";

        var sent = send(BATCH, batch);
        var again = send(BATCH, batch);

        assertThat(sent.status()).as(sent.text()).isEqualTo(200);
        assertThat(sent.json().path("accepted").asInt()).isEqualTo(2);
        assertThat(again.json().at("/messages/0/duplicate").asBoolean()).isTrue();
        assertThat(received().header("ce-id")).isEqualTo("1");
        assertThat(received().header("ce-id")).isEqualTo("2");
    }

    @Test
    void aBatchWithARejectedEventIsNotSuccessful() {
        http.put(queue, "{\"messagesMax\": 1}");

        var refused = send(BATCH, "[" + event("1", "") + "," + event("2", "") + "]");

        assertThat(refused.status()).as(refused.text()).isEqualTo(429);
        assertThat(refused.code()).isEqualTo("queue-full");
        assertThat(refused.json().at("/messages/0/status").asInt()).isEqualTo(201);
        assertThat(refused.json().at("/messages/1/status").asInt()).isEqualTo(429);
    }
}
